package io.rotamq.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSObject;
import com.nimbusds.jose.Payload;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.SubscribePacket;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** JWT keys from a URL, and rules from a token. */
@Timeout(120)
class RemoteKeysIT {
    private final ECKey first = new ECKeyGenerator(Curve.P_256).keyID("1").generate();
    private final ECKey second = new ECKeyGenerator(Curve.P_256).keyID("2").generate();

    @TempDir Path directory;
    @AutoClose private final HookService provider = new HookService();

    RemoteKeysIT() throws Exception {}

    private void publish(JWK... keys) {
        provider.answer(200, new JWKSet(List.of(keys)).toString());
    }

    private String yaml(String more) {
        return "storage.enabled: false\nsecurity.jwt.jwks-url: " + provider.url() + "\n" + more;
    }

    private static ConnectPacket with(ECKey key, String claims) throws JOSEException {
        return ConnectPacket.v5("").credentials("jwt", token(key, claims));
    }

    private static String token(ECKey key, String claims) throws JOSEException {
        return sign(key, "{'sub': 'ann', 'exp': 4102444800" + claims + "}");
    }

    private static String sign(ECKey key, String payload) throws JOSEException {
        JWSObject token =
                new JWSObject(
                        new JWSHeader.Builder(JWSAlgorithm.ES256).keyID(key.getKeyID()).build(),
                        new Payload(payload.replace('\'', '"')));
        token.sign(new ECDSASigner(key));
        return token.serialize();
    }

    @Test
    void aNewKeyIsFetchedForItsFirstTokenButBadTokensCauseNoFlood() throws Exception {
        publish(first);
        try (ConfiguredBroker broker = new ConfiguredBroker(directory, yaml(""))) {
            await().until(() -> provider.requests.size() == 1);
            broker.client(with(first, ""));
            publish(first, second);

            assertThat(broker.login(with(second, ""))).isZero();
            ECKey unknown = new ECKeyGenerator(Curve.P_256).keyID("3").generate();
            for (int i = 0; i < 20; i++) {
                assertThat(broker.login(with(unknown, ""))).isEqualTo(0x86);
            }
            assertThat(provider.requests).hasSizeLessThan(6);
        }
    }

    @Test
    void anOutageOfTheProviderRevokesNothingButARemovedKeyDoes() throws Exception {
        provider.answer(503, "");
        String yaml = yaml("security.jwt.jwks-refresh: 1s");
        try (ConfiguredBroker broker = new ConfiguredBroker(directory, yaml)) {
            assertThat(broker.login(with(first, ""))).isEqualTo(0x88);
            publish(first);
            await().until(() -> broker.login(with(first, "")) == 0);
            RawClient connected = broker.client(with(first, ""));

            provider.answer(200, "<html>");
            int before = provider.requests.size();
            broker.reload(yaml);
            await().until(() -> provider.requests.size() > before);
            assertThat(broker.login(with(first, ""))).isZero();
            await().until(() -> broker.login(with(second, "")) == 0x88);
            connected.ping();

            publish(second);
            connected.expectDisconnect(0x87);
        }
    }

    @Test
    void theAclClaimRestrictsItsClient() throws Exception {
        publish(first);
        try (ConfiguredBroker broker =
                new ConfiguredBroker(directory, yaml("security.jwt.acl-claim: acl"))) {
            RawClient client =
                    broker.client(
                            with(
                                    first,
                                    ", 'acl': [{'permission': 'allow', 'action': 'all', 'topic':"
                                            + " 'u/${username}/#', 'qos': [0]}]"));

            assertThat(
                            client.trySubscribe(
                                            SubscribePacket.id(1)
                                                    .filter("u/ann/#", 0)
                                                    .filter("u/bob/#", 0))
                                    .codes())
                    .containsExactly(0, 0x87);
            assertThat(broker.login(with(first, ", 'acl': [{'permission': 'perhaps'}]")))
                    .isEqualTo(0x86);
        }
    }

    @Test
    void theConditionsInATokensRulesAreJudgedForEachOfItsClients() throws Exception {
        publish(first);
        String token =
                token(
                        first,
                        ", 'acl': [{'permission': 'allow', 'action': 'all', 'topics': ['t'],"
                                + " 'clientid_re': '^in'}]");
        try (ConfiguredBroker broker =
                new ConfiguredBroker(directory, yaml("security.jwt.acl-claim: acl"))) {
            SubscribePacket subscribe = SubscribePacket.id(1).filter("t", 0);

            assertThat(
                            Stream.of("inside", "outside")
                                    .map(id ->
                                            broker.client(
                                                            ConnectPacket.v5(id)
                                                                    .credentials("jwt", token))
                                                    .trySubscribe(subscribe)
                                                    .code()))
                    .containsExactly(0, 0x87);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"sub", "user_id"})
    void aNumberIsANameInAnyClaim(String claim) throws Exception {
        publish(first);
        String settings =
                "security.jwt: {username-claim: %s, issuer: '7', audience: '99999999999999999999'}"
                        .formatted(claim);
        String token =
                sign(
                        first,
                        "{'%s': 12345678901234567890, 'iss': 7, 'aud': [99999999999999999999], 'exp': 4102444800}"
                                .formatted(claim));
        try (ConfiguredBroker broker = new ConfiguredBroker(directory, yaml(settings))) {
            broker.client(ConnectPacket.v5("c").credentials("jwt", token));

            assertThat(broker.json("clients show c").path("username").asString())
                    .isEqualTo("12345678901234567890");
        }
    }

    @Test
    void theKeysOfAFormerUrlAreDroppedThoughTheNewOneFails() throws Exception {
        publish(first);
        try (ConfiguredBroker broker = new ConfiguredBroker(directory, yaml(""));
                HookService next = new HookService()) {
            RawClient connected = broker.client(with(first, ""));
            next.answer(503, "");

            broker.reload(yaml("").replace(provider.url(), next.url()));

            connected.expectDisconnect(0x87);
            assertThat(broker.login(with(first, ""))).isEqualTo(0x88);
        }
    }

    @Test
    void clientsThatShareATokenHaveTheirOwnRules() throws Exception {
        publish(first);
        String token = token(first, ", 'acl': {'sub': ['c/${clientid}']}");
        try (ConfiguredBroker broker =
                new ConfiguredBroker(directory, yaml("security.jwt.acl-claim: acl"))) {
            SubscribePacket both = SubscribePacket.id(1).filter("c/a", 0).filter("c/b", 0);
            RawClient a = broker.client(ConnectPacket.v5("a").credentials("jwt", token));
            RawClient b = broker.client(ConnectPacket.v5("b").credentials("jwt", token));

            assertThat(a.trySubscribe(both).codes()).containsExactly(0, 0x87);
            assertThat(b.trySubscribe(both).codes()).containsExactly(0x87, 0);
        }
    }
}
