package io.rotamq.bridges;

import static io.rotamq.bridges.Site.bridge;
import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.access.CapturedLog;
import io.rotamq.access.TestCa;
import io.rotamq.server.cli.Cli;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.RawClient;
import java.nio.file.Files;
import java.nio.file.Path;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Transports, logins, certificates and access rules. */
@Timeout(120)
class BridgeSecurityIT {
    private static final String TOPICS = "{pattern: up}, {pattern: down, direction: in}";

    @TempDir static Path keys;
    private static TestCa ca;
    private static String trust;

    @TempDir Path directory;

    @BeforeAll
    static void issueCertificates() throws Exception {
        ca = new TestCa(keys);
        ca.issue("edge", "/CN=edge");
        trust = "tls.ca: " + keys.resolve("ca.pem");
    }

    @Test
    void carriesMessagesOverEachTransportAndExplainsEachMistake() throws Exception {
        String certificate = "tls.certificate: " + keys.resolve("edge.pem");
        String key = "tls.private-key: " + keys.resolve("edge.key");
        try (Site remote =
                        new Site(
                                directory.resolve("remote"),
                                "",
                                "tls.enabled=true",
                                "tls.port=0",
                                "wss.enabled=true",
                                "wss.port=0",
                                "websocket.enabled=true",
                                "websocket.port=0",
                                "tls.certificate=" + keys.resolve("server.pem"),
                                "tls.private-key=" + keys.resolve("server.key"),
                                "tls.client-ca=" + keys.resolve("ca.pem"),
                                "tls.client-certificate=required");
                Site site = new Site(directory, "")) {
            String tls = "mqtts://127.0.0.1:" + remote.api().port("tls");
            String ws = "ws://127.0.0.1:" + remote.api().port("websocket");
            String wss = "wss://127.0.0.1:" + remote.api().port("wss") + "/mqtt";
            String byName = tls.replace("127.0.0.1", "localhost");

            carries(site, remote, bridge(tls, TOPICS, trust, certificate, key));
            carries(site, remote, bridge(ws, TOPICS));
            carries(
                    site,
                    remote,
                    bridge(wss, TOPICS, "tls.ca: " + keys, certificate, key, "protocol: 3.1.1"));
            carries(
                    site,
                    remote,
                    bridge(byName, TOPICS, trust, certificate, key, "tls.verify-hostname: false"));

            fails(site, bridge(tls, TOPICS), "not from a trusted CA; set tls.ca");
            fails(site, bridge(byName, TOPICS, trust, certificate, key), "for another host name");
            fails(site, bridge(tls, TOPICS, trust), "certificate");
            fails(site, bridge(ws + "/other", TOPICS), "check the address's path");
            fails(site, bridge(tls.replace("mqtts", "mqtt"), TOPICS), "scheme");
            fails(site, bridge("mqtts://127.0.0.1:" + remote.port, TOPICS, trust), "scheme");
        }
    }

    private static void carries(Site site, Site remote, String yaml) throws Exception {
        long connections = site.api().get("/bridges").at("/items/0/counts/connections").asLong(0);
        site.reload(yaml);
        site.await("/counts/connections", connections + 1);
        String large = "x".repeat(300_000);
        try (RawClient far = remote.subscriber("up");
                RawClient near = site.subscriber("down")) {
            near.publish("up", large, 1);
            assertThat(far.receive().text()).isEqualTo(large);
            far.publish("down", large, 1);
            assertThat(near.receive().text()).isEqualTo(large);
        }
    }

    private static void fails(Site site, String yaml, String explanation) throws Exception {
        site.reload(yaml);
        site.awaitText("/problem", explanation);
    }

    @Tag("full")
    @Test
    void asksForItsAlpnProtocol() throws Exception {
        try (ScriptedBroker remote =
                        new ScriptedBroker(ca.serverContext().getServerSocketFactory());
                Site site =
                        new Site(
                                directory,
                                bridge(
                                        "mqtts://127.0.0.1:" + remote.port(),
                                        TOPICS,
                                        trust,
                                        "tls.alpn: x-mqtt"))) {
            SSLSocket socket = (SSLSocket) remote.accept();
            socket.setHandshakeApplicationProtocolSelector((_, offered) -> offered.getFirst());
            new ScriptedBroker.Peer(socket).accept("");

            site.connected();
            assertThat(socket.getApplicationProtocol()).isEqualTo("x-mqtt");
        }
    }

    @Test
    void readsThePasswordForEachConnectionAndShowsItNowhere() throws Exception {
        Path users = directory.resolve("users");
        Cli.output("passwd", users.toString(), "edge");
        Path password =
                Files.writeString(directory.resolve("password"), "not-" + Cli.PASSWORD + "\n");
        try (CapturedLog log = new CapturedLog();
                Site remote =
                        new Site(directory.resolve("remote"), "", "security.users-file=" + users);
                Site site =
                        new Site(
                                directory,
                                bridge(
                                        remote.port,
                                        TOPICS,
                                        "username: edge",
                                        "password-file: password"))) {
            site.awaitText("/problem", "it refuses the login");
            log.awaitLine("bridge_error", "far", "it refuses the login");

            Files.writeString(password, Cli.PASSWORD + "\r\n");

            site.connected();
            String shown =
                    log.lines()
                            + site.status().toString()
                            + Cli.output(
                                    "config",
                                    "show",
                                    "--config",
                                    directory.resolve("rotamq.yaml").toString());
            assertThat(shown).contains("password-file").doesNotContain(Cli.PASSWORD);
        }
    }

    @Test
    void accessRulesApplyOnlyToABridgeWithALocalUser() throws Exception {
        Path users = directory.resolve("users");
        Cli.output("passwd", users.toString(), "app");
        String acl =
                "security: {users-file: users, acl: [{user: app, topic: '#'}, {user: link, topic:"
                        + " %s}]}\n";
        try (Site remote = new Site(directory.resolve("remote"), "");
                Site site =
                        new Site(directory, acl.formatted("other") + bridge(remote.port, TOPICS))
                                .connected()) {
            RawClient far = remote.subscriber("up");
            RawClient near =
                    site.api().client(ConnectPacket.v5("app").credentials("app", Cli.PASSWORD));
            near.publish("up", "unrestricted", 1);
            assertThat(far.receive().text()).isEqualTo("unrestricted");
            String clientId = site.status().at("/connection/client-id").asString();

            site.reload(
                    acl.formatted("other") + bridge(remote.port, TOPICS, "local-username: link"));
            site.awaitText("/problem", "this broker refuses a subscription of the bridge");
            far.publish("down", "denied", 1);
            site.await("/dead-letters", 1);

            site.restart(
                    acl.formatted("'#'") + bridge(remote.port, TOPICS, "local-username: link"));
            site.await("/connection/client-id", clientId);
            near = site.api().client(ConnectPacket.v5("app").credentials("app", Cli.PASSWORD));
            near.subscribe("down", 1);
            assertThat(site.command("dead-letters", "far", "--redrive", "all").status()).isZero();
            assertThat(near.receive().text()).isEqualTo("denied");
        }
    }
}
