package io.rotamq.storage;

import io.rotamq.core.port.Batch;
import io.rotamq.core.port.Store;
import io.rotamq.core.port.StoreException;
import io.rotamq.storage.integrity.WriteGate;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;

/**
 * The store and its logs on RocksDB, with one writer thread ({@link GroupCommit}) and one reader
 * thread ({@link StoreReader}). Thread-safe. Callbacks must not close it.
 */
public final class RocksDbStore implements Store, AutoCloseable {
    private final StorageSettings settings;
    private final Database database;
    private final CloseGuard guard = new CloseGuard();
    private final WriteGate gate = new WriteGate();
    private final StoreHealth health;
    private final BatchWriter writer;
    private final GroupCommit commits;
    private final StoreReader storeReader;

    /** Null if this store writes its database itself, and so owns it. */
    private final @Nullable Replicator replicator;

    private final Map<String, RocksDbLog> logs = new ConcurrentHashMap<>();

    private RocksDbStore(
            StorageSettings settings,
            Database database,
            FreeSpace space,
            BatchWriter.Sink sink,
            @Nullable Replicator replicator) {
        this.replicator = replicator;
        this.settings = settings;
        this.database = database;
        this.health = new StoreHealth(space, settings.reserve(), this::nodesNearlyFull);
        this.writer =
                new BatchWriter(
                        database.columns(),
                        replicator == null ? gated(sink) : sink,
                        settings.sync());
        this.commits =
                new GroupCommit(
                        writer,
                        health,
                        database,
                        replicator == null
                                ? new DiskRecovery(database, guard, writer, health)
                                : null,
                        settings.queueLimit(),
                        new CommitPacer(replicator != null));
        this.storeReader =
                new StoreReader(
                        database, guard, replicator == null ? () -> {} : replicator::readFailed);
    }

    private BatchWriter.Sink gated(BatchWriter.Sink sink) {
        return (part, sync) -> {
            gate.pass(Long.MAX_VALUE);
            sink.write(part, sync);
        };
    }

    /**
     * Opens the store in a directory, or creates one in an empty directory.
     *
     * @throws StoreException if the directory has other content, is in use, is damaged or has a
     *     newer format; it is left unchanged
     */
    public static RocksDbStore open(StorageSettings settings) {
        return open(settings, null, UnaryOperator.identity());
    }

    /** For tests: replaces the measurement of free space and intercepts writes. */
    static RocksDbStore open(
            StorageSettings settings,
            @Nullable FreeSpace space,
            UnaryOperator<BatchWriter.Sink> interceptor) {
        Database database = Database.open(settings);
        try {
            FreeSpace disk = space == null ? FreeSpace.of(settings.directory()) : space;
            ReplicaDatabase.detach(settings.directory());
            RocksDbStore store =
                    new RocksDbStore(
                            settings, database, disk, interceptor.apply(database::write), null);
            store.commits.start();
            return store;
        } catch (IOException e) {
            database.close();
            throw new StoreException("cannot use " + settings.directory() + ": " + e, e);
        }
    }

    /** A store that reads a replica's database and commits through its group. */
    static RocksDbStore replicated(
            StorageSettings settings, Database database, Replicator replicator) {
        RocksDbStore store =
                new RocksDbStore(
                        settings,
                        database,
                        replicator::freeBytes,
                        (part, sync) -> replicator.commit(part.data()),
                        replicator);
        store.commits.start();
        return store;
    }

    @Override
    public void write(Batch batch, Commit commit) {
        batch.lend();
        commits.submit(WriteRequest.of(batch, commit));
    }

    @Override
    public void forEach(Kind kind, Visitor visitor, Progress progress) {
        storeReader.forEach(kind, visitor, progress);
    }

    @Override
    public void read(Kind kind, byte[] from, byte @Nullable [] to, int max, Reading reading) {
        storeReader.submit(
                () -> storeReader.range(kind, from, to, max == Integer.MAX_VALUE ? max : max + 1),
                new StoreReader.Callback<List<Entry>>() {
                    @Override
                    public void read(List<Entry> found) {
                        boolean more = found.size() > max;
                        reading.read(more ? found.subList(0, max) : found, more);
                    }

                    @Override
                    public void failed(Failure failure) {
                        reading.failed(failure);
                    }
                });
    }

    @Override
    public void get(Kind kind, List<byte[]> keys, Reading reading) {
        storeReader.submit(
                () -> storeReader.byKey(kind, keys),
                new StoreReader.Callback<List<Entry>>() {
                    @Override
                    public void read(List<Entry> found) {
                        reading.read(found, false);
                    }

                    @Override
                    public void failed(Failure failure) {
                        reading.failed(failure);
                    }
                });
    }

    @Override
    public State state() {
        State outage = replicator == null ? null : replicator.outage();
        return outage == null ? health.state() : outage;
    }

    /** As {@link #state}, but also unavailable while one commit takes longer than the limit. */
    public State state(Duration commitLimit) {
        State state = state();
        Duration busy = health.busyFor();
        return state instanceof State.Failed
                        || state instanceof State.Unavailable
                        || busy.compareTo(commitLimit) <= 0
                ? state
                : new State.Unavailable(
                        "the store has not finished a commit for " + busy.toSeconds() + " s");
    }

    /** Why reads have failed in the last seconds; empty if none has. */
    public String readProblem() {
        return storeReader.problem();
    }

    public long failedReads() {
        return storeReader.failures();
    }

    /** How often commits had to wait for disk space, inodes or file descriptors. */
    public long outages() {
        return health.outages();
    }

    /**
     * Runs an action once the store has failed and a new one on its directory would work. The
     * action may run on the storage thread, and must not block.
     */
    public void onRestartable(Runnable action) {
        health.onRestartable(action);
    }

    @Override
    public long spareBytes() {
        return health.spareBytes();
    }

    /** See {@link Replicator#nodesNearlyFull}; empty for an unreplicated store. */
    public String nodesNearlyFull() {
        return replicator == null ? "" : replicator.nodesNearlyFull();
    }

    @Override
    public long queuedBytes() {
        return commits.queuedBytes();
    }

    @Override
    public boolean isCollecting() {
        return replicator != null && queuedBytes() < CommitPacer.FULL_BYTES;
    }

    @Override
    public long queueLimit() {
        return settings.queueLimit();
    }

    /**
     * The log of this name, always the same instance. Its appends share group commits with all
     * other writes.
     */
    public RocksDbLog log(String name) {
        return logs.computeIfAbsent(name, n -> RocksDbLog.open(n, commits, storeReader, guard));
    }

    /** Cheap size estimates for each kind. */
    public List<KindSize> sizes() {
        try {
            return guard.run(this::measure);
        } catch (RocksDBException e) {
            throw new StoreException("cannot measure the store: " + e.getMessage(), e);
        }
    }

    private List<KindSize> measure() throws RocksDBException {
        List<KindSize> sizes = new ArrayList<>();
        for (Kind kind : Kind.values()) {
            sizes.add(
                    new KindSize(
                            kind,
                            database.property(kind, "rocksdb.estimate-num-keys"),
                            database.property(kind, "rocksdb.total-sst-files-size"),
                            database.property(kind, "rocksdb.cur-size-all-mem-tables"),
                            database.written(kind)));
        }
        return sizes;
    }

    /** For tests, which do not wait for its timer. */
    SpaceReclaimer reclaimer() {
        return Objects.requireNonNull(database.reclaimer());
    }

    /** Committed writes that were found missing when the store was opened. */
    public DataLoss loss() {
        return database.loss();
    }

    /** The counters of the storage thread. */
    public Activity activity() {
        return commits.activity();
    }

    /**
     * Backs up the committed state while the store stays in use. On the same file system this only
     * creates hard links.
     *
     * @param target must not exist or must be an empty directory
     */
    public void backup(Path target) {
        backup(target, () -> {});
    }

    /** Like {@link #backup(Path)}; the backup becomes valid only after {@code addParts} has run. */
    public void backup(Path target, Runnable addParts) {
        Backup.create(database, guard, target, addParts);
    }

    /** Writes the buffers to table files, so that a backup that follows has little to write. */
    public void flush() {
        try {
            guard.run(() -> {
                database.flush();
                return true;
            });
        } catch (RocksDBException e) {
            throw new StoreException("cannot flush the store: " + e.getMessage(), e);
        }
    }

    /** Pauses the commits of an unreplicated store, which have no positions. */
    public WriteGate gate() {
        return gate;
    }

    /** Completes the queued writes and reads, then closes. Idempotent. */
    @Override
    public void close() {
        if (replicator != null) {
            replicator.closing();
        }
        commits.close();
        storeReader.close();
        guard.close(() -> {
            writer.close();
            if (replicator == null) {
                database.close();
            }
        });
    }
}
