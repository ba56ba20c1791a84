package io.rotamq.server.admin;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.api.http.Exchange;
import io.rotamq.api.http.HttpLimits;
import io.rotamq.api.http.HttpServer;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The HTTP server's idle timeout, which is minutes on the admin port. */
@Timeout(90)
class SilentClientsTest {
    private static final Duration IDLE = Duration.ofSeconds(1);
    private static final int BLOCKS = 512;
    private static final int BLOCK_BYTES = 64 * 1024;

    private final HttpServer server =
            new HttpServer(null, new HttpLimits(100, 1 << 20, 1 << 20, IDLE, IDLE), (_, _) -> {});
    private final CompletableFuture<Boolean> downloaded = new CompletableFuture<>();

    @BeforeEach
    void start() throws IOException {
        server.start(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), this::handle);
    }

    @AfterEach
    void stop() {
        server.stop();
    }

    private void handle(Exchange exchange) throws IOException {
        String path = exchange.target().path();
        if (path.equals("/download") || path.equals("/patient")) {
            if (path.equals("/patient")) {
                exchange.limitIdleTime(Duration.ZERO);
            }
            try (OutputStream out = exchange.stream("text/plain")) {
                for (int i = 0; i < BLOCKS; i++) {
                    out.write(new byte[BLOCK_BYTES]);
                }
                downloaded.complete(true);
            } finally {
                downloaded.complete(false);
            }
        } else {
            if (path.equals("/slow")) {
                outlastTheTimeout();
            }
            exchange.send("text/plain", requireNonNull(exchange.readBody(100, new FixedCost(0))));
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "GET / HTTP/1.1\r\nHo",
                "POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 9\r\n\r\npart"
            })
    void closesAConnectionWhoseRequestDoesNotArrive(String sent) throws IOException {
        try (RawHttp http = new RawHttp(server.port())) {
            assertThat(http.send(sent).rest()).doesNotContain("200 OK");
        }
    }

    @Test
    void endsAResponseThatNobodyReads() throws IOException {
        try (RawHttp http = new RawHttp(server.port()).request("GET /download")) {
            assertThat(downloaded.join()).isFalse();
            assertThat(http.rest().length()).isLessThan(BLOCKS * BLOCK_BYTES);
        }
    }

    @Test
    void aResponseMayLiftTheLimitUntilItEnds() throws IOException {
        try (RawHttp http = new RawHttp(server.port()).request("GET /patient")) {
            outlastTheTimeout();

            assertThat(http.rest().endsWith("\r\n0\r\n\r\n")).isTrue();
            assertThat(downloaded.join()).isTrue();
        }
    }

    @Test
    void aHandlerMayTakeLongerThanTheLimit() throws IOException {
        try (RawHttp http = new RawHttp(server.port())) {
            http.request("POST /slow", "Content-Length: 4").send("late");

            assertThat(http.answer().body()).isEqualTo("late");
        }
    }

    private static void outlastTheTimeout() {
        new CompletableFuture<Boolean>()
                .completeOnTimeout(true, 2 * IDLE.toMillis(), TimeUnit.MILLISECONDS)
                .join();
    }
}
