package io.rotamq.recovery;

import static io.rotamq.testkit.TestCluster.PATIENCE;
import static io.rotamq.testkit.TestCluster.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.testkit.Await;
import io.rotamq.testkit.ClusterNode;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.Fresh;
import io.rotamq.testkit.PublishPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.Received;
import io.rotamq.testkit.RecoveryCluster;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A persistent subscriber of one topic on each node, a stream of that topic, and clients that keep
 * publishing and resuming those sessions at whichever node listens.
 */
final class Fleet implements AutoCloseable {

    private static final String TOPIC = "orders";
    private static final int MAX_ROUNDS = 900;

    private final RecoveryCluster cluster;
    private final List<String> devices;
    private final Set<String> acknowledged = ConcurrentHashMap.newKeySet();
    private final Set<String> emptySessions = ConcurrentHashMap.newKeySet();
    private final AtomicInteger sequence = new AtomicInteger();
    private Thread traffic;

    Fleet(RecoveryCluster cluster) throws Exception {
        this.cluster = cluster;
        this.devices = cluster.running().stream().map(node -> "device-" + node.name).toList();
        Shell.run(
                """
                rotamq streams create orders --topic orders --partitions 2 --slots 2 --admin "$ADMIN"
                rotamq streams subscribe orders billing --type key_shared --admin "$ADMIN"
                """,
                Map.of("ADMIN", cluster.url("n1")));
        cluster.running()
                .forEach(node -> {
                    try (RawClient device = RawClient.connect(node.port())) {
                        device.connect(persistent("device-" + node.name));
                        device.subscribe(TOPIC, 1);
                        device.leave();
                    }
                });
        publishAtEveryNode();
    }

    private static ConnectPacket persistent(String clientId) {
        return ConnectPacket.v5(clientId).resume().lasting(3_600);
    }

    void publishAtEveryNode() {
        cluster.running().forEach(node -> eventually().until(() -> publish(node)));
    }

    void startTraffic() {
        traffic =
                Thread.ofPlatform()
                        .daemon()
                        .start(() -> {
                            for (int round = 0;
                                    round < MAX_ROUNDS && !Thread.currentThread().isInterrupted();
                                    round++) {
                                String device = devices.get(round % devices.size());
                                for (ClusterNode node : cluster.running()) {
                                    publish(node);
                                }
                                cluster.running().stream()
                                        .skip(round / devices.size() % 2)
                                        .findFirst()
                                        .ifPresent(node -> resume(node, device));
                                Await.elapsed(Duration.ofMillis(100));
                            }
                        });
    }

    boolean publish(ClusterNode node) {
        try (RawClient publisher = RawClient.connect(node.port())) {
            return publisher.tryConnect(ConnectPacket.v5(Fresh.id())).code() == 0
                    && publish(publisher);
        } catch (AssertionError | UncheckedIOException unavailable) {
            return false;
        }
    }

    boolean publish(RawClient connected) {
        String text = Integer.toString(sequence.incrementAndGet());
        return connected.publish(TOPIC, text, 1).code() < 0x80 && acknowledged.add(text);
    }

    void storeRetained(ClusterNode node) {
        try (RawClient publisher = RawClient.connect(node.port())) {
            publisher.connect(ConnectPacket.v5(Fresh.id()));
            publisher.publish(PublishPacket.of("state", "on").qos(1, 1).retain());
        }
    }

    private void resume(ClusterNode node, String device) {
        try (RawClient client = RawClient.connect(node.port())) {
            Received connack = client.tryConnect(persistent(device));
            if (connack.code() == 0 && !connack.sessionPresent()) {
                emptySessions.add(device);
            }
        } catch (AssertionError | UncheckedIOException unavailable) {
            // The next round tries again.
        }
    }

    /** Every session is present, and it and the stream have every acknowledged message. */
    void assertNothingLost() {
        close();
        publishAtEveryNode();
        assertThat(emptySessions).as("clients that got an empty session").isEmpty();
        for (String device : devices) {
            assertSessionWhole(device);
        }
        try (RawClient worker = RawClient.connect(anyNode().port())) {
            worker.connect(ConnectPacket.v5(Fresh.id()));
            worker.subscribe("$share/billing/" + TOPIC, 1);
            receiveAll(worker);
        }
    }

    void assertSessionWhole(String device) {
        eventually()
                .pollInSameThread()
                .until(() -> {
                    try (RawClient client = RawClient.connect(anyNode().port())) {
                        Received connack = client.level(5).send(persistent(device)).read(PATIENCE);
                        if (connack.code() == 0) {
                            assertThat(connack.sessionPresent())
                                    .as(device + " is present")
                                    .isTrue();
                            receiveAll(client);
                        }
                        return connack.code() == 0;
                    }
                });
    }

    private ClusterNode anyNode() {
        return cluster.running().getFirst();
    }

    private void receiveAll(RawClient client) {
        Set<String> missing = new HashSet<>(acknowledged);
        while (!missing.isEmpty()) {
            Received delivery = client.poll(Duration.ofSeconds(60));
            assertThat(delivery).as("a delivery of %s", missing).isNotNull();
            missing.remove(delivery.text());
            client.acknowledge(delivery);
        }
    }

    /** Stops the traffic. */
    @Override
    public void close() {
        if (traffic != null) {
            traffic.interrupt();
            eventually().until(() -> !traffic.isAlive());
        }
    }
}
