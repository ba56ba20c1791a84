package io.rotamq.access;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.server.cli.Cli;
import io.rotamq.testkit.ApiBroker;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which web pages may open a WebSocket. */
class WebPagesIT {
    private static final String[] WEBSOCKET = {"websocket.enabled=true", "websocket.port=0"};
    private static final String OTHER = "https://other.example";
    private static final String BROWSER = "Mozilla/5.0";

    @AutoClose private static final ApiBroker OPEN = new ApiBroker(WEBSOCKET);

    @TempDir Path directory;

    /** The whole refusal, or the status of an upgrade. */
    private static String upgrade(Socket socket, String host, String origin, String agent)
            throws IOException {
        String request =
                """
                GET /mqtt HTTP/1.1
                Host: %s
                Upgrade: websocket
                Connection: Upgrade
                Sec-WebSocket-Version: 13
                Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==
                Sec-WebSocket-Protocol: mqtt
                %s%s
                """
                        .formatted(
                                host,
                                origin.isEmpty() ? "" : "Origin: " + origin + "\n",
                                agent.isEmpty() ? "" : "User-Agent: " + agent + "\n");
        try (socket) {
            socket.setSoTimeout(20_000);
            socket.getOutputStream().write(request.replace("\n", "\r\n").getBytes(US_ASCII));
            String status = new String(socket.getInputStream().readNBytes(12), US_ASCII);
            return status.endsWith("101")
                    ? status
                    : status + new String(socket.getInputStream().readAllBytes(), US_ASCII);
        }
    }

    private static Socket socket(ApiBroker api) throws IOException {
        return new Socket(InetAddress.getLoopbackAddress(), api.port("websocket"));
    }

    private static String page(ApiBroker api, String origin) throws IOException {
        return upgrade(socket(api), "localhost", origin, BROWSER);
    }

    @ParameterizedTest
    @CsvSource({
        "localhost:8083, '', '', 101",
        "localhost:8083, http://localhost:3000, Mozilla/5.0, 101",
        "localhost:8083, https://127.0.0.1, Mozilla/5.0, 101",
        "localhost:8083, http://[::1]:3000, Mozilla/5.0, 101",
        "broker.example:8083, https://broker.example:8083, '', 101",
        "broker.example:8083, file://, arduino-WebSocket-Client, 101",
        "localhost:8083, https://other.example, Mozilla/5.0, 403",
        "localhost:8083, https://other.example, '', 403",
        "localhost:8083, null, Mozilla/5.0, 403",
        "localhost:8083, http://localhost.other.example, Mozilla/5.0, 403",
        "localhost:8083, http://127.0.0.1.other.example, Mozilla/5.0, 403",
        "other.example:8083, http://other.example:8083, Mozilla/5.0, 403"
    })
    void anAnonymousBrokerAdmitsOnlyLocalPagesAndLibraries(
            String host, String origin, String agent, int status) throws IOException {
        assertThat(upgrade(socket(OPEN), host, origin, agent)).startsWith("HTTP/1.1 " + status);
    }

    @Test
    void theRefusalNamesTheSettingThatAdmitsThePage() throws IOException {
        assertThat(page(OPEN, OTHER)).contains(OTHER, "websocket.allowed-origins");
        String listed = "websocket.allowed-origins=http://a.example, HTTPS://Other.example:443/";
        try (ApiBroker api = new ApiBroker(WEBSOCKET[0], WEBSOCKET[1], listed)) {
            assertThat(page(api, OTHER)).isEqualTo("HTTP/1.1 101");
            assertThat(page(api, "http://other.example")).startsWith("HTTP/1.1 403");
        }
    }

    @Test
    void everyPageMayTryOnceItNeedsAPassword() throws IOException {
        try (ApiBroker api =
                new ApiBroker(
                        WEBSOCKET[0],
                        WEBSOCKET[1],
                        "storage.enabled=true",
                        "node.data=" + directory)) {
            Cli.output("users", "add", "ann", "--generate", "--admin", api.url());

            assertThat(page(api, OTHER)).isEqualTo("HTTP/1.1 101");
        }
    }

    @Test
    void anotherSitesPageCannotUseTheBrowsersCertificate() throws Exception {
        TestCa ca = new TestCa(directory);
        ca.issue("ann", "/CN=ann");
        String yaml =
                """
                storage.enabled: false
                wss: {enabled: true, port: 0}
                tls: {certificate: server.pem, private-key: server.key, client-ca: ca.pem, client-certificate: optional}
                security: {allow-anonymous: false, certificate-identity: cn}
                """;
        try (ConfiguredBroker broker = new ConfiguredBroker(directory, yaml)) {
            int port = broker.port("wss");

            assertThat(upgrade(ca.socket(port, "ann"), "localhost", OTHER, BROWSER))
                    .startsWith("HTTP/1.1 403");
            assertThat(upgrade(ca.socket(port, "ann"), "localhost", "", "")).endsWith("101");
            assertThat(upgrade(ca.socket(port, ""), "localhost", OTHER, BROWSER)).endsWith("101");
        }
    }
}
