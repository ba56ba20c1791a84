package io.rotamq.recovery;

import static io.rotamq.testkit.TestCluster.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.testkit.Await;
import io.rotamq.testkit.ClusterNode;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.Fresh;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.RecoveryCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The syncs of the node that leads etcd hang. */
@Tag("full")
@Timeout(500)
class FrozenEtcdLeaderIT {
    private static final String[] ALL = {"n1", "n2", "n3"};
    private static final Duration TWO_LEASES = Duration.ofSeconds(6);

    @TempDir private Path directory;
    private RecoveryCluster cluster;

    @AfterEach
    void stop() {
        Stream.of(ALL).forEach(name -> cluster.node(name).disk().heal());
        cluster.close();
    }

    @Test
    void itsSessionsMoveAndTheOtherNodesKeepTheirLeases() throws Exception {
        cluster = new RecoveryCluster(directory);
        cluster.useFolder(ALL);
        Stream.of(ALL).forEach(name -> cluster.node(name).disk().heal());
        cluster.start(ALL);
        Fleet fleet = new Fleet(cluster);
        cluster.awaitReplicated();
        ClusterNode frozen =
                cluster.node(
                        eventually().until(() -> leaderAt(cluster.node("n1")), n -> !n.isEmpty()));
        List<ClusterNode> others =
                cluster.running().stream().filter(node -> !node.equals(frozen)).toList();
        List<Long> lostBefore = leasesLost(others);
        ConnectPacket session = ConnectPacket.v5("on-frozen-node").resume().lasting(3_600);

        try (SteadyPublishers publishers = new SteadyPublishers(fleet, others);
                RawClient device = frozen.client(session)) {
            device.subscribe("commands", 1);
            frozen.disk().freeze();
            others.forEach(this::awaitNewSubscriber);
            device.readUntilClosed(RecoveryCluster.PATIENCE);
            awaitResumed(others.getFirst(), session);
            Await.elapsed(TWO_LEASES);
            assertThat(leaderAt(others.getFirst())).isNotEqualTo(frozen.name);

            frozen.disk().heal();
            eventually()
                    .untilAsserted(() ->
                            assertThat(
                                            others.getFirst()
                                                    .cluster()
                                                    .at("/etcd/members")
                                                    .findValuesAsString("state"))
                                    .containsOnly("serving"));
            publishers.awaitProgress();
        }
        assertThat(leasesLost(others)).isEqualTo(lostBefore);
        eventually()
                .ignoreExceptions()
                .until(() -> frozen.cluster().at("/replication/settled").asBoolean());
        fleet.assertNothingLost();
    }

    private static String leaderAt(ClusterNode node) {
        return node.cluster().at("/etcd/leader").asString();
    }

    private static List<Long> leasesLost(List<ClusterNode> nodes) {
        return nodes.stream().map(node -> node.cluster().at("/etcd/leases-lost").asLong()).toList();
    }

    private void awaitNewSubscriber(ClusterNode node) {
        eventually()
                .untilAsserted(() -> {
                    try (RawClient client = node.client(ConnectPacket.v5(Fresh.id()))) {
                        client.subscribe(Fresh.id(), 1);
                    }
                });
    }

    private static void awaitResumed(ClusterNode node, ConnectPacket session) {
        eventually()
                .untilAsserted(() -> {
                    try (RawClient returned = node.open()) {
                        assertThat(returned.connect(session).sessionPresent()).isTrue();
                    }
                });
    }
}
