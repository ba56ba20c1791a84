package io.rotamq.replication;

import static io.rotamq.replication.ReplicationNodes.eventually;
import static io.rotamq.replication.ReplicationNodes.keys;
import static io.rotamq.replication.ReplicationNodes.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rotamq.replication.placement.GroupName;
import io.rotamq.replication.placement.RecordSet;
import io.rotamq.server.cli.Cli;
import io.rotamq.storage.Backup;
import io.rotamq.storage.RocksDbStore;
import io.rotamq.storage.StorageSettings;
import io.rotamq.storage.Sync;
import io.rotamq.storage.integrity.DurableFiles;
import io.rotamq.testkit.process.EtcdProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DamagedReplicasIT {
    @AutoClose private static EtcdProcess etcd;
    @TempDir private Path directory;
    private ReplicationNodes nodes;

    @BeforeAll
    static void startEtcd(@TempDir Path data) {
        etcd = EtcdProcess.start(data);
    }

    @BeforeEach
    void prepare() {
        nodes = new ReplicationNodes(etcd, directory);
    }

    @AfterEach
    void stop() {
        nodes.close();
    }

    private void startThree() throws Exception {
        nodes.start("a", "b", "c");
        nodes.awaitSettled();
        nodes.putInSlots("first");
    }

    @Test
    void eachKindOfDamageIsSetAsideAndRebuilt() throws Exception {
        startThree();
        put(nodes.get("a").store, "own");
        nodes.stop("a");
        Path segment = file(files("a", "slot-0"), "log_(inprogress_0|0-\\d+)");
        byte[] damaged = flip(segment, 12);
        Files.writeString(files("a", "slot-1").resolve("store/db/CURRENT"), "MANIFEST-0\n");
        flip(file(directory.resolve("a/store"), "\\d+\\.sst"), 4);
        Files.delete(files("a", "node-b").resolve("current/raft-meta"));
        DurableFiles.delete(files("a", "node-c"));

        nodes.start("a");
        Path aside = directory.resolve("a/replication/damaged");
        eventually()
                .untilAsserted(() ->
                        assertThat(DurableFiles.list(aside))
                                .map(group -> group.getFileName().toString())
                                .containsExactly("node-a", "node-b", "slot-0", "slot-1"));
        nodes.awaitSettled();

        assertThat(nodes.get("a").replication.problem()).isEmpty();
        assertThat(aside.resolve("slot-0/raft/current").resolve(segment.getFileName()))
                .hasBinaryContent(damaged);
        assertThat(keys(nodes.get("a").store)).containsExactly("own");
        assertSlotReplicasHold("a", "first");
    }

    @Test
    @Tag("full")
    void aDamagedReplicaMakesNoMajorityWithOneThatIsBehind() throws Exception {
        startThree();
        nodes.stop("c");
        nodes.putInSlots("second");
        nodes.stop("a", "b");
        flip(file(files("a", "slot-0"), "log_(inprogress_0|0-\\d+)"), 12);

        nodes.start("a", "c");
        Replication a = nodes.get("a").replication;
        Replication c = nodes.get("c").replication;
        eventually().until(() -> c.problem().contains("the replica of slot-0 on a is damaged"));
        eventually()
                .during(Duration.ofSeconds(5))
                .until(() -> c.status().leaderless().contains("slot-0"));
        assertThat(a.problem()).contains("is damaged at byte 8", "as soon as a majority");
        assertThat(directory.resolve("a/replication/damaged")).doesNotExist();
        assertThat(c.status().behindOn("a")).contains("slot-0");

        nodes.start("b");
        nodes.awaitSettled();
        assertSlotReplicasHold("a", "first", "second");
    }

    @Test
    @Tag("full")
    void theAdviceRecoversAGroupWithTwoDamagedReplicas() throws Exception {
        startThree();

        eventually()
                .until(() ->
                        nodes.get("c").replication.status().groups().stream()
                                .flatMap(group -> group.replicas().stream())
                                .allMatch(replica -> replica.lag() == 0));
        nodes.stop("a", "b");
        for (String node : List.of("a", "b")) {
            flip(file(files(node, "slot-0"), "log_(inprogress_0|0-\\d+)"), 12);
        }
        nodes.start("a", "b");
        eventually().until(() -> nodes.get("a").replication.problem().contains("too few intact"));

        nodes.close();
        for (String node : List.of("a", "b", "c")) {
            Files.move(directory.resolve(node), directory.resolve("old-" + node));
        }
        Cli.output(
                "restore",
                directory.resolve("old-c").toString(),
                "--set",
                "node.data=" + directory.resolve("c"));
        nodes.prefix += "new/";
        nodes.bootstrapWait = Duration.ofDays(1);
        nodes.start("a", "b", "c");
        nodes.assertSlotsHold("first");
    }

    @Test
    void anOnlyCopyIsRefusedUnchangedAndTheAdviceRecoversIt() throws Exception {
        nodes.replicas = 1;
        nodes.start("a");
        nodes.putInSlots("first");
        nodes.stop("a");
        Path segment = file(files("a", "slot-0"), "log_(inprogress_0|0-\\d+)");
        byte[] damaged = flip(segment, 12);

        assertThatThrownBy(() -> nodes.start("a"))
                .hasMessageContainingAll(
                        "slot-0", segment.toString(), "only copy", "rotamq restore OLD_DIRECTORY");
        assertThat(segment).hasBinaryContent(damaged);

        Path old = Files.move(directory.resolve("a"), directory.resolve("old"));
        Cli.output("restore", old.toString(), "--set", "node.data=" + directory.resolve("a"));
        nodes.start("a");
        nodes.assertSlotsHold("first");
    }

    private void assertSlotReplicasHold(String node, String... expected) throws IOException {
        Path backup = directory.resolve("backup");
        ReplicaCopies.write(nodes.get(node).replication, backup);
        List<Path> slots =
                DurableFiles.list(backup.resolve(Backup.SLOTS)).stream()
                        .filter(copy -> copy.toString().matches(".*/\\d+-of-\\d+"))
                        .toList();
        assertThat(slots).hasSize(ReplicationNodes.SLOTS);
        for (Path slot : slots) {
            try (RocksDbStore copy =
                    RocksDbStore.open(StorageSettings.of(slot, Sync.OS).withReserve(0))) {
                assertThat(keys(copy)).containsExactly(expected);
            }
        }
    }

    private Path files(String node, String group) throws IOException {
        Path root = directory.resolve(node).resolve("replication");
        return root.resolve("groups")
                .resolve(
                        RecordSet.read(root.resolve("records"))
                                .topology()
                                .groups()
                                .get(GroupName.parse(group))
                                .id()
                                .toString());
    }

    private static Path file(Path tree, String name) throws IOException {
        return DurableFiles.walk(tree).stream()
                .filter(file -> file.getFileName().toString().matches(name))
                .sorted()
                .toList()
                .getLast();
    }

    private static byte[] flip(Path file, int offset) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        bytes[offset] ^= 1;
        Files.write(file, bytes);
        return bytes;
    }
}
