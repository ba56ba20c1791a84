package io.rotamq.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rotamq.core.port.Batch;
import io.rotamq.core.port.Log;
import io.rotamq.core.port.Store;
import io.rotamq.core.store.PageRecord;
import io.rotamq.storage.cold.Blocking;
import io.rotamq.storage.cold.LogTransfer;
import io.rotamq.storage.integrity.DurableFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDBException;

/** Each record has 64 KiB of random bytes. Passes run on request, not by the timer. */
class SpaceReclaimerTest {
    private static final long MIB = 1 << 20;
    private static final int RECORDS_PER_MIB = 16;

    private final Random random = new Random(1);
    @TempDir Path directory;
    private RocksDbStore store;

    @BeforeEach
    void open() {
        store =
                RocksDbStore.open(
                        new StorageSettings(directory, Sync.OS, 0, 8 * MIB, 8 * MIB, MIB));
    }

    @AfterEach
    void close() {
        store.close();
    }

    @Test
    void freesTrimmedRecordsAndTheirWriteAheadLog() throws IOException, RocksDBException {
        List<Log> logs = List.of(filled("a-1/0", 6), filled("a-1/1", 6), filled("a-1/10", 6));
        assertThat(diskBytes()).isGreaterThan(18 * MIB);

        for (Log log : logs) {
            call(answer -> log.trim(1, Long.MAX_VALUE, answer));
        }
        store.reclaimer().reclaim(false);

        afterDeletions(() -> assertThat(diskBytes()).isLessThan(MIB));
    }

    @Test
    void freesThePagesOfADroppedQueueAndRewritesNoOthers() throws IOException, RocksDBException {
        byte[] payload = new byte[(int) MIB / RECORDS_PER_MIB];
        for (int i = 0; i < 8 * RECORDS_PER_MIB; i++) {
            random.nextBytes(payload);
            write(
                    new Batch()
                            .put(
                                    Store.Kind.LOG,
                                    PageRecord.key(i < 6 * RECORDS_PER_MIB ? 1 : 2, i),
                                    payload));
        }
        store.reclaimer().reclaim(true);
        List<Path> tables = tables();
        store.reclaimer().reclaim(true);
        assertThat(tables()).isEqualTo(tables);

        write(new Batch().deleteRange(Store.Kind.LOG, PageRecord.key(1, 0), PageRecord.key(2, 0)));
        store.reclaimer().reclaim(false);

        afterDeletions(() -> assertThat(diskBytes()).isBetween(2 * MIB, 3 * MIB));
    }

    @Test
    void tableFilesLevelOffWhileEntriesWithRisingIdsComeAndGo()
            throws IOException, RocksDBException {
        for (int id = 0; id < 40; id++) {
            byte[] key = ByteBuffer.allocate(Integer.BYTES).putInt(id).array();
            write(new Batch().put(Store.Kind.SESSION, key, key).put(Store.Kind.META, key, key));
            write(new Batch().delete(Store.Kind.SESSION, key));
            store.reclaimer().reclaim(true);
        }

        // Each of the two kinds may have four files in level 0, and as many that have just left it.
        afterDeletions(() -> assertThat(tables()).hasSizeLessThanOrEqualTo(18));
        assertThat(Recorder.all(store, Store.Kind.META)).hasSize(40);
        assertThat(Recorder.all(store, Store.Kind.SESSION)).isEmpty();
    }

    private List<Path> tables() throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.filter(file -> file.toString().endsWith(".sst")).sorted().toList();
        }
    }

    private void write(Batch batch) {
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        store.write(
                batch,
                new Store.Commit() {
                    @Override
                    public void committed() {
                        done.complete(true);
                    }

                    @Override
                    public void failed(Store.Failure failure) {
                        done.complete(false);
                    }
                });
        assertThat(done.join()).isTrue();
    }

    @Test
    void freesWhatWasTrimmedBeforeARestartAndKeepsTheRest() throws IOException, RocksDBException {
        filled("kept-1/0", 2);
        Log log = filled("a-1/0", 8);
        call(answer -> log.trim(1, 7 * RECORDS_PER_MIB, answer));
        close();
        open();

        store.reclaimer().reclaim(false);

        afterDeletions(() -> assertThat(diskBytes()).isBetween(3 * MIB, 4 * MIB));
        try (StoreView view = StoreView.open(directory)) {
            assertThat(view.records("a-1/0")).isEqualTo(RECORDS_PER_MIB);
            assertThat(view.records("kept-1/0")).isEqualTo(2 * RECORDS_PER_MIB);
        }
    }

    @Test
    void freesLogsThatComeAndGoBetweenTwoPasses() throws IOException, RocksDBException {
        for (int id = 0; id < 2; id++) {
            LogTransfer.delete(filled("a-" + id + "/0", 8));
            store.reclaimer().reclaim(false);
            afterDeletions(() -> assertThat(diskBytes()).isLessThan(MIB));
        }
    }

    @Test
    void doesNotRewriteALargeLogForASmallTrim() throws IOException, RocksDBException {
        filled("a-1/0", 5);
        close();
        open();
        Log reopened = store.log("a-1/0");
        call(answer -> reopened.trim(1, 2, answer));

        store.reclaimer().reclaim(false);

        assertThat(store.sizes().stream().mapToLong(KindSize::writtenBytes).sum()).isLessThan(MIB);
    }

    @Test
    void doesNotFlushAStoreWithoutLogsForASmallWriteAheadLog()
            throws IOException, RocksDBException {
        Batch batch = new Batch();
        batch.put(Store.Kind.MESSAGE, new byte[1], new byte[(int) (3 * MIB / 2)]);
        Blocking.write(store, batch);

        store.reclaimer().reclaim(false);

        assertThat(store.sizes()).allMatch(size -> size.fileBytes() == 0);
    }

    @Test
    void freesADrainedQueueOnceTheStoreIsIdle() throws IOException, RocksDBException {
        Batch deletions = new Batch();
        for (int i = 0; i < 12 * RECORDS_PER_MIB; i++) {
            byte[] key = ByteBuffer.allocate(Integer.BYTES).putInt(i).array();
            Batch batch = new Batch();
            batch.put(Store.Kind.MESSAGE, key, record());
            batch.put(Store.Kind.SESSION, new byte[1], key);
            Blocking.write(store, batch);
            deletions.delete(Store.Kind.MESSAGE, key);
        }
        Blocking.write(store, deletions);

        store.reclaimer().reclaim(false);
        store.reclaimer().reclaim(false);

        await().atMost(Duration.ofMinutes(1))
                .untilAsserted(() -> assertThat(diskBytes()).isLessThan(MIB));
    }

    private Log filled(String name, int mebibytes) {
        Log log = store.log(name);
        call(answer -> log.takeover(1, answer));
        for (int i = 0; i < mebibytes * RECORDS_PER_MIB; i++) {
            call(answer -> log.append(1, List.of(record()), answer));
        }
        return log;
    }

    private byte[] record() {
        byte[] record = new byte[(int) (MIB / RECORDS_PER_MIB)];
        random.nextBytes(record);
        return record;
    }

    /**
     * A concurrent compaction may delete the obsolete files after a pass has returned. The limit is
     * shorter than the time to the next pass.
     */
    private static void afterDeletions(ThrowingRunnable assertion) {
        await().pollDelay(Duration.ZERO).atMost(Duration.ofSeconds(4)).untilAsserted(assertion);
    }

    private long diskBytes() throws IOException {
        return DurableFiles.list(StoreDirectory.database(directory)).stream()
                .mapToLong(file -> file.toFile().length())
                .sum();
    }

    private static void call(Consumer<Log.Answer> request) {
        CompletableFuture<Long> result = new CompletableFuture<>();
        request.accept(
                new Log.Answer() {
                    @Override
                    public void done(long offset) {
                        result.complete(offset);
                    }

                    @Override
                    public void refused(Log.Refusal refusal) {
                        result.completeExceptionally(new AssertionError(refusal));
                    }
                });
        result.join();
    }
}
