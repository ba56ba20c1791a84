package io.rotamq.runner;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MetricsServerTest {
    @ParameterizedTest
    @CsvSource({"localhost:9100, 200", "127.0.0.1, 200", "other.example:9100, 403"})
    void onLoopbackItRefusesTheHostOfAnotherSite(String host, int status) throws IOException {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        int port;
        try (ServerSocket free = new ServerSocket(0, 1, loopback)) {
            port = free.getLocalPort();
        }
        try (var _ = new MetricsServer(String.valueOf(port), new WorkStatus(_ -> {}));
                Socket socket = new Socket(loopback, port)) {
            String request = "GET /metrics HTTP/1.1\r\nHost: " + host + "\r\n\r\n";
            socket.getOutputStream().write(request.getBytes(US_ASCII));

            assertThat(socket.getInputStream().readNBytes(12))
                    .asString(US_ASCII)
                    .isEqualTo("HTTP/1.1 " + status);
        }
    }
}
