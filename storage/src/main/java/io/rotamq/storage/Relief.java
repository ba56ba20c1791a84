package io.rotamq.storage;

import io.rotamq.core.port.Store;
import io.rotamq.core.port.StoreException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.CompactionOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.LevelMetaData;
import org.rocksdb.RocksDBException;
import org.rocksdb.TableProperties;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives space back while the disk is nearly full: as long as deletions lie in memory, what they
 * delete lies on the disk, and so do the log files with both. Once they are in a file of their own
 * RocksDB compacts it away ({@link Tuning}); when little is written nothing else would make it. Not
 * a compaction of everything, which would need as much space again. Runs on a thread of its own,
 * now and then.
 */
final class Relief {
    static final Duration PAUSE = Duration.ofSeconds(5);

    private static final long OUTPUT_FILE_BYTES = 32L << 20;
    private static final Logger LOG = LoggerFactory.getLogger(Relief.class);

    private final Database database;
    private final Gate gate;
    private final AtomicBoolean busy = new AtomicBoolean();
    private long lastStart = System.nanoTime();

    Relief(Database database, Gate gate) {
        this.database = database;
        this.gate = gate;
    }

    /** Called by the storage thread while the disk is nearly full. */
    void consider() {
        long now = System.nanoTime();
        if (now - lastStart >= PAUSE.toNanos() && busy.compareAndSet(false, true)) {
            lastStart = now;
            Thread.ofPlatform().name("rotamq-storage-relief").daemon().start(this::run);
        }
    }

    private void run() {
        try {
            gate.pass(
                    () -> {
                        database.flush();
                        compactTrimmedLogs();
                        return true;
                    });
        } catch (RocksDBException | StoreException e) {
            LOG.warn("could not give space back: {}", e.getMessage());
        } finally {
            busy.set(false);
        }
    }

    /**
     * Moves one file with range deletions one level down, towards the trimmed records. By itself
     * RocksDB does that only after further writes or for very large ranges.
     */
    private void compactTrimmedLogs() throws RocksDBException {
        ColumnFamilyHandle logs = database.column(Store.Kind.LOG);
        Map<String, TableProperties> tables = database.rocks().getPropertiesOfAllTables(logs);
        List<LevelMetaData> levels = database.rocks().getColumnFamilyMetaData(logs).levels();
        int target = levels.size() - 1;
        // Deepest first, so that a steady flow of new trims cannot starve the older ones.
        for (LevelMetaData level : levels.subList(0, target).reversed()) {
            List<String> input =
                    level.files().stream()
                            .map(file -> file.path() + file.fileName())
                            .filter(
                                    file ->
                                            tables.containsKey(file)
                                                    && tables.get(file).getNumRangeDeletions() > 0)
                            .limit(1)
                            .toList();
            if (!input.isEmpty()) {
                compact(logs, input, target);
                return;
            }
            target = level.files().isEmpty() ? target : level.level();
        }
    }

    private void compact(ColumnFamilyHandle column, List<String> files, int toLevel)
            throws RocksDBException {
        try (CompactionOptions options =
                new CompactionOptions()
                        .setCompression(CompressionType.LZ4_COMPRESSION)
                        .setOutputFileSizeLimit(OUTPUT_FILE_BYTES)) {
            database.rocks().compactFiles(options, column, files, toLevel, 0, null);
        }
    }
}
