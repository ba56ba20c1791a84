package io.rotamq.recovery;

import static io.rotamq.testkit.TestCluster.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.server.cli.Cli;
import io.rotamq.testkit.Admin;
import io.rotamq.testkit.BrokerProcess;
import io.rotamq.testkit.ClusterNode;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.Fresh;
import io.rotamq.testkit.PublishPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.RecoveryCluster;
import io.rotamq.testkit.process.SlowDisk;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes whose syncs, and those of their etcd, are slow or hang. */
class SlowDiskIT {
    private static final String[] ALL = {"n1", "n2", "n3"};
    private static final Duration SLOW = Duration.ofMillis(500);

    @TempDir Path directory;
    private RecoveryCluster cluster;
    private Fleet fleet;

    @AfterEach
    void stop() {
        if (cluster != null) {
            Stream.of(ALL).forEach(name -> cluster.node(name).disk().heal());
            cluster.close();
        }
    }

    /** Returns a node that leads a slot of the fleet's stream. */
    private ClusterNode startCluster() throws Exception {
        cluster = new RecoveryCluster(directory);
        cluster.useFolder(ALL);
        Stream.of(ALL).forEach(name -> cluster.node(name).disk().heal());
        cluster.start(ALL);
        fleet = new Fleet(cluster);
        cluster.awaitReplicated();
        return cluster.node(slotLeaders(cluster.node("n1")).getFirst());
    }

    private static List<String> slotLeaders(ClusterNode asked) {
        return asked.cluster()
                .at("/replication/groups")
                .valueStream()
                .filter(group -> group.path("name").asString().startsWith("slot-"))
                .map(group -> group.path("leader").asString())
                .toList();
    }

    private List<ClusterNode> others(ClusterNode node) {
        return cluster.running().stream().filter(other -> !other.equals(node)).toList();
    }

    private SteadyPublishers publishAt(List<ClusterNode> nodes) {
        return new SteadyPublishers(fleet, nodes);
    }

    private void awaitOtherLeaders(ClusterNode than) {
        eventually()
                .untilAsserted(() ->
                        assertThat(slotLeaders(others(than).getFirst()))
                                .doesNotContain(than.name, ""));
    }

    @Test
    void aSlowLeaderHandsOverIsNamedAndStillServesItsClients() throws Exception {
        ClusterNode slow = startCluster();
        ClusterNode other = others(slow).getFirst();
        try (SteadyPublishers publishers = publishAt(cluster.running())) {
            slow.disk().delay(SLOW);
            awaitOtherLeaders(slow);
            publishers.awaitProgress();

            assertThat(slow.admin().ready().status()).isEqualTo(200);
            assertThat(slow.admin().ready().text())
                    .startsWith("degraded")
                    .containsPattern("is slow: a sync takes \\d.*, so other nodes lead");
            assertThat(Cli.run("status", "--admin", other.admin().url()).out())
                    .containsPattern("node " + slow.name + ".*is slow: a sync takes");
            assertThat(other.admin().metric("rotamq_disk_slow")).isZero();

            slow.disk().heal();
            eventually().until(() -> slow.admin().ready().text().contains("was slow"));
            assertThat(slotLeaders(other)).doesNotContain(slow.name);
        }
        fleet.assertNothingLost();
    }

    @Test
    void aFrozenLeaderCostsTheOtherNodesClientsNoRefusalAndSendsItsOwnAway() throws Exception {
        ClusterNode frozen = startCluster();
        ClusterNode other = others(frozen).getFirst();
        ConnectPacket session = ConnectPacket.v5("on-frozen-node").resume().lasting(3_600);
        try (SteadyPublishers publishers = publishAt(others(frozen));
                RawClient device = frozen.client(session)) {
            device.subscribe("commands", 1);
            frozen.disk().freeze();
            awaitOtherLeaders(frozen);
            publishers.awaitProgress();

            device.readUntilClosed(RecoveryCluster.PATIENCE);
            eventually()
                    .untilAsserted(() -> {
                        try (RawClient returned = other.open()) {
                            assertThat(returned.connect(session).sessionPresent()).isTrue();
                        }
                    });
            publishers.awaitProgress();

            frozen.disk().heal();
            eventually()
                    .ignoreExceptions()
                    .until(() ->
                            frozen.admin()
                                            .ready()
                                            .text()
                                            .matches(
                                                    "(?s)degraded: the disk [^;]* was"
                                                            + " slow[^;]*")
                                    && other.cluster().at("/replication/settled").asBoolean());
            assertThat(slotLeaders(other)).doesNotContain(frozen.name);
            assertThat(frozen.cluster().at("/replication/set-aside")).isEmpty();
        }
        fleet.assertNothingLost();
    }

    /** The short run has the calm minute and the comparison in {@code SyncHistoryTest}. */
    @Test
    @Tag("full")
    void nothingMovesWhileAllDisksAreSlowAndLeadershipReturnsAfterACalmMinute() throws Exception {
        ClusterNode slow = startCluster();
        List<String> leaders = slotLeaders(slow);
        try (SteadyPublishers publishers = publishAt(cluster.running())) {
            List<String> terms = cluster.terms();
            cluster.running().forEach(node -> node.disk().delay(SLOW));
            cluster.running().forEach(node -> awaitSyncsOf(node.admin(), 0.4));
            publishers.awaitProgress();
            cluster.running().forEach(node -> node.disk().heal());
            publishers.awaitProgress();
            assertThat(cluster.terms()).isEqualTo(terms);

            slow.disk().delay(SLOW);
            awaitOtherLeaders(slow);
            slow.disk().heal();
            cluster.awaitInSync();
            assertThat(slotLeaders(slow)).isEqualTo(leaders);
        }
        fleet.assertNothingLost();
    }

    /** The short run has an election beside one slow disk. */
    @Test
    @Tag("full")
    void slowDisksCanElectALeader() throws Exception {
        ClusterNode leader = startCluster();
        cluster.running().forEach(node -> node.disk().delay(SLOW));
        leader.kill();
        awaitOtherLeaders(leader);
        cluster.running().forEach(node -> node.disk().heal());
        leader.disk().heal();
        cluster.start(leader.name);
        fleet.assertNothingLost();
    }

    private static void awaitSyncsOf(Admin admin, double seconds) {
        eventually()
                .until(() ->
                        admin.metric("rotamq_disk_slow") == 1
                                && admin.metric("rotamq_disk_sync_seconds") > seconds);
    }

    @Test
    void aStandaloneBrokerNamesItsSlowDisk() throws Exception {
        SlowDisk disk = new SlowDisk(directory.resolve("syncs"));
        Path data = directory.resolve("data");
        try (BrokerProcess broker =
                        BrokerProcess.start(disk.wrapper(), data, BrokerProcess.ADMINISTERED);
                RawClient client = RawClient.connect(broker.port())) {
            Admin admin = broker.admin();
            client.connect(ConnectPacket.v5(Fresh.id()));
            disk.delay(Duration.ofSeconds(3));
            for (int id = 1; id <= 20; id++) {
                client.send(PublishPacket.of("state/" + id, "on").qos(1, id).retain());
                if (id == 1) {
                    eventually().until(() -> admin.metric("rotamq_disk_sync_seconds") > 0.2);
                }
            }
            awaitSyncsOf(admin, 1);
            disk.heal();

            String named = "the disk of " + data + " (is|was) slow.*: a sync t.* \\d\\.\\d s";
            assertThat(admin.ready().status()).isEqualTo(200);
            assertThat(admin.ready().text()).containsPattern("^degraded: " + named);
            assertThat(Cli.run("status", "--admin", admin.url()).out()).containsPattern(named);
            assertThat(Cli.run("doctor", "--admin", admin.url()).out())
                    .containsPattern("WARNING +disks .*" + named);
        }
    }
}
