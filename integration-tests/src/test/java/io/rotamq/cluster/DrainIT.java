package io.rotamq.cluster;

import static io.rotamq.testkit.TestCluster.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.access.CapturedLog;
import io.rotamq.server.cli.Cli;
import io.rotamq.testkit.Admin;
import io.rotamq.testkit.Await;
import io.rotamq.testkit.ClusterNode;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.Fresh;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.Received;
import io.rotamq.testkit.SubscribePacket;
import io.rotamq.testkit.TestBroker;
import io.rotamq.testkit.TestCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** {@code rotamq cluster drain} on three replicated nodes. Commands go to n1, and n2 drains. */
class DrainIT {
    private static final int USE_ANOTHER_SERVER = 0x9C;
    private static final int DEVICES = 24;

    @TempDir static Path directory;
    @AutoClose private static TestCluster cluster;
    private static ClusterNode n1;
    private static ClusterNode n2;
    private static ClusterNode n3;

    private final String topic = Fresh.topic();
    private volatile boolean running = true;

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
    void cancelAll() {
        running = false;
        cluster.running().forEach(node -> succeed("cluster drain --cancel " + node.name));
    }

    @Test
    void devicesMoveOnceWithTheirSessionsAndEndUpOnline() {
        List<RoamingDevice> devices =
                IntStream.range(0, DEVICES)
                        .mapToObj(i -> new RoamingDevice(cluster, topic, i))
                        .toList();
        RawClient observer = n3.v5();
        observer.subscribe(topic + "/status/+", 1 | SubscribePacket.RETAIN_NEVER);
        Feed commands = new Feed(n1.v5(), "command", topic + "/commands", 1);
        CompletableFuture<Void> traffic = inBackground(() -> commands.publish(10, () -> running));
        double before = n2.admin().metric("rotamq_drain_disconnects_total");
        long began = System.nanoTime();

        String printed = succeed("cluster drain n2 --rate 8/s --delay 1s");

        assertThat(Duration.ofNanos(System.nanoTime() - began))
                .as("the delay, and 24 devices at 8/s")
                .isGreaterThanOrEqualTo(Duration.ofSeconds(4));
        assertThat(printed)
                .contains("at 8/s", "0 disconnected, 24 left", "n2 is drained")
                .containsPattern("[1-9]\\d* disconnected, \\d+ left");
        eventually().until(() -> devices.stream().allMatch(each -> each.nodes.size() == 2));
        running = false;
        traffic.join();
        for (RoamingDevice device : devices) {
            assertThat(device.nodes).hasSize(2).first().isEqualTo("n2");
            assertThat(device.nodes.getLast()).isNotEqualTo("n2");
            assertThat(device.farewells)
                    .isEqualTo(device.isV5 ? List.of(USE_ANOTHER_SERVER) : List.of());
            eventually()
                    .untilAsserted(() ->
                            assertThat(device.received.stream().distinct())
                                    .containsExactlyElementsOf(commands.sent()));
        }
        List<String> wills = new ArrayList<>();
        while (wills.size() < DEVICES) {
            Received status = observer.receive();
            if (status.text().equals("offline")) {
                wills.add(status.topic());
            }
        }
        assertThat(wills).doesNotHaveDuplicates();
        for (ClusterNode node : List.of(n1, n3)) {
            eventually().untilAsserted(() -> assertThat(statuses(node)).containsOnly("online"));
        }
        assertThat(n2.admin().metric("rotamq_drain_disconnects_total") - before).isEqualTo(DEVICES);
        devices.forEach(RoamingDevice::stop);
    }

    private List<String> statuses(ClusterNode node) {
        try (RawClient observer = node.v5()) {
            observer.subscribe(topic + "/status/+", 1);
            return observer.receive(DEVICES).stream().map(Received::text).toList();
        }
    }

    @Test
    void duringItsDelayANodeIsUnreadyButAcceptsClients() {
        RawClient staying = n2.v5();
        try (CapturedLog audit = new CapturedLog("io.rotamq.server.monitoring.logging.AuditLog")) {
            succeed("cluster drain n2 --no-wait --delay 1h --rate 5/s");
            audit.awaitLine("admin_change", "/cluster/nodes/n2/drain", "5/s");
        }

        assertThat(n2.admin().ready().status()).isEqualTo(503);
        assertThat(n2.admin().ready().text()).startsWith("draining: 1 client left");
        assertThat(n2.admin().caughtUp().status()).isEqualTo(503);
        assertThat(n2.admin().metric("rotamq_health{state=\"draining\"}")).isOne();
        assertThat(succeed("status"))
                .contains("node n2: draining: 1 client left", "drain n2 --cancel");
        assertThat(succeed("cluster status"))
                .containsPattern("draining +n2: 0 disconnected, 1 left");
        assertThat(succeed("cluster drain n2 --no-wait")).contains("at 5/s");
        assertThat(succeed("cluster drain n2 --no-wait --rate 7/s")).contains("at 7/s");
        n2.v5().ping().leave();
        n2.client(ConnectPacket.v4(Fresh.id())).leave();
        assertThat(n2.admin().metric("rotamq_drain_restart_safe")).isZero();
        staying.ping().leave();
    }

    @Test
    void aClientThatCameDuringTheDelayIsDisconnectedToo() {
        succeed("cluster drain n2 --no-wait --delay 5s");
        RawClient late = n2.v5();

        assertThat(succeed("cluster drain n2")).contains("n2 is drained");

        late.expectDisconnect(USE_ANOTHER_SERVER);
    }

    @Test
    void aDrainedNodeRefusesClientsUntilItIsCancelled() {
        succeed("cluster drain n2 --delay 0");

        assertThat(n2.admin().ready().text()).contains("no clients left; it can be restarted");
        assertThat(n2.admin().metric("rotamq_drain_restart_safe")).isOne();
        assertThat(n2.open().tryConnect(ConnectPacket.v5(Fresh.id())).code())
                .isEqualTo(USE_ANOTHER_SERVER);
        assertThat(n2.open().tryConnect(ConnectPacket.v4(Fresh.id())).code()).isEqualTo(3);
        assertThat(n2.admin().publish("{\"topic\":\"t\"}").status()).isEqualTo(200);

        assertThat(succeed("cluster drain n2 --cancel")).contains("n2 accepts clients again");

        assertThat(n2.admin().ready().status()).isEqualTo(200);
        assertThat(succeed("cluster drain n2 --cancel")).contains("n2 is not draining");
        n2.v5().leave();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aWorkerGoesLastAndFinishesItsJobWithoutGettingAnother(boolean durable) {
        String share = Fresh.id();
        if (durable) {
            succeed("groups create %s %s --type shared".formatted(share, topic));
        }
        RawClient device = n2.v5();
        RawClient worker = member(n2, share);
        worker.subscribe(topic + "/replies", 1);
        RawClient publisher = n1.v5();
        Received job = giveJob(publisher, worker, "first");

        CompletableFuture<Cli> drain = drainUntilTheWorkerFinishes();

        device.expectDisconnect(USE_ANOTHER_SERVER);
        publisher.publish(topic, "second", 1);
        publisher.publish(topic + "/replies", "a reply", 1);
        assertThat(worker.receive().text()).isEqualTo("a reply");
        RawClient successor = member(n3, share);
        assertThat(successor.receive().text()).isEqualTo("second");
        assertThat(drain).isNotDone();

        worker.acknowledge(job);

        worker.expectDisconnect(USE_ANOTHER_SERVER);
        assertThat(drain.join().out()).contains("n2 is drained");
        publisher.publish(topic, "third", 1);
        assertThat(successor.receive().text()).isEqualTo("third");
        successor.leave();
    }

    @Test
    void aJobThatIsNotFinishedInTimeGoesBackWithoutCostingAnAttempt() {
        String share = Fresh.id();
        succeed("groups create %s %s --max-attempts 1 --retry-for 0".formatted(share, topic));
        RawClient worker = member(n2, share);
        giveJob(n1.v5(), worker, "slow");
        RawClient successor = member(n3, share);

        succeed("cluster drain n2 --delay 0 --job-timeout 1h --no-wait");
        eventually().until(() -> succeed("cluster status").contains("(1 finishing jobs)"));
        Await.silence(Duration.ofSeconds(1), worker, successor);
        succeed("cluster drain n2 --job-timeout 500ms");

        worker.expectDisconnect(USE_ANOTHER_SERVER);
        assertThat(successor.receive().text()).isEqualTo("slow");
        successor.leave();
    }

    @Test
    void aPrefetchedJobGetsItsOwnTimeIfTheWorkerStatesItsConcurrency() {
        String share = Fresh.id();
        succeed("groups create %s %s --type shared".formatted(share, topic));
        RawClient worker = n2.client(ConnectPacket.v5(Fresh.id()).user("rotamq-concurrency", "1"));
        worker.subscribe("$share/" + share + "/" + topic, 1);
        RawClient publisher = n1.v5();
        Received running = giveJob(publisher, worker, "running");
        giveJob(publisher, worker, "prefetched");
        succeed("cluster drain n2 --delay 0 --job-timeout 1h --no-wait");
        eventually().until(() -> succeed("cluster status").contains("(1 finishing jobs)"));
        Await.silence(Duration.ofSeconds(2), worker);
        long started = System.nanoTime();
        worker.acknowledge(running);
        worker.ping();

        succeed("cluster drain n2 --job-timeout 2s");

        assertThat(Duration.ofNanos(System.nanoTime() - started))
                .isGreaterThan(Duration.ofMillis(1_900));
        worker.expectDisconnect(USE_ANOTHER_SERVER);
    }

    @Test
    void afterACancelAFinishingWorkerGetsJobsAgainAndTheWaitingCommandFails() {
        RawClient worker = member(n2, Fresh.id());
        RawClient publisher = n1.v5();
        giveJob(publisher, worker, "first");
        CompletableFuture<Cli> drain = drainUntilTheWorkerFinishes();
        publisher.publish(topic, "second", 1);
        Await.silence(Duration.ofMillis(500), worker);

        succeed("cluster drain n2 --cancel");

        assertThat(worker.receive().text()).isEqualTo("second");
        assertThat(drain.join().status()).isOne();
        assertThat(drain.join().err()).contains("the drain of n2 was cancelled");
        worker.leave();
    }

    private CompletableFuture<Cli> drainUntilTheWorkerFinishes() {
        CompletableFuture<Cli> drain =
                CompletableFuture.supplyAsync(
                        () -> rotamq("cluster drain n2 --delay 0"), Thread::startVirtualThread);
        eventually().until(() -> succeed("cluster status").contains(" 1 left (1 finishing jobs)"));
        return drain;
    }

    private RawClient member(ClusterNode node, String share) {
        RawClient client = node.v5();
        client.subscribe("$share/" + share + "/" + topic, 1);
        return client;
    }

    private Received giveJob(RawClient publisher, RawClient worker, String text) {
        assertThat(publisher.publish(topic, text, 1).code()).isZero();
        Received job = worker.delivery();
        assertThat(job.text()).isEqualTo(text);
        return job;
    }

    @Test
    void anOfflineSessionKeepsQueueingAndARestartEndsTheDrain() {
        ConnectPacket sleeper = ConnectPacket.v5(Fresh.id()).lasting(600);
        RawClient client = n2.client(sleeper);
        client.subscribe(topic, 1);
        client.leave();
        succeed("cluster drain n2 --delay 0");
        assertThat(n1.v5().publish(topic, "kept", 1).code()).isZero();

        n2.stop();
        n2.start();
        cluster.awaitSettled();

        eventually().until(() -> n2.admin().ready().status() == 200);
        RawClient back = n2.client(sleeper);
        assertThat(back.receive().text()).isEqualTo("kept");
        back.leave();
    }

    @Test
    void aNodeThatIsDownOrDrainingForbidsTheRestartOfAnother() {
        succeed("cluster drain n3 --no-wait --delay 1h");
        succeed("cluster drain n2 --no-wait --delay 0");
        eventually().until(() -> n2.admin().ready().text().contains("because n3 is draining"));
        n3.stop();

        Cli refused = rotamq("cluster drain n2");

        assertThat(refused.status()).isOne();
        assertThat(refused.out()).doesNotContain("Restart it");
        assertThat(refused.err())
                .contains(
                        "do not restart n2",
                        "node-n1",
                        "would lose their majority, because n3 is down");
        assertThat(rotamq("status").out())
                .contains("do not restart it")
                .doesNotContain("Restart it");
        assertThat(n2.admin().metric("rotamq_drain_restart_safe")).isZero();

        CompletableFuture<Cli> waiting =
                CompletableFuture.supplyAsync(
                        () -> rotamq("cluster drain n2 --wait"), Thread::startVirtualThread);
        n3.start();

        assertThat(waiting.join().status()).isZero();
        assertThat(waiting.join().out()).contains("n2 is drained. Restart it");
    }

    /** The jobs run from before the drain of their leader until after it leads again. */
    @Test
    void runningJobsOutlastTheDrainAndRestartOfTheirLeader() {
        String share = Fresh.id();
        succeed("streams create %s --topic %s/# --partitions 3 --slots 3".formatted(share, topic));
        succeed("groups create %s %s/# --type shared".formatted(share, topic));
        eventually().until(() -> leadersOf(share).contains("n2"));
        RawClient worker = n3.v5();
        worker.subscribe("$share/" + share + "/" + topic + "/#", 1);
        RawClient publisher = n1.v5();
        List<Received> jobs = new ArrayList<>();
        for (int i = 0; i < 15; i++) {
            publisher.publish(topic + "/" + i, "job " + i, 1);
            jobs.add(worker.delivery());
        }

        succeed("cluster drain n2 --delay 0 --wait");
        eventually().until(() -> !leadersOf(share).contains("n2"));
        jobs.subList(0, 5).forEach(worker::acknowledge);
        n2.stop();
        jobs.subList(5, 10).forEach(worker::acknowledge);
        n2.start();
        eventually().until(() -> leadersOf(share).contains("n2"));
        jobs.subList(10, 15).forEach(worker::acknowledge);

        for (int i = 0; i < 15; i++) {
            publisher.publish(topic + "/" + i, "later", 1);
            assertThat(worker.receive().text()).isEqualTo("later");
        }
        eventually().until(() -> stream(share).at("/subscriptions/0/lag").asLong(-1) == 0);
        Await.silence(Duration.ofMillis(500), worker);
        worker.leave();
    }

    @Test
    void aNodeGetsItsSlotsBackOnlyAfterItHasBeenEligibleForAWhile() {
        String name = Fresh.id();
        succeed("streams create %s --topic %s/# --partitions 3 --slots 3".formatted(name, topic));
        eventually().until(() -> leadersOf(name).contains("n2"));
        succeed("cluster drain n2 --delay 0 --wait");
        eventually().until(() -> !leadersOf(name).contains("n2"));
        long began = System.nanoTime();

        succeed("cluster drain n2 --cancel");

        eventually().until(() -> leadersOf(name).contains("n2"));
        assertThat(Duration.ofNanos(System.nanoTime() - began))
                .as("five seconds, counted from the leader's last look at the drain")
                .isGreaterThan(Duration.ofSeconds(3));
    }

    private static JsonNode stream(String name) {
        return JsonMapper.shared().readTree(succeed("streams show --json " + name));
    }

    private static List<String> leadersOf(String stream) {
        return stream(stream).findValuesAsString("leader");
    }

    @Test
    void theLastReadyNodeIsNotDrainedEvenIfAllAreAskedAtOnce() {
        List<Cli> results =
                Stream.of(n1, n2, n3)
                        .map(node ->
                                CompletableFuture.supplyAsync(
                                        () ->
                                                rotamq(
                                                        node.admin(),
                                                        "cluster drain --no-wait --delay 1h"
                                                                + " "
                                                                + node.name),
                                        Thread::startVirtualThread))
                        .toList()
                        .stream()
                        .map(CompletableFuture::join)
                        .toList();
        assertThat(results).anyMatch(each -> each.err().contains("no other node is ready"));
        assertThat(cluster.running()).anyMatch(node -> node.admin().ready().status() == 200);
        cancelAll();

        succeed("cluster drain n1 --no-wait --delay 1h");
        succeed("cluster drain n2 --no-wait --delay 1h");
        Cli last = rotamq("cluster drain n3");

        assertThat(last.status()).isOne();
        assertThat(last.err()).contains("the clients of n3 would have nowhere to go");
        assertThat(n3.admin().ready().status()).isEqualTo(200);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    n9                    | 1 | the nodes are n1, n2, n3
                    ../n2                 | 2 | is not a node name
                    n2 --rate fast        | 2 | a rate such as 100/s
                    n2 --rate 0/s         | 2 | a rate such as 100/s
                    n2 --rate off         | 2 | a rate such as 100/s
                    n2 --delay soon       | 2 | delay: "soon"
                    n2 --job-timeout -1s  | 2 | job-timeout: "-1s"
                    n2 --wait --no-wait   | 2 | exclude each other
                    n2 --cancel --wait    | 2 | --cancel takes neither
                    n2 --cancel --delay 0 | 2 | --cancel takes neither
                    """)
    void badArgumentsAreRefusedWithTheCause(String arguments, int status, String cause) {
        Cli result = rotamq("cluster drain " + arguments);

        assertThat(result.status()).isEqualTo(status);
        assertThat(result.err()).contains(cause);
        assertThat(n2.admin().ready().status()).isEqualTo(200);
    }

    @Test
    void aStandaloneBrokerRefuses() {
        try (TestBroker broker = TestBroker.administered()) {
            Cli result = rotamq(broker.admin(), "cluster drain local");

            assertThat(result.status()).isOne();
            assertThat(result.err()).contains("standalone");
        }
    }

    private static Cli rotamq(String command) {
        return rotamq(n1.admin(), command);
    }

    private static Cli rotamq(Admin admin, String command) {
        return Cli.run((command + " --admin " + admin.url()).split(" ", -1));
    }

    private static String succeed(String command) {
        Cli result = rotamq(command);
        assertThat(result.status()).as(result.err()).isZero();
        return result.out();
    }

    private static CompletableFuture<Void> inBackground(Runnable task) {
        return CompletableFuture.runAsync(task, Thread.ofPlatform().daemon()::start);
    }
}
