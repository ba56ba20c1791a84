package io.rotamq.storage;

import io.rotamq.core.port.Store.Entry;
import io.rotamq.core.port.Store.Failure;
import io.rotamq.core.port.Store.Kind;
import io.rotamq.core.port.Store.Progress;
import io.rotamq.core.port.Store.Visitor;
import io.rotamq.core.port.StoreException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;
import org.rocksdb.Status;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the database. Full scans run on the caller's thread. Asynchronous reads run on a dedicated
 * thread, so that neither shards nor the storage thread wait for them.
 */
final class StoreReader {
    private static final Logger LOG = LoggerFactory.getLogger(StoreReader.class);

    /** Entries between two progress reports. */
    private static final int PROGRESS_INTERVAL = 1 << 14;

    private static final long READ_AHEAD = 2 << 20;

    /** Failed reads are repeated well within this time, so one that persists stays reported. */
    private static final long PROBLEM_NANOS = Duration.ofSeconds(10).toNanos();

    private record Problem(String message, long at) {}

    private final AtomicLong failures = new AtomicLong();
    private volatile @Nullable Problem latest;
    private final Database database;
    private final CloseGuard guard;
    private final Runnable onFailure;
    private final ThreadPoolExecutor thread =
            new ThreadPoolExecutor(
                    1,
                    1,
                    0,
                    TimeUnit.SECONDS,
                    new LinkedBlockingQueue<>(),
                    Thread.ofPlatform().name("rotamq-storage-read").daemon().factory());

    StoreReader(Database database, CloseGuard guard, Runnable onFailure) {
        this.onFailure = onFailure;
        this.database = database;
        this.guard = guard;
    }

    /** Receives the result of an asynchronous read. */
    interface Callback<T> {
        void read(T found);

        void failed(Failure failure);
    }

    /** Runs a read and its callback on the reader thread. */
    <T> void submit(CloseGuard.Operation<T> operation, Callback<T> callback) {
        try {
            thread.execute(() -> run(operation, callback));
        } catch (RejectedExecutionException e) {
            LOG.debug("read after the store was closed: {}", e.getMessage());
            callback.failed(new Failure(Failure.Cause.CLOSED, "the store is closed"));
        }
    }

    /** A failing callback must not affect later reads. */
    private <T> void run(CloseGuard.Operation<T> operation, Callback<T> callback) {
        T found;
        try {
            found = guard.run(operation);
        } catch (StoreException e) {
            callback.failed(new Failure(Failure.Cause.CLOSED, String.valueOf(e.getMessage())));
            return;
        } catch (RocksDBException | RuntimeException e) { // a malformed entry must be answered too
            callback.failed(failed(e));
            return;
        }
        try {
            callback.read(found);
        } catch (RuntimeException e) {
            LOG.error("the callback of a read failed", e);
        }
    }

    /** An I/O error may pass, so it gives the caller no reason to give the entries up. */
    private Failure failed(Exception e) {
        onFailure.run();
        if (problem().isEmpty()) {
            LOG.error("cannot read the store", e);
        }
        failures.incrementAndGet();
        latest = new Problem("cannot read the store: " + e.getMessage(), System.nanoTime());
        boolean mayPass =
                e instanceof RocksDBException error
                        && error.getStatus() != null
                        && error.getStatus().getCode() == Status.Code.IOError;
        return new Failure(
                mayPass ? Failure.Cause.CLOSED : Failure.Cause.UNKNOWN,
                "cannot read: " + e.getMessage());
    }

    /** Why reads have failed lately; empty if none has. */
    String problem() {
        Problem known = latest;
        return known == null || System.nanoTime() - known.at() > PROBLEM_NANOS
                ? ""
                : known.message();
    }

    long failures() {
        return failures.get();
    }

    void forEach(Kind kind, Visitor visitor, Progress progress) {
        try {
            guard.run(() -> {
                scan(kind, visitor, progress);
                return kind;
            });
        } catch (RocksDBException e) {
            onFailure.run();
            throw new StoreException(
                    "cannot read %s entries: %s".formatted(kind.label(), e.getMessage()), e);
        }
    }

    private void scan(Kind kind, Visitor visitor, Progress progress) throws RocksDBException {
        long estimate = database.property(kind, "rocksdb.estimate-num-keys");
        long seen = 0;
        try (ReadOptions options =
                        new ReadOptions().setFillCache(false).setReadaheadSize(READ_AHEAD);
                RocksIterator entries =
                        database.rocks().newIterator(database.column(kind), options)) {
            for (entries.seekToFirst(); entries.isValid(); entries.next()) {
                visitor.entry(entries.key(), entries.value());
                if (++seen % PROGRESS_INTERVAL == 0) {
                    progress.seen(kind, seen, Math.max(seen, estimate));
                }
            }
            entries.status();
        }
        progress.seen(kind, seen, seen);
    }

    /** Entries from {@code from} inclusive to {@code to} exclusive. Call within the guard. */
    List<Entry> range(Kind kind, byte[] from, byte @Nullable [] to, int max)
            throws RocksDBException {
        return range(kind, from, to, max, Integer.MAX_VALUE, _ -> 0);
    }

    /** The same, ending with the entry whose size makes the sum reach {@code maxBytes}. */
    List<Entry> range(
            Kind kind,
            byte[] from,
            byte @Nullable [] to,
            int max,
            int maxBytes,
            ToIntFunction<Entry> size)
            throws RocksDBException {
        List<Entry> found = new ArrayList<>();
        try (Slice end = to == null ? null : new Slice(to);
                ReadOptions options = upTo(end);
                RocksIterator entries =
                        database.rocks().newIterator(database.column(kind), options)) {
            long room = maxBytes;
            entries.seek(from);
            while (found.size() < max && entries.isValid()) {
                found.add(new Entry(entries.key(), entries.value()));
                room -= size.applyAsInt(found.getLast());
                if (room <= 0 || found.size() == max) {
                    break; // the next entry may lie behind many tombstones
                }
                entries.next();
            }
            entries.status();
        }
        return found;
    }

    private static ReadOptions upTo(@Nullable Slice end) {
        ReadOptions options = new ReadOptions();
        return end == null ? options : options.setIterateUpperBound(end);
    }

    /** The entries of those keys that exist. Call within the guard. */
    List<Entry> byKey(Kind kind, List<byte[]> keys) throws RocksDBException {
        ColumnFamilyHandle column = database.column(kind);
        List<Entry> found = new ArrayList<>(keys.size());
        for (byte[] key : keys) {
            // Not multiGet: its Java binding reports an error as a missing key.
            byte[] value = database.rocks().get(column, key);
            if (value != null) {
                found.add(new Entry(key, value));
            }
        }
        return found;
    }

    byte @Nullable [] get(Kind kind, byte[] key) throws RocksDBException {
        return database.rocks().get(database.column(kind), key);
    }

    /** Passes on the last entry between two keys, if there is one. */
    void last(Kind kind, byte[] from, byte[] before, Consumer<Entry> then) throws RocksDBException {
        try (ReadOptions options = new ReadOptions();
                RocksIterator entries =
                        database.rocks().newIterator(database.column(kind), options)) {
            entries.seekForPrev(before);
            entries.status();
            if (entries.isValid() && Arrays.compareUnsigned(entries.key(), from) >= 0) {
                then.accept(new Entry(entries.key(), entries.value()));
            }
        }
    }

    /** Completes the queued reads and refuses later ones. */
    void close() {
        thread.shutdown();
        boolean interrupted = false;
        while (!thread.isTerminated()) {
            try {
                thread.awaitTermination(1, TimeUnit.SECONDS);
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
