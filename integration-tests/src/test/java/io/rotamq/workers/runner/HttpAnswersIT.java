package io.rotamq.workers.runner;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.clients.Certificate;
import io.rotamq.testkit.Property;
import io.rotamq.testkit.PublishPacket;
import io.rotamq.testkit.process.Child;
import io.rotamq.testkit.process.Commands;
import io.rotamq.testkit.process.FreePort;
import io.rotamq.workers.trial.TrialBrokers;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Scanner;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.json.JsonMapper;

/** Unusual answers of an endpoint, and jobs that would make unusual requests. */
@Execution(ExecutionMode.CONCURRENT)
class HttpAnswersIT {
    private static final String STATUS = "--status-interval=50ms";

    @TempDir private static Path data;
    @AutoClose private static TrialBrokers brokers;
    @TempDir private Path directory;

    private final Pool pool = new Pool(brokers.broker(), Pool.Kind.DURABLE);

    @BeforeAll
    static void start() {
        brokers = TrialBrokers.standalone(data);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    421 |     | 1 done, 1 retried, 0 dead
                    425 |     | 1 done, 1 retried, 0 dead
                    413 | 0.1 | 1 done, 1 retried, 0 dead
                    413 |     | 0 done, 0 retried, 1 dead
                    """)
    void aStatusMeansWhatTheStandardSays(int status, String retryAfter, String result)
            throws IOException {
        try (var endpoint = failingOnce(status, retryAfter);
                var work = pool.work(STATUS, endpoint.option())) {
            pool.publish(List.of("job"));

            work.awaitLog(result);
            assertThat(endpoint.requests).hasSize(result.contains("1 retried") ? 2 : 1);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {302, 303, 304, 307})
    void aRedirectPausesTheRunnerAndFinishesNoJob(int status) throws IOException {
        AtomicInteger answer = new AtomicInteger(status);
        try (var endpoint = new ScriptedEndpoint((_, _) -> answer.get());
                var work = pool.work(STATUS, endpoint.option())) {
            pool.publish(List.of("job"));
            work.awaitLog("paused: the endpoint redirects: HTTP " + status);
            assertThat(work.log()).doesNotContain("1 done");

            answer.set(200);

            work.awaitLog("1 done, 0 retried, 0 dead");
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    http  | 404 | <html>no</html> | does not know the URL: HTTP 404; check the path
                    http  | 405 | only GET | takes no POST at the URL: HTTP 405 only GET; let that
                    http  | 400 | The plain HTTP request was sent to HTTPS port | write https:// in
                    https | 400 | Bad Request | it answers without TLS; write http:// in --http
                    """)
    void aWrongUrlPausesTheRunnerWithItsCauseAndRemedy(
            String scheme, int status, String body, String advice) throws IOException {
        byte[] answer = "HTTP/1.0 %d No\r\n\r\n%s".formatted(status, body).getBytes(UTF_8);
        try (ServerSocket server = new ServerSocket(0, 2, InetAddress.getLoopbackAddress());
                var work =
                        pool.work("--http=" + scheme + "://127.0.0.1:" + server.getLocalPort())) {
            Thread.startVirtualThread(() -> answerAlways(server, answer));
            pool.publish(List.of("job"));

            work.awaitLog(advice);
            assertThat(work.requestStop().exitStatus()).isZero();
            assertThat(work.log()).contains("paused: ", "0 retried, 0 dead");
        }
    }

    private static void answerAlways(ServerSocket server, byte[] answer) {
        while (!server.isClosed()) {
            try (Socket socket = server.accept()) {
                if (socket.getInputStream().read() >= 0) {
                    socket.getOutputStream().write(answer);
                    socket.shutdownOutput();
                    socket.getInputStream().transferTo(OutputStream.nullOutputStream());
                }
            } catch (IOException gone) {
                // The runner has hung up, or the test is over.
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"0", "Sun, 06 Nov 1994 08:49:37 GMT"})
    void aRetryAfterThatAsksForNoDelayGetsTheBackOff(String retryAfter) throws IOException {
        pool.set("--retry-delay=500ms");
        try (var endpoint = failingOnce(503, retryAfter);
                var _ = pool.work(endpoint.option())) {
            pool.publish(List.of("job"));
            endpoint.awaitRequests(2);

            assertThat(endpoint.requests.get(1).nanoTime() - endpoint.requests.get(0).nanoTime())
                    .isGreaterThan(Duration.ofMillis(450).toNanos());
        }
    }

    @Test
    void aServerThatRefusesTheClientAfterATls13HandshakePausesTheRunner() throws IOException {
        pool.set("--max-attempts=1");
        Certificate pem = Certificate.make(directory, "server");
        int port = FreePort.take();
        Child server =
                new Child(
                        new ProcessBuilder(
                                Commands.of(
                                        Commands.words("openssl s_server -www -tls1_3 -Verify 1"),
                                        List.of("-accept", "127.0.0.1:" + port),
                                        List.of("-cert", pem.certificate(), "-key", pem.key()))),
                        directory.resolve("log"));
        try (var work =
                pool.work(
                        "--http=https://127.0.0.1:" + port,
                        "--http-ca-file=" + pem.certificate())) {
            pool.publish(List.of("job"));

            work.awaitLog(
                    "paused: TLS failed: 127.0.0.1:" + port + " demands a client certificate");
            assertThat(work.requestStop().exitStatus()).isZero();
            assertThat(work.log()).contains("0 retried, 0 dead");
        } finally {
            server.kill();
        }
    }

    @Test
    void theLongestMetadataIsLeftOutOfTheHeadersAndNamed() throws IOException {
        PublishPacket job =
                PublishPacket.of(pool.name + "/a", "job")
                        .qos(1, 1)
                        .with(Property.CORRELATION_DATA, new byte[9_000])
                        .user("tenant", "north");
        for (int i = 0; i < 100; i++) {
            job.user("note-" + i, "ü".repeat(100));
        }
        try (var endpoint = new ScriptedEndpoint((_, _) -> 200);
                var work = pool.work(endpoint.option())) {
            brokers.broker().v5().publish(job);
            endpoint.awaitRequests(1);

            var request = endpoint.requests.getFirst();
            assertThat(request.headers().entrySet().toString()).hasSizeBetween(4_000, 7_000);
            assertThat(request.header("Job-Incomplete")).isEqualTo("correlation-data,properties");
            assertThat(
                            JsonMapper.shared()
                                    .readTree(request.header("Job-Properties"))
                                    .path("tenant")
                                    .asString())
                    .isEqualTo("north");
            work.awaitLog("exceed --max-header-size");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"HTTP/1.1 200 OK|Content-Length: many||", "no HTTP||", "HTTP/1."})
    void aReplyThatCannotBeParsedEndsTheAttempt(String reply) throws IOException {
        pool.publish(List.of("first$", "second$"));
        try (ServerSocket server = new ServerSocket(0, 2, InetAddress.getLoopbackAddress());
                var _ = pool.work("--http=http://127.0.0.1:" + server.getLocalPort())) {
            server.setSoTimeout(90_000);
            try (Socket reused = server.accept();
                    Scanner requests = new Scanner(reused.getInputStream(), UTF_8)) {
                for (String answer : List.of("HTTP/1.1 204 No Content||", reply)) {
                    requests.useDelimiter("\\$").next();
                    reused.getOutputStream().write(answer.replace("|", "\r\n").getBytes(UTF_8));
                }
            }
            try (Socket next = server.accept();
                    Scanner request = new Scanner(next.getInputStream(), UTF_8)) {
                assertThat(request.useDelimiter("\\$").next()).contains("job-attempt: 2");
                next.getOutputStream().write("HTTP/1.1 204 No Content\r\n\r\n".getBytes(UTF_8));
            }
        }
    }

    private static ScriptedEndpoint failingOnce(int status, String retryAfter) throws IOException {
        return new ScriptedEndpoint((job, response) -> {
            if (retryAfter != null) {
                response.add("Retry-After", retryAfter);
            }
            return job.header("Job-Attempt").equals("1") ? status : 200;
        });
    }
}
