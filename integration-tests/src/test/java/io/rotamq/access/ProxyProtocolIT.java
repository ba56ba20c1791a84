package io.rotamq.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.clients.Certificate;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.TestBroker;
import io.rotamq.testkit.Type;
import io.rotamq.testkit.WebSocketClient;
import io.rotamq.testkit.process.FreePort;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Listeners behind a real HAProxy see the addresses of its clients. */
@Timeout(120)
class ProxyProtocolIT {
    private static final String V2 = "\r\n\r\n\0\r\nQUIT\n";

    @TempDir static Path directory;
    @AutoClose private static TestBroker broker;
    private static Certificate certificate;

    @AutoClose private final CapturedLog log = new CapturedLog();

    @BeforeAll
    static void start() {
        certificate = Certificate.make(directory, "localhost");
        List<String> settings = new ArrayList<>(certificate.settings());
        settings.addAll(List.of("tls.enabled=true", "tls.port=0", "security.allow-anonymous=true"));
        for (String listener : List.of("mqtt", "tls", "websocket")) {
            settings.add(listener + ".proxy-protocol=true");
        }
        broker = TestBroker.withWebSocket(settings.toArray(String[]::new));
    }

    @ParameterizedTest
    @CsvSource({
        "send-proxy, false",
        "send-proxy, true",
        "send-proxy-v2, true",
        "send-proxy-v2 proxy-v2-options crc32c, false"
    })
    void deliversAndLogsTheAddressOfTheProxysClient(String option, boolean tls) throws Exception {
        int port = FreePort.take();
        try (var _ = haproxy(port, tls ? broker.tlsPort() : broker.port(), option);
                Socket socket =
                        tls
                                ? certificate
                                        .context()
                                        .getSocketFactory()
                                        .createSocket("localhost", port)
                                : new Socket(InetAddress.getLoopbackAddress(), port);
                RawClient client = RawClient.on(socket)) {
            client.connect(ConnectPacket.v5(option + tls));
            client.subscribe("a", 1);
            client.publish("a", "through", 1);

            assertThat(client.receive().text()).isEqualTo("through");
            assertAddress(client, "127.0.0.1:" + socket.getLocalPort());
            assertThat(log.lines())
                    .as("health checks")
                    .noneMatch(line -> line.contains("proxy_header") && line.contains("detail"));
        }
    }

    @Test
    void aWebSocketOpensAfterTheHeader() throws Exception {
        int port = FreePort.take();
        try (var _ = haproxy(port, broker.webSocketPort(), "send-proxy-v2");
                WebSocketClient client = WebSocketClient.connect(port, "/mqtt", "mqtt")) {
            client.send(WebSocketClient.BINARY, ConnectPacket.v5("ws").encode());

            assertThat(client.readPacket(5).code()).isZero();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 7, 1000})
    void theHeaderMayBeSplitOrShareASegmentWithTheConnect(int chunk) {
        byte[] bytes = withConnect("PROXY TCP6 2001:db8::7 2001:db8::1 " + chunk + " 1883\r\n");
        RawClient client = broker.open().level(5);
        for (int i = 0; i < bytes.length; i += chunk) {
            client.send(Arrays.copyOfRange(bytes, i, Math.min(bytes.length, i + chunk)));
        }

        client.expect(Type.CONNACK);
        assertAddress(client, "[2001:db8:0:0:0:0:0:7]:" + chunk);
    }

    @Test
    void portZeroIsAcceptedInBothVersions() {
        RawClient text = broker.open().level(5);
        text.send(withConnect("PROXY TCP4 192.0.2.7 192.0.2.1 0 0\r\n")).expect(Type.CONNACK);
        assertAddress(text, "192.0.2.7:0");

        RawClient binary = broker.open().level(5);
        binary.send(withConnect(V2 + "!\21\0\14\300\0\2\10\300\0\2\1\0\0\0\0"))
                .expect(Type.CONNACK);
        assertAddress(binary, "192.0.2.8:0");
    }

    @Test
    void aHeaderWithoutAnAddressKeepsThePeers() {
        for (String header :
                List.of("PROXY UNKNOWN\r\n", "PROXY UNKNOWN ::1 ::1 1 2\r\n", V2 + " \0\0\0")) {
            assertThat(broker.open().level(5).send(withConnect(header)).expect(Type.CONNACK).code())
                    .isZero();
        }
    }

    @Test
    void aMissingMalformedOrOversizedHeaderClosesTheConnection() {
        for (String header :
                List.of(
                        "",
                        "PROXY TCP4 name 192.0.2.1 1 2\r\n",
                        "PROXY TCP4 192.0.2.7 192.0.2.1 65536 2\r\n",
                        "PROXY TCP4 192.0.2.7 192.0.2.1 1 -2\r\n",
                        "PROXY TCP4 2001:db8::7 192.0.2.1 1 2\r\n",
                        "PROXY TCP4 192.0.2.7 192.0.2.1 1 2\n",
                        "PROXY " + "x".repeat(200),
                        V2 + "!\21\0\1x",
                        V2 + "!\21\40\0" + "\0".repeat(8192))) {
            broker.open().send(withConnect(header)).expectClosed();
        }

        log.awaitLine("proxy_header_refused", "does not begin with a PROXY protocol header");
    }

    private void assertAddress(RawClient client, String address) {
        client.publish("$SYS/refused", "", 1);
        log.awaitLine("publish_refused", "address=\"" + address + "\"");
    }

    private static byte[] withConnect(String header) {
        byte[] connect = ConnectPacket.v5("c" + header.hashCode()).encode();
        return ByteBuffer.allocate(header.length() + connect.length)
                .put(header.getBytes(StandardCharsets.ISO_8859_1))
                .put(connect)
                .array();
    }

    private static SystemServer haproxy(int port, int backend, String option) throws IOException {
        String configuration =
                """
                global
                    maxconn 20
                listen mqtt
                    mode tcp
                    bind 127.0.0.1:%d
                    timeout connect 30s
                    timeout client 1h
                    timeout server 1h
                    server rotamq 127.0.0.1:%d %s check
                """
                        .formatted(port, backend, option);
        Files.writeString(directory.resolve("haproxy.cfg"), configuration);
        return SystemServer.start(directory, port, "haproxy", "-db", "-f", "haproxy.cfg");
    }
}
