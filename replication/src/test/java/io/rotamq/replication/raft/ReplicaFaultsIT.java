package io.rotamq.replication.raft;

import static io.rotamq.replication.raft.TestGroup.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rotamq.core.port.Batch;
import io.rotamq.core.port.Store;
import io.rotamq.core.port.StoreException;
import io.rotamq.storage.integrity.DurableFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

@Timeout(180)
class ReplicaFaultsIT {
    @TempDir private Path directory;
    private TestGroup group;
    private String a;

    @BeforeEach
    void start() throws IOException {
        group = new TestGroup(directory, 0);
        a = group.peers.getFirst();
    }

    @AfterEach
    void stop() throws IOException {
        group.close();
    }

    @Test
    void anyChangedBitOfASegmentIsDamageAndAnyInterruptedWriteIsNot() throws IOException {
        assertThat(put(group.writer(a), "zeros", 1100)).isEqualTo("committed");
        group.stop(a);
        SegmentFile open = SegmentFile.list(group.files(a).resolve("current")).getLast();
        List<Long> entries = new ArrayList<>();
        assertThat(open.read(entry -> entries.add(entry.getIndex()))).isFalse();
        byte[] whole = Files.readAllBytes(open.file());

        for (int bit = 0; bit < whole.length * Byte.SIZE; bit++) {
            byte[] changed = Arrays.copyOf(whole, whole.length + 1024);
            changed[bit / Byte.SIZE] ^= (byte) (1 << (bit % Byte.SIZE));
            assertThatThrownBy(() -> open.read(changed, _ -> {}), "bit %d", bit)
                    .isInstanceOf(DamageException.class);
        }
        for (int length = 0; length < whole.length; length++) {
            byte[] cut = Arrays.copyOf(whole, length);
            List<Long> left = new ArrayList<>();
            open.read(cut, entry -> left.add(entry.getIndex()));
            assertThat(left).hasSizeLessThan(entries.size());
            if (length % 512 == 0) {
                open.read(Arrays.copyOf(cut, whole.length + 1024), _ -> {});
            }
        }
    }

    @Test
    void aLeaderWhoseLogFailsIsReplacedAndRestarted() throws IOException {
        GroupWriter writer = group.writer(a);
        RaftHost host = group.host(a);
        group.replica(a).machine().notifyLogFailed(new IOException("No space left"), null);

        assertThat(host.fault(group.id))
                .isEqualTo(new ReplicaFault("cannot write its Raft log: No space left", false));
        assertThat(group.replica(a).isLeader()).isFalse();
        assertThat(put(group.writer(group.peers.get(1)), "without", 1)).isEqualTo("committed");
        assertThat(writer.store().state()).isInstanceOf(Store.State.Failed.class);

        eventually()
                .until(() -> {
                    host.restartFailed();
                    return host.fault(group.id) == null;
                });
        assertThat(put(group.writer(a), "again", 1)).isEqualTo("committed");
    }

    @Test
    void anIdleReplicaWhoseDatabaseHasStoppedFailsWithoutANewEntry() throws IOException {
        assertThat(put(group.writer(a), "before", 1)).isEqualTo("committed");
        String b = group.peers.get(1);
        RaftHost host = group.host(b);
        group.awaitApplied(b);
        Path files = group.store(b).resolve("db");
        Path away = Files.move(files, directory.resolve("away"));

        assertThatThrownBy(() ->
                        group.replica(b)
                                .machine()
                                .database()
                                .checkpoint(directory.resolve("flushed")))
                .isInstanceOf(StoreException.class);
        Files.move(away, files);

        eventually().until(() -> host.fault(group.id) != null);
        assertThat(host.fault(group.id).reason()).startsWith("cannot write its database");
        eventually()
                .until(() -> {
                    host.restartFailed();
                    return host.fault(group.id) == null;
                });
        assertThat(put(group.writer(b), "after", 1)).isEqualTo("committed");
    }

    static List<String> reasonsToClose() {
        return Boolean.getBoolean("rotamq.full")
                ? List.of("fault", "removal", "shutdown")
                : List.of("fault");
    }

    @ParameterizedTest
    @MethodSource("reasonsToClose")
    void aReplicaClosesAlthoughItsLastEntriesCannotBeApplied(String cause) throws Exception {
        GroupWriter writer = group.writer(a);
        String b = group.peers.get(1);
        RaftHost host = group.host(b);
        Replica replica = group.replica(b);
        group.awaitApplied(b);
        FutureTask<?> closing =
                new FutureTask<>(() -> {
                    switch (cause) {
                        case "fault" -> {
                            replica.machine().notifyLogFailed(new IOException(), null);
                            host.restartFailed();
                        }
                        case "removal" -> host.stop(group.id);
                        default -> group.stop(b);
                    }
                    return null;
                });

        // A snapshot waits for this lock, on the thread that applies the log.
        synchronized (replica.machine()) {
            var _ = replica.snapshot();
            awaitThreadIn("takeSnapshot");
            assertThat(put(writer, "pending", 1)).isEqualTo("committed");
            eventually().until(() -> group.replica(a).lag().get(b) == 0);
            replica.machine().database().close();
            Thread.ofPlatform().daemon().start(closing);
            awaitThreadIn("stopAndJoin");
        }

        closing.get(1, TimeUnit.MINUTES);
        if (!cause.equals("shutdown")) {
            group.stop(b);
        }
        group.start(b, 0);
        List<String> keys = new ArrayList<>();
        group.writer(b)
                .store()
                .forEach(Store.Kind.MESSAGE, (key, _) -> keys.add(new String(key, UTF_8)));
        assertThat(keys).containsExactly("pending");
    }

    private static void awaitThreadIn(String method) {
        eventually()
                .until(() ->
                        Thread.getAllStackTraces().values().stream()
                                .flatMap(Arrays::stream)
                                .anyMatch(frame -> frame.getMethodName().equals(method)));
    }

    /** A directory in the place of a temporary file stands for a disk with no room for one. */
    @Test
    void anElectionWithoutRoomForNewFilesLosesNeitherVoteNorVoters() throws IOException {
        assertThat(put(group.writer(a), "before", 1)).isEqualTo("committed");
        String b = group.peers.get(1);
        RaftHost host = group.host(b);
        group.awaitApplied(b);
        Path current = group.files(b).resolve("current");
        Files.createDirectories(current.resolve("raft-meta.tmp/full"));
        Files.createDirectories(current.resolve("raft-meta.conf.tmp/full"));
        Files.write(current.resolve("raft-meta.conf"), new byte[0]); // as Ratis leaves it

        long term = group.replica(a).term();
        group.elect(group.peers.get(2));
        eventually().until(() -> !group.replica(b).isRunning());
        host.restartFailed();
        assertThat(host.fault(group.id)).isEqualTo(ReplicaFault.CLOSED);
        assertThat(current.resolve("raft-meta"))
                .content()
                .contains("term=")
                .doesNotContain("term=" + term + "\n");

        DurableFiles.delete(current.resolve("raft-meta.tmp"));
        DurableFiles.delete(current.resolve("raft-meta.conf.tmp"));
        eventually()
                .until(() -> {
                    host.restartFailed();
                    return host.fault(group.id) == null;
                });
        assertThat(put(group.writer(b), "after", 1)).isEqualTo("committed");
        assertThat(group.replica(b).configuration().voters()).hasSize(3);
        assertThat(current.resolve("raft-meta.conf")).isNotEmptyFile();
    }

    @Test
    @Tag("full")
    void aLeaderThatAppliesNothingIsReplaced() {
        GroupWriter writer = group.writer(a);
        Replica stuck = group.replica(a);
        // A snapshot waits for this lock, on the thread that applies the log.
        synchronized (stuck.machine()) {
            var _ = stuck.snapshot();
            eventually()
                    .pollInterval(Duration.ofMillis(500))
                    .until(() -> stuck.submit(Command.NO_OP).isDone() && !stuck.isRunning());
            assertThat(group.host(a).fault(group.id).reason()).contains("applied none");
            assertThat(put(group.writer(group.peers.get(1)), "k", 1)).isEqualTo("committed");
        }
        eventually().until(() -> writer.store().state() instanceof Store.State.Failed);
    }

    @Test
    void aLeaderThatCannotReadItsDatabaseStopsAsDamaged() throws IOException {
        GroupWriter writer = group.writer(a);
        assertThat(group.replica(a).verify()).isTrue();
        assertThat(put(writer, "key", 1000)).isEqualTo("committed");
        assertThat(group.replica(a).snapshot().join()).isTrue();
        for (Path file : DurableFiles.list(group.store(a).resolve("db"))) {
            if (file.toString().endsWith(".sst")) {
                try (FileChannel table = FileChannel.open(file, StandardOpenOption.WRITE)) {
                    table.write(ByteBuffer.wrap("damage".getBytes(UTF_8)), 4);
                }
            }
        }

        assertThatThrownBy(() -> writer.store().forEach(Store.Kind.MESSAGE, (_, _) -> {}))
                .isInstanceOf(StoreException.class);
        eventually().until(() -> !group.replica(a).isRunning());
        assertThat(group.host(a).fault(group.id).damaged()).isTrue();
        assertThat(put(group.writer(group.peers.get(1)), "k", 1)).isEqualTo("committed");
    }

    @Test
    void aDamagedSnapshotOrVoteStopsTheReplica() throws IOException {
        assertThat(put(group.writer(a), "key", 1)).isEqualTo("committed");
        assertThat(group.replica(a).snapshot().join()).isTrue();
        group.stop(a);

        assertDamaged("/sm/.*/MANIFEST-\\d+", 20, "MANIFEST");
        assertDamaged("/current/raft-meta.conf", 20, "raft-meta.conf is damaged");
        Path vote = group.files(a).resolve("current/raft-meta");
        Files.writeString(vote, Files.readString(vote).replaceAll("term=\\d+", "term=0"));
        assertThat(group.start(a, 0).fault(group.id).reason()).contains("older than the Raft log");
    }

    private void assertDamaged(String name, int offset, String reason) throws IOException {
        Path file =
                DurableFiles.walk(group.files(a)).stream()
                        .filter(path -> path.toString().matches(".*" + name))
                        .findFirst()
                        .orElseThrow();
        byte[] whole = Files.readAllBytes(file);
        byte[] changed = whole.clone();
        changed[offset] ^= 1;
        Files.write(file, changed);
        RaftHost host = group.start(a, 0);
        ReplicaFault fault = eventually().until(() -> host.fault(group.id), Objects::nonNull);
        assertThat(fault.damaged()).isTrue();
        assertThat(fault.reason()).contains(reason);
        eventually().until(() -> group.replica(a) == null || !group.replica(a).isRunning());
        group.stop(a);
        assertThat(file).hasBinaryContent(changed);
        Files.write(file, whole);
    }

    @Test
    void failedSnapshotTransfersAreRemovedAndTheRunningOneIsKept() throws IOException {
        Path incoming = group.files(a).resolve("tmp");
        Path failed = transfer(incoming.resolve("snapshot-1"), Duration.ofSeconds(20));
        Path running = transfer(incoming.resolve("snapshot-2"), Duration.ZERO);
        group.host(a).compactLogs(false);
        assertThat(failed).doesNotExist();
        assertThat(running).exists();

        transfer(running, Duration.ofMinutes(11));
        group.host(a).compactLogs(false);
        assertThat(incoming).isEmptyDirectory();
    }

    private static Path transfer(Path directory, Duration age) throws IOException {
        Files.write(Files.createDirectories(directory).resolve("000001.sst"), new byte[1]);
        for (Path path : DurableFiles.walk(directory)) {
            Files.setLastModifiedTime(path, FileTime.from(Instant.now().minus(age)));
        }
        return directory;
    }

    private static String put(GroupWriter writer, String key, int bytes) {
        Batch batch = new Batch().put(Store.Kind.MESSAGE, key.getBytes(UTF_8), new byte[bytes]);
        return TestGroup.write(writer.store(), batch).join();
    }
}
