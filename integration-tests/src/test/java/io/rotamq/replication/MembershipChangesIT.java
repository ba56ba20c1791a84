package io.rotamq.replication;

import static io.rotamq.replication.ReplicationNodes.eventually;
import static io.rotamq.replication.ReplicationNodes.keys;
import static io.rotamq.replication.ReplicationNodes.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.rotamq.core.cluster.replica.NodeStores;
import io.rotamq.core.port.Store;
import io.rotamq.core.port.StoreException;
import io.rotamq.replication.placement.GroupName;
import io.rotamq.replication.placement.RecordSet;
import io.rotamq.server.cli.Cli;
import io.rotamq.storage.Backup;
import io.rotamq.storage.RocksDbStore;
import io.rotamq.storage.integrity.DurableFiles;
import io.rotamq.testkit.process.EtcdProcess;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

class MembershipChangesIT {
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
    void aSeededStoreIsAdoptedAndReturnsToItsWipedOwner() throws Exception {
        try (RocksDbStore unreplicated = RocksDbStore.open(nodes.storage("a"))) {
            put(unreplicated, "seeded");
        }
        startThree();
        put(nodes.get("a").store, "replicated");

        nodes.stop("a");
        assertThatThrownBy(() -> DataDirectory.prepareUnreplicated(nodes.storage("a").directory()))
                .hasMessageContaining("not closed in order");
        nodes.wipe("a");
        NodeStores.Adopted adopted = adopt("a");
        put(adopted.store(), "adopted");
        nodes.putInSlots("second");
        assertThat(nodes.get("b").replication.problem()).contains("under-replicated: ", "slot-0");
        try (RocksDbStore stray = RocksDbStore.open(nodes.storage("a"))) {
            put(stray, "stray");
        }
        assertThatThrownBy(() -> nodes.start("a"))
                .hasMessageContaining("has both a replicated store");
        nodes.stop("a");
        DurableFiles.delete(directory.resolve("a/store.seed"));
        nodes.start("a");
        nodes.awaitSettled();

        assertThat(keys(nodes.get("a").store)).containsExactly("adopted", "replicated", "seeded");
        eventually().until(() -> adopted.store().state() instanceof Store.State.Failed);
        nodes.assertSlotsHold("first", "second");
    }

    @Test
    @Tag("full")
    void aRebuildResumesAfterTheLeaderFailedToReadItsLog() throws Exception {
        startThree();
        // Each term has a segment of its own, and only the latest stay in memory.
        for (int i = 0; i < 3; i++) {
            nodes.close();
            nodes.start("a", "b", "c");
            nodes.putInSlots("first");
        }
        nodes.awaitSettled();
        List<Path> segments;
        try (Stream<Path> files = Files.walk(directory)) {
            segments = files.filter(file -> file.toString().matches(".*/log_0-\\d+")).toList();
        }
        Logger appenders =
                (Logger)
                        LoggerFactory.getLogger("org.apache.ratis.server.leader.LogAppenderDaemon");
        ListAppender<ILoggingEvent> failures = new ListAppender<>();
        failures.start();
        appenders.setLevel(Level.WARN);
        appenders.addAppender(failures);

        for (Path segment : segments) {
            Files.move(segment, Path.of(segment + ".hidden"));
        }
        nodes.start("d");
        try {
            eventually().until(() -> !failures.list.isEmpty());
        } finally {
            appenders.detachAppender(failures);
        }
        for (Path segment : segments) {
            try {
                Files.move(Path.of(segment + ".hidden"), segment);
            } catch (NoSuchFileException replicaMovedAway) {
                // Its log was still in memory, so the new node has taken it over.
            }
        }

        nodes.awaitSettled();
        nodes.assertSlotsHold("first");
    }

    @Test
    void slotsWithOneReplicaMoveBetweenNodesAndOutliveEtcdsRecords() throws Exception {
        nodes.replicas = 1;
        nodes.start("a");
        nodes.putInSlots("first");

        nodes.start("b");
        eventually().until(() -> nodes.get("a").led.size() == 1 && nodes.get("b").led.size() == 1);
        assertThat(nodes.get("b").replication.remove("a", false)).isEqualTo(new Removal.Accepted());
        eventually()
                .until(() ->
                        nodes.get("b").replication.status().nodes().getFirst().state()
                                == ReplicationStatus.NodeState.REMOVED);
        nodes.stop("a");
        nodes.assertSlotsHold("first");

        nodes.stop("b");
        nodes.prefix += "empty/";
        nodes.start("b");
        nodes.awaitSettled();
        nodes.assertSlotsHold("first");
    }

    @Test
    void aSlotWaitsForItsOnlyDiskUntilTheOperatorGivesItUp() throws Exception {
        nodes.replicas = 1;
        nodes.start("a");
        nodes.putInSlots("first");
        nodes.stop("a");
        Files.move(directory.resolve("a"), directory.resolve("old"));

        nodes.start("a");
        Replication wiped = nodes.get("a").replication;
        eventually()
                .during(Duration.ofSeconds(1))
                .until(() -> wiped.problem().contains("--old-disk) of a"));
        assertThat(wiped.removeOldDisks("a")).isEqualTo(new Removal.Accepted());
        nodes.assertSlotsHold();

        nodes.stop("a");
        nodes.wipe("a");
        Cli.output(
                "restore",
                directory.resolve("old").toString(),
                "--set",
                "node.data=" + directory.resolve("a"));
        nodes.start("a");
        nodes.assertSlotsHold("first");
    }

    @Test
    void aRestoreNamesAReplicaThatItCannotReadAndItsSlotWaits() throws Exception {
        nodes.replicas = 1;
        nodes.start("a");
        nodes.putInSlots("first");
        nodes.stop("a");
        Path old = Files.move(directory.resolve("a"), directory.resolve("old"));
        UUID slot =
                RecordSet.read(old.resolve("replication/records"))
                        .topology()
                        .groups()
                        .get(new GroupName.Slot(1))
                        .id();
        Files.writeString(
                old.resolve("replication/groups/" + slot + "/store/db/CURRENT"), "damaged");

        Cli restore =
                Cli.run("restore", old.toString(), "--data", directory.resolve("a").toString());
        nodes.prefix += "new/";
        nodes.start("a");

        assertThat(restore.err()).contains("the replica of slot-1 is not restored");
        assertThat(keys(nodes.slot(0))).containsExactly("first");
        eventually()
                .during(Duration.ofSeconds(1))
                .until(() -> nodes.get("a").replication.problem().contains("--old-disk) of a"));
        assertThat(nodes.get("a").led).containsOnlyKeys(0);
    }

    @Test
    @Tag("full")
    void aLeaderThatAloneLosesEtcdLosesItsSlots() throws Exception {
        startThree();
        ReplicationNodes.Member isolated = nodes.get(nodes.get("a").replication.slots().leader(0));

        isolated.registry.close();

        eventually().during(Duration.ofSeconds(4)).until(isolated.led::isEmpty);
        nodes.assertSlotsHold("first");
    }

    @Test
    @Tag("full") // ConsistentBackupIT also restores a cluster
    void aBackupSeedsANewCluster() throws Exception {
        nodes.replicas = 1;
        nodes.start("a");
        nodes.putInSlots("first");
        put(nodes.get("a").store, "own");
        Path backup = backUp("a");
        nodes.stop("a");

        nodes.prefix += "new/";
        nodes.replicas = 3;
        Backup.restore(backup, nodes.storage("b").directory());
        nodes.start("b");
        nodes.assertSlotsHold("first");
        assertThat(keys(nodes.get("b").store)).containsExactly("own");
        assertThatThrownBy(() -> nodes.start("a"))
                .hasMessageContaining("belongs to another cluster");
    }

    @Test
    @Tag("full")
    void leadersAreReplacedWithoutEtcdAndItsRecordsComeBackAfterARestartOfAll() throws Exception {
        startThree();
        put(nodes.get("a").store, "own");
        String leader = nodes.get("a").replication.slots().leader(0);

        etcd.kill();
        nodes.stop(leader);
        nodes.putInSlots("second");
        nodes.close();
        etcd.wipe();
        etcd.restart();
        nodes.start("a", "b", "c");
        nodes.awaitSettled();

        nodes.assertSlotsHold("first", "second");
        assertThat(keys(nodes.get("a").store)).containsExactly("own");
    }

    @Test
    @Tag("full")
    void aDeadNodeIsReplacedAfterTheDelayAndItsStoreDroppedOnceAdoptedAndRemoved()
            throws Exception {
        nodes.rebuildDelay = Duration.ofSeconds(2);
        startThree();
        nodes.stop("a");
        Replication b = nodes.get("b").replication;
        assertThat(b.remove("a", false)).isInstanceOf(Removal.Refused.class);

        nodes.start("d");
        nodes.awaitSettled();
        assertThat(b.remove("a", false)).isEqualTo(new Removal.Accepted());
        assertThat(b.nodeStores().isRecoverable("a")).isTrue();
        adopt("a").complete();

        eventually()
                .until(() ->
                        b.status().groups().stream()
                                .noneMatch(group -> group.name().equals("node-a")));
        nodes.stop("b");
        nodes.assertSlotsHold("first");
    }

    @Test
    @Tag("full")
    void aSurvivorsBackupRecoversFromTheLossOfAMajority() throws Exception {
        startThree();
        nodes.putInSlots("second");
        put(nodes.get("a").store, "own");
        eventually()
                .until(() ->
                        nodes.running.values().stream()
                                .flatMap(member -> member.replication.status().groups().stream())
                                .flatMap(group -> group.replicas().stream())
                                .allMatch(replica -> replica.lag() == 0));
        nodes.stop("b", "c");
        Path backup = backUp("a");
        nodes.stop("a");

        for (String node : List.of("a", "b", "c")) {
            nodes.wipe(node);
        }
        Backup.restore(backup, nodes.storage("a").directory());
        nodes.start("a", "b", "c");
        nodes.awaitSettled();

        nodes.assertSlotsHold("first", "second");
        assertThat(keys(nodes.get("a").store)).containsExactly("own");
    }

    @Test
    @Tag("full")
    void replicationIsTurnedOffAndOnAgainWithTheDataWhole() throws Exception {
        startThree();
        put(nodes.get("a").store, "on");
        nodes.get("a").store.close();

        nodes.stop("a");
        nodes.replicas = 1;
        nodes.start("a");
        put(nodes.get("a").store, "off");
        eventually().until(() -> !nodes.get("b").replication.nodeStores().isRecoverable("a"));
        nodes.stop("a");
        nodes.replicas = 3;
        nodes.start("a");
        nodes.awaitSettled();
        nodes.stop("a");

        assertThat(keys(adopt("a").store())).containsExactly("off", "on");
    }

    private Path backUp(String node) {
        Path backup = directory.resolve("backup");
        nodes.get(node).store.backup(backup);
        ReplicaCopies.write(nodes.get(node).replication, backup);
        return backup;
    }

    private NodeStores.Adopted adopt(String node) {
        return eventually()
                .ignoreException(StoreException.class)
                .until(
                        () ->
                                nodes.running.values().stream()
                                        .map(member -> member.replication.nodeStores())
                                        .filter(stores -> stores.adoptable().contains(node))
                                        .findAny()
                                        .map(stores -> stores.adopt(node)),
                        Optional::isPresent)
                .orElseThrow();
    }
}
