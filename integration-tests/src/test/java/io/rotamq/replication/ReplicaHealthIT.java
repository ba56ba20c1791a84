package io.rotamq.replication;

import static io.rotamq.replication.ReplicationNodes.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.rotamq.replication.placement.GroupName;
import io.rotamq.replication.placement.RecordSet;
import io.rotamq.storage.integrity.DurableFiles;
import io.rotamq.testkit.Admin;
import io.rotamq.testkit.TestBroker;
import io.rotamq.testkit.process.EtcdProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the health routes of replicated brokers say. */
class ReplicaHealthIT {
    @AutoClose private static EtcdProcess etcd;
    @TempDir private Path directory;
    private final String prefix = "/" + UUID.randomUUID() + "/";
    private final Map<String, TestBroker> running = new ConcurrentHashMap<>();

    @BeforeAll
    static void startEtcd(@TempDir Path data) {
        etcd = EtcdProcess.start(data);
    }

    @AfterEach
    void stopAll() {
        running.values().parallelStream().forEach(TestBroker::close);
        running.clear();
    }

    @Test
    void aNodeNamesThePeerWhoseDiskIsLow() {
        assumeThat(directory.toFile().getUsableSpace()).isLessThan(1L << 40);
        start("a", "storage.reserve=1MiB");
        start("b", "storage.reserve=1024GiB");

        eventually()
                .untilAsserted(() ->
                        assertThat(ready("a").text())
                                .contains("the disk of b, which holds a replica")
                                .doesNotContain("0 bytes"));
        assertThat(ready("b").text()).contains("the disk of " + directory.resolve("b"));
    }

    @Test
    @Tag("full")
    void aRolloutWaitsForANodesOwnReplicasButNotForOtherNodes() throws IOException {
        startTogether("a", "b", "c");
        awaitHealthy();
        stopAll();
        Path replication = directory.resolve("a/replication");
        UUID ofC =
                RecordSet.read(replication.resolve("records"))
                        .topology()
                        .groups()
                        .get(new GroupName.NodeStore("c"))
                        .id();
        DurableFiles.delete(replication.resolve("groups").resolve(ofC.toString()));

        startTogether("a", "b");
        eventually().until(() -> caughtUp("a").equals(new Admin.Ready(503, "catching up: node-c")));
        assertThat(ready("a").status()).isEqualTo(200);
        assertThat(ready("a").text()).contains("the replica of node-c on a is damaged");

        start("c");
        awaitHealthy();
        running.remove("c").close();
        eventually()
                .during(Duration.ofSeconds(3))
                .until(() -> caughtUp("a").status() == 200 && caughtUp("b").status() == 200);

        running.remove("a").close();
        start("a");
        eventually().until(() -> caughtUp("a").status() == 200);
    }

    private void awaitHealthy() {
        eventually()
                .untilAsserted(() ->
                        assertThat(running.keySet().stream().map(this::caughtUp))
                                .containsOnly(new Admin.Ready(200, "ready")));
    }

    private Admin.Ready ready(String node) {
        try (Admin admin = running.get(node).admin()) {
            return admin.ready();
        }
    }

    private Admin.Ready caughtUp(String node) {
        try (Admin admin = running.get(node).admin()) {
            return admin.caughtUp();
        }
    }

    private void startTogether(String... nodes) {
        Stream.of(nodes)
                .map(node ->
                        CompletableFuture.runAsync(() -> start(node), Thread.ofPlatform()::start))
                .toList()
                .forEach(CompletableFuture::join);
    }

    private void start(String node, String... more) {
        List<String> settings =
                List.of(
                        "admin.enabled=true",
                        "admin.port=0",
                        "cluster.enabled=true",
                        "cluster.replicas=3",
                        "cluster.link.port=0",
                        "cluster.node=" + node,
                        "cluster.prefix=" + prefix,
                        "cluster.etcd.endpoints=" + etcd.endpoint());
        running.put(
                node,
                TestBroker.durable(
                        directory.resolve(node),
                        Stream.concat(settings.stream(), Stream.of(more)).toArray(String[]::new)));
    }
}
