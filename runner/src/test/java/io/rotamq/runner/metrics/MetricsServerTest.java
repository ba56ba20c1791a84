package io.rotamq.runner.metrics;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MetricsServerTest {
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();
    private static final String HEALTH = "GET /health HTTP/1.1\r\nHost: localhost\r\n\r\n";

    private final List<Socket> sockets = new ArrayList<>();
    private MetricsServer server;
    private int port;

    @BeforeEach
    void start() throws IOException {
        try (ServerSocket free = new ServerSocket(0, 1, LOOPBACK)) {
            port = free.getLocalPort();
        }
        server = new MetricsServer(String.valueOf(port), () -> "", () -> null);
    }

    @AfterEach
    void stop() throws IOException {
        server.close();
        for (Socket each : sockets) {
            each.close();
        }
    }

    private Socket connect(InetAddress from) throws IOException {
        Socket socket = new Socket(LOOPBACK, port, from, 0);
        sockets.add(socket);
        socket.setSoTimeout(5_000);
        return socket;
    }

    private static String ask(Socket socket, String request) throws IOException {
        socket.getOutputStream().write(request.getBytes(US_ASCII));
        return new String(socket.getInputStream().readNBytes(12), US_ASCII);
    }

    @ParameterizedTest
    @CsvSource({"localhost:9100, 200", "127.0.0.1, 200", "other.example:9100, 403"})
    void onLoopbackItRefusesTheHostOfAnotherSite(String host, int code) throws IOException {
        assertThat(ask(connect(LOOPBACK), "GET /metrics HTTP/1.1\r\nHost: " + host + "\r\n\r\n"))
                .isEqualTo("HTTP/1.1 " + code);
    }

    @Test
    void idleConnectionsMakeRoomForAProbeAndTakeNoOtherCallersPlace() throws IOException {
        Socket slowProbe = connect(InetAddress.ofLiteral("127.0.0.2"));
        for (int i = 0; i < 2 * MetricsServer.MAX_CONNECTIONS; i++) {
            connect(LOOPBACK);
        }

        assertThat(ask(connect(LOOPBACK), HEALTH)).isEqualTo("HTTP/1.1 200");
        assertThat(ask(slowProbe, HEALTH)).isEqualTo("HTTP/1.1 200");
        for (Socket evicted : sockets.subList(1, MetricsServer.MAX_CONNECTIONS)) {
            assertThat(evicted.getInputStream().read()).isEqualTo(-1);
        }
    }

    @ParameterizedTest
    @CsvSource({"'GET /'", "'GET / HTTP/1.1\r\nCookie: '"})
    void anEndlessLineIsRefusedAfterAFewKibibytes(String start) throws IOException {
        assertThat(ask(connect(LOOPBACK), start + "x".repeat(9_000))).isEqualTo("HTTP/1.1 400");
    }

    @Test
    void aConnectionGetsOneAnswerHoweverManyRequestsItSends() throws IOException {
        Socket socket = connect(LOOPBACK);

        assertThat(ask(socket, HEALTH.repeat(10))).isEqualTo("HTTP/1.1 200");
        assertThat(socket.getInputStream().readAllBytes())
                .asString(US_ASCII)
                .endsWith("ok\n")
                .doesNotContain("HTTP/1.1");
    }

    @Test
    void aPortThatIsTakenIsNamed() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new MetricsServer(String.valueOf(port), () -> "", () -> null))
                .withMessageStartingWith("--metrics: cannot listen on 127.0.0.1:" + port);
    }
}
