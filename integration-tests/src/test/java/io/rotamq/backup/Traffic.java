package io.rotamq.backup;

import static io.rotamq.testkit.TestCluster.PATIENCE;
import static io.rotamq.testkit.TestCluster.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.server.cli.Cli;
import io.rotamq.testkit.AckPacket;
import io.rotamq.testkit.Admin;
import io.rotamq.testkit.Await;
import io.rotamq.testkit.ClusterNode;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.Fresh;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.Received;
import io.rotamq.testkit.TestCluster;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Keeps messages moving between stores, all bound for offline sessions: delayed ones leave their
 * slot, rejected jobs leave theirs as dead letters, their partitions change slots, and one session
 * migrates from node to node.
 */
final class Traffic implements AutoCloseable {
    private static final String TOPIC = "out";
    private static final String WANDERER = "wanderer";

    private final TestCluster cluster;
    private final Set<String> acknowledged = ConcurrentHashMap.newKeySet();
    private final AtomicInteger sequence = new AtomicInteger();
    private final List<Thread> threads = new ArrayList<>();
    private volatile boolean stopped;

    Traffic(TestCluster cluster) {
        this.cluster = cluster;
    }

    static void subscribe(ClusterNode node, String clientId) {
        RawClient client = node.client(persistent(clientId));
        client.subscribe(TOPIC, 1);
        client.leave();
    }

    static ConnectPacket persistent(String clientId) {
        return ConnectPacket.v5(clientId).resume().lasting(3_600);
    }

    void start() {
        Admin admin = cluster.node("n1").admin();
        admin.streams("POST", "", "{'name':'jobs','topics':['jobs'],'partitions':2,'slots':2}");
        admin.streams(
                "POST",
                "/jobs/subscriptions",
                "{'share':'pool','filter':'jobs','on-reject':'dead_letter','dead-letter-topic':'out'}");
        subscribe(cluster.node("n1"), WANDERER);
        eventually()
                .pollInSameThread()
                .until(() -> publish(cluster.node("n1").v5(), "$delayed/1/" + TOPIC));
        cluster.awaitSettled();
        repeat(() -> publishSome("n1", "$delayed/1/" + TOPIC));
        repeat(() -> publishSome("n3", "jobs"));
        repeat(() -> rejectJobs("n2"));
        repeat(() -> List.of(1, 2).forEach(this::spreadJobs));
        repeat(() -> List.of("n2", "n3", "n1").forEach(this::visit));
    }

    /** A restored cluster has the jobs that were not dead letters yet. */
    void finishJobs() {
        repeat(() -> rejectJobs("n2"));
    }

    Set<String> acknowledged() {
        return Set.copyOf(acknowledged);
    }

    private void repeat(Runnable action) {
        Runnable loop =
                () -> {
                    while (!stopped) {
                        try {
                            action.run();
                        } catch (AssertionError | UncheckedIOException unavailable) {
                            Await.elapsed(Duration.ofMillis(100));
                        }
                    }
                };
        threads.add(Thread.ofPlatform().daemon().start(loop));
    }

    private RawClient connect(String node, ConnectPacket connect) {
        RawClient client = RawClient.connect(cluster.node(node).port());
        client.connect(connect);
        return client;
    }

    private void publishSome(String node, String topic) {
        try (RawClient publisher = connect(node, ConnectPacket.v5(Fresh.id()))) {
            while (!stopped) {
                publish(publisher, topic);
                Await.elapsed(Duration.ofMillis(5));
            }
        }
    }

    private boolean publish(RawClient publisher, String topic) {
        String text = Integer.toString(sequence.incrementAndGet());
        return publisher.publish(topic, text, 1).code() < 0x80 && acknowledged.add(text);
    }

    private void rejectJobs(String node) {
        try (RawClient worker = connect(node, ConnectPacket.v5(Fresh.id()))) {
            worker.subscribe("$share/pool/jobs", 1);
            while (!stopped) {
                Received job = worker.poll(Duration.ofMillis(100));
                if (job != null) {
                    worker.send(AckPacket.puback(job.packetId()).code(0x80));
                }
            }
        }
    }

    private void spreadJobs(int slots) {
        Cli.run(
                "streams",
                "update",
                "jobs",
                "--slots=" + slots,
                "--admin=" + cluster.node("n3").admin().url());
        Await.elapsed(Duration.ofMillis(500));
    }

    /** Acknowledges nothing, so that the whole queue moves each time. */
    private void visit(String node) {
        connect(node, persistent(WANDERER)).close();
        Await.elapsed(Duration.ofMillis(200));
    }

    static void assertWandererHas(int port, Collection<String> messages) {
        assertSessionHas(port, WANDERER, messages);
    }

    static void assertSessionHas(int port, String clientId, Collection<String> messages) {
        eventually()
                .pollInSameThread()
                .until(() -> {
                    try (RawClient client = RawClient.connect(port)) {
                        Received connack =
                                client.level(5).send(persistent(clientId)).read(PATIENCE);
                        if (connack.code() == 0) {
                            assertThat(connack.sessionPresent()).as(clientId).isTrue();
                            receive(client, clientId, new HashSet<>(messages));
                        }
                        return connack.code() == 0;
                    }
                });
    }

    private static void receive(RawClient client, String clientId, Set<String> missing) {
        while (!missing.isEmpty()) {
            Received delivery = client.poll(Duration.ofSeconds(60));
            assertThat(delivery).as("a delivery of %s to %s", missing, clientId).isNotNull();
            missing.remove(delivery.text());
            client.acknowledge(delivery);
        }
    }

    @Override
    public void close() {
        stopped = true;
        eventually().pollInSameThread().until(() -> threads.stream().noneMatch(Thread::isAlive));
    }
}
