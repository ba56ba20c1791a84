package io.rotamq.loadtesting;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.handler.codec.mqtt.MqttConnectMessage;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttProperties.StringPair;
import io.rotamq.qualify.FaultyProxy;
import io.rotamq.testkit.TestBroker;
import io.rotamq.tools.client.Packets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code bench stream} with jobs that take time. No assertion needs the machine to be fast. */
class TimedJobsIT {
    @TempDir static Path directory;
    @AutoClose static TestBroker broker;

    @BeforeAll
    static void start() throws Exception {
        broker = TestBroker.durable(directory.resolve("data"), "admin.enabled=true");
        BenchRun.createStream(
                broker,
                "{\"name\": \"s\", \"topics\": [\"s/#\"], \"key\": \"topic\","
                        + " \"client-subscriptions\": true}");
    }

    @Test
    void reportsEachGroupAndChecksOrderOnlyWhereItIsPromised() {
        Path html = directory.resolve("report.html");
        BenchRun run =
                run(
                        "mixed",
                        "--groups 2 --type shared,key_shared --publishers 1 --keys 1 --subscribers"
                                + " 2 --worker-concurrency 4 --job-time 5ms --job-distribution"
                                + " log-normal --backlog --messages 60 --json --html "
                                + html);

        assertThat(run.status()).as(run.toString()).isZero();
        assertThat(run.count("out-of-order")).isPositive();
        assertThat(
                        run.result("groups")
                                .valueStream()
                                .map(group ->
                                        group.get("share").asString()
                                                + " "
                                                + group.get("type").asString()
                                                + " "
                                                + group.get("jobs")))
                .containsExactly("mixed shared 60", "mixed-2 key_shared 60");
        // Both got the same jobs, which one key runs one at a time.
        assertThat(run.result("groups/1/backlog/least-seconds").doubleValue())
                .isGreaterThan(run.result("groups/0/backlog/least-seconds").doubleValue());
        assertThat(html)
                .content()
                .contains("mixed-2 (key_shared), 60 jobs", "idle while a job could have run");
    }

    @Test
    void comparesABacklogWithTheLeastPossibleTime() {
        BenchRun run =
                run(
                        "slow",
                        "--type key_shared --keys 24 --subscribers 2 --slow-workers 1 --slow-factor"
                                + " 2 --job-time 10ms --backlog --messages 48 --json");

        assertThat(run.result("groups/0/backlog/least-seconds").doubleValue()).isEqualTo(0.32);
        assertThat(run.result("groups/0/backlog/ratio").doubleValue()).isGreaterThanOrEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"--arrivals random --rate 400", "--settle explicit", "--receive-maximum 3"})
    void runsEveryJobOnce(String options) {
        BenchRun run =
                run("once" + options.length(), "--keys 8 --job-time 2ms --messages 80 " + options);

        assertThat(run.status()).as(run.toString()).isZero();
        assertThat(run.out())
                .contains("(shared), 80 jobs", "0 duplicate")
                .containsPattern("Wait +mean [\\d,.]+, p50")
                .doesNotContain("Backlog");
    }

    @Test
    void failsAGroupThatRunsJobsOfOneKeyAtOnce() {
        BenchRun run =
                BenchRun.against(
                        broker.port(),
                        "stream --topic-prefix plain --mqtt 3.1.1 --type key_shared --publishers 1"
                            + " --keys 1 --job-time 200ms --backlog --persistent --subscribers 1"
                            + " --worker-concurrency 8 --messages 8");

        assertThat(run.status()).as(run.toString()).isOne();
        assertThat(run.out()).contains("FAILED: started before their key's previous job had ended");
    }

    @Test
    void takesNoLongJobForAStalledBroker() {
        BenchRun run = run("long", "--keys 8 --job-time 3s --timeout 2s --messages 1");

        assertThat(run.status()).as(run.toString()).isZero();
    }

    @Test
    void statesAWorkersConcurrencyAndPrefetch() {
        List<MqttConnectMessage> connects = new CopyOnWriteArrayList<>();
        FaultyProxy.Fault record =
                (_, _, packet) -> {
                    if (packet instanceof MqttConnectMessage connect) {
                        connects.add(connect);
                    }
                    return packet;
                };
        try (FaultyProxy proxy = new FaultyProxy(broker.port(), record)) {
            run(
                    "stated",
                    "--keys 8 --subscribers 1 --job-time 1ms --worker-concurrency 3"
                            + " --receive-maximum 5 --messages 1 --subscribe-at 127.0.0.1:"
                            + proxy.port());
        }

        assertThat(connects).hasSize(1);
        assertThat(Packets.property(connects.getFirst(), MqttProperties.RECEIVE_MAXIMUM, 0))
                .isEqualTo(5);
        assertThat(
                        Packets.properties(connects.getFirst())
                                .getProperty(MqttProperties.USER_PROPERTY)
                                .value())
                .isEqualTo(
                        List.of(
                                new StringPair("rotamq-concurrency", "3"),
                                new StringPair("rotamq-prefetch", "2")));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "--job-time soon | --job-time must be a time",
                "--job-time 1ms --job-distribution normal | must be fixed or log-normal",
                "--job-distribution fixed | needs --job-time",
                "--worker-concurrency 2 | needs --job-time",
                "--slow-workers 1 | needs --job-time",
                "--job-time 1ms --slow-factor 2 | needs --slow-workers",
                "--job-time 1ms --slow-workers 9 | --slow-workers must be from 0 to 8",
                "--job-time 1ms --slow-workers 1 --slow-factor NaN | --slow-factor must be from 1",
                "--job-time 1ms --worker-concurrency 0 | --worker-concurrency must be from 1",
                "--job-time 1ms --worker-concurrency 2 --receive-maximum 1 | must be at least",
                "--job-time 1ms --worker-concurrency 2 --type failover | needs --type shared",
                "--job-time 1ms --qos 0 | needs --qos 1",
                "--type shared,key_shared | needs --groups 2",
                "--type shared, --groups 2 | --type must be",
                "--arrivals random --numbered | --numbered does not work"
            })
    void refusesBadOptions(String options, String message) {
        BenchRun run = run("bad", options);

        assertThat(run.status()).isEqualTo(2);
        assertThat(run.err()).contains(message).doesNotContain("Exception");
    }

    /** Each share has its own topics, so that no test gets another's jobs. */
    private static BenchRun run(String share, String options) {
        return BenchRun.against(
                broker.port(),
                "stream --topic-prefix s/%1$s --share %1$s %2$s".formatted(share, options));
    }
}
