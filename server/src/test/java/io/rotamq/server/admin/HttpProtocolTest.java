package io.rotamq.server.admin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.rotamq.api.ApiException;
import io.rotamq.api.ApiJson;
import io.rotamq.api.ApiRequest;
import io.rotamq.api.Content;
import io.rotamq.api.Responder;
import io.rotamq.api.Route;
import io.rotamq.config.settings.AdminAccess;
import io.rotamq.config.settings.Listener;
import io.rotamq.core.port.EventLog;
import io.rotamq.server.admin.RawHttp.Answer;
import io.rotamq.server.monitoring.status.DrainStatus;
import io.rotamq.server.monitoring.status.Durability;
import io.rotamq.server.monitoring.status.Membership;
import io.rotamq.server.monitoring.status.Phase;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What the admin port does below its routes, whichever library serves it. */
@Timeout(90)
class HttpProtocolTest {
    private static final Listener ANY_PORT = new Listener(true, "127.0.0.1", 0);
    private static final String JSON = "Content-Type: application/json";
    private static final int MAX_LINE = 512 * 1024;

    private final CompletableFuture<Boolean> streamSucceeds = new CompletableFuture<>();
    private final CountDownLatch released = new CountDownLatch(1);
    private final AtomicInteger running = new AtomicInteger();
    private AdminServer server;

    @BeforeEach
    void start() throws IOException {
        server = AdminServer.listen(ANY_PORT, AdminAccess.NONE);
        server.serve(
                () -> Phase.READY,
                List.of(),
                new AdminServer.Services(
                        new NoGroups(),
                        Durability.NONE,
                        Membership.STANDALONE,
                        new NoPublisher(),
                        null,
                        EventLog.NONE,
                        () -> DrainStatus.OFF),
                List.of(this::routes));
    }

    @AfterEach
    void stop() {
        server.stop();
    }

    private List<Route> routes() {
        return List.of(
                Route.get("/names/{name}", request -> text(request.path("name"))),
                Route.get("/files/{+file}", request -> text(request.path("file"))),
                Route.get("/query", request -> text(request.query("q").orElse("absent"))),
                Route.post("/echo", ApiRequest::body),
                Route.get("/wait", _ -> awaitRelease()),
                Route.get("/stream", _ -> streamed(this::twoParts)),
                Route.get("/endless", _ -> streamed(this::endless)),
                Route.file("/page", "/dashboard/index.html"),
                Route.get(
                        Route.API + "/refusals/{status}",
                        request -> {
                            throw new ApiException(Integer.parseInt(request.path("status")), "no");
                        }));
    }

    @ParameterizedTest
    @CsvSource(
            textBlock =
                    """
                    /names/a%25b,      a%b
                    /names/a%2525,     a%25
                    /names/a%3Bb,      a;b
                    /names/a;b,        a
                    /names;v=1/a,      a
                    /names/a+b,        a+b
                    /names/a%20b,      a b
                    /names/a%5Cb,      a\\b
                    /names/a%3Fb%23,   a?b#
                    /names/a%09b,      a\tb
                    /names/a.b,        a.b
                    /names/%2E,        .
                    /names/%2E%2E,     ..
                    /names/%C3%A9,     é
                    /names/%F0%9F%98%80, 😀
                    /names/%FF,        \uFFFD
                    /names%2Fa,        a
                    //names/a,         a
                    /names//a,         a
                    /names/./a,        a
                    /other/../names/a, a
                    /files/a/b%2Fc,    a/b/c
                    http://localhost/names/a, a
                    /query?q=a+b,      a b
                    /query?q=a%2Bb%2F%23, a+b/#
                    /query?q=a;b=c/d?, a;b=c/d?
                    /query?q=%2525,    %25
                    /query?q=%C3%A9,   é
                    /query?q=%FF,      \uFFFD
                    /query?&%71=1&q=2, 1
                    /query?q,          ''
                    /query?Q=1,        absent
                    /query?,           absent
                    """)
    void decodesNamesOnce(String target, String name) throws IOException {
        assertThat(ask("GET " + target).body()).isEqualTo(name);
    }

    @ParameterizedTest
    @ValueSource(strings = {"a%2Fb", "a/", "", ".", "..", "..;x"})
    void aNameIsOneSegment(String name) throws IOException {
        Answer answer = ask("GET /names/" + name);

        assertThat(answer.status()).isEqualTo(404);
        assertThat(answer.body()).startsWith("{\"error\":\"there is no such route");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/names/%zz", "/names/%u0041", "/names/a|b", "/names/a\\b", "/names/a[0]",
                "/query?q=%zz", "/query?q=%", "/query?q=é", "/query?q=a[0]", "/query?q={}"
            })
    void refusesATargetThatIsNoUri(String target) throws IOException {
        assertRefusedAndClosed(400, "GET " + target);
    }

    @ParameterizedTest
    @ValueSource(strings = {"Host: second", "Bad Name: x", "Content-Encoding: gzip"})
    void refusesHeadersThatItCannotFollow(String header) throws IOException {
        assertRefusedAndClosed(400, "POST /echo", header, "Content-Length: 2", "Accept: text/html");
    }

    @Test
    void takesARequestLineOf512KiBBesideHeadersOf16KiB() throws IOException {
        String name = "%2F".repeat((MAX_LINE - 100) / 3);

        Answer answer = ask("GET /query?q=" + name, "Cookie: " + "c".repeat(16_000));

        assertThat(answer.body()).isEqualTo("/".repeat(name.length() / 3));
        assertRefusedAndClosed(414, "GET /query?q=" + "a".repeat(MAX_LINE));
        assertRefusedAndClosed(400, "GET /query", "Cookie: " + "c".repeat(17_000));
        assertRefusedAndClosed(400, "GET /query", "a: b\r\n".repeat(101).strip());
        assertRefusedAndClosed(400, "GET /query?" + "a&".repeat(100));
    }

    @Test
    void countsTheHeadersOfEachRequestOnAConnectionAnew() throws IOException {
        try (RawHttp http = connect()) {
            for (int i = 0; i < 3; i++) {
                http.request("GET /names/" + i, "Cookie: " + "c".repeat(10_000));
            }
            for (int i = 0; i < 3; i++) {
                assertThat(http.answer().body()).isEqualTo(String.valueOf(i));
            }
        }
    }

    @Test
    void takesAMethodInLowerCaseAndQuotesAHeaderAsItWasSent() throws IOException {
        assertThat(ask("post /echo", "Content-Type: TEXT/plain").body()).contains("TEXT/plain");
    }

    @ParameterizedTest
    @ValueSource(strings = {"/health/live", "/nothing"})
    void sendsOnlyItsOwnHeaders(String path) throws IOException {
        Answer answer = ask("GET " + path, "Accept: text/html", "Connection: close");

        assertThat(answer.headers())
                .containsEntry("Cache-Control", "no-store")
                .containsEntry("X-Content-Type-Options", "nosniff")
                .containsEntry(
                        "Content-Type",
                        answer.status() == 200 ? "text/plain; charset=UTF-8" : "application/json")
                .containsKeys("Date", "Content-Length", "Connection")
                .hasSize(6);
    }

    @ParameterizedTest
    @CsvSource({
        "400, Bad Request",
        "401, Unauthorized",
        "403, Forbidden",
        "404, Not Found",
        "405, Method Not Allowed",
        "409, Conflict",
        "413, Request Entity Too Large",
        "415, Unsupported Media Type",
        "500, Internal Server Error",
        "503, Service Unavailable",
        "504, Gateway Timeout"
    })
    void givesEachProblemItsTitle(int status, String title) throws IOException {
        Answer answer = ask("GET /api/v1/refusals/" + status);

        assertThat(answer.status()).isEqualTo(status);
        assertThat(answer.headers()).containsEntry("Content-Type", "application/problem+json");
        assertThat(ApiJson.MAPPER.readTree(answer.body()).path("title").asString())
                .isEqualTo(title);
    }

    @ParameterizedTest
    @ValueSource(strings = {"/names/abc", "/page", "/nothing"})
    void answersHeadWithTheHeadersOfGet(String path) throws IOException {
        try (RawHttp http = connect()) {
            Answer head = http.request("HEAD " + path).head();
            Answer get = http.request("GET " + path).answer();

            assertThat(head.status()).isEqualTo(get.status());
            head.headers().remove("Date");
            get.headers().remove("Date");
            assertThat(head.headers()).isEqualTo(get.headers());
        }
    }

    @Test
    void doesNotSendAnUnchangedFileAgain() throws IOException {
        try (RawHttp http = connect()) {
            String tag = http.request("GET /page").answer().headers().get("ETag");
            Answer again = http.request("GET /page", "If-None-Match: " + tag).head();

            assertThat(again.status()).isEqualTo(304);
            assertThat(again.headers()).containsEntry("Cache-Control", "no-cache");
            assertThat(http.request("GET /names/next").answer().body()).isEqualTo("next");
        }
    }

    @Test
    void closesWhenTheClientAsksForIt() throws IOException {
        try (RawHttp http = connect()) {
            assertThat(http.request("GET /names/a", "Connection: close").rest()).endsWith("\na");
        }
    }

    @Test
    void limitsABodyThatComesInChunks() throws IOException {
        try (RawHttp http = connect()) {
            http.request("POST /echo", JSON, "Transfer-Encoding: chunked");
            http.send("1\r\n{\r\n").send("6\r\n\"a\":1}\r\n").send("0\r\n\r\n");
            assertThat(http.answer().body()).isEqualTo("{\"a\":1}");

            http.request("POST /echo", JSON, "Transfer-Encoding: chunked");
            http.send("10001\r\n" + " ".repeat(0x10001) + "\r\n0\r\n\r\n");
            assertThat(http.answer().body()).contains("more than 65536 bytes");
        }
    }

    @Test
    void aClientThatSendsAllOfALargeBodyFirstStillReadsItsRefusal() throws IOException {
        int size = 20_000_000;
        try (RawHttp http = connect()) {
            http.request("POST /echo", JSON, "Content-Length: " + size).send(" ".repeat(size));

            assertThat(http.answer().status()).isEqualTo(413);
            assertThat(http.request("GET /names/next").answer().body()).isEqualTo("next");
        }
    }

    @Test
    void asksForABodyOnlyIfItWillReadIt() throws IOException {
        try (RawHttp http = connect()) {
            http.request("POST /echo", JSON, "Expect: 100-continue", "Content-Length: 2");
            assertThat(http.head().status()).isEqualTo(100);
            assertThat(http.send("{}").answer().body()).isEqualTo("{}");

            http.request("POST /echo", JSON, "Expect: 100-continue", "Content-Length: 70000");
            assertThat(http.answer().status()).isEqualTo(413);
        }
    }

    @Test
    void slowClientsAndWaitingRequestsHoldNobodyUp() throws IOException {
        List<RawHttp> slow = new ArrayList<>();
        List<RawHttp> waiting = new ArrayList<>();
        for (int i = 0; i < 250; i++) {
            slow.add(connect().request("POST /echo", JSON, "Content-Length: 2").send("{"));
            waiting.add(connect().request("GET /wait"));
        }
        await().atMost(Duration.ofMinutes(1)).until(() -> running.get() == 250);

        assertThat(ask("GET /health/live").status()).isEqualTo(200);
        released.countDown();
        for (int i = 0; i < 250; i++) {
            try (RawHttp sender = slow.get(i);
                    RawHttp waiter = waiting.get(i)) {
                assertThat(sender.send("}").answer().body()).isEqualTo("{}");
                assertThat(waiter.answer().body()).isEqualTo("released");
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aStreamArrivesAsItIsFlushedAndEndsProperlyOnlyIfItIsWhole(boolean whole) throws Exception {
        URI uri = URI.create("http://127.0.0.1:" + server.port() + "/stream");
        try (HttpClient client = HttpClient.newHttpClient();
                InputStream body =
                        client.send(
                                        HttpRequest.newBuilder(uri).build(),
                                        BodyHandlers.ofInputStream())
                                .body()) {
            assertThat(body.readNBytes(5)).asString(UTF_8).isEqualTo("first");
            streamSucceeds.complete(whole);

            if (whole) {
                assertThat(body.readAllBytes()).asString(UTF_8).isEqualTo("second");
            } else {
                assertThatThrownBy(body::readAllBytes).isInstanceOf(IOException.class);
            }
        }
    }

    @Test
    void aStreamEndsWhenItsClientGoesAway() throws IOException {
        try (RawHttp http = connect()) {
            assertThat(http.request("GET /endless").head().status()).isEqualTo(200);
        }

        await().until(() -> running.get() == 0);
    }

    @Test
    void theStopEndsWaitingRequestsStreamsAndIdleConnections() throws IOException {
        try (RawHttp idle = connect();
                RawHttp waiting = connect().request("GET /wait");
                RawHttp unread = connect().request("GET /endless")) {
            idle.request("GET /health/live").answer();
            await().until(() -> running.get() == 2);

            server.stop();

            await().until(() -> running.get() == 0);
            assertThat(idle.rest()).isEmpty();
            assertThat(waiting.rest()).doesNotContain("released");
            assertThat(unread.rest()).doesNotEndWith("\r\n0\r\n\r\n");
        }
    }

    @Test
    void saysWhatItWaitsForWhileItStarts() throws IOException {
        server.stop();
        server = AdminServer.listen(ANY_PORT, AdminAccess.NONE);
        server.whileStarting(() -> "no etcd");

        assertThat(ask("GET /health/live").body()).isEqualTo("live\n");
        for (String path : List.of("/health/ready", "/health/caught-up", "/metrics", "/api/v1/x")) {
            Answer answer = ask("GET " + path);
            assertThat(answer.status()).isEqualTo(503);
            assertThat(answer.body()).contains("starting: no etcd");
        }
        assertThat(ask("POST /api/v1/publish").headers())
                .containsEntry("Retry-After", "1")
                .containsEntry("Content-Type", "application/problem+json");
    }

    private void assertRefusedAndClosed(int status, String request, String... headers)
            throws IOException {
        try (RawHttp http = connect()) {
            Answer answer = http.request(request, headers).answer();

            assertThat(answer.status()).isEqualTo(status);
            assertThat(answer.headers()).containsOnlyKeys("Date", "Connection", "Content-Length");
            assertThat(answer.body() + http.rest()).isEmpty();
        }
    }

    private Answer ask(String request, String... headers) throws IOException {
        try (RawHttp http = connect()) {
            return http.request(request, headers).answer();
        }
    }

    private RawHttp connect() throws IOException {
        return new RawHttp(server.port());
    }

    private static Content text(String text) {
        return new Content("text/plain", text.getBytes(UTF_8));
    }

    private Content awaitRelease() throws ApiException {
        running.incrementAndGet();
        try {
            released.await();
            return text("released");
        } catch (InterruptedException e) {
            throw ApiException.unavailable("interrupted");
        } finally {
            running.decrementAndGet();
        }
    }

    private interface Writer {
        void write(OutputStream out) throws IOException;
    }

    private Object streamed(Writer writer) {
        return (Responder)
                exchange -> {
                    running.incrementAndGet();
                    try (OutputStream out = exchange.stream("text/plain")) {
                        writer.write(out);
                    } finally {
                        running.decrementAndGet();
                    }
                };
    }

    private void twoParts(OutputStream out) throws IOException {
        out.write("first".getBytes(UTF_8));
        out.flush();
        if (!streamSucceeds.join()) {
            throw new IOException("the disk failed");
        }
        out.write("second".getBytes(UTF_8));
    }

    private void endless(OutputStream out) throws IOException {
        byte[] block = new byte[64 * 1024];
        while (released.getCount() > 0) {
            out.write(block);
        }
    }
}
