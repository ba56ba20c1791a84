package io.rotamq.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSObject;
import com.nimbusds.jose.Payload;
import com.nimbusds.jose.PlainObject;
import com.nimbusds.jose.crypto.factories.DefaultJWSSignerFactory;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.OctetSequenceKey;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jose.jwk.gen.RSAKeyGenerator;
import io.rotamq.config.ConfigurationReader;
import io.rotamq.config.settings.Configuration;
import io.rotamq.server.Broker;
import io.rotamq.server.cli.Cli;
import io.rotamq.server.security.UsersFile;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.Received;
import io.rotamq.testkit.WillMessage;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Clients log in with a JWT as their password. */
@Timeout(120)
class JwtLoginIT {
    private static final String SECRET = "a secret of more than thirty-two bytes";
    private static final String JWT =
            "jwt: {secret: " + SECRET + ", jwks-file: jwks.json, clock-skew: 0}";
    private static final String NORTH = "'sub': 'north', 'exp': 4102444800";

    @TempDir static Path directory;
    private static Broker broker;
    private static JWK rsa;
    private static JWK ec;

    private final List<RawClient> clients = new ArrayList<>();

    @BeforeAll
    static void start() throws Exception {
        rsa = new RSAKeyGenerator(2048).keyID("r").generate();
        ec = new ECKeyGenerator(Curve.P_256).generate();
        writeKeys(rsa, ec);
        UsersFile.set(
                directory.resolve("users"), "south", "sesame".getBytes(StandardCharsets.UTF_8), 1);
        broker = Broker.start(configuration(JWT));
    }

    @AfterAll
    static void stop() {
        broker.stop();
    }

    @AfterEach
    void reset() throws Exception {
        clients.forEach(RawClient::close);
        writeKeys(rsa, ec);
        broker.reload(configuration(JWT));
    }

    @ParameterizedTest
    @ValueSource(strings = {"HS256", "RS256", "PS512", "ES256"})
    void theTokenNamesTheUserWhateverTheConnectClaims(String algorithm) throws Exception {
        JWK key = Map.of('H', secret(SECRET), 'R', rsa, 'P', rsa, 'E', ec).get(algorithm.charAt(0));
        RawClient client = open();
        client.connect(
                ConnectPacket.v5(algorithm).credentials("south", sign(key, algorithm, NORTH)));

        client.subscribe("north/#", 1);
        assertThat(client.publish("south/a", "theirs", 1).code()).isEqualTo(0x87);
        client.publish("north/a", "own", 1);
        assertThat(client.receive().text()).isEqualTo("own");
    }

    @Test
    void mosquittoPubLogsInWithABearerPrefixAndATrailingNewline() throws Exception {
        RawClient subscriber = login(token(NORTH));
        subscriber.subscribe("north/#", 1);

        Process publisher =
                new ProcessBuilder(
                                "mosquitto_pub",
                                "-h",
                                "127.0.0.1",
                                "-p",
                                "" + port(),
                                "-u",
                                "jwt",
                                "-P",
                                "Bearer " + token(NORTH) + "\n",
                                "-t",
                                "north/a",
                                "-m",
                                "hello")
                        .start();

        assertThat(publisher.waitFor()).isZero();
        assertThat(subscriber.receive().text()).isEqualTo("hello");
    }

    @Test
    void anInvalidTokenIsRefusedWithItsCause() throws Exception {
        assertRefused(token("'sub': 'north', 'exp': 1"), "expired at 1970");
        assertRefused(token("'sub': 'north'"), "no exp");
        assertRefused(token(NORTH + "000"), "not in seconds");
        assertRefused(token(NORTH + ", 'nbf': 4102444000"), "not valid before 2099");
        assertRefused(token(NORTH + ", 'aud': 'another service'"), "aud");
        assertRefused(token("'exp': 4102444800"), "sub is missing");
        assertRefused(token(NORTH.replace("north", "")), "not a user name");
        assertRefused(token(NORTH + ", 'x': '" + "x".repeat(16_384) + "'"), "16 KiB");
        assertRefused(token("not JSON"), "well-formed");
        assertRefused(new PlainObject(payload(NORTH)).serialize(), "signed");
        assertRefused(sign(secret(SECRET + "!"), "HS256", NORTH), "signature");
        JWK publicKeyAsSecret =
                new OctetSequenceKey.Builder(rsa.toRSAKey().toPublicKey().getEncoded())
                        .keyID("r")
                        .build();
        assertRefused(sign(publicKeyAsSecret, "HS256", NORTH), "signature");
        assertThat(open().tryConnect(ConnectPacket.v5("")).code()).isEqualTo(0x87);
    }

    @Test
    void expiryDisconnectsAndANewTokenResumesTheSession() throws Exception {
        RawClient observer = login(token(NORTH));
        observer.subscribe("north/will", 0);
        ConnectPacket connect =
                ConnectPacket.v5("expiring").lasting(60).will(WillMessage.of("north/will", "gone"));
        long expiry = System.currentTimeMillis() / 1000 + 4;
        RawClient client = open();
        String token = token("'sub': 'north', 'exp': " + expiry);
        client.connect(connect.credentials("jwt", token));

        client.expectDisconnect(0xA0);

        assertThat(System.currentTimeMillis()).isGreaterThan(expiry * 1000 - 1000);
        assertThat(observer.receive().text()).isEqualTo("gone");
        await().untilAsserted(() -> assertRefused(token, "expired"));
        assertThat(
                        open().connect(
                                        ConnectPacket.v5("expiring")
                                                .resume()
                                                .credentials("jwt", token(NORTH)))
                                .sessionPresent())
                .isTrue();
    }

    @Test
    void replacingAKeyInTheFileDisconnectsOnlyItsClients() throws Exception {
        String old = sign(ec, "ES256", NORTH);
        RawClient revoked = login(old);
        RawClient kept = login(sign(rsa, "RS256", NORTH));
        JWK next = new ECKeyGenerator(Curve.P_256).generate();

        writeKeys(rsa, next);

        revoked.expectDisconnect(0x87);
        assertRefused(old, "signature");
        login(sign(next, "ES256", NORTH));
        kept.ping();
    }

    @Test
    void aKeyIsReplacedEvenBesideUnusableOnes() throws Exception {
        String old = sign(ec, "ES256", NORTH);
        RawClient revoked = login(old);
        JWK next = new ECKeyGenerator(Curve.P_256).generate();

        writeEntries(String.join(",", unusableKeys()) + "," + next.toPublicJWK());

        revoked.expectDisconnect(0x87);
        assertRefused(old, "signature");
        login(sign(next, "ES256", NORTH));
        Cli check = Cli.run("config", "check", file(JWT).toString());
        assertThat(check.status()).isZero();
        assertThat(check.err().lines().filter(line -> line.contains("jwks.json: skipped key")))
                .hasSameSizeAs(unusableKeys());
        assertThat(check.err())
                .contains("key 1 (kid \"curve\"): ", "P-999", "Ed25519", "RSA-OAEP", "only 48 bits")
                .doesNotContain("c2VzYW1l");
    }

    @Test
    void aKeyIsRemovedEvenIfItsOnlySuccessorIsUnusable() throws Exception {
        String old = sign(ec, "ES256", NORTH);
        RawClient revoked = login(old);

        writeEntries(unusableKeys().getFirst());

        revoked.expectDisconnect(0x87);
        assertRefused(old, "signature");
        assertThatThrownBy(() -> broker.reload(configuration(JWT))).hasMessageContaining("P-999");
        assertRefused(old, "signature");
    }

    @Test
    void configCheckRefusesAKeySetWithoutAUsableKey() throws Exception {
        for (String key : unusableKeys()) {
            writeEntries(key);

            Cli check = Cli.run("config", "check", file(JWT).toString());

            assertThat(check.status()).as(key).isEqualTo(2);
            assertThat(check.err()).contains("skipped key 1", "no usable signature key");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"%s,\n", ",%s", "%s,\n// %s\n", "%s\n# %s\n", "%s /* , %s */"})
    void aKeyThatIsDeletedOrCommentedOutByHandIsRemoved(String entries) throws Exception {
        RawClient revoked = login(sign(ec, "ES256", NORTH));

        writeEntries(entries.formatted(rsa.toPublicJWK(), ec.toPublicJWK()));

        revoked.expectDisconnect(0x87);
        login(sign(rsa, "RS256", NORTH));
    }

    @Test
    void aSyntaxErrorIsReportedByLineWithoutTheKey() throws Exception {
        writeEntries("\n{\"kty\": \"oct\", \"k\": sesame}");

        assertThat(Cli.run("config", "check", file(JWT).toString()).err())
                .contains("jwks.json", "line 2")
                .doesNotContain("sesame");
    }

    @Test
    void anEmptyKeySetRemovesEveryKey() throws Exception {
        RawClient revoked = login(sign(ec, "ES256", NORTH));

        writeEntries("");

        revoked.expectDisconnect(0x87);
    }

    @Test
    void aReloadAppliesIssuerAudienceAndClaim() throws Exception {
        RawClient before = login(token(NORTH));

        broker.reload(
                configuration(JWT.replace("}", ", issuer: i, audience: a, username-claim: name}")));

        before.expectDisconnect(0x87);
        assertRefused(token(NORTH + ", 'aud': 'a'"), "iss");
        assertRefused(token(NORTH + ", 'iss': 'i'"), "aud");
        login(token(NORTH + ", 'iss': 'i', 'aud': ['b', 'a'], 'name': 'east'"))
                .subscribe("east/#", 0);
    }

    @Test
    void aUserNameNeedsATokenOrAPasswordFromTheFile() throws Exception {
        RawClient byToken = login(token(NORTH));
        broker.reload(configuration(JWT + ", users-file: users"));
        RawClient byPassword = open();
        byPassword.connect(ConnectPacket.v5("").credentials("south", "sesame"));

        broker.reload(configuration(JWT + ", allow-anonymous: true"));

        byPassword.expectDisconnect(0x87);
        assertRefused("sesame", "not a JWT");
        byToken.ping();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "null", "{}", "{\"keys\": 1}", "{\"keys\": ["})
    void textThatIsNoKeySetChangesNothing(String text) throws Exception {
        Files.writeString(directory.resolve("jwks.json"), text);

        assertThatThrownBy(() -> broker.reload(configuration(JWT)))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("jwks.json");
        login(sign(ec, "ES256", NORTH));
    }

    @Test
    void configCheckRefusesAShortSecretWithoutShowingIt() throws Exception {
        Cli check = Cli.run("config", "check", file("jwt: {secret: sesame}").toString());

        assertThat(check.status()).isEqualTo(2);
        assertThat(check.err()).contains("at least 32").doesNotContain("sesame");
    }

    @Test
    void aPublicKeyIsRefusedAsTheSecret() throws Exception {
        Path file = file("jwt: {secret: '" + rsa.toPublicJWK() + "'}");

        assertThat(Cli.run("config", "check", file.toString()).err()).contains("jwks-file");
    }

    @Test
    void aTokenSentAsTheUserNameStaysOutOfTheLog() throws Exception {
        try (CapturedLog log = new CapturedLog()) {
            open().tryConnect(ConnectPacket.v5("").credentials(token(NORTH), null));

            log.awaitLine("connect_refused", "user=\"(a JWT)\"");
        }
    }

    private void assertRefused(String token, String cause) {
        Received connack = open().tryConnect(ConnectPacket.v5("").credentials("south", token));
        assertThat(connack.code()).as(cause).isEqualTo(0x86);
        assertThat(new String(connack.raw(), StandardCharsets.ISO_8859_1)).contains(cause);
    }

    private RawClient login(String token) {
        RawClient client = open();
        client.connect(ConnectPacket.v5("").credentials(null, token));
        return client;
    }

    private RawClient open() {
        clients.add(RawClient.connect(port()));
        return clients.getLast();
    }

    private static int port() {
        return broker.endpoints().getFirst().port();
    }

    private static String token(String claims) throws Exception {
        return sign(secret(SECRET), "HS256", claims);
    }

    private static JWK secret(String text) {
        return new OctetSequenceKey.Builder(text.getBytes(StandardCharsets.UTF_8)).build();
    }

    private static String sign(JWK key, String algorithm, String claims) throws Exception {
        JWSHeader header =
                new JWSHeader.Builder(JWSAlgorithm.parse(algorithm)).keyID(key.getKeyID()).build();
        JWSObject token = new JWSObject(header, payload(claims));
        token.sign(new DefaultJWSSignerFactory().createJWSSigner(key));
        return token.serialize();
    }

    private static Payload payload(String claims) {
        return new Payload("{" + claims.replace('\'', '"') + "}");
    }

    private static void writeKeys(JWK... keys) throws IOException {
        Files.writeString(directory.resolve("jwks.json"), new JWKSet(List.of(keys)).toString());
    }

    private static void writeEntries(String entries) throws IOException {
        Files.writeString(directory.resolve("jwks.json"), "{\"keys\": [" + entries + "]}");
    }

    private static List<String> unusableKeys() {
        return Stream.of(
                        "{'kty': 'EC', 'kid': 'curve', 'crv': 'P-999', 'x': 'AA', 'y': 'AA'}",
                        "{'kty': 'EC', 'crv': 'P-256', 'x': 'AA', 'y': 'AA'}",
                        "{'kty': 'OKP', 'crv': 'Ed25519', 'x': '" + "A".repeat(43) + "'}",
                        "{'kty': 'AKP', 'alg': 'ML-DSA-44', 'pub': 'AA'}",
                        "{'kty': 'oct', 'k': 'c2VzYW1l'}",
                        "{'kty': 'RSA', 'e': 'AQAB'}",
                        "{'kid': 7}",
                        "null",
                        "{'use': 'enc', " + rsa.toPublicJWK().toString().substring(1),
                        "{'alg': 'RSA-OAEP', " + rsa.toPublicJWK().toString().substring(1))
                .map(key -> key.replace('\'', '"'))
                .toList();
    }

    private static Configuration configuration(String security) throws Exception {
        return ConfigurationReader.read(file(security), Map.of(), List.of()).configuration();
    }

    private static Path file(String security) throws IOException {
        String yaml =
                """
                mqtt.port: 0
                websocket.enabled: false
                admin.enabled: false
                storage.enabled: false
                node.shards: 2
                security: {%s, acl: [{topic: "%%u/#"}]}
                """
                        .formatted(security);
        return Files.writeString(directory.resolve("rotamq.yaml"), yaml);
    }
}
