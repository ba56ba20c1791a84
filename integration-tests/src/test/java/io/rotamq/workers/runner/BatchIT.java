package io.rotamq.workers.runner;

import static io.rotamq.workers.runner.RunningWork.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.PublishPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.TestBroker;
import io.rotamq.testkit.process.FreePort;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.ToIntFunction;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** The runner with {@code --batch}. */
@Execution(ExecutionMode.CONCURRENT)
class BatchIT {
    @TempDir private static Path store;
    @AutoClose private static TestBroker broker;
    @TempDir private Path directory;

    private final Pool pool = new Pool(broker, Pool.Kind.PLAIN);
    private final List<JsonNode> applied = new CopyOnWriteArrayList<>();

    @BeforeAll
    static void start() {
        broker = TestBroker.durable(store, "admin.enabled=true", "admin.port=0");
    }

    @Test
    void aCommandGetsOneLineOfJsonForEachJob() throws IOException {
        pool.create("--type=failover", "--key=topic-level:2");
        Instant before = Instant.now().minusSeconds(1);
        try (RawClient meter = broker.client(ConnectPacket.v5(pool.name + "-meter"))) {
            meter.publish(
                    PublishPacket.of(pool.name + "/m1", "two\n\"lines\" ä\0")
                            .qos(1, 1)
                            .user("time", "teatime"));
            meter.publish(
                    PublishPacket.of(pool.name + "/m2", "").payload(new byte[] {-1, 0}).qos(1, 2));
        }
        Path file = directory.resolve("readings.jsonl");

        String log =
                pool.drain("--batch=500", "--", "sh", "-c", "cat >> \"$0\" && sync \"$0\"", file);

        List<JsonNode> lines = lines(Files.readString(file));
        assertThat(lines).hasSize(2);
        JsonNode text = lines.getFirst();
        assertThat(text.propertyNames())
                .containsExactly(
                        "id",
                        "topic",
                        "key",
                        "time",
                        "publisher",
                        "attempt",
                        "properties",
                        "payload");
        assertThat(text.get("payload").asString()).isEqualTo("two\n\"lines\" ä\0");
        assertThat(text.get("key").asString()).isEqualTo("m1");
        assertThat(text.get("publisher").asString()).isEqualTo(pool.name + "-meter");
        assertThat(Instant.parse(text.get("time").asString())).isBetween(before, Instant.now());
        assertThat(text.get("properties")).hasToString("{\"time\":\"teatime\"}");
        assertThat(lines.getLast().get("payload-base64").asString()).isEqualTo("/wA=");
        assertThat(log).contains("rotamq groups set '" + pool.filter + "' --max-inflight 1000");
    }

    @ParameterizedTest
    @ValueSource(strings = {"failover", "key_shared", "shared"})
    void aBadJobBecomesADeadLetterAndCostsNoOther(String type) throws IOException {
        pool.create("--type=" + type, "--key=topic-level:2");
        pool.publishInTurn(20, Pool.jobs(0, 200));
        try (var endpoint =
                endpoint(jobs -> jobs.contains("37") || jobs.contains("38") ? 422 : 200)) {
            assertThat(pool.drain("--batch=50", endpoint.option()))
                    .contains("198 done, 0 retried, 2 dead");

            assertThat(endpoint.requests).anyMatch(each -> lines(each.body()).size() > 1);
            assertThat(endpoint.requests).allMatch(each -> lines(each.body()).size() <= 50);
            assertThat(endpoint.requests.getFirst().header("Content-Type"))
                    .isEqualTo("application/x-ndjson");
        }
        assertThat(payloads()).hasSize(198).doesNotHaveDuplicates().doesNotContain(37, 38);
        assertThat(applied).allMatch(job -> job.get("attempt").asInt() == 1);
        for (int key = 0; key < 20 && !type.equals("shared"); key++) {
            int wanted = key;
            assertThat(payloads().stream().filter(job -> job % 20 == wanted).toList()).isSorted();
        }
        pool.awaitDeadLetter("HTTP 422");
    }

    @Test
    void runnersThatShareEveryKeyKeepItsOrderAndFindTheBadJob() throws IOException {
        pool.create("--key=topic-level:2", "--affinity=none");
        try (var endpoint = endpoint(jobs -> jobs.contains("37") ? 422 : 200);
                var _ = pool.work("--batch=5", endpoint.option());
                var _ = pool.work("--batch=5", endpoint.option());
                var _ = pool.work("--batch=5", endpoint.option())) {
            pool.rotamq("groups", "pause", pool.name);
            pool.publishInTurn(20, Pool.jobs(0, 200));
            pool.rotamq("groups", "resume", pool.name);

            pool.awaitDeadLetter("HTTP 422");
            RunningWork.eventually(() -> assertThat(payloads()).hasSize(199));
        }
        assertThat(payloads()).hasSize(199).doesNotHaveDuplicates().doesNotContain(37);
        for (int key = 0; key < 20; key++) {
            int wanted = key;
            assertThat(payloads().stream().filter(job -> job % 20 == wanted).toList()).isSorted();
        }
    }

    @ParameterizedTest
    @CsvSource({"50, 2, 300", "50, 99, 299", "1, 2, 300"})
    void noJobOfAPartitionOvertakesOneThatIsRetried(int batch, int failures, int done)
            throws IOException {
        pool.create("--type=failover", "--max-attempts=3");
        pool.publishInTurn(1, Pool.jobs(0, 300));
        AtomicInteger alone = new AtomicInteger();
        try (var endpoint =
                endpoint(jobs ->
                        jobs.contains("70")
                                        && (jobs.size() == 1
                                                        ? alone.getAndIncrement()
                                                        : alone.get())
                                                < failures
                                ? 500
                                : 200)) {
            pool.drain("--batch", batch, "--prefetch=40", endpoint.option());
        }
        assertThat(payloads()).hasSize(done).isSorted().doesNotHaveDuplicates();
        assertThat(applied)
                .allMatch(job ->
                        job.get("attempt").asInt() == (job.get("payload").asInt() == 70 ? 3 : 1));
    }

    @Test
    void withoutBatchesNoJobOfAPartitionOvertakesOneThatIsRetriedEither() throws IOException {
        pool.create("--type=failover");
        pool.publishInTurn(1, Pool.jobs(0, 5));
        try (var endpoint =
                new ScriptedEndpoint((request, _) ->
                        request.body().equals("1") && request.header("Job-Attempt").equals("1")
                                ? 500
                                : 200)) {
            pool.drain("--prefetch=4", endpoint.option());

            assertThat(endpoint.bodies()).containsExactly("0", "1", "1", "2", "3", "4");
        }
    }

    @Test
    void anEndpointThatIsDownPausesTheRunnerAndCostsNoAttempt() throws IOException {
        pool.create("--type=failover", "--max-attempts=1");
        pool.publishInTurn(3, Pool.jobs(0, 60));
        AtomicBoolean down = new AtomicBoolean(true);
        try (var endpoint = endpoint(_ -> down.get() ? 503 : 200);
                var work = pool.workByName("--batch=20", "--until-empty", endpoint.option())) {
            work.awaitLog("paused: HTTP 503");
            down.set(false);

            assertThat(work.exitStatus()).isZero();
        }
        assertThat(payloads()).hasSize(60).isSorted();
        assertThat(applied).allMatch(job -> job.get("attempt").asInt() == 1);
    }

    @Test
    void aBatchDoesNotWaitToFillAndIsCounted() throws IOException {
        int port = FreePort.take();
        try (var endpoint = endpoint(_ -> 200);
                var _ = pool.work("--batch=50", "--metrics", port, endpoint.option())) {
            pool.publish(List.of("1"));

            eventually(() ->
                    assertThat(
                                    URI.create("http://127.0.0.1:" + port + "/metrics")
                                            .toURL()
                                            .openStream())
                            .asString(UTF_8)
                            .contains(
                                    "rotamq_work_jobs_total{outcome=\"done\"} 1\n",
                                    "rotamq_work_batches_total 1\n",
                                    "rotamq_work_batch_jobs_total 1\n",
                                    "rotamq_work_batch_splits_total 0\n"));
            assertThat(applied.getFirst().get("id").isNull()).as("in a plain group").isTrue();
        }
    }

    /** Applies the batches whose payloads get a 200. */
    private ScriptedEndpoint endpoint(ToIntFunction<List<String>> status) throws IOException {
        return new ScriptedEndpoint((request, _) -> {
            List<JsonNode> jobs = lines(request.body());
            int answer =
                    status.applyAsInt(
                            jobs.stream().map(job -> job.get("payload").asString()).toList());
            if (answer == 200) {
                applied.addAll(jobs);
            }
            return answer;
        });
    }

    private List<Integer> payloads() {
        return applied.stream().map(job -> job.get("payload").asInt()).toList();
    }

    private static List<JsonNode> lines(String text) {
        return text.lines().map(JsonMapper.shared()::readTree).toList();
    }
}
