package io.rotamq.storage;

import io.rotamq.core.port.Store.Kind;
import io.rotamq.core.port.StoreException;
import io.rotamq.storage.integrity.CommitWatermark;
import io.rotamq.storage.integrity.ManifestCheck;
import io.rotamq.storage.integrity.RecyclableHeaders;
import io.rotamq.storage.integrity.SyncTimer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.rocksdb.Checkpoint;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.FlushOptions;
import org.rocksdb.NativeLibraryLoader;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An open RocksDB with one column family for each kind of entry. Any thread may use it until {@link
 * #close}; {@link CloseGuard} keeps that and {@link #reopen} from running concurrently with other
 * calls.
 */
final class Database implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Database.class);

    private final StoreDirectory storeDirectory;
    private final RocksDbOptions options;
    private final Path storePath;
    private final Map<Kind, ColumnFamilyHandle> columns = new EnumMap<>(Kind.class);
    private final List<ColumnFamilyHandle> handles = new ArrayList<>();
    private final WriteOptions synced = new WriteOptions().setSync(true);
    private final WriteOptions unsynced = new WriteOptions();

    private final CommitWatermark watermark;
    private final boolean syncsCommits;
    private volatile DataLoss loss = DataLoss.NONE;

    /** Null while RocksDB is not open, as after a failed {@link #reopen}. */
    private volatile @Nullable RocksDB rocks;

    private volatile @Nullable SpaceReclaimer reclaimer;

    private Database(StorageSettings settings, StoreDirectory storeDirectory) throws IOException {
        this.watermark = new CommitWatermark(settings.directory());
        this.syncsCommits = settings.sync() == Sync.COMMIT;
        this.storeDirectory = storeDirectory;
        this.storePath = settings.directory();
        this.options = new RocksDbOptions(settings);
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
        Database database = new Database(settings, storeDirectory);
        try {
            database.recover();
            storeDirectory.markOpened();
            return database;
        } catch (RocksDBException e) {
            database.close();
            throw new StoreException(
                    "cannot open the store in %s, it is left as it is: %s"
                            .formatted(settings.directory(), e.getMessage()),
                    e);
        } catch (IOException | RuntimeException e) {
            // RocksDB would otherwise keep its lock, and refuse every later attempt of this
            // process.
            database.close();
            throw e;
        }
    }

    /** Opens RocksDB; returns the number of committed writes that are missing. */
    private long recover() throws IOException, RocksDBException {
        WalQuarantine quarantine = new WalQuarantine(storePath);
        try {
            rocks = openRocks(quarantine);
        } catch (RocksDBException e) {
            quarantine.discard();
            throw e;
        }
        Kind[] kinds = Kind.values();
        for (int i = 0; i < kinds.length; i++) {
            columns.put(kinds[i], handles.get(i + 1));
        }
        long lost = verifyRecovery(quarantine);
        SpaceReclaimer started = new SpaceReclaimer(this);
        reclaimer = started;
        started.start();
        return lost;
    }

    private RocksDB openRocks(WalQuarantine quarantine) throws IOException, RocksDBException {
        String path = directory().toString();
        options.database().setCreateIfMissing(storeDirectory.isNew());
        if (!storeDirectory.isNew()) {
            ManifestCheck.verify(directory());
            checkColumns(path);
        }
        quarantine.prepare();
        if (!storeDirectory.isNew()) {
            for (Path log : RecyclableHeaders.affectedLogs(directory())) {
                RecyclableHeaders.invalidate(log);
            }
        }
        return RocksDB.open(options.database(), path, descriptors(options), handles);
    }

    /** The watermark is lowered last, so that a crash in between cannot hide a loss. */
    private long verifyRecovery(WalQuarantine quarantine) throws IOException {
        long recovered = rocks().getLatestSequenceNumber();
        long lost = Math.max(0, watermark.read() - recovered);
        if (lost > 0) {
            quarantine.keep(lost);
        } else {
            quarantine.discard();
        }
        loss = new DataLoss(loss.writes() + lost, quarantine.kept());
        watermark.write(recovered);
        return lost;
    }

    /**
     * Recovers as after a crash, which is the only way to clear most of RocksDB's write errors. The
     * directory stays locked.
     *
     * @throws RocksDBException also if committed writes are missing
     */
    void reopen() throws RocksDBException {
        try {
            closeRocks();
        } catch (RocksDBException e) {
            LOG.debug("RocksDB repeats the error that stopped it", e);
        }
        try {
            long lost = recover();
            if (lost > 0) {
                throw new RocksDBException(lost + " committed writes are lost");
            }
        } catch (IOException e) {
            throw new RocksDBException(e.toString());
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

    /** Null while RocksDB is not open. */
    @Nullable SpaceReclaimer reclaimer() {
        return reclaimer;
    }

    /** Makes deleted entries be compacted sooner. */
    void diskNearlyFull() {
        SpaceReclaimer running = reclaimer;
        if (running != null) {
            running.diskNearlyFull();
        }
    }

    RocksDB rocks() {
        RocksDB open = rocks;
        if (open == null) {
            throw new StoreException("the store is waiting for its disk");
        }
        return open;
    }

    /** The store's own directory, which contains {@link #directory}. */
    Path storePath() {
        return storePath;
    }

    Path directory() {
        return storeDirectory.database();
    }

    private void writeAndSync(WriteBatch batch) throws RocksDBException {
        long began = SyncTimer.PROCESS.begin();
        try {
            rocks().write(synced, batch);
        } finally {
            SyncTimer.PROCESS.end(began);
        }
    }

    void write(WriteBatch batch, boolean sync) throws RocksDBException {
        if (sync) {
            writeAndSync(batch);
        } else {
            rocks().write(unsynced, batch);
        }
        if (sync || !syncsCommits) {
            watermark.write(rocks().getLatestSequenceNumber());
        }
    }

    /** A numeric RocksDB property of a kind's column family. */
    long property(Kind kind, String name) throws RocksDBException {
        return rocks().getLongProperty(column(kind), name);
    }

    /**
     * Writes nothing, and does not wait for the disk.
     *
     * @throws RocksDBException if an earlier error, as of a flush, has stopped all writes
     */
    void checkWritable() throws RocksDBException {
        try (WriteOptions unlogged = new WriteOptions().setDisableWAL(true).setNoSlowdown(true);
                WriteBatch empty = new WriteBatch()) {
            rocks().write(unlogged, empty);
        } catch (RocksDBException e) {
            // Incomplete means that writes are only delayed.
            if (e.getStatus() == null || e.getStatus().getCode() != Status.Code.Incomplete) {
                throw e;
            }
        }
    }

    /** Bytes that flushes and compactions of a kind wrote since the start. */
    long written(Kind kind) throws RocksDBException {
        String gibibytes =
                rocks().getMapProperty(column(kind), "rocksdb.cfstats")
                        .getOrDefault("compaction.Sum.WriteGB", "0");
        return (long) (Double.parseDouble(gibibytes) * (1L << 30));
    }

    /** Flushes all memtables, so that RocksDB can delete its WAL files. */
    void flush() throws RocksDBException {
        try (FlushOptions options = new FlushOptions().setWaitForFlush(true)) {
            rocks().flush(options, List.copyOf(columns.values()));
        }
    }

    /** Creates a RocksDB checkpoint, with hard links if it is on the same file system. */
    void checkpoint(Path target) throws RocksDBException {
        try (Checkpoint checkpoint = Checkpoint.create(rocks())) {
            checkpoint.createCheckpoint(target.toString());
        }
    }

    /** Flushes first, so that the next start has no write-ahead log to replay. */
    @Override
    public void close() {
        stopReclaimer();
        try {
            if (rocks != null) {
                flush();
            }
        } catch (RocksDBException e) {
            LOG.warn(
                    "cannot flush; committed writes stay in the write-ahead log: {}",
                    e.getMessage());
        }
        try {
            closeRocks();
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

    private void stopReclaimer() {
        SpaceReclaimer running = reclaimer;
        reclaimer = null;
        if (running != null) {
            running.close();
        }
    }

    private void closeRocks() throws RocksDBException {
        stopReclaimer();
        RocksDB open = rocks;
        rocks = null;
        handles.forEach(ColumnFamilyHandle::close);
        handles.clear();
        if (open != null) {
            open.closeE();
        }
    }
}
