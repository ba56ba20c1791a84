package io.rotamq.server.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rotamq.api.http.Exchange;
import io.rotamq.api.http.HttpLimits;
import io.rotamq.api.http.HttpServer;
import io.rotamq.api.http.OverloadException;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** How the callers of the HTTP server share its connections and its memory. */
@Timeout(90)
class CallerSharesTest {
    private static final int CONNECTIONS = 20;
    private static final int MEMORY = 32 << 20;

    private final Queue<String> evictions = new ConcurrentLinkedQueue<>();
    private final HttpServer server =
            new HttpServer(
                    null,
                    new HttpLimits(
                            CONNECTIONS,
                            MEMORY,
                            MEMORY,
                            Duration.ofMinutes(1),
                            Duration.ofMillis(200)),
                    (_, reason) -> evictions.add(reason));
    private final CompletableFuture<Boolean> released = new CompletableFuture<>();
    private final AtomicInteger working = new AtomicInteger();
    private final List<RawHttp> clients = new ArrayList<>();

    @BeforeEach
    void start() throws IOException {
        server.start(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), this::handle);
    }

    @AfterEach
    void stop() throws IOException {
        released.complete(true);
        for (RawHttp client : clients) {
            client.close();
        }
        server.stop();
    }

    /** The path is {@code /caller/action/bytes}. */
    private void handle(Exchange exchange) throws IOException {
        String[] path = exchange.target().path().split("/", -1);
        int bytes = Integer.parseInt(path[3]);
        exchange.identify(path[1]);
        try {
            switch (path[2]) {
                case "work" -> work(exchange, bytes);
                case "upload" -> exchange.readBody(MEMORY, new FixedCost(bytes));
                default -> exchange.prepare("text/plain", out -> zeros(out, bytes)).send();
            }
        } catch (OverloadException e) {
            if (path[2].equals("download") && bytes <= MEMORY) {
                throw e; // while it was sent
            }
            exchange.status(503).send(e.getMessage());
        }
    }

    private void work(Exchange exchange, int bytes) throws IOException {
        exchange.reserveMemory(bytes);
        working.incrementAndGet();
        released.join();
    }

    private static void zeros(OutputStream out, int bytes) throws IOException {
        for (int i = 0; i < bytes; i += 1024) {
            out.write(new byte[1024]);
        }
    }

    @Test
    void theCallerWithMostConnectionsLosesItsOldest() throws IOException {
        RawHttp modest = connect();
        modest.request("GET /modest/download/0").answer();
        List<RawHttp> greedy = new ArrayList<>();
        for (int i = 0; i < 3 * CONNECTIONS; i++) {
            greedy.add(connect());
            assertThat(greedy.getLast().request("GET /greedy/download/0").answer().status())
                    .isEqualTo(200);
        }

        assertThat(greedy.getFirst().rest()).isEmpty();
        assertThat(modest.request("GET /modest/download/0").answer().status()).isEqualTo(200);
        assertThat(evictions).containsOnly("too_many_connections");
    }

    @Test
    void aCallerGetsHalfOfTheMemoryThatTheOthersLeave() throws IOException {
        String fifth = "/work/" + MEMORY / 5;
        connect().request("GET /greedy" + fifth);
        connect().request("GET /greedy" + fifth);
        await().until(() -> working.get() == 2);

        assertThat(connect().request("GET /greedy" + fifth).answer().status()).isEqualTo(503);
        connect().request("GET /other" + fifth);
        await().until(() -> working.get() == 3);
    }

    @Test
    void requestsThatNeedMoreThanAllTheMemoryRunOneAtATime() throws IOException {
        RawHttp first = connect().request("GET /a/work/" + 2 * MEMORY);
        await().until(() -> working.get() == 1);

        assertThat(connect().request("GET /b/work/" + 2 * MEMORY).answer().status()).isEqualTo(503);
        released.complete(true);
        assertThat(first.answer().status()).isEqualTo(200);
        assertThat(connect().request("GET /b/work/" + 2 * MEMORY).answer().status()).isEqualTo(200);
    }

    @Test
    void anUploadThatHasStalledMakesRoomAndIsToldSo() throws IOException {
        String third = " ".repeat(MEMORY / 3);
        RawHttp stalled = connect();
        stalled.request("POST /a/upload/0", "Content-Length: " + (MEMORY - 1)).send(third + third);
        RawHttp next = connect();
        next.request("POST /a/upload/0", "Content-Length: " + MEMORY).send(" ".repeat(MEMORY));

        RawHttp.Answer answer = next.answer();
        stalled.send(" ".repeat(MEMORY - 1 - 2 * third.length()));

        // The kernel may have held back the end of the first until the second had begun.
        assertThat(List.of(answer.status(), stalled.answer().status())).containsOnly(200, 503);
    }

    @Test
    void answersThatNobodyReadsAreCutAndAnotherCallersIsWhole() throws IOException {
        RawHttp modest = connect().request("GET /modest/download/" + MEMORY / 4);
        modest.head();
        List<RawHttp> unread = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            unread.add(connect().request("GET /greedy/download/" + MEMORY / 2));
            unread.getLast().head();
        }

        assertThat(unread.getFirst().rest().length()).isLessThan(MEMORY / 2);
        modest.request("GET /modest/download/0", "Connection: close");
        assertThat(modest.rest().lastIndexOf("HTTP/1.1 200")).isEqualTo(MEMORY / 4);
    }

    @Test
    void anAnswerThatCouldNeverBeHeldIsRefusedWithTheRemedy() throws IOException {
        assertThat(connect().request("GET /a/download/" + 2 * MEMORY).answer().body())
                .contains("more than " + MEMORY + " bytes", "ask for fewer items");
    }

    private RawHttp connect() throws IOException {
        clients.add(new RawHttp(server.port()));
        return clients.getLast();
    }
}
