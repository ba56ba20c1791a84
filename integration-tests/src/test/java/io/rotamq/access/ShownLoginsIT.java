package io.rotamq.access;

import static org.assertj.core.api.Assertions.assertThat;

import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.MACSigner;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import io.rotamq.testkit.ConnectPacket;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** What the admin API, and so the dashboard, says of a client that logged in by JWT or by hook. */
@Timeout(120)
class ShownLoginsIT {
    private static final String SECRET = "0123456789abcdef0123456789abcdef";

    @TempDir private Path directory;

    @Test
    void aLoginByJwtIsShownWithTheUserOfItsToken() throws Exception {
        long expiry = Instant.now().plusSeconds(3_600).getEpochSecond();
        SignedJWT token =
                new SignedJWT(
                        new JWSHeader(JWSAlgorithm.HS256),
                        JWTClaimsSet.parse(Map.of("sub", "north", "exp", expiry)));
        token.sign(new MACSigner(SECRET));
        try (ConfiguredBroker broker =
                new ConfiguredBroker(directory, "security.jwt.secret: " + SECRET)) {
            broker.client(ConnectPacket.v5("device").credentials("south", token.serialize()));

            JsonNode shown = broker.json("clients show device");

            assertThat(shown.path("login").asString()).isEqualTo("token");
            assertThat(shown.path("username").asString()).isEqualTo("north");
            assertThat(shown.toString()).doesNotContain(token.getSignature().toString());
        }
    }

    @Test
    void aLoginByHookIsShownWithItsUser() throws Exception {
        try (HookService service = new HookService();
                ConfiguredBroker broker =
                        new ConfiguredBroker(
                                directory, "security.http.login.url: " + service.url())) {
            service.answer(200, "{'result': 'allow'}");
            broker.client(ConnectPacket.v5("device").credentials("ann", "hunter2"));

            JsonNode shown = broker.json("clients show device");

            assertThat(shown.path("login").asString()).isEqualTo("http");
            assertThat(shown.path("username").asString()).isEqualTo("ann");
            assertThat(shown.toString()).doesNotContain("hunter2");
        }
    }
}
