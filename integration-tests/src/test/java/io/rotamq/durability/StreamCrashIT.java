package io.rotamq.durability;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.Mqtt5AsyncClient;
import com.hivemq.client.mqtt.mqtt5.Mqtt5Client;
import com.hivemq.client.mqtt.mqtt5.message.publish.Mqtt5Publish;
import io.rotamq.server.cli.Cli;
import io.rotamq.testkit.Admin;
import io.rotamq.testkit.BrokerProcess;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.Property;
import io.rotamq.testkit.PublishPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.Received;
import io.rotamq.testkit.Type;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Streams in a broker process under load, when it is killed, and when its disk fills. */
@Timeout(600)
class StreamCrashIT {
    private static final boolean FULL = Boolean.getBoolean("rotamq.full");
    private static final int KEYS = FULL ? 1_000 : 100;
    private static final int ROUNDS = FULL ? 100 : 30;
    private static final String GROUP = "$share/g/jobs/#";

    @TempDir Path directory;

    private final ScheduledExecutorService work = Executors.newSingleThreadScheduledExecutor();
    private final Random random = new Random(1);
    private final List<String> violations = new CopyOnWriteArrayList<>();
    private final AtomicInteger distinct = new AtomicInteger();

    /** Per key, the first sequence that was never processed; on the thread of {@link #work}. */
    private final Map<String, Integer> next = new HashMap<>();

    @AfterEach
    void stop() {
        work.shutdownNow();
    }

    private static void streams(BrokerProcess broker, String command) {
        try (Admin admin = broker.admin()) {
            Cli.output(("streams " + command + " --admin " + admin.url()).split(" "));
        }
    }

    @Test
    void keysStayInOrderAndWithTheirConsumerThroughAKill() throws Exception {
        try (BrokerProcess broker = BrokerProcess.start(directory, BrokerProcess.ADMINISTERED);
                RawClient publisher = connect(broker)) {
            streams(broker, "create jobs --topic jobs/# --partitions 4 --key topic");
            streams(broker, "subscribe jobs g --type key_shared");
            new Workers(broker).start(4);
            for (int i = 0; i < KEYS * ROUNDS; i++) {
                publisher.send(
                        PublishPacket.of("jobs/" + i % KEYS, Integer.toString(i / KEYS))
                                .qos(1, 1 + i % 50));
                for (int n = 0; i % 50 == 49 && n < 50; n++) {
                    assertThat(publisher.expect(Type.PUBACK).code()).isZero();
                }
            }
            broker.kill();
        }
        try (BrokerProcess broker = BrokerProcess.start(directory)) {
            new Workers(broker).start(1);
            await().atMost(Duration.ofMinutes(FULL ? 8 : 1))
                    .until(() -> distinct.get() == KEYS * ROUNDS || !violations.isEmpty());
        }

        assertThat(violations).isEmpty();
    }

    @Test
    void aNearlyFullDiskRefusesPublishesAndLosesNothing() throws Exception {
        try (SmallDisk disk = SmallDisk.mount(directory, 256);
                BrokerProcess broker =
                        disk.start(BrokerProcess.ADMINISTERED, "storage.reserve=64MiB");
                Admin admin = broker.admin();
                RawClient client = connect(broker)) {
            streams(broker, "create jobs --topic jobs/#");
            streams(broker, "subscribe jobs g");
            client.publish("jobs/a", "before", 1);
            // Far enough below the reserve that releasing the preallocated log does not restore it.
            disk.fill(40);
            await().atMost(RawClient.PATIENCE)
                    .until(() -> admin.ready().text().startsWith("degraded"));

            Received refusal =
                    client.send(PublishPacket.of("jobs/a", "refused").qos(1, 9))
                            .expect(Type.PUBACK);
            assertThat(refusal.properties().text(Property.REASON_STRING)).contains("nearly full");
            assertThat(
                            Cli.run(
                                            "streams",
                                            "create",
                                            "more",
                                            "--topic",
                                            "more",
                                            "--admin",
                                            admin.url())
                                    .err())
                    .contains("nearly full");
            client.subscribe(GROUP, 1);
            assertThat(client.receive().text()).isEqualTo("before");

            disk.empty();
            await().atMost(RawClient.PATIENCE).until(() -> admin.ready().text().equals("ready"));
            client.publish("jobs/a", "after", 1);
            assertThat(client.receive().text()).isEqualTo("after");
        }
    }

    private static RawClient connect(BrokerProcess broker) {
        RawClient client = RawClient.connect(broker.port());
        client.connect(ConnectPacket.v5("client"));
        return client;
    }

    /** HiveMQ clients of one broker process that work on each message for up to 20 ms. */
    private final class Workers {
        private final int port;
        private final Set<String> inFlight = new HashSet<>();
        private final Map<String, String> owners = new HashMap<>();
        private final Map<String, Integer> latest = new HashMap<>();

        Workers(BrokerProcess broker) {
            port = broker.port();
        }

        void start(int count) {
            for (int i = 0; i < count; i++) {
                String id = "w" + i;
                Mqtt5AsyncClient client =
                        Mqtt5Client.builder()
                                .identifier(id)
                                .serverHost("127.0.0.1")
                                .serverPort(port)
                                .buildAsync();
                client.connect().join();
                client.subscribeWith()
                        .topicFilter(GROUP)
                        .qos(MqttQos.AT_LEAST_ONCE)
                        .callback(message -> process(id, message))
                        .executor(work)
                        .manualAcknowledgement(true)
                        .send()
                        .join();
            }
        }

        private void process(String id, Mqtt5Publish message) {
            String key = message.getTopic().toString();
            int sequence = Integer.parseInt(new String(message.getPayloadAsBytes(), UTF_8));
            Integer previous = latest.put(key, sequence);
            boolean inOrder =
                    previous == null
                            ? sequence <= next.getOrDefault(key, 0)
                            : sequence == previous + 1;
            if (!inOrder
                    || !inFlight.add(key)
                    || !owners.computeIfAbsent(key, _ -> id).equals(id)) {
                violations.add(id + " got " + key + " " + sequence + " after " + previous);
            }
            if (sequence == next.getOrDefault(key, 0)) {
                next.put(key, sequence + 1);
                distinct.incrementAndGet();
            }
            var _ =
                    work.schedule(
                            () -> {
                                inFlight.remove(key);
                                message.acknowledge();
                            },
                            random.nextInt(21),
                            TimeUnit.MILLISECONDS);
        }
    }
}
