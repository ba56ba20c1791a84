package io.rotamq.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;
import static org.assertj.core.api.Assertions.fail;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.rotamq.core.port.Batch;
import io.rotamq.core.port.Store.Failure;
import io.rotamq.core.port.Store.Kind;
import io.rotamq.core.port.Store.State;
import io.rotamq.core.port.StoreException;
import io.rotamq.storage.integrity.DurableFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDB;

/** Runs on a small dedicated file system, if one can be mounted. */
class FullDiskIT {
    private static final int MIB = 1 << 20;
    private static final int SIZE = 160 * MIB;
    private static final int INODES = 500;
    private static final int VALUE = 64 << 10;

    @TempDir Path temporary;
    private Path disk;
    private final Recorder recorder = new Recorder();
    private final Random random = new Random(1);

    /** Otherwise the first store maps it from the small disk, which then cannot be unmounted. */
    @BeforeAll
    static void loadNativeLibrary() {
        RocksDB.loadLibrary();
    }

    @BeforeEach
    void mount() throws IOException {
        disk = Files.createDirectory(temporary.resolve("disk"));
        assumeTrue(
                run(
                        "mount",
                        "-t",
                        "tmpfs",
                        "-o",
                        "size=" + SIZE + ",nr_inodes=" + INODES,
                        "tmpfs",
                        disk.toString()),
                "a file system can be mounted");
    }

    @AfterEach
    void unmount() throws IOException {
        run("umount", disk.toString());
    }

    @Test
    @Tag("C109")
    void refusesWritesBeforeTheDiskIsFullAndResumesWithSpace() throws IOException {
        try (RocksDbStore store = open(64L * MIB)) {
            Path ballast = ballast(free() - 80L * MIB);
            int written = 0;
            while (store.state() instanceof State.Accepting) {
                put(store, written++);
                recorder.settle();
            }
            assertThat(store.state()).isInstanceOf(State.NearlyFull.class);
            put(store, -1);
            assertThat(causes()).containsExactly(Failure.Cause.NEARLY_FULL);
            recorder.write(store, new Batch().delete(Kind.MESSAGE).u32(0).end());
            assertThat(recorder.settle()).isEmpty();
            Files.delete(ballast);
            await().until(() -> store.state() instanceof State.Accepting);
            put(store, -2);
            assertThat(recorder.settle()).isEmpty();
        }
    }

    @Test
    @Tag("full") // NearlyFullIT covers this without --full
    void reclaimsTheSpaceOfDeletedEntries() throws IOException {
        try (RocksDbStore store = open(64L * MIB)) {
            int written = 0;
            while (store.state() instanceof State.Accepting) {
                put(store, written++);
                recorder.settle();
            }
            Batch batch = new Batch();
            for (int i = 0; i < written; i++) {
                batch.delete(Kind.MESSAGE).u32(i).end();
            }
            recorder.write(store, batch);
            assertThat(recorder.settle()).isEmpty();
            await().atMost(Duration.ofSeconds(30))
                    .until(() -> store.state() instanceof State.Accepting);
        }
    }

    /** Without a reserve, writes fail with ENOSPC. */
    @Test
    void commitsWaitForADiskWithoutAnySpace() throws IOException {
        commitsWaitUntil(
                () -> ballast(free() - 2L * MIB), () -> Files.delete(disk.resolve("ballast")));
    }

    @Test
    void commitsWaitForADiskWithoutInodes() throws IOException {
        Path files = disk.resolve("files");
        commitsWaitUntil(() -> takeInodes(files), () -> DurableFiles.delete(files));
    }

    private interface Step {
        void run() throws IOException;
    }

    private void commitsWaitUntil(Step shortage, Step relief) throws IOException {
        int written = 0;
        try (RocksDbStore store = open(0)) {
            shortage.run();
            do {
                put(store, written++);
                await().pollInterval(Duration.ofMillis(1))
                        .until(() ->
                                store.queuedBytes() == 0
                                        || store.state() instanceof State.Unavailable);
            } while (store.state() instanceof State.Accepting);
            assertThat(Recorder.all(store, Kind.MESSAGE)).hasSizeBetween(written - 1, written);
            relief.run();
            assertThat(recorder.settle()).isEmpty();
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> store.state() instanceof State.Accepting);
            assertThat(store.outages()).isOne();
        }
        try (RocksDbStore store = open(0)) {
            assertThat(Recorder.all(store, Kind.MESSAGE)).hasSize(written);
            assertThat(store.loss()).isEqualTo(DataLoss.NONE);
        }
    }

    @Test
    void anIdleStoreNoticesAFlushThatHasFailed() throws IOException {
        try (RocksDbStore store = open(0)) {
            // More than the flush gains from the space that was allocated ahead for the log.
            int count = 24;
            for (int i = 0; i < count; i++) {
                put(store, i);
            }
            assertThat(recorder.settle()).isEmpty();
            Path ballast = ballast(free());
            assertThatException().isThrownBy(() -> store.reclaimer().reclaim(true));
            await().until(() -> store.state() instanceof State.Unavailable);
            Files.delete(ballast);
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> store.state() instanceof State.Accepting);
            assertThat(Recorder.all(store, Kind.MESSAGE)).hasSize(count);
        }
    }

    /** The failed attempt must not keep RocksDB's lock, whichever of its writes has failed. */
    @Test
    @Tag("full")
    void opensAsSoonAsThereIsEnoughSpace() throws IOException {
        open(0).close();
        Path ballast = ballast(free());
        for (int attempt = 0; attempt < 1_000; attempt++) {
            try (RocksDbStore _ = open(0)) {
                return;
            } catch (StoreException e) {
                assertThat(e).hasMessageContaining("No space left");
            }
            try (FileChannel file = FileChannel.open(ballast, StandardOpenOption.WRITE)) {
                file.truncate(file.size() - 4_096);
            }
        }
        fail("the store did not open");
    }

    private static void takeInodes(Path directory) throws IOException {
        Files.createDirectory(directory);
        assertThatException()
                .isThrownBy(() -> {
                    for (int i = 0; i < INODES; i++) {
                        Files.createFile(directory.resolve("f" + i));
                    }
                })
                .withMessageContaining("No space left");
    }

    private List<Failure.Cause> causes() {
        return recorder.settle().stream().map(Failure::cause).toList();
    }

    private void put(RocksDbStore store, int number) {
        byte[] value = new byte[VALUE];
        random.nextBytes(value);
        recorder.write(store, new Batch().put(Kind.MESSAGE).u32(number).value().bytes(value).end());
    }

    private RocksDbStore open(long reserve) {
        return RocksDbStore.open(
                new StorageSettings(
                        disk.resolve("store"), Sync.COMMIT, reserve, MIB, 8L * MIB, 8L * MIB));
    }

    private long free() throws IOException {
        return Files.getFileStore(disk).getUsableSpace();
    }

    private Path ballast(long bytes) throws IOException {
        Path file = disk.resolve("ballast");
        byte[] block = new byte[MIB];
        try (var out = Files.newOutputStream(file)) {
            for (long rest = bytes; rest > 0; rest -= MIB) {
                out.write(block, 0, (int) Math.min(rest, MIB));
            }
        }
        return file;
    }

    private static boolean run(String... command) throws IOException {
        try {
            return new ProcessBuilder(command).redirectErrorStream(true).start().waitFor() == 0;
        } catch (InterruptedException e) {
            throw new IOException(e);
        }
    }
}
