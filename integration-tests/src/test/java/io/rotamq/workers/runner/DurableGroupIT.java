package io.rotamq.workers.runner;

import static io.rotamq.workers.runner.RunningWork.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.server.cli.Main;
import io.rotamq.testkit.Await;
import io.rotamq.testkit.Fresh;
import io.rotamq.testkit.Property;
import io.rotamq.testkit.PublishPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.process.BrokerLauncher;
import io.rotamq.testkit.process.Child;
import io.rotamq.testkit.process.Commands;
import io.rotamq.testkit.process.FreePort;
import io.rotamq.testkit.process.Wait;
import io.rotamq.workers.trial.TrialBrokers;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The runner with explicit settlement. */
@Execution(ExecutionMode.CONCURRENT)
class DurableGroupIT {
    @TempDir private static Path data;
    @AutoClose private static TrialBrokers brokers;
    @TempDir private Path directory;

    private final String stream = Fresh.topic();
    private final CountDownLatch release = new CountDownLatch(1);
    private String filter;

    @BeforeAll
    static void start() {
        brokers =
                TrialBrokers.standalone(
                        data, "mqtt.receive-maximum=2", "mqtt.control-characters=allow");
    }

    @Test
    void anHttpStatusDecidesBetweenDoneRetryAndDead() throws IOException {
        declare();
        List<String> statuses =
                List.of("200", "202", "408", "429", "500", "503", "0", "400", "422");
        statuses.forEach(status -> publish(status, status));
        try (var endpoint =
                        new ScriptedEndpoint((request, _) ->
                                request.header("Job-Attempt").equals("1")
                                        ? Integer.parseInt(request.body())
                                        : 200);
                var work = work("-c4", endpoint.option())) {
            awaitNoLag();

            assertThat(endpoint.bodies()).containsAll(statuses);
            assertThat(
                            endpoint.requests.stream()
                                    .filter(each -> each.header("Job-Attempt").equals("2"))
                                    .map(ScriptedEndpoint.Request::body))
                    .containsExactlyInAnyOrder("408", "429", "500", "503", "0");
            assertThat(deadLetters())
                    .contains("HTTP 400 no such order", "HTTP 422 no such order")
                    .doesNotContain("HTTP 5");
            assertThat(work.requestStop().exitStatus()).isZero();
            assertThat(work.log())
                    .contains("with explicit settlement", "7 done, 5 retried, 2 dead, 0 abandoned");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRetryWaitsAsLongAsRetryAfterSays(boolean asDate) throws IOException {
        declare();
        publish("a", "job");
        try (var endpoint =
                        new ScriptedEndpoint((request, response) -> {
                            response.add(
                                    "Retry-After",
                                    asDate
                                            ? DateTimeFormatter.RFC_1123_DATE_TIME.format(
                                                    Instant.now()
                                                            .plusSeconds(3)
                                                            .atOffset(ZoneOffset.UTC))
                                            : "2");
                            return request.header("Job-Attempt").equals("1") ? 429 : 200;
                        });
                var _ = work(endpoint.option())) {
            awaitNoLag();

            assertThat(endpoint.requests).hasSize(2);
            assertThat(
                            Duration.ofNanos(
                                    endpoint.requests.get(1).nanoTime()
                                            - endpoint.requests.get(0).nanoTime()))
                    .isGreaterThan(Duration.ofMillis(1_900));
        }
    }

    @Test
    void metadataArrivesInEncodedHeadersAndAPublisherCannotForgeIt() throws IOException {
        declare();
        String topic = stream + "/größe 100% 😀";
        brokers.broker()
                .v5()
                .publish(
                        PublishPacket.of(topic, "x".repeat(500_000))
                                .qos(1, 1)
                                .with(Property.CONTENT_TYPE, "application/json")
                                .user("offset", "99")
                                .user("note", "a+b\r\nX-Evil: 1"));
        try (var endpoint = new ScriptedEndpoint((_, _) -> 200);
                var _ = work(endpoint.option(), "-H", "X-Team: billing")) {
            awaitNoLag();

            var request = endpoint.requests.getFirst();
            assertThat(request.body()).hasSize(500_000);
            assertThat(
                            Stream.of(
                                            "Job-Topic",
                                            "Job-Key",
                                            "Job-Stream",
                                            "Job-Offset",
                                            "Content-Type",
                                            "X-Team",
                                            "Job-Properties")
                                    .map(request::header))
                    .containsExactly(
                            topic,
                            topic,
                            stream,
                            "0",
                            "application/json",
                            "billing",
                            "{\"note\":\"a+b\\r\\nX-Evil: 1\"}");
            assertThat(request.header("Job-Id"))
                    .isEqualTo(
                            request.header("Job-Stream-Id")
                                    + "-"
                                    + request.header("Job-Partition")
                                    + "-0");
        }
    }

    @Test
    void aCommandGetsItsJobAsDataAndItsExitStatusDecides() {
        declare();
        Path out = directory.resolve("out");
        List.of("0", "3", "65").forEach(status -> publish("$(id);", status));
        try (var _ =
                work(
                        "--",
                        "sh",
                        "-c",
                        "s=$(cat); echo \"$JOB_TOPIC $s $JOB_ATTEMPT $1\" >>\"$0\"; [ $JOB_ATTEMPT"
                                + " = 2 ] || exit $s",
                        out,
                        "*")) {
            awaitNoLag();
        }

        assertThat(out)
                .hasContent(
                        "%1$s 0 1 *\n%1$s 3 1 *\n%1$s 3 2 *\n%1$s 65 1 *"
                                .formatted(stream + "/$(id);"));
        assertThat(deadLetters()).contains("exit status 65");
    }

    @Test
    void aCommandThatTakesTooLongIsStoppedWithItsChildren() throws IOException {
        declare("--max-attempts", "1");
        Path pid = directory.resolve("pid");
        publish("a", "job");
        try (var work =
                work("--timeout=2s", "--", "sh", "-c", "sleep 600 & echo $! >\"$0\"; wait", pid)) {
            awaitNoLag();

            assertThat(work.log()).contains("it ran for longer than --timeout");
            Path status = Path.of("/proc", Files.readString(pid).strip(), "stat");
            assertThat(Files.exists(status) ? Files.readString(status) : ") Z").contains(") Z");
        }
    }

    @Test
    void anEndpointThatNeverAnswersCostsAnAttempt() throws IOException {
        declare();
        publish("a", "job");
        try (var endpoint =
                        new ScriptedEndpoint((request, _) ->
                                request.header("Job-Attempt").equals("1") ? afterRelease() : 200);
                var work = work("--timeout=1s", endpoint.option())) {
            awaitNoLag();

            assertThat(work.log()).contains("it ran for longer than --timeout");
        }
    }

    @Test
    void pausesWithoutUsingAttemptsWhileTheEndpointIsDownOrRefusesItsCredentials()
            throws IOException {
        declare("--max-attempts", "1", "--ack-timeout", "3s");
        List.of("a", "b", "c").forEach(key -> publish(key, key));
        int port = FreePort.take();
        int metrics = FreePort.take();
        Path headers =
                Files.writeString(
                        directory.resolve("headers"), "\uFEFF# login\r\nAuthorization: old \r\n");
        try (var work =
                work(
                        "--http=http://127.0.0.1:" + port,
                        "--header-file",
                        headers,
                        "--metrics",
                        metrics,
                        "--status-interval=200ms")) {
            work.awaitLog(
                    "0 abandoned; paused: cannot connect to 127.0.0.1:"
                            + port
                            + ": Connection refused");
            assertThat(get(metrics, "/health")).startsWith("503 paused");
            Await.elapsed(Duration.ofSeconds(4));
            try (var endpoint =
                    new ScriptedEndpoint(
                            port,
                            (request, _) ->
                                    request.header("Authorization").equals("new") ? 200 : 401)) {
                work.awaitLog("paused: the endpoint refuses the credentials: HTTP 401");
                Files.writeString(headers, "Authorization: new");
                awaitNoLag();

                assertThat(endpoint.requests)
                        .allMatch(request -> request.header("Job-Attempt").equals("1"));
            }
            assertThat(work.log()).contains("resumed");
            assertThat(get(metrics, "/health")).startsWith("200 ok");
            assertThat(get(metrics, "/metrics"))
                    .contains(
                            "rotamq_work_jobs_total{outcome=\"done\"} 3\n",
                            "rotamq_work_jobs_total{outcome=\"retry\"} 0\n",
                            "rotamq_work_paused 0\n");
        }
    }

    @Test
    void oneForbiddenJobDoesNotPauseTheOthersForEver() throws IOException {
        declare("--max-attempts", "1");
        publish("bad", "403");
        IntStream.range(0, 10).forEach(_ -> publish("good", "200"));
        try (var endpoint = new ScriptedEndpoint((request, _) -> Integer.parseInt(request.body()));
                var work = work(endpoint.option())) {
            awaitNoLag();

            work.awaitLog("retry " + stream + "/bad");
        }
    }

    @Test
    void runsKeysConcurrentlyAndEachInOrderWhileASlowJobDelaysNoOther() throws IOException {
        declare();
        brokers.groups("set", stream, "--type", "failover");
        publish("slow", "slow");
        IntStream.range(0, 60).forEach(i -> publish("k" + i % 3, String.valueOf(i)));
        Set<String> busy = ConcurrentHashMap.newKeySet();
        Set<String> overlapping = ConcurrentHashMap.newKeySet();
        try (var endpoint =
                        new ScriptedEndpoint((request, _) -> {
                            if (request.body().equals("slow")) {
                                return afterRelease();
                            }
                            if (!busy.add(request.header("Job-Key"))) {
                                overlapping.add(request.body());
                            }
                            Wait.pause(Duration.ofMillis(5));
                            busy.remove(request.header("Job-Key"));
                            return 200;
                        });
                var _ = work("-c4", endpoint.option())) {
            endpoint.awaitRequests(61);
            release.countDown();
            awaitNoLag();

            assertThat(overlapping).isEmpty();
            assertThat(
                            endpoint.requests.stream()
                                    .filter(each -> each.header("Job-Key").endsWith("k1"))
                                    .map(each -> Integer.valueOf(each.body())))
                    .hasSize(20)
                    .isSorted();
        }
    }

    @Test
    void keyFiltersLeaveOtherKeysToOtherRunners() throws IOException {
        declare("--unmatched-keys", "hold");
        List.of("us-1", "eu-1", "uk-1", "eu-2", "uk-10").forEach(key -> publish(key, key));
        try (var filtered = new ScriptedEndpoint((_, _) -> 200);
                var other = new ScriptedEndpoint((_, _) -> 200);
                var _ =
                        work(
                                "--key-filter",
                                stream + "/eu-*",
                                "--key-filter",
                                stream + "/uk-?",
                                filtered.option())) {
            filtered.awaitRequests(3);
            try (var _ =
                    work("--key-filter", "*/us-*", "--key-filter", "*/uk-10", other.option())) {
                awaitNoLag();
            }
            assertThat(filtered.bodies()).containsExactlyInAnyOrder("eu-1", "eu-2", "uk-1");
            assertThat(other.bodies()).containsExactlyInAnyOrder("us-1", "uk-10");
        }
    }

    @Test
    void aStopFinishesRunningJobsAndReturnsTheOthersWithoutBlame() throws IOException {
        declare("--max-attempts", "1");
        List.of("a", "b", "c").forEach(key -> publish(key, key));
        try (var endpoint = new ScriptedEndpoint((_, _) -> afterRelease());
                var first = work(endpoint.option())) {
            endpoint.awaitRequests(1);
            first.requestStop().awaitLog("stopping; jobs still running: 1");
            release.countDown();

            assertThat(first.exitStatus()).isZero();
            assertThat(endpoint.requests).hasSize(1);
            try (var _ = work(endpoint.option())) {
                awaitNoLag();
            }
            assertThat(endpoint.bodies()).containsExactlyInAnyOrder("a", "b", "c");
        }
    }

    @Test
    void aJobThatOutlastsTheDrainTimeoutGoesBackToTheBroker() throws IOException {
        declare();
        publish("a", "job");
        try (var endpoint = new ScriptedEndpoint((_, _) -> afterRelease());
                var work = work("--drain-timeout=100ms", endpoint.option())) {
            endpoint.awaitRequests(1);

            assertThat(work.requestStop().exitStatus()).isOne();
            assertThat(work.log()).contains("unfinished jobs: 1");
            assertThat(brokers.lag(stream)).isOne();
        }
    }

    @Test
    void withoutALeaseALostConnectionStopsTheCommandBeforeItsJobRunsAgain() {
        declare("--lease", "0");
        Path out = directory.resolve("out");
        publish("a", "job");
        String script =
                "trap 'echo stopped >>\"$0\"; exit' TERM; echo $JOB_ATTEMPT >>\"$0\"; ["
                        + " $JOB_ATTEMPT = 2 ] || { sleep 600 & wait; }";
        try (var _ = work("--client-id", stream, "--", "sh", "-c", script, out)) {
            eventually(() -> assertThat(out).hasContent("1"));
            brokers.broker().kick(stream);
            awaitNoLag();
        }

        assertThat(out).hasContent("1\nstopped\n2");
    }

    @Test
    void sigtermDrainsTheProcessWhichExitsWithZero() throws Exception {
        declare();
        publish("a", "job");
        Path argument = Files.writeString(directory.resolve("body"), "from the file");
        try (var endpoint = new ScriptedEndpoint((_, _) -> afterRelease())) {
            Child process =
                    new Child(
                            Commands.builder(
                                    BrokerLauncher.forTests(Main.class)
                                            .command(
                                                    "work",
                                                    filter,
                                                    "--broker",
                                                    "127.0.0.1:" + brokers.broker().port(),
                                                    "--",
                                                    "curl",
                                                    "-fsS",
                                                    "-d",
                                                    "@" + argument,
                                                    endpoint.option()
                                                            .substring("--http=".length()))),
                            directory.resolve("log"));
            try {
                process.await("the job", () -> !endpoint.requests.isEmpty());
                process.signal("TERM");
                process.awaitOutput("stopping");
                release.countDown();

                assertThat(process.awaitExit()).contains("stopped: 1 done");
                assertThat(endpoint.bodies()).containsExactly("from the file");
                awaitNoLag();
            } finally {
                process.kill();
            }
        }
    }

    private void declare(String... options) {
        filter =
                brokers.declare(
                        stream,
                        Commands.of(List.of(options), "--dead-letter-topic", "dead/" + stream)
                                .toArray(String[]::new));
    }

    private void publish(String key, String payload) {
        try (RawClient publisher = brokers.broker().v5()) {
            publisher.publish(stream + "/" + key, payload, 1);
        }
    }

    private RunningWork work(Object... arguments) {
        return new RunningWork(brokers.broker().port(), filter, arguments);
    }

    private int afterRelease() throws InterruptedException {
        release.await();
        return 200;
    }

    private void awaitNoLag() {
        eventually(() -> assertThat(brokers.lag(stream)).isZero());
    }

    private String deadLetters() {
        return brokers.streams("read", stream + "-dead", "--json");
    }

    private static String get(int port, String path) throws IOException {
        var connection =
                (HttpURLConnection)
                        URI.create("http://127.0.0.1:" + port + path).toURL().openConnection();
        int status = connection.getResponseCode();
        try (InputStream body =
                status == 200 ? connection.getInputStream() : connection.getErrorStream()) {
            return status + " " + new String(body.readAllBytes(), UTF_8);
        }
    }
}
