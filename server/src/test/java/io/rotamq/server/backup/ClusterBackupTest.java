package io.rotamq.server.backup;

import static io.rotamq.server.backup.Brokers.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rotamq.launcher.EtcdProcess;
import io.rotamq.server.cli.Cli;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.TestBroker;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code rotamq backup} and {@code rotamq restore} on clusters of brokers. */
@Timeout(600)
class ClusterBackupTest {
    private static final List<String> MESSAGES =
            IntStream.range(0, 30).mapToObj(Integer::toString).toList();

    @AutoClose private static EtcdProcess etcd;
    @TempDir private Path directory;

    @BeforeAll
    static void startEtcd(@TempDir Path data) {
        etcd = EtcdProcess.start(data);
    }

    private Path backup() {
        return directory.resolve("backup");
    }

    private Brokers cluster(int replicas) {
        return new Brokers(etcd, directory, replicas);
    }

    /** Each node has a session of its name, with all messages. */
    private void backUpSessions(int replicas, String taker, String... nodes) throws Exception {
        try (Brokers cluster = cluster(replicas)) {
            cluster.start(nodes);
            if (replicas > 1) {
                cluster.awaitSettled();
            }
            for (String node : nodes) {
                RawClient device = cluster.get(node).client(Traffic.persistent(node));
                device.subscribe("for/" + node, 1);
                device.leave();
                RawClient publisher = cluster.get(node).v5();
                MESSAGES.forEach(text -> publisher.publish("for/" + node, text, 1));
            }
            Cli result = cluster.rotamq(taker, "backup", backup().toString());

            assertThat(result.err()).isEmpty();
            assertThat(result.out()).contains("node-" + String.join(", node-", nodes));
        }
    }

    private static void assertSessionsWhole(Brokers cluster, String... sessions) {
        for (String session : sessions) {
            Traffic.assertSessionHas(cluster.get("n1"), session, MESSAGES);
        }
    }

    @Test
    @Tag("full")
    void aBackupUnderTrafficHoldsAllThatWasAcknowledgedAndRestoresOnAnotherNode() throws Exception {
        Set<String> acknowledged;
        try (Brokers cluster = cluster(3);
                Traffic traffic = new Traffic(cluster)) {
            cluster.start("n1", "n2", "n3");
            List.of("n1", "n2", "n3").forEach(node -> Traffic.subscribe(cluster.get(node), node));
            traffic.start();
            eventually().until(() -> traffic.acknowledged().size() > 400);
            acknowledged = traffic.acknowledged();

            assertThat(cluster.rotamq("n2", "backup", backup().toString()).err()).isEmpty();
        }

        try (Brokers cluster = cluster(3);
                Traffic traffic = new Traffic(cluster)) {
            assertThat(cluster.restore(backup(), "n1").out())
                    .contains("taken on n2", "the stores of n1, n2, n3", "in slots 0, 1");
            cluster.start("n1", "n2", "n3");
            traffic.finishJobs();

            for (String node : List.of("n1", "n2", "n3")) {
                Traffic.assertSessionHas(cluster.get(node), node, acknowledged);
            }
            Traffic.assertWandererHas(cluster.get("n1"), acknowledged);
        }
    }

    @Test
    @Tag("full")
    void oneBackupOfFourNodesHasAllStoresAndMayBeRestoredOnSeveral() throws Exception {
        backUpSessions(3, "n1", "n1", "n2", "n3", "n4");

        try (Brokers cluster = cluster(3)) {
            assertThat(cluster.restore(backup(), "n2").out()).contains("n1, n2, n3, n4");
            assertThat(cluster.restore(backup(), "n3").err()).doesNotContain("no copy");
            cluster.start("n1", "n2", "n3", "n4");

            assertSessionsWhole(cluster, "n1", "n2", "n3", "n4");
        }
    }

    @Test
    @Tag("full")
    void aBackupWithOneReplicaSeedsAReplicatedCluster() throws Exception {
        backUpSessions(1, "n1", "n1", "n2", "n3");

        try (Brokers cluster = cluster(3)) {
            assertThat(cluster.restore(backup(), "n2").out()).contains("stores of n1, n2, n3");
            cluster.start("n1", "n2", "n3");

            assertSessionsWhole(cluster, "n1", "n2", "n3");
        }
    }

    @Test
    void withOneReplicaEachNodeTakesItsOwnStoreAndWhatHasNoPlaceIsRefused() throws Exception {
        backUpSessions(1, "n2", "n1", "n2");

        try (Brokers cluster = cluster(1)) {
            Cli stranger = cluster.restore(backup(), "n9");
            assertThat(stranger.status()).isOne();
            assertThat(stranger.err()).contains("none of n9", "--store-of");
            assertThat(cluster.data("n9").resolve("store")).isEmptyDirectory();
            assertThat(cluster.restore(backup(), "n9", "--store-of=n3").err())
                    .contains("no store of n3");

            Cli first = cluster.restore(backup(), "n1");
            assertThat(first.out()).contains("taken on n2", "the store of n1");
            assertThat(first.err()).contains("left out the store of n2");
            assertThat(cluster.restore(backup(), "n9", "--store-of=n2").status()).isZero();
            cluster.start("n1", "n9");

            assertSessionsWhole(cluster, "n1", "n2");
        }
        assertStandaloneTakesOnlyAChosenStore();
    }

    private void assertStandaloneTakesOnlyAChosenStore() throws Exception {
        Path data = directory.resolve("standalone");
        Path file = Files.writeString(directory.resolve("rotamq.yaml"), "node:\n  data: " + data);

        assertThat(Cli.run("restore", backup().toString(), "--config=" + file).err())
                .contains("this is a standalone broker");
        Cli.output("restore", backup().toString(), "--config=" + file, "--store-of=n1");
        try (TestBroker broker = TestBroker.durable(data)) {
            Traffic.assertSessionHas(broker, "n1", MESSAGES);
        }
    }

    @Test
    @Tag("full")
    void aNodeWithoutReplicasDoesNotStartWithOtherNodesStores() throws Exception {
        backUpSessions(3, "n1", "n1", "n2", "n3");

        try (Brokers cluster = cluster(1)) {
            Cli.output("restore", backup().toString(), "--data=" + cluster.data("n1"));

            assertThatThrownBy(() -> TestBroker.durable(cluster.data("n1")))
                    .hasMessageContaining("a standalone broker cannot hold");
            assertThatThrownBy(() -> cluster.start("n1"))
                    .hasMessageContaining("the stores of n2, n3, which a node with one replica");
        }
    }
}
