package io.rotamq.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toList;
import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.outputs.RunnerProcesses;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.PublishPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.TestBroker;
import io.rotamq.testkit.process.Child;
import io.rotamq.testkit.process.Commands;
import io.rotamq.workers.runner.Pool;
import io.rotamq.workers.runner.RunningWork;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.RoundRobinPartitioner;
import org.apache.kafka.common.acl.AclOperation;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code rotamq work --kafka}. Each pool gives a job up at its first failure. */
@Execution(ExecutionMode.CONCURRENT)
class KafkaOutputIT {
    @TempDir private static Path store;
    @AutoClose private static TestBroker broker;
    @AutoClose private static TestKafka kafka;
    @TempDir private static Path data;
    @TempDir private Path directory;

    private final Pool pool = new Pool(broker, Pool.Kind.PLAIN);
    private final String topic = pool.name;

    @BeforeAll
    static void start() throws IOException {
        broker = TestBroker.durable(store, "admin.enabled=true", "admin.port=0");
        kafka = new TestKafka(data);
    }

    @ParameterizedTest
    @ValueSource(strings = {"failover", "key_shared"})
    void forwardsEveryJobInItsKeysOrder(String type) throws Exception {
        create(type, Map.of());
        pool.publishInTurn(20, Pool.jobs(0, 1_000));

        pool.drain(to(kafka), "--concurrency=2");

        assertThat(kafka.read(topic)).hasSize(1_000);
        assertInOrder(kafka, 1_000);
    }

    @Test
    void runnersThatShareEveryKeyKeepItsOrderWhileOneIsKilled() throws Exception {
        create("key_shared", Map.of());
        pool.set("--affinity=none", "--max-attempts=0", "--lease=5s");
        List<String> options = Commands.of("--batch=2", "--status-interval=50ms", to(kafka));
        try (var first = pool.work(options);
                var second = pool.work(options);
                var processes = new RunnerProcesses(directory)) {
            Child victim =
                    processes.start(
                            Commands.of(
                                    pool.filter, "--broker=localhost:" + broker.port(), options));
            pool.rotamq("groups", "pause", pool.name);
            pool.publishInTurn(10, Pool.jobs(0, 1_000));
            pool.rotamq("groups", "resume", pool.name);
            victim.awaitOutput("[1-9]\\d* done");
            victim.kill();

            pool.drain(options);
            assertThat(List.of(first.log(), second.log())).noneMatch(log -> log.contains("paused"));
        }
        assertInOrder(kafka, 1_000);
    }

    @ParameterizedTest
    @ValueSource(strings = {"snappy", "lz4"})
    void aKilledRunnerLeavesNoCopyOfItsCompressionInTheTemporaryFolder(String type)
            throws Exception {
        create("failover", Map.of());
        Path config = Files.writeString(directory.resolve("producer"), "compression.type=" + type);
        pool.publishInTurn(1, Pool.jobs(0, 1));
        try (var processes = new RunnerProcesses(directory)) {
            Child runner =
                    processes.start(
                            Commands.of(
                                    pool.filter,
                                    "--broker=localhost:" + broker.port(),
                                    "--kafka-config=" + config,
                                    "--status-interval=50ms",
                                    to(kafka)));
            runner.awaitOutput("1 done");
            runner.kill();

            assertThat(processes.temporary()).isEmptyDirectory();
        }
    }

    @Test
    void aRecordHasTheJobsKeyTimeAndProperties() throws Exception {
        create("failover", Map.of());
        long before = System.currentTimeMillis() - 100;
        try (RawClient meter = broker.client(ConnectPacket.v5(topic))) {
            meter.publish(
                    PublishPacket.of(topic + "/m1/kwh", "1.5")
                            .qos(1, 1)
                            .user("unit", "kWh")
                            .user("rotamq-id", "forged"));
        }
        long published = System.currentTimeMillis() + 20;

        pool.drain(to(kafka));

        ConsumerRecord<String, String> record = kafka.read(topic).getFirst();
        Map<String, String> headers = new HashMap<>();
        record.headers().forEach(each -> headers.put(each.key(), new String(each.value(), UTF_8)));
        assertThat(List.of(record.key(), record.value())).containsExactly("m1", "1.5");
        assertThat(Instant.parse(headers.remove("rotamq-time")).toEpochMilli())
                .isBetween(before, published);
        assertThat(headers.remove("rotamq-id")).matches("\\d+-\\d+-0");
        assertThat(headers)
                .isEqualTo(
                        Map.of(
                                "rotamq-topic",
                                topic + "/m1/kwh",
                                "rotamq-publisher",
                                topic,
                                "unit",
                                "kWh",
                                "rotamq-property-rotamq-id",
                                "forged"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRecordThatIsTooLargeIsADeadLetterAndCostsNoOther(boolean forTheTopic) throws Exception {
        create("failover", forTheTopic ? Map.of("max.message.bytes", "30000") : Map.of());
        pool.publishInTurn(1, List.of("0", "1", "x".repeat(40_000), "2", "3"));

        String log = pool.drain(to(kafka), config(forTheTopic ? "" : "max.request.size=30000"));

        assertThat(log).contains("4 done, 0 retried, 1 dead").doesNotContain("paused");
        assertThat(kafka.read(topic))
                .map(ConsumerRecord::value)
                .containsExactly("0", "1", "2", "3");
        pool.awaitDeadLetter("Kafka refuses the record");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "batch.size=1500"})
    void aTopicThatTakesLessThanABatchGetsEveryJobInOrder(String size) throws Exception {
        create("failover", Map.of("max.message.bytes", "1000"));
        pool.publishInTurn(3, Pool.jobs(0, 200));

        assertThat(pool.drain(to(kafka), config(size))).contains("200 done");

        assertInOrder(kafka, 200);
    }

    @Test
    void aBufferSmallerThanTheDefaultBatchWorks() throws Exception {
        create("failover", Map.of());
        pool.publishInTurn(3, Pool.jobs(0, 20));

        assertThat(pool.drain(to(kafka), config("buffer.memory=32768"))).contains("20 done");

        assertInOrder(kafka, 20);
    }

    @Test
    void aRecordWhoseTimeTheTopicRefusesIsADeadLetter() throws Exception {
        create("failover", Map.of("message.timestamp.before.max.ms", "0"));
        pool.publishInTurn(1, Pool.jobs(0, 3));

        assertThat(pool.drain(to(kafka), "--kafka-timestamp=stored"))
                .contains("0 done, 0 retried, 3 dead");

        pool.awaitDeadLetter("imestamp");
    }

    @ParameterizedTest
    @CsvSource({
        "CreateTime, stored, true",
        "CreateTime, sent, false",
        "LogAppendTime, stored, false"
    })
    void aBacklogOlderThanTheRetentionGetsAWarningUnlessItIsStampedAnew(
            String type, String timestamp, boolean warns) throws Exception {
        create("failover", Map.of("retention.ms", "1000", "message.timestamp.type", type));
        pool.publishInTurn(1, Pool.jobs(0, 3));
        long old = System.currentTimeMillis() + 2_100;
        RunningWork.eventually(() -> assertThat(System.currentTimeMillis()).isGreaterThan(old));

        String log = pool.drain(to(kafka), "--kafka-timestamp", timestamp);

        assertThat(log).contains("3 done");
        assertThat(log.contains("the topic " + topic + " deletes a record 1 second after"))
                .as(log)
                .isEqualTo(warns);
    }

    @Test
    void aRecordHasTheTimeOfSendingAndAHeaderHasTheJobsTime() throws Exception {
        create("failover", Map.of());
        pool.publishInTurn(1, Pool.jobs(0, 1));
        long published = System.currentTimeMillis();

        pool.drain(to(kafka));

        ConsumerRecord<String, String> record = kafka.read(topic).getFirst();
        String stored = new String(record.headers().lastHeader("rotamq-time").value(), UTF_8);
        assertThat(record.timestamp()).isGreaterThan(published);
        assertThat(Instant.parse(stored).toEpochMilli()).isLessThan(published + 20);
    }

    @Test
    void aPartitionerThatIgnoresKeysGetsAWarning() throws Exception {
        create("failover", Map.of());
        String file = config("partitioner.class=" + RoundRobinPartitioner.class.getName());

        assertThat(pool.drain(to(kafka), file)).containsOnlyOnce("their order is lost");
    }

    @Test
    void aMissingTopicPausesTheRunnerUntilItIsMade() throws Exception {
        pool.create("--type=failover", "--key=topic-level:2", "--max-attempts=1")
                .publishInTurn(3, Pool.jobs(0, 30));
        try (var work = pool.workByName("--until-empty", to(kafka), config("max.block.ms=1000"))) {
            work.awaitLog("paused: Kafka has no topic " + topic);
            kafka.createTopic(topic, Map.of());

            assertThat(work.exitStatus()).isZero();
        }
        assertInOrder(kafka, 30);
    }

    @Test
    void withTlsAndSaslAWrongPasswordAndAMissingRightPauseTheRunner() throws Exception {
        create("failover", Map.of());
        kafka.allow(topic, AclOperation.DESCRIBE);
        pool.publishInTurn(3, Pool.jobs(0, 30));
        try (var work =
                pool.workByName(
                        "--until-empty",
                        "--kafka",
                        kafka.secureAddress,
                        "--kafka-topic",
                        topic,
                        login("wrong"))) {
            work.awaitLog("paused: Kafka refuses the login");
            login(TestKafka.PASSWORD);
            work.awaitLog("paused: Kafka does not let this user write to the topic");
            kafka.allow(topic, AclOperation.WRITE);

            assertThat(work.exitStatus()).isZero();
            assertThat(work.log())
                    .contains("30 done, 0 retried, 0 dead")
                    .doesNotContain(TestKafka.PASSWORD);
        }
        assertInOrder(kafka, 30);
    }

    @Test
    void aCertificateThatIsNotTrustedPausesTheRunner() throws Exception {
        try (var work =
                pool.workByName(
                        "--kafka",
                        kafka.secureAddress,
                        "--kafka-topic",
                        topic,
                        config("security.protocol=SSL"))) {
            assertThat(work.awaitLog("paused: TLS to Kafka failed").log())
                    .doesNotContain("working on");
        }
    }

    /** A send that blocks on a full buffer returns as if it had succeeded (KAFKA-16372). */
    @ParameterizedTest
    @ValueSource(strings = {"KILL", "STOP"})
    @Tag("full")
    void anOutageCostsNoJobAttemptOrOrderAlsoWhenSendsBlock(String signal) throws Exception {
        String buffer =
                signal.equals("STOP")
                        ? "buffer.memory=2048\nbatch.size=1024\nmax.block.ms=1000"
                        : "";
        try (TestKafka own = new TestKafka(directory)) {
            own.createTopic(topic, Map.of());
            pool.create(
                    "--type=failover",
                    "--key=topic-level:2",
                    "--max-attempts=1",
                    "--max-inflight=1000");
            pool.publishInTurn(10, Pool.jobs(0, 100));
            try (var work = pool.workByName("--status-interval=100ms", to(own), config(buffer))) {
                work.awaitLog("100 done");
                own.node.process().signal(signal);
                pool.publishInTurn(10, Pool.jobs(100, 2_000));
                work.awaitLog("paused: Kafka at " + own.node.address() + " does not answer");
                if (signal.equals("STOP")) {
                    own.node.process().signal("CONT");
                } else {
                    own.node.restart();
                }

                work.awaitLog("2000 done, 0 retried, 0 dead");
            }
            assertInOrder(own, 2_000);
        }
    }

    private void create(String type, Map<String, String> topicSettings) throws Exception {
        kafka.createTopic(topic, topicSettings);
        pool.create(
                "--type",
                type,
                "--key=topic-level:2",
                "--partitions=2",
                "--max-attempts=1",
                "--max-inflight=1000");
    }

    private List<String> to(TestKafka cluster) {
        return Commands.of("--kafka", cluster.node.address(), "--kafka-topic", topic);
    }

    private String config(String text) throws IOException {
        Path next = Files.writeString(directory.resolve("next"), text);
        return "--kafka-config="
                + Files.move(next, directory.resolve("producer.properties"), ATOMIC_MOVE);
    }

    private String login(String password) throws IOException {
        return config(
                """
                security.protocol=SASL_SSL
                ssl.truststore.type=PEM
                ssl.truststore.location=%s
                sasl.mechanism=PLAIN
                sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required \\
                    username="runner" password="%s";
                """
                        .formatted(kafka.certificate.certificate(), password));
    }

    /** All jobs are there, and each key's first appear in order. */
    private void assertInOrder(TestKafka cluster, int jobs) {
        List<ConsumerRecord<String, String>> records = cluster.read(topic);
        assertThat(records.stream().map(ConsumerRecord::value).distinct()).hasSize(jobs);
        records.stream()
                .collect(
                        groupingBy(
                                ConsumerRecord::key,
                                mapping(each -> Integer.valueOf(each.value()), toList())))
                .values()
                .forEach(values -> assertThat(values.stream().distinct().toList()).isSorted());
    }
}
