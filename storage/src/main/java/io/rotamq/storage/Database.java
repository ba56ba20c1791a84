package io.rotamq.storage;

import io.rotamq.core.port.Store.Kind;
import io.rotamq.core.port.StoreException;
import io.rotamq.storage.integrity.CommitWatermark;
import io.rotamq.storage.integrity.ManifestCheck;
import io.rotamq.storage.integrity.RecyclableHeaders;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.rocksdb.Checkpoint;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.FlushOptions;
import org.rocksdb.NativeLibraryLoader;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An open RocksDB with one column family for each kind of entry. Any thread may use it until {@link
 * #close}; {@link CloseGuard} keeps that from running concurrently with other calls.
 */
final class Database implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Database.class);

    private final StoreDirectory storeDirectory;
    private final RocksDbOptions options;
    private final RocksDB rocks;
    private final Map<Kind, ColumnFamilyHandle> columns = new EnumMap<>(Kind.class);
    private final List<ColumnFamilyHandle> handles;
    private final WriteOptions synced = new WriteOptions().setSync(true);
    private final WriteOptions unsynced = new WriteOptions();

    private final CommitWatermark watermark;
    private final boolean syncsCommits;
    private final SpaceReclaimer reclaimer = new SpaceReclaimer(this);
    private DataLoss loss = DataLoss.NONE;

    private Database(
            StorageSettings settings,
            StoreDirectory storeDirectory,
            RocksDbOptions options,
            RocksDB rocks,
            List<ColumnFamilyHandle> handles)
            throws IOException {
        this.watermark = new CommitWatermark(settings.directory());
        this.syncsCommits = settings.sync() == Sync.COMMIT;
        this.storeDirectory = storeDirectory;
        this.options = options;
        this.rocks = rocks;
        this.handles = handles;
        Kind[] kinds = Kind.values();
        for (int i = 0; i < kinds.length; i++) {
            columns.put(kinds[i], handles.get(i + 1));
        }
    }

    /** Opens or creates a store. */
    static Database open(StorageSettings settings) {
        try {
            StoreDirectory storeDirectory = StoreDirectory.acquire(settings.directory());
            try {
                return open(settings, storeDirectory);
            } catch (IOException | RuntimeException e) {
                storeDirectory.close();
                throw e;
            }
        } catch (IOException e) {
            throw new StoreException("cannot use " + settings.directory() + ": " + e, e);
        }
    }

    private static Database open(StorageSettings settings, StoreDirectory storeDirectory)
            throws IOException {
        loadLibrary(storeDirectory.library());
        RocksDbOptions options = new RocksDbOptions(settings);
        List<ColumnFamilyHandle> handles = new ArrayList<>();
        String path = storeDirectory.database().toString();
        options.database().setCreateIfMissing(storeDirectory.isNew());
        WalQuarantine quarantine = new WalQuarantine(settings.directory());
        try {
            if (!storeDirectory.isNew()) {
                ManifestCheck.verify(storeDirectory.database());
                checkColumns(path);
            }
            quarantine.prepare();
            if (!storeDirectory.isNew()) {
                for (Path log : RecyclableHeaders.affectedLogs(storeDirectory.database())) {
                    RecyclableHeaders.invalidate(log);
                }
            }
            RocksDB rocks = RocksDB.open(options.database(), path, descriptors(options), handles);
            storeDirectory.markOpened();
            Database database = new Database(settings, storeDirectory, options, rocks, handles);
            database.verifyRecovery(quarantine);
            database.reclaimer.start();
            return database;
        } catch (RocksDBException e) {
            options.close();
            quarantine.discard();
            throw new StoreException(
                    "cannot open the store in %s, it is left as it is: %s"
                            .formatted(settings.directory(), e.getMessage()),
                    e);
        }
    }

    /** The watermark is lowered last, so that a crash in between cannot hide a loss. */
    private void verifyRecovery(WalQuarantine quarantine) throws IOException {
        try {
            long recovered = rocks.getLatestSequenceNumber();
            long lost = Math.max(0, watermark.read() - recovered);
            if (lost > 0) {
                quarantine.keep(lost);
            } else {
                quarantine.discard();
            }
            loss = new DataLoss(lost, quarantine.kept());
            watermark.write(recovered);
        } catch (IOException e) {
            close();
            throw e;
        }
    }

    DataLoss loss() {
        return loss;
    }

    /**
     * Unpacks the native library into the store's directory. In the system's temporary directory,
     * each killed process would leave a copy behind.
     */
    private static void loadLibrary(Path directory) throws IOException {
        Files.createDirectories(directory);
        try {
            NativeLibraryLoader.getInstance().loadLibrary(directory.toString());
        } catch (UnsatisfiedLinkError e) {
            LOG.warn(
                    "{} cannot hold the native library, trying the temporary directory",
                    directory,
                    e);
        }
        RocksDB.loadLibrary();
    }

    /** Refuses the column families of a newer version, with a clearer message than RocksDB's. */
    private static void checkColumns(String path) throws RocksDBException {
        try (Options options = new Options()) {
            for (byte[] name : RocksDB.listColumnFamilies(options, path)) {
                String label = new String(name, StandardCharsets.UTF_8);
                if (!label.equals("default") && !isKnown(label)) {
                    throw new StoreException(
                            path
                                    + " has entries of a kind that this RotaMQ does not know: "
                                    + label);
                }
            }
        }
    }

    private static boolean isKnown(String label) {
        for (Kind kind : Kind.values()) {
            if (kind.label().equals(label)) {
                return true;
            }
        }
        return false;
    }

    /** RocksDB's own default column family comes first; only a replica uses it. */
    private static List<ColumnFamilyDescriptor> descriptors(RocksDbOptions options) {
        List<ColumnFamilyDescriptor> descriptors = new ArrayList<>();
        descriptors.add(
                new ColumnFamilyDescriptor(
                        RocksDB.DEFAULT_COLUMN_FAMILY, options.column(Kind.META)));
        for (Kind kind : Kind.values()) {

            descriptors.add(
                    new ColumnFamilyDescriptor(
                            kind.label().getBytes(StandardCharsets.UTF_8), options.column(kind)));
        }
        return descriptors;
    }

    Map<Kind, ColumnFamilyHandle> columns() {
        return columns;
    }

    ColumnFamilyHandle column(Kind kind) {
        ColumnFamilyHandle column = columns.get(kind);
        if (column == null) {
            throw new IllegalStateException("no column for " + kind);
        }
        return column;
    }

    SpaceReclaimer reclaimer() {
        return reclaimer;
    }

    RocksDB rocks() {
        return rocks;
    }

    Path directory() {
        return storeDirectory.database();
    }

    void write(WriteBatch batch, boolean sync) throws RocksDBException {
        rocks.write(sync ? synced : unsynced, batch);
        if (sync || !syncsCommits) {
            watermark.write(rocks.getLatestSequenceNumber());
        }
    }

    /** A numeric RocksDB property of a kind's column family. */
    long property(Kind kind, String name) throws RocksDBException {
        return rocks.getLongProperty(column(kind), name);
    }

    /** Bytes that flushes and compactions of a kind wrote since the start. */
    long written(Kind kind) throws RocksDBException {
        String gibibytes =
                rocks.getMapProperty(column(kind), "rocksdb.cfstats")
                        .getOrDefault("compaction.Sum.WriteGB", "0");
        return (long) (Double.parseDouble(gibibytes) * (1L << 30));
    }

    /** Flushes all memtables, so that RocksDB can delete its WAL files. */
    void flush() throws RocksDBException {
        try (FlushOptions options = new FlushOptions().setWaitForFlush(true)) {
            rocks.flush(options, List.copyOf(columns.values()));
        }
    }

    /** Creates a RocksDB checkpoint, with hard links if it is on the same file system. */
    void checkpoint(Path target) throws RocksDBException {
        try (Checkpoint checkpoint = Checkpoint.create(rocks)) {
            checkpoint.createCheckpoint(target.toString());
        }
    }

    /** Flushes first, so that the next start has no write-ahead log to replay. */
    @Override
    public void close() {
        reclaimer.close();
        try {
            flush();
        } catch (RocksDBException e) {
            LOG.warn(
                    "cannot flush; committed writes stay in the write-ahead log: {}",
                    e.getMessage());
        }
        handles.forEach(ColumnFamilyHandle::close);
        try {
            rocks.closeE();
        } catch (RocksDBException e) {
            LOG.error("the store was not closed cleanly; committed writes are safe", e);
        }
        synced.close();
        unsynced.close();
        options.close();
        try (storeDirectory) {
            watermark.close();
        } catch (IOException e) {
            LOG.warn("cannot release the lock of the store", e);
        }
    }
}
