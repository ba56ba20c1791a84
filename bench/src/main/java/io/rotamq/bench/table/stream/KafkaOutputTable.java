package io.rotamq.bench.table.stream;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.rotamq.bench.measure.Harness;
import io.rotamq.bench.measure.Sample;
import io.rotamq.bench.measure.Table;
import io.rotamq.bench.process.Node;
import io.rotamq.bench.process.Rival;
import io.rotamq.testkit.process.Child;
import io.rotamq.testkit.process.Wait;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * The rate at which {@code rotamq work --kafka} drains a backlog, in turn with plain producers that
 * send as many records from memory. All are counted at Kafka. The runner is suspended while the
 * backlog is made and while a producer has its turn.
 */
public final class KafkaOutputTable implements Table {
    private static final String NAME = "meters";
    private static final int KEYS = 800;
    private static final int BATCH = 500;
    private static final List<TopicPartition> TOPIC = List.of(new TopicPartition(NAME, 0));

    private record Round(double bare, double same, double runner) {}

    private interface Step {
        void run() throws IOException;
    }

    @Override
    public void measure(Harness harness) throws IOException {
        harness.header("Plain producer sends", "Producer, /s", "Runner, /s", "Share, %");
        int jobs = Math.ceilDiv(harness.scaled(1_000_000), KEYS) * KEYS;
        Node node = harness.build().withHeap("1g").node();
        String load = declare(node) + " --messages " + jobs;
        List<Round> rounds = new ArrayList<>();
        try (Rival kafka = harness.rivals().kafka()) {
            Map<String, Object> servers = Map.of("bootstrap.servers", kafka.address().toString());
            try (var producer =
                            new KafkaProducer<>(
                                    servers, new ByteArraySerializer(), new ByteArraySerializer());
                    var counter =
                            new KafkaConsumer<>(
                                    servers,
                                    new ByteArrayDeserializer(),
                                    new ByteArrayDeserializer())) {
                producer.partitionsFor(NAME);
                Child runner = startRunner(harness, node, kafka);
                for (int run = 0; run <= harness.runs(); run++) {
                    runner.signal("STOP");
                    harness.run(node, load, Harness.SILENT);
                    rounds.add(
                            new Round(
                                    rate(counter, jobs, () -> produce(producer, jobs, false)),
                                    rate(counter, jobs, () -> produce(producer, jobs, true)),
                                    rate(counter, jobs, () -> runner.signal("CONT"))));
                    harness.progress("  " + rounds.getLast());
                }
            }
        }
        rounds.removeFirst(); // the warm-up
        addRow(harness, "The same records", rounds, Round::same);
        addRow(harness, "Key and payload only", rounds, Round::bare);
    }

    private static void addRow(
            Harness harness, String label, List<Round> rounds, ToDoubleFunction<Round> plain) {
        harness.row(
                label,
                Sample.median(rounds, plain),
                Sample.median(rounds, Round::runner),
                Sample.median(rounds, round -> 100 * round.runner() / plain.applyAsDouble(round)));
    }

    private static String declare(Node node) throws IOException {
        String load = StreamSetup.declare(node, NAME, 1, "shared");
        node.request(
                "POST",
                "/api/v1/streams/" + NAME + "/subscriptions",
                """
                {"share": "out", "filter": "%s/#", "type": "failover", "max-inflight": %d}
                """
                        .formatted(NAME, 2 * BATCH));
        return load;
    }

    private static Child startRunner(Harness harness, Node node, Rival kafka) throws IOException {
        Child runner =
                harness.spawn(
                        "runner",
                        harness.build()
                                .launcher()
                                .withJavaOptions(List.of("-Xmx128m"))
                                .command(
                                        "work",
                                        "--group=out",
                                        "--keep-alive=1h",
                                        "--broker",
                                        node.address(),
                                        "--kafka",
                                        kafka.address(),
                                        "--kafka-topic",
                                        NAME));
        runner.awaitOutput("working on");
        return runner;
    }

    private static double rate(Consumer<byte[], byte[]> counter, int records, Step start)
            throws IOException {
        long target = written(counter) + records;
        long began = System.nanoTime();
        start.run();
        while (written(counter) < target) {
            if (Wait.secondsSince(began) > Wait.LIMIT.toSeconds() + records / 1_000.0) {
                throw new IOException("Kafka has not got all records");
            }
            Wait.pause(Duration.ofMillis(50));
        }
        return records / Wait.secondsSince(began);
    }

    private static long written(Consumer<byte[], byte[]> counter) {
        return counter.endOffsets(TOPIC).values().iterator().next();
    }

    /** With the producer's defaults, which include idempotence and {@code acks=all}. */
    private static void produce(Producer<byte[], byte[]> producer, int records, boolean headers) {
        byte[] payload = new byte[128];
        for (int i = 0; i < records; i++) {
            String key = "k" + i % KEYS;
            var record = new ProducerRecord<>(NAME, key.getBytes(UTF_8), payload);
            if (headers) {
                record.headers()
                        .add("rotamq-topic", (NAME + "/" + key).getBytes(UTF_8))
                        .add("rotamq-id", ("1-0-" + i).getBytes(UTF_8))
                        .add("rotamq-publisher", ("publisher-" + key).getBytes(UTF_8));
            }
            producer.send(record);
        }
        producer.flush();
    }
}
