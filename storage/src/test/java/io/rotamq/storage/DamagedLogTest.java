package io.rotamq.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rotamq.core.port.Store.Kind;
import io.rotamq.storage.integrity.CommitWatermark;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.Timeout.ThreadMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.FlushOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

/** A write-ahead log that was damaged after a crash. */
class DamagedLogTest {
    private static final int WRITES = 20;
    private static final int TYPE_OFFSET = 6;

    @TempDir private static Path crashed;
    @TempDir private Path directory;

    @BeforeAll
    static void crash(@TempDir Path running) throws IOException {
        try (RocksDbStore store = RocksDbStore.open(settings(running))) {
            Recorder recorder = new Recorder();
            for (int i = 0; i < WRITES; i++) {
                recorder.put(store, Kind.META, "key" + i, "value");
                assertThat(recorder.settle()).isEmpty();
            }
            copy(running, crashed);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 37, 100})
    void countsWhatAFlippedBitCostsAndKeepsTheFile(int percent) throws IOException {
        Path log = copy(crashed, directory).getLast();
        byte[] bytes = Files.readAllBytes(log);
        bytes[(bytes.length - 1) * percent / 100] ^= 4;
        Files.write(log, bytes);
        DataLoss loss = recover();
        assertThat(loss.writes()).isPositive();
        assertThat(loss.quarantined().getFirst().resolve(log.getFileName()))
                .hasBinaryContent(bytes);
    }

    @Test
    void countsWhatWasCutOffTheLog() throws IOException {
        Path log = copy(crashed, directory).getLast();
        byte[] bytes = Files.readAllBytes(log);
        Files.write(log, Arrays.copyOf(bytes, bytes.length - 1));
        assertThat(recover().writes()).isOne();
    }

    @Test
    void countsARemovedLogOnceAndRemembersItAtTheNextStart() throws IOException {
        Files.delete(copy(crashed, directory).getLast());
        DataLoss first = recover();
        assertThat(first.writes()).isEqualTo(WRITES);
        assertThat(first.quarantined()).hasSize(1);
        try (RocksDbStore store = RocksDbStore.open(settings(directory))) {
            assertThat(store.loss()).isEqualTo(new DataLoss(0, first.quarantined()));
        }
    }

    @Test
    void aTornTailIsNoLoss() throws IOException {
        byte[] tail = new byte[200];
        new Random(1).nextBytes(tail);
        Files.write(copy(crashed, directory).getLast(), tail, StandardOpenOption.APPEND);
        assertThat(recover()).isEqualTo(DataLoss.NONE);
        assertThat(directory.resolve("recovering")).doesNotExist();
        assertThat(recover()).isEqualTo(DataLoss.NONE);
    }

    /** RocksDB loops forever on some types. */
    @ParameterizedTest
    @MethodSource("recordTypes")
    @Timeout(value = 60, threadMode = ThreadMode.SEPARATE_THREAD)
    void aTornTailOfAnyRecordTypeIsNoLoss(int type) throws IOException {
        Files.write(copy(crashed, directory).getLast(), tornTail(type), StandardOpenOption.APPEND);
        assertThat(recover()).isEqualTo(DataLoss.NONE);
    }

    static IntStream recordTypes() {
        return Boolean.getBoolean("rotamq.full")
                ? IntStream.range(0, 256)
                : IntStream.of(4, 5, 6, 7, 8, 11, 131);
    }

    private static byte[] tornTail(int type) {
        byte[] tail = new byte[200];
        new Random(type).nextBytes(tail);
        tail[TYPE_OFFSET] = (byte) type;
        return tail;
    }

    @Test
    @Timeout(value = 60, threadMode = ThreadMode.SEPARATE_THREAD)
    void aRecyclableTypeInTheLogIsCountedAndKeptAsFound() throws IOException {
        Path log = copy(crashed, directory).getLast();
        byte[] bytes = withRecyclableSecondRecord(log);
        assertThatThrownBy(() -> StoreView.open(directory))
                .hasMessageContaining("damaged write-ahead log: start RotaMQ on it once");
        assertThat(log).hasBinaryContent(bytes);

        DataLoss loss = recover();

        assertThat(loss.writes()).isEqualTo(WRITES - 1);
        assertThat(loss.quarantined().getFirst().resolve(log.getFileName()))
                .hasBinaryContent(bytes);
    }

    @Test
    @Timeout(value = 60, threadMode = ThreadMode.SEPARATE_THREAD)
    void refusesAManifestWithARecyclableType() throws IOException {
        copy(crashed, directory);
        Path db = StoreDirectory.database(directory);
        Path manifest = db.resolve(Files.readString(db.resolve("CURRENT")).strip());
        Files.write(manifest, tornTail(5), StandardOpenOption.APPEND);
        assertThatThrownBy(this::recover).hasMessageContaining("is damaged: restore a backup");
        assertThatThrownBy(() -> StoreView.open(directory))
                .hasMessageContaining("is damaged: restore a backup");
    }

    private static byte[] withRecyclableSecondRecord(Path log) throws IOException {
        byte[] bytes = Files.readAllBytes(log);
        int second = TYPE_OFFSET + 1 + Byte.toUnsignedInt(bytes[4]);
        bytes[second + TYPE_OFFSET] ^= 4;
        Files.write(log, bytes);
        return bytes;
    }

    @Test
    void aDamagedWatermarkIsNoLoss() throws IOException {
        copy(crashed, directory);
        Files.writeString(directory.resolve(CommitWatermark.FILE), "sixteen letters.");
        assertThat(recover()).isEqualTo(DataLoss.NONE);
    }

    @Test
    void refusesAStoreWhoseOlderLogIsMissing(@TempDir Path running) throws Exception {
        List<Path> logs;
        try (Database database = Database.open(settings(running));
                FlushOptions options = new FlushOptions()) {
            put(database, Kind.META);
            put(database, Kind.MESSAGE);
            database.rocks().flush(options, database.column(Kind.MESSAGE));
            put(database, Kind.MESSAGE);
            logs = copy(running, directory);
        }
        assertThat(logs).hasSize(2);
        Files.delete(logs.getFirst());
        assertThatThrownBy(this::recover).hasMessageContainingAll("left as it is", "Missing WAL");
        assertThat(logs.getLast()).isNotEmptyFile();
    }

    @Test
    void refusesAManifestWhoseDamagedLengthLooksLikeATornTail() throws IOException {
        copy(crashed, directory);
        Path db = StoreDirectory.database(directory);
        Path manifest = db.resolve(Files.readString(db.resolve("CURRENT")).strip());
        byte[] intact = Files.readAllBytes(manifest);
        byte[] damaged = intact.clone();
        damaged[5] ^= 0x40;
        Files.write(manifest, damaged);
        assertThatThrownBy(this::recover).hasMessageContaining("is damaged: restore a backup");
        Files.write(manifest, intact);
        Files.write(manifest, Arrays.copyOf(intact, 8), StandardOpenOption.APPEND);
        assertThat(recover()).isEqualTo(DataLoss.NONE);
    }

    private static void put(Database database, Kind kind) throws RocksDBException {
        try (WriteBatch batch = new WriteBatch()) {
            batch.put(database.column(kind), new byte[1], new byte[1]);
            database.write(batch, true);
        }
    }

    /** Every committed write is either there or counted. */
    private DataLoss recover() {
        try (RocksDbStore store = RocksDbStore.open(settings(directory))) {
            assertThat(Recorder.all(store, Kind.META).size() + store.loss().writes())
                    .isEqualTo(WRITES);
            return store.loss();
        }
    }

    private static StorageSettings settings(Path directory) {
        return StorageSettings.of(directory, Sync.COMMIT).withReserve(0);
    }

    /** Copies a store as SIGKILL would leave it; returns the log files of the copy. */
    private static List<Path> copy(Path from, Path to) throws IOException {
        for (String name : List.of(StoreDirectory.FORMAT, CommitWatermark.FILE, "db")) {
            Files.copy(from.resolve(name), to.resolve(name));
        }
        for (Path file : files(from)) {
            Files.copy(file, to.resolve(from.relativize(file)));
        }
        return files(to).stream().filter(file -> file.toString().endsWith(".log")).toList();
    }

    private static List<Path> files(Path store) throws IOException {
        try (Stream<Path> files = Files.list(StoreDirectory.database(store))) {
            return files.sorted().toList();
        }
    }
}
