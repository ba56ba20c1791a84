package io.rotamq.cluster;

import static io.rotamq.testkit.TestCluster.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.access.CapturedLog;
import io.rotamq.server.cli.Cli;
import io.rotamq.testkit.Admin;
import io.rotamq.testkit.ClusterNode;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.Fresh;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.Received;
import io.rotamq.testkit.TestBroker;
import io.rotamq.testkit.TestCluster;
import io.rotamq.testkit.Type;
import io.rotamq.testkit.WillMessage;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code rotamq cluster rebalance} on three nodes. Commands go to n3 unless a test says so. */
class RebalanceIT {
    private static final int USE_ANOTHER_SERVER = 0x9C;
    private static final String DISCONNECTS = "rotamq_rebalance_disconnects_total";

    @TempDir static Path directory;
    @AutoClose private static TestCluster cluster;
    private static ClusterNode n1;
    private static ClusterNode n2;
    private static ClusterNode n3;

    private final String topic = Fresh.topic();
    private final List<Device> devices = new ArrayList<>();
    private final List<RawClient> others = new ArrayList<>();

    /** Where a device connects after it was disconnected. */
    private volatile Supplier<ClusterNode> balancer = () -> n3;

    @BeforeAll
    static void start() {
        cluster =
                new TestCluster(
                        directory,
                        "node.shards=2",
                        "cluster.replicas=3",
                        "cluster.replication.port=0",
                        "cluster.etcd.lease-ttl=20s",
                        "cluster.link.timeout=10s",
                        "cluster.agreement-wait=10s",
                        "limits.connect-timeout=60s");
        n1 = cluster.node("n1");
        n2 = cluster.node("n2");
        n3 = cluster.node("n3");
        cluster.start("n1", "n2", "n3");
        cluster.awaitSettled();
    }

    @AfterEach
    void leave() {
        cluster.running().forEach(node -> succeed("cluster drain --cancel " + node.name));
        devices.forEach(device -> device.stopped = true);
        devices.forEach(device -> device.life.join());
        others.forEach(RawClient::close);
        eventually().until(() -> spread().equals(List.of(0, 0, 0)));
        succeed("cluster rebalance --cancel"); // or it would wait for these clients to return
    }

    @Test
    void theNewestOfTheSurplusMoveWithTheirSessionsAndWills() {
        RawClient observer = keep(n3.v5());
        observer.subscribe(topic + "/wills/+", 1);
        List<Device> first = connect(n1, 10);
        List<Device> second = connect(n2, 7);
        double before = n1.admin().metric(DISCONNECTS);
        long began = System.nanoTime();

        String printed;
        try (CapturedLog audit = new CapturedLog("io.rotamq.server.monitoring.logging.AuditLog")) {
            printed = succeed("cluster rebalance --rate 2/s");
            audit.awaitLine("admin_change", "/cluster/rebalance", "2/s");
        }

        assertThat(Duration.ofNanos(System.nanoTime() - began))
                .as("5 devices at 2/s, for both nodes together")
                .isGreaterThanOrEqualTo(Duration.ofMillis(2_500));
        assertThat(printed)
                .contains("Disconnecting 5 clients at 2/s", "The clients are spread evenly.")
                .containsPattern("\\d disconnected, \\d left")
                .containsPattern("n1 +10 +4 +6\\s+n2 +7 +1 +6\\s+n3 +1 +0 +6");
        List<Device> moved =
                Stream.concat(first.stream().skip(6), second.stream().skip(6)).toList();
        eventually().untilAsserted(() -> assertThat(disconnected()).isEqualTo(moved));
        assertThat(observer.receive(5).stream().map(Received::text))
                .containsExactlyInAnyOrderElementsOf(moved.stream().map(each -> each.id).toList());
        observer.publish(topic, "to all", 1);
        for (Device device : moved) {
            assertThat(device.farewells)
                    .isEqualTo(device.isV5 ? List.of(USE_ANOTHER_SERVER) : List.of());
            eventually().until(() -> device.received.contains("to all"));
        }
        assertThat(n1.admin().metric(DISCONNECTS) - before).isEqualTo(4);
        assertThat(succeed("cluster rebalance")).contains("evenly, so none is disconnected");
    }

    @Test
    void aRoundRobinBalancerSendsSomeBackAndTheResultSaysSo() {
        AtomicInteger turn = new AtomicInteger();
        balancer = () -> cluster.running().get(turn.getAndIncrement() % 3);
        connect(n1, 9);

        assertThat(succeed("cluster rebalance"))
                .containsPattern("n1 +9 +6 +5\\s+n2 +0 +0 +2\\s+n3 +0 +0 +2")
                .contains("still uneven");

        assertThat(devices).allMatch(device -> device.returns.get() <= 1);
    }

    @Test
    void aClientThatHasComeBackIsNotTheFirstToGoAgain() {
        balancer = () -> n1;
        List<Device> returning = connect(n1, 6);
        connect(n2, 3);
        connect(n3, 3);

        succeed("cluster rebalance");
        eventually()
                .untilAsserted(() -> assertThat(disconnected()).isEqualTo(returning.subList(4, 6)));
        succeed("cluster rebalance");

        eventually()
                .untilAsserted(() -> assertThat(disconnected()).isEqualTo(returning.subList(2, 6)));
        assertThat(devices).allMatch(device -> device.returns.get() <= 1);
    }

    @Test
    void workersStayAlthoughTheyAreTheNewest() {
        List<Device> device = connect(n1, 1);
        List<RawClient> workers = Stream.generate(() -> keep(n1.v5())).limit(5).toList();
        workers.forEach(worker -> worker.subscribe("$share/pool/" + topic, 1));

        assertThat(succeed("cluster rebalance"))
                .containsPattern("n1 +6 +1 +5")
                .contains("n1 keeps more than its share, since workers stay.");

        eventually().untilAsserted(() -> assertThat(disconnected()).isEqualTo(device));
        workers.forEach(RawClient::ping);
    }

    @Test
    void aChosenClientThatBecomesAWorkerStaysWhenTheRateIsRaised() {
        connect(n1, 2);
        RawClient late = keep(n1.v5());
        succeed("cluster rebalance --no-wait --rate 1/1h");
        late.subscribe("$share/pool/" + topic, 1);

        assertThat(succeed("cluster rebalance --rate 50/s"))
                .contains("A rebalance is running already")
                .containsPattern("n1 +3 +1 +2");

        late.ping();
    }

    @Test
    void requestsAtSeveralNodesAtOnceMakeOnePass() {
        connect(n1, 9);
        double before = n1.admin().metric(DISCONNECTS);

        List<CompletableFuture<Cli>> commands =
                Stream.of(n1, n2, n3)
                        .map(node -> inBackground(node, "cluster rebalance --no-wait --rate 1/1h"))
                        .toList();

        assertThat(commands.stream().map(CompletableFuture::join))
                .allMatch(each -> each.status() == 0);
        assertThat(succeed("cluster rebalance --rate 50/s")).containsPattern("n1 +9 +6 +3");
        assertThat(n1.admin().metric(DISCONNECTS) - before).isEqualTo(6);
    }

    @ParameterizedTest
    @CsvSource({"cluster rebalance --cancel", "cluster drain n1 --no-wait --delay 1h"})
    void aCancelOrADrainEndsThePassAndTheWaitingCommandFails(String ending) {
        connect(n1, 3);
        CompletableFuture<Cli> waiting = inBackground(n2, "cluster rebalance --rate 1/1h");
        eventually().until(() -> succeed("cluster status").contains("n1: 0 disconnected, 2 left"));

        succeed(ending);

        assertThat(waiting.join().status()).isOne();
        assertThat(waiting.join().err()).contains("the rebalance was cancelled");
        assertThat(succeed("cluster rebalance --cancel")).contains("No rebalance is running.");
        assertThat(spread()).containsExactly(3, 0, 0);
    }

    @Test
    void aDrainingNodeIsLeftOutAndTwoReadyNodesAreNeeded() {
        connect(n1, 6);
        succeed("cluster drain n2 --no-wait --delay 1h");

        assertThat(succeed("cluster rebalance"))
                .contains("n2 is left out: it is draining.", "The clients are spread evenly.")
                .containsPattern("n1 +6 +3 +3\\s+n2 +- +0 +0\\s+n3 +0 +0 +3");

        succeed("cluster drain n1 --no-wait --delay 1h");
        Cli alone = rotamq(n3.admin(), "cluster rebalance");
        assertThat(alone.status()).isOne();
        assertThat(alone.err()).contains("needs two ready nodes; n1 is draining; n2 is draining");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    --rate fast         | a rate such as 100/s
                    --rate 0/s          | a rate such as 100/s
                    --cancel --rate 1/s | --cancel takes no --rate
                    """)
    void badArgumentsAreRefusedWithTheCause(String arguments, String cause) {
        Cli result = rotamq(n3.admin(), "cluster rebalance " + arguments);

        assertThat(result.status()).isEqualTo(2);
        assertThat(result.err()).contains(cause);
    }

    @Test
    void aStandaloneBrokerRefuses() {
        try (TestBroker broker = TestBroker.administered()) {
            Cli result = rotamq(broker.admin(), "cluster rebalance");

            assertThat(result.status()).isOne();
            assertThat(result.err()).contains("standalone");
        }
    }

    private RawClient keep(RawClient client) {
        others.add(client);
        return client;
    }

    /** One after the other, so the last is the newest. */
    private List<Device> connect(ClusterNode node, int count) {
        int first = devices.size();
        for (int i = 0; i < count; i++) {
            devices.add(new Device(node, i % 2 == 0));
        }
        return List.copyOf(devices.subList(first, devices.size()));
    }

    private List<Device> disconnected() {
        return devices.stream().filter(device -> device.returns.get() > 0).toList();
    }

    private static List<Integer> spread() {
        return cluster.running().stream()
                .map(node -> (int) node.admin().metric("rotamq_connections"))
                .toList();
    }

    private static Cli rotamq(Admin admin, String command) {
        return Cli.run((command + " --admin " + admin.url()).split(" ", -1));
    }

    private static CompletableFuture<Cli> inBackground(ClusterNode node, String command) {
        return CompletableFuture.supplyAsync(
                () -> rotamq(node.admin(), command), Thread::startVirtualThread);
    }

    private static String succeed(String command) {
        Cli result = rotamq(n3.admin(), command);
        assertThat(result.status()).as(result.err()).isZero();
        return result.out();
    }

    /** Has a session and a will, and asks the balancer for a node whenever it is disconnected. */
    private final class Device {
        final String id = Fresh.id();
        final boolean isV5;
        final AtomicInteger returns = new AtomicInteger();
        final List<String> received = new CopyOnWriteArrayList<>();
        final List<Integer> farewells = new CopyOnWriteArrayList<>();
        final CompletableFuture<Void> life;
        volatile boolean stopped;

        Device(ClusterNode node, boolean isV5) {
            this.isV5 = isV5;
            ConnectPacket connect =
                    (isV5 ? ConnectPacket.v5(id).lasting(600) : ConnectPacket.v4(id).resume())
                            .will(WillMessage.of(topic + "/wills/" + id, id).qos(1));
            RawClient first = node.client(connect);
            first.subscribe(topic, 1);
            life =
                    CompletableFuture.runAsync(
                            () -> live(first, connect), Thread.ofPlatform().daemon()::start);
        }

        private void live(RawClient first, ConnectPacket connect) {
            receive(first);
            while (!stopped) {
                RawClient next = balancer.get().client(connect);
                returns.incrementAndGet();
                receive(next);
            }
        }

        private void receive(RawClient client) {
            try (client) {
                while (!stopped) {
                    Received packet = client.poll(Duration.ofMillis(50));
                    if (packet != null && packet.type() == Type.DISCONNECT) {
                        farewells.add(packet.code());
                    } else if (packet != null) {
                        received.add(packet.text());
                        client.acknowledge(packet);
                    }
                }
            } catch (AssertionError | UncheckedIOException e) {
                // The node has closed the connection.
            }
        }
    }
}
