package io.rotamq.server.security.external;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.rotamq.config.settings.HttpSettings;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Phaser;
import org.junit.jupiter.api.Test;

class HttpCallerTest {
    private final Set<InetSocketAddress> connections = ConcurrentHashMap.newKeySet();
    private final Phaser firstTwo = new Phaser(2);

    /** Closes a connection at its second request, as if that had crossed an idle time-out. */
    private void answerOnce(HttpExchange exchange) throws IOException {
        try (exchange) {
            if (connections.add(exchange.getRemoteAddress())) {
                if (firstTwo.getPhase() == 0) {
                    firstTwo.arriveAndAwaitAdvance();
                }
                exchange.sendResponseHeaders(204, -1);
            }
        }
    }

    @Test
    void getsAnAnswerWhenTheServiceClosesSeveralPooledConnections() throws Exception {
        HttpServer service =
                HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        service.setExecutor(Thread::startVirtualThread);
        service.createContext("/", this::answerOnce);
        service.start();
        try {
            Duration minute = Duration.ofMinutes(1);
            HttpCaller caller =
                    new HttpCaller(new HttpSettings(null, null, minute, 4, minute, null), 1024);
            URI url = URI.create("http://127.0.0.1:" + service.getAddress().getPort());
            HttpCaller.Request request = new HttpCaller.Request(url, Map.of(), null);
            FutureTask<HttpCaller.Response> other = new FutureTask<>(() -> caller.call(request));
            Thread.startVirtualThread(other);
            assertThat(caller.call(request).status()).isEqualTo(204);
            assertThat(other.get().status()).isEqualTo(204);

            assertThat(caller.call(request).status()).isEqualTo(204);
        } finally {
            service.stop(0);
        }
    }
}
