package io.rotamq.gate;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rotamq.server.cli.Cli;
import io.rotamq.testkit.Admin;
import io.rotamq.testkit.BrokerProcess;
import io.rotamq.testkit.process.Child;
import io.rotamq.testkit.process.EtcdProcess;
import io.rotamq.workers.contract.WorkerPackages;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.IntStream;
import org.eclipse.paho.client.mqttv3.IMqttDeliveryToken;
import org.eclipse.paho.client.mqttv3.MqttAsyncClient;
import org.eclipse.paho.client.mqttv3.MqttConnectOptions;
import org.eclipse.paho.client.mqttv3.MqttException;
import org.eclipse.paho.client.mqttv3.persist.MemoryPersistence;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * An MQTT 3 publisher with Paho, behind a proxy that drops PUBACKs, and the Python example as the
 * worker, on three replicas whose leaders are killed.
 */
@Tag("full")
class GateOnReplicasIT {
    private static final int DEVICES = 5;
    private static final int RECORDS = 120;
    private static final int WINDOW = 50;
    private static final Duration PATIENCE = Duration.ofMinutes(3);
    private static final String JOB =
            "import sqlite3; record = job.json(); db = sqlite3.connect('FILE', timeout=60);"
                    + " db.execute('insert or ignore into readings values (?, ?)', (job.topic,"
                    + " record['seq'])); db.commit(); db.close()";

    @TempDir private Path directory;
    @AutoClose private EtcdProcess etcd;
    private final Map<String, BrokerProcess> nodes = new ConcurrentSkipListMap<>();
    private final Random random = new Random(1);
    private int connections;

    private record Reading(String topic, int number) {
        String payload() {
            return "{\"id\":\"r%d\",\"seq\":%<d}".formatted(number);
        }
    }

    @AfterEach
    void stopNodes() {
        nodes.values().forEach(BrokerProcess::kill);
    }

    @Test
    @Timeout(900)
    void everyRecordIsStoredOnceAndReachesTheWorkersTableWithoutAGap() throws Exception {
        etcd = EtcdProcess.start(Files.createDirectory(directory.resolve("etcd")));
        start("n0", "n1", "n2");
        rotamq(
                "groups create billing meters/# --key topic-level:2 --partitions 2 --deduplicate"
                        + " json:id --sequence json:seq --sequence-first 1 --gap-timeout 1h");
        rotamq("streams update billing --no-until-acknowledged");
        List<Reading> all =
                IntStream.range(0, DEVICES * RECORDS)
                        .mapToObj(i -> new Reading("meters/m" + i % DEVICES, i / DEVICES + 1))
                        .toList();

        try (LossyProxy toPublisher = new LossyProxy(this::anyPort, 37);
                LossyProxy toWorker = new LossyProxy(this::anyPort, 0);
                Connection table =
                        DriverManager.getConnection("jdbc:sqlite:" + directory.resolve("db"));
                Statement sql = table.createStatement()) {
            sql.execute("pragma busy_timeout = 60000");
            sql.execute("create table readings (topic, number, unique (topic, number))");
            Child worker = worker(toWorker.port());
            try {
                publishAndKillLeaders(all, toPublisher.port());
                await().atMost(PATIENCE).until(() -> rows(sql).size() == all.size());
            } finally {
                worker.kill();
            }
            assertThat(toPublisher.dropped).hasValueGreaterThan(10);
            assertInOrder(rows(sql));
        }
        assertInOrder(
                JsonMapper.shared()
                        .readerFor(JsonNode.class)
                        .<JsonNode>readValues(rotamq("streams read billing --json"))
                        .readAll()
                        .stream()
                        .map(each ->
                                new Reading(
                                        each.path("topic").asString(),
                                        json(each.path("payload").asString()).path("seq").asInt()))
                        .toList());
        assertThat(rotamq("streams read billing-rejected")).isEmpty();
        assertThat(rotamq("streams gaps billing")).contains("No key waits");
    }

    private static void assertInOrder(List<Reading> readings) {
        for (int device = 0; device < DEVICES; device++) {
            String topic = "meters/m" + device;
            assertThat(
                            readings.stream()
                                    .filter(each -> each.topic().equals(topic))
                                    .map(Reading::number))
                    .as(topic)
                    .isEqualTo(IntStream.rangeClosed(1, RECORDS).boxed().toList());
        }
    }

    private void publishAndKillLeaders(List<Reading> all, int port) throws IOException {
        for (int round = 0; round < all.size() / WINDOW; round++) {
            List<Reading> unconfirmed =
                    new ArrayList<>(all.subList(round * WINDOW, (round + 1) * WINDOW));
            Collections.shuffle(unconfirmed, random);
            String leader =
                    round % 4 == 1
                            ? json(rotamq("streams show billing --json"))
                                    .at("/offsets/" + round / 4 % 2 + "/leader")
                                    .asString()
                            : null;
            // The leader dies with records parked, and with others on their way.
            publish(unconfirmed.subList(0, WINDOW / 2), port, () -> {});
            publish(unconfirmed, port, () -> kill(leader));
            kill(leader);
            await().atMost(PATIENCE).until(() -> publish(unconfirmed, port, () -> {}));
            if (leader != null) {
                start(leader);
            }
        }
    }

    private void kill(@Nullable String node) {
        if (node != null && nodes.containsKey(node)) {
            nodes.remove(node).kill();
        }
    }

    /** Removes what is acknowledged; true if that is all. */
    private boolean publish(List<Reading> readings, int port, Runnable whileInFlight) {
        MqttConnectOptions options = new MqttConnectOptions();
        options.setMaxInflight(WINDOW);
        options.setMqttVersion(MqttConnectOptions.MQTT_VERSION_3_1_1);
        try (MqttAsyncClient client =
                new MqttAsyncClient(
                        "tcp://127.0.0.1:" + port,
                        "gateway-" + connections++,
                        new MemoryPersistence())) {
            client.connect(options).waitForCompletion();
            Map<Reading, IMqttDeliveryToken> sent = new LinkedHashMap<>();
            for (Reading each : readings) {
                sent.put(
                        each,
                        client.publish(each.topic(), each.payload().getBytes(UTF_8), 1, false));
            }
            whileInFlight.run();
            for (Map.Entry<Reading, IMqttDeliveryToken> each : sent.entrySet()) {
                each.getValue().waitForCompletion(30_000);
                readings.remove(each.getKey());
            }
            client.disconnect().waitForCompletion();
        } catch (MqttException lost) {
            // The caller sends the rest again.
        }
        return readings.isEmpty();
    }

    private Child worker(int port) throws IOException {
        Path script =
                Files.writeString(
                        directory.resolve("worker.py"),
                        Files.readString(Path.of("../examples/python/worker.py"))
                                .replaceFirst(
                                        "\\S.* Your job\\..*",
                                        JOB.replace("FILE", directory.resolve("db").toString())));
        return new Child(
                WorkerPackages.python(script, "billing", "127.0.0.1:" + port),
                directory.resolve("worker.txt"));
    }

    private static List<Reading> rows(Statement sql) throws SQLException {
        List<Reading> rows = new ArrayList<>();
        try (ResultSet result =
                sql.executeQuery("select topic, number from readings order by rowid")) {
            while (result.next()) {
                rows.add(new Reading(result.getString(1), result.getInt(2)));
            }
        }
        return rows;
    }

    private void start(String... names) throws IOException {
        for (String name : names) {
            nodes.put(
                    name,
                    BrokerProcess.start(
                            directory.resolve(name),
                            BrokerProcess.ADMINISTERED,
                            "cluster.enabled=true",
                            "cluster.node=" + name,
                            "cluster.link.port=0",
                            "cluster.replicas=3",
                            "cluster.replication.slots=3",
                            "cluster.etcd.endpoints=" + etcd.endpoint()));
        }
        for (BrokerProcess node : nodes.values()) {
            try (Admin admin = node.admin()) {
                await().atMost(PATIENCE)
                        .until(() -> json(admin.cluster()).at("/replication/settled").asBoolean());
            }
        }
    }

    private int anyPort() {
        List<BrokerProcess> running = new ArrayList<>(nodes.values());
        return running.get(random.nextInt(running.size())).port();
    }

    private String rotamq(String arguments) {
        try (Admin admin = nodes.values().iterator().next().admin()) {
            return Cli.output((arguments + " --admin " + admin.url()).split(" "));
        }
    }

    private static JsonNode json(String text) {
        return JsonMapper.shared().readTree(text);
    }
}
