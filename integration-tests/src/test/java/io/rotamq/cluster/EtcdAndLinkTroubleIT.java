package io.rotamq.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rotamq.core.port.Counter;
import io.rotamq.server.cli.Cli;
import io.rotamq.testkit.Admin;
import io.rotamq.testkit.Await;
import io.rotamq.testkit.BrokerProcess;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.Property;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.Received;
import io.rotamq.testkit.SubscribePacket;
import io.rotamq.testkit.TestBroker;
import io.rotamq.testkit.process.EtcdProcess;
import io.rotamq.testkit.process.FreePort;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two brokers, a real etcd and MQTT clients, while etcd, a node or the link is in trouble. */
class EtcdAndLinkTroubleIT {
    private static final String GROUP = "$share/pool/jobs";
    private static final ConnectPacket WORKER = ConnectPacket.v5("worker").lasting(3_600);
    private static final int SERVER_UNAVAILABLE = 0x88;
    private static final int QUOTA_EXCEEDED = 0x97;

    @TempDir private Path directory;
    @AutoClose private final Warnings log = new Warnings();
    private final List<TestBroker> brokers = new ArrayList<>();
    private EtcdProcess etcd;
    private Etcdctl etcdctl;

    @AfterEach
    void stop() {
        brokers.forEach(TestBroker::close);
        etcd.close();
    }

    @Test
    void aLostLeaseDestroysNoBacklog() {
        startEtcd();
        TestBroker n1 = node("N1");
        TestBroker n2 = node("N2");
        joinAndLeave(n2.open(), n1);
        publish(n1.v5(), 0, 50);
        etcdctl.run("lease", "list")
                .lines()
                .skip(1)
                .forEach(lease -> etcdctl.run("lease", "revoke", lease));
        for (TestBroker each : brokers) {
            eventually(() -> assertThat(metric(each, "etcd_leases_lost_total")).isOne());
        }
        awaitLinked();
        assertThat(log.text()).contains("lease has expired");
        assertThat(n2.client(WORKER).receive(50)).map(Received::text).isEqualTo(numbers(0, 50));
    }

    @Test
    void aKilledNodesClientIsRefusedUntilTheNodeIsRemovedAndItsGroupKeepsCollecting()
            throws IOException {
        startEtcd();
        TestBroker n1 = node("N1");
        RawClient publisher = n1.v5();
        try (BrokerProcess n2 =
                        BrokerProcess.start(
                                directory.resolve("N2"),
                                settings("N2", "cluster.etcd.lease-ttl=3s"));
                RawClient worker = RawClient.connect(n2.port())) {
            eventually(() -> assertThat(metric(n1, "peers_reachable")).isOne());
            joinAndLeave(worker, n1);
            publish(publisher, 0, 200);
            n2.kill();
        }
        eventually(() -> assertThat(metric(n1, "peers")).isZero());
        eventually(() -> assertThat(log.text()).containsPattern("node_lost.*N2"));
        publish(publisher, 200, 400);
        RawClient refused = n1.open();
        refused.send(WORKER);
        assertThat(refused.read(Duration.ofSeconds(30)).code()).isEqualTo(SERVER_UNAVAILABLE);

        try (Admin admin = n1.admin()) {
            assertThat(Cli.run("cluster", "remove", "N2", "--admin", admin.url()).err())
                    .contains("N2 has the only copy of its sessions");
            assertThat(Cli.run("cluster", "remove", "N2", "--force", "--admin", admin.url()).out())
                    .contains("N2 is removed");
        }
        RawClient worker = n1.open();
        assertThat(worker.connect(WORKER).sessionPresent()).isFalse();
        worker.subscribe(GROUP, 1);
        assertThat(worker.receive(400)).map(Received::text).isEqualTo(numbers(0, 400));
    }

    @Test
    void aBacklogOutlivesItsLocalMemberUntilAnotherNodeReturnsToAnEmptyEtcd() throws IOException {
        startEtcd();
        try (BrokerProcess n2 = process("N2");
                RawClient worker = RawClient.connect(n2.port())) {
            worker.connect(WORKER);
            worker.subscribe(GROUP, 1);
            worker.leave();
            n2.kill();
        }
        try (BrokerProcess n1 = process("N1");
                RawClient brief = RawClient.connect(n1.port());
                RawClient publisher = RawClient.connect(n1.port())) {
            brief.connect(ConnectPacket.v5("brief").lasting(1));
            brief.subscribe(GROUP, 1);
            publisher.connect(ConnectPacket.v5("publisher"));
            publish(publisher, 0, 50);
            n1.kill();
        }
        etcd.kill();
        etcd.wipe();
        etcd.restart();

        // N1 listens only after a while, since it waits for N2.
        try (BrokerProcess n1 = process("N1");
                Admin admin = n1.admin()) {
            assertThat(admin.ready().text()).contains("waiting for the sessions of N2");
            assertThat(admin.metric("rotamq_sessions")).isZero();
            try (BrokerProcess n2 = process("N2");
                    RawClient worker = RawClient.connect(n2.port())) {
                worker.connect(WORKER);
                assertThat(worker.receive(50)).map(Received::text).isEqualTo(numbers(0, 50));
            }
        }
    }

    @Test
    void aFullEtcdIsLoggedDegradesHealthAndRefusesNewSubscriptions() {
        startEtcd("--quota-backend-bytes=2000000");
        TestBroker n1 = node("N1");
        TestBroker n2 = node("N2");
        RawClient publisher = n1.v5();
        RawClient subscriber = n2.v5();
        subscriber.subscribe("old", 1);
        eventually(() ->
                assertThat(etcdctl.attempt("put", "ballast", "x".repeat(120_000)).output())
                        .contains("database space exceeded"));

        Received suback =
                subscriber.trySubscribe(
                        SubscribePacket.id(7).filter("old", 1).filter("jobs", 1).filter(GROUP, 1));
        assertThat(suback.codes()).containsExactly(1, QUOTA_EXCEEDED, QUOTA_EXCEEDED);
        assertThat(n2.groups()).isZero();
        assertThat(health(n2)).contains("degraded", "database space exceeded");
        assertThat(log.text()).contains("etcd refuses writes", "--auto-compaction-retention");

        String deleted = etcdctl.run("del", "ballast", "--write-out=json");
        etcdctl.run(
                "compact", "--physical", deleted.replaceFirst("(?s).*\"revision\":(\\d+).*", "$1"));
        etcdctl.run("defrag");
        etcdctl.run("alarm", "disarm");
        awaitLinked();
        subscriber.subscribe("jobs", 1);
        assertReaches(publisher, subscriber);
    }

    @Test
    void aNodeWithoutReplicasGoesBackToAFormerDiskOnlyIfItIsToldTo() throws IOException {
        startEtcd();
        String former = "node.data=" + directory.resolve("former");
        TestBroker.administered(settings("N1", "storage.enabled=true", former)).close();
        String later = "node.data=" + directory.resolve("later");
        TestBroker.administered(settings("N1", "storage.enabled=true", later)).close();
        assertThat(log.text()).contains("The cluster knows N1 with another data directory");

        Path number = directory.resolve("former/store.number");
        assertThatThrownBy(() -> node("N1", "storage.enabled=true", former))
                .hasStackTraceContaining("is outdated: N1 has run with another data directory")
                .hasStackTraceContaining("remove " + number);

        Files.delete(number);
        node("N1", "storage.enabled=true", former).v5();
    }

    @Test
    void recordsAreRewrittenAfterEtcdIsRestoredFromASnapshot() throws IOException {
        startEtcd();
        // Without a grace period, so that only a rewritten record can route the message.
        TestBroker n1 = node("N1", "cluster.peer-wait=10ms");
        TestBroker n2 = node("N2");
        String snapshot = directory.resolve("snapshot").toString();
        etcdctl.run("snapshot", "save", snapshot);
        IntStream.range(0, 10).forEach(_ -> n2.v5());
        RawClient subscriber = n2.v5();
        subscriber.subscribe("jobs", 1);
        RawClient worker = n2.v5();
        worker.subscribe(GROUP, 1);
        etcd.kill();
        etcd.wipe();
        etcdctl.run("snapshot", "restore", snapshot, "--data-dir=" + etcdData());
        etcd.restart();
        eventually(() -> assertThat(etcdctl.run("get", "--prefix", "/rotamq/r")).contains("jobs"));
        awaitLinked();
        assertThat(log.text()).contains("etcd went back");
        eventually(() -> assertThat(metric(n2, "facts_not_held")).isZero());
        assertReaches(n1.v5(), subscriber);
        assertThat(worker.receive().text()).isEqualTo("0");
    }

    /** Each copy takes 1.6 s: longer than the link's silence, and two than the answer timeout. */
    @Test
    void largeMessagesCrossASlowLinkOnce() throws IOException {
        startEtcd();
        int port = FreePort.take();
        try (SlowRelay link = new SlowRelay(port)) {
            TestBroker n1 = node("N1", "cluster.link.timeout=1s");
            TestBroker n2 =
                    node(
                            "N2",
                            "cluster.link.timeout=1s",
                            "cluster.link.port=" + port,
                            "cluster.link.advertise=" + link.address());
            RawClient subscriber = n2.v5();
            subscriber.subscribe("jobs", 1);
            subscriber.subscribe(GROUP, 1);
            eventually(() -> assertThat(n1.groups()).isOne());
            n1.v5().publish("jobs", "x".repeat(1_000_000), 1);
            assertThat(subscriber.receive(2)).allMatch(each -> each.text().length() == 1_000_000);
            assertThat(n1.counted(Counter.CLUSTER_UNCERTAIN)).isZero();
            assertThat(n1.counted(Counter.CLUSTER_PLAIN)).isOne();
            assertThat(log.text()).contains("link to N2: congested");
        }
    }

    @Test
    void aStallWithinTheLinkTimeoutRepeatsNoJob() throws IOException {
        startEtcd();
        int port = FreePort.take();
        try (TcpRelay link = TcpRelay.to(port)) {
            TestBroker n1 = node("N1", "cluster.link.timeout=10s");
            TestBroker n2 =
                    node(
                            "N2",
                            "cluster.link.timeout=10s",
                            "cluster.link.port=" + port,
                            "cluster.link.advertise=127.0.0.1:" + link.port());
            RawClient worker = n2.v5();
            worker.subscribe(GROUP, 1);
            eventually(() -> assertThat(n1.groups()).isOne());
            RawClient publisher = n1.v5();

            link.hold(true);
            publish(publisher, 0, 1);
            Await.silence(Duration.ofMillis(2_500), worker); // in all beyond the default
            link.hold(false);
            publish(publisher, 1, 2);

            assertThat(worker.receive(2)).map(Received::text).isEqualTo(numbers(0, 2));
            assertThat(n1.counted(Counter.CLUSTER_UNCERTAIN)).isZero();
            assertThat(log.text()).doesNotContain("link to N2: down");
        }
    }

    @Test
    void aRemoteMemberGetsAPacketOfExactlyItsMaximumSize() {
        startEtcd();
        TestBroker n1 = node("N1");
        RawClient worker =
                node("N2")
                        .client(ConnectPacket.v5("small").with(Property.MAXIMUM_PACKET_SIZE, 200));
        worker.subscribe(SubscribePacket.id(1).identifier(300).filter(GROUP, 1));
        eventually(() -> assertThat(n1.groups()).isOne());
        // Fixed header 3, topic 6, packet identifier 2, properties 4.
        String largest = "x".repeat(200 - 15);
        RawClient publisher = n1.v5();
        publisher.publish("jobs", largest + "x", 1);
        publisher.publish("jobs", largest, 1);
        assertThat(worker.receive().text()).isEqualTo(largest);
        assertThat(n1.counted(Counter.CLUSTER_DIRECTED)).isOne();
    }

    private void startEtcd(String... options) {
        etcd = EtcdProcess.start(directory, options);
        etcdctl = new Etcdctl(etcd);
    }

    private Path etcdData() throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(Files::isDirectory).findFirst().orElseThrow().resolve("data");
        }
    }

    private String[] settings(String name, String... more) {
        Stream<String> common =
                Stream.of(
                        "cluster.enabled=true",
                        "cluster.replicas=1",
                        "cluster.node=" + name,
                        "cluster.link.port=0",
                        "cluster.etcd.lease-ttl=60s",
                        "cluster.etcd.endpoints=" + etcd.endpoint());
        return Stream.concat(common, Stream.of(more)).toArray(String[]::new);
    }

    private TestBroker node(String name, String... more) {
        Stream<String> admin = Stream.of("admin.enabled=true", "admin.port=0");
        String[] all = Stream.concat(admin, Stream.of(settings(name, more))).toArray(String[]::new);
        brokers.add(TestBroker.durable(directory.resolve(name), all));
        awaitLinked();
        return brokers.getLast();
    }

    private BrokerProcess process(String name) throws IOException {
        return BrokerProcess.start(
                directory.resolve(name), settings(name, BrokerProcess.ADMINISTERED));
    }

    private void awaitLinked() {
        for (TestBroker each : brokers) {
            eventually(() -> {
                assertThat(metric(each, "peers_reachable")).isEqualTo(brokers.size() - 1);
                assertThat(health(each)).startsWith("ready");
            });
        }
    }

    private static void joinAndLeave(RawClient worker, TestBroker observer) {
        worker.connect(WORKER);
        worker.subscribe(GROUP, 1);
        worker.leave();
        try (Admin admin = observer.admin()) {
            eventually(() ->
                    assertThat(admin.group("pool", "jobs"))
                            .containsPattern("\"connected\" ?: ?false"));
        }
    }

    private static void publish(RawClient publisher, int from, int to) {
        numbers(from, to)
                .forEach(text -> assertThat(publisher.publish("jobs", text, 1).code()).isZero());
    }

    private static void assertReaches(RawClient publisher, RawClient subscriber) {
        eventually(() -> publish(publisher, 0, 1));
        assertThat(subscriber.receive().text()).isEqualTo("0");
    }

    private static List<String> numbers(int from, int to) {
        return IntStream.range(from, to).mapToObj(Integer::toString).toList();
    }

    private static String health(TestBroker broker) {
        try (Admin admin = broker.admin()) {
            return admin.ready().text();
        }
    }

    private static double metric(TestBroker broker, String name) {
        try (Admin admin = broker.admin()) {
            return admin.metric("rotamq_cluster_" + name);
        }
    }

    private static void eventually(ThrowingRunnable assertion) {
        Awaitility.await()
                .pollInSameThread()
                .pollInterval(Duration.ofMillis(20))
                .atMost(Duration.ofSeconds(60))
                .untilAsserted(assertion);
    }
}
