package io.rotamq.backup;

import static io.rotamq.testkit.TestCluster.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rotamq.server.cli.Cli;
import io.rotamq.testkit.Admin;
import io.rotamq.testkit.ClusterNode;
import io.rotamq.testkit.Fresh;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.TestBroker;
import io.rotamq.testkit.TestCluster;
import io.rotamq.testkit.process.BrokerLauncher;
import io.rotamq.testkit.process.Commands;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code rotamq backup} and {@code rotamq restore} on clusters of brokers. */
@Timeout(600)
class ClusterBackupIT {
    private static final List<String> MESSAGES =
            IntStream.range(0, 30).mapToObj(Integer::toString).toList();

    @TempDir private Path directory;

    private Path backup() {
        return directory.resolve("backup");
    }

    /** Each has new disks and an empty etcd. */
    private TestCluster cluster(int replicas) {
        return new TestCluster(
                directory.resolve(Fresh.id()),
                "cluster.replicas=" + replicas,
                "cluster.replication.slots=2",
                "cluster.bootstrap-wait=" + (replicas > 1 ? "365d" : "0s"),
                "cluster.etcd.lease-ttl=10s");
    }

    private Cli backUp(ClusterNode node) {
        return Cli.run("backup", backup().toString(), "--admin=" + node.admin().url());
    }

    /** With the node's configuration. */
    private Cli restore(TestCluster cluster, String node, String... more) {
        List<String> settings = BrokerLauncher.settings(List.of(cluster.settingsOf(node)));
        return Cli.run(
                Commands.of(
                                "restore",
                                backup(),
                                "--data=" + cluster.data(node),
                                settings,
                                List.of(more))
                        .toArray(String[]::new));
    }

    /** Each node has a session of its name, with all messages. */
    private void backUpSessions(int replicas, String taker, String... nodes) throws Exception {
        try (TestCluster cluster = cluster(replicas)) {
            cluster.start(nodes);
            if (replicas > 1) {
                cluster.awaitSettled();
            }
            for (String node : nodes) {
                RawClient device = cluster.node(node).client(Traffic.persistent(node));
                device.subscribe("for/" + node, 1);
                device.leave();
                RawClient publisher = cluster.node(node).v5();
                MESSAGES.forEach(text -> publisher.publish("for/" + node, text, 1));
            }
            Cli result = backUp(cluster.node(taker));

            assertThat(result.err()).isEmpty();
            assertThat(result.out()).contains("node-" + String.join(", node-", nodes));
        }
    }

    private static void assertSessionsWhole(TestCluster cluster, String... sessions) {
        for (String session : sessions) {
            Traffic.assertSessionHas(cluster.node("n1").port(), session, MESSAGES);
        }
    }

    @Test
    void anIncompleteBackupIsKeptAndFailsHoweverItIsAskedFor() throws Exception {
        try (TestCluster cluster = cluster(3)) {
            cluster.start("n1", "n2", "n3");
            cluster.awaitSettled();
            cluster.stop("n2", "n3");
            Admin admin = cluster.node("n1").admin();
            Path archive = directory.resolve("backup.zip");

            Cli copied = backUp(cluster.node("n1"));
            Cli fetched =
                    Cli.run("backup", "--download", archive.toString(), "--admin=" + admin.url());
            HttpRequest request =
                    HttpRequest.newBuilder(URI.create(admin.url() + "/api/v1/backup/archive"))
                            .header("Content-Type", "application/json")
                            .POST(BodyPublishers.ofString("{}"))
                            .build();
            HttpResponse<String> posted;
            try (HttpClient http = HttpClient.newHttpClient()) {
                posted = http.send(request, HttpResponse.BodyHandlers.ofString());
            }

            for (Cli each : List.of(copied, fetched)) {
                assertThat(each.status()).isOne();
                assertThat(each.out()).isEmpty();
                assertThat(each.err()).contains("is incomplete", "may lack", "It is kept as");
            }
            assertThat(posted.statusCode()).isEqualTo(503);
            assertThat(posted.body()).startsWith("PK");
            assertThat(admin.metric("rotamq_storage_last_backup_timestamp_seconds")).isZero();
            for (Path kept : List.of(backup(), archive)) {
                String data = "--data=" + directory.resolve(Fresh.id());
                Cli restored = Cli.run("restore", kept.toString(), data);
                assertThat(restored.status()).isZero();
                assertThat(restored.err()).contains("may lack");
            }
        }
    }

    @Test
    @Tag("full")
    void aBackupUnderTrafficHoldsAllThatWasAcknowledgedAndRestoresOnAnotherNode() throws Exception {
        Set<String> acknowledged;
        try (TestCluster cluster = cluster(3);
                Traffic traffic = new Traffic(cluster)) {
            cluster.start("n1", "n2", "n3");
            List.of("n1", "n2", "n3").forEach(node -> Traffic.subscribe(cluster.node(node), node));
            traffic.start();
            eventually().until(() -> traffic.acknowledged().size() > 400);
            acknowledged = traffic.acknowledged();

            assertThat(backUp(cluster.node("n2")).err()).isEmpty();
        }

        try (TestCluster cluster = cluster(3);
                Traffic traffic = new Traffic(cluster)) {
            assertThat(restore(cluster, "n1").out())
                    .contains("taken on n2", "the stores of n1, n2, n3", "in slots 0, 1");
            cluster.start("n1", "n2", "n3");
            traffic.finishJobs();

            for (String node : List.of("n1", "n2", "n3")) {
                Traffic.assertSessionHas(cluster.node(node).port(), node, acknowledged);
            }
            Traffic.assertWandererHas(cluster.node("n1").port(), acknowledged);
        }
    }

    @Test
    @Tag("full")
    void oneBackupOfFourNodesHasAllStoresAndMayBeRestoredOnSeveral() throws Exception {
        backUpSessions(3, "n1", "n1", "n2", "n3", "n4");

        try (TestCluster cluster = cluster(3)) {
            assertThat(restore(cluster, "n2").out()).contains("n1, n2, n3, n4");
            assertThat(restore(cluster, "n3").err()).doesNotContain("no copy");
            cluster.start("n1", "n2", "n3", "n4");

            assertSessionsWhole(cluster, "n1", "n2", "n3", "n4");
        }
    }

    @Test
    @Tag("full")
    void aBackupWithOneReplicaSeedsAReplicatedCluster() throws Exception {
        backUpSessions(1, "n1", "n1", "n2", "n3");

        try (TestCluster cluster = cluster(3)) {
            assertThat(restore(cluster, "n2").out()).contains("stores of n1, n2, n3");
            cluster.start("n1", "n2", "n3");

            assertSessionsWhole(cluster, "n1", "n2", "n3");
        }
    }

    @Test
    void withOneReplicaEachNodeTakesItsOwnStoreAndWhatHasNoPlaceIsRefused() throws Exception {
        backUpSessions(1, "n2", "n1", "n2");

        try (TestCluster cluster = cluster(1)) {
            Cli stranger = restore(cluster, "n9");
            assertThat(stranger.status()).isOne();
            assertThat(stranger.err()).contains("none of n9", "--store-of");
            assertThat(cluster.data("n9").resolve("store")).isEmptyDirectory();
            assertThat(restore(cluster, "n9", "--store-of=n3").err()).contains("no store of n3");

            Cli first = restore(cluster, "n1");
            assertThat(first.out()).contains("taken on n2", "the store of n1");
            assertThat(first.err()).contains("left out the store of n2");
            assertThat(restore(cluster, "n9", "--store-of=n2").status()).isZero();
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
            Traffic.assertSessionHas(broker.port(), "n1", MESSAGES);
        }
    }

    @Test
    @Tag("full")
    void aNodeWithoutReplicasDoesNotStartWithOtherNodesStores() throws Exception {
        backUpSessions(3, "n1", "n1", "n2", "n3");

        try (TestCluster cluster = cluster(1)) {
            Cli.output("restore", backup().toString(), "--data=" + cluster.data("n1"));

            assertThatThrownBy(() -> TestBroker.durable(cluster.data("n1")))
                    .hasMessageContaining("a standalone broker cannot hold");
            assertThatThrownBy(() -> cluster.start("n1"))
                    .hasMessageContaining("the stores of n2, n3, which a node with one replica");
        }
    }
}
