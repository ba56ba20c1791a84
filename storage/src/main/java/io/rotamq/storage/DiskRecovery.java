package io.rotamq.storage;

import io.rotamq.storage.integrity.DiskProbe;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings an unreplicated store back after a failed write. Runs on the storage thread.
 *
 * <p>A {@linkplain DiskProbe#isShortage shortage} fails no commit: the group waits, and is written
 * again once the database reopens, so what the store's users hold in memory stays true. After any
 * other error the store has failed, and its users must recover from the disk; they are told when
 * that would work.
 */
final class DiskRecovery {
    private static final Logger LOG = LoggerFactory.getLogger(DiskRecovery.class);
    private static final long INTERVAL = Duration.ofSeconds(1).toNanos();

    /**
     * A reopen replays the write-ahead log, so the pause after a failed one grows with its cost.
     */
    private static final int PAUSE_FACTOR = 4;

    private final Database database;
    private final CloseGuard guard;
    private final BatchWriter writer;
    private final StoreHealth health;
    private long dueAt = System.nanoTime();

    DiskRecovery(Database database, CloseGuard guard, BatchWriter writer, StoreHealth health) {
        this.database = database;
        this.guard = guard;
        this.writer = writer;
        this.health = health;
    }

    /**
     * Returns once a group whose write has failed is committed.
     *
     * @throws RocksDBException if the cause is no shortage, or the caller cannot wait any longer
     */
    void retry(List<WriteRequest> group, RocksDBException failure, BooleanSupplier cannotWait)
            throws RocksDBException {
        RocksDBException latest = failure;
        while (DiskProbe.isShortage(latest) && !cannotWait.getAsBoolean()) {
            health.waiting(String.valueOf(latest.getMessage()));
            try {
                if (isDue() && tryRewrite(group)) {
                    health.resumed();
                    return;
                }
            } catch (RocksDBException e) {
                latest = e;
            }
            LockSupport.parkNanos(StoreHealth.CHECK_INTERVAL.toNanos());
        }
        throw latest;
    }

    /** Between commits: finds a failure that no write has met yet, or the end of its cause. */
    void checkIfDue(BooleanSupplier cannotWait) {
        if (!isDue()) {
            return;
        }
        dueAt = System.nanoTime() + INTERVAL;
        if (health.hasFailed()) {
            checkFailedStore();
            return;
        }
        try {
            probe(cannotWait);
        } catch (RocksDBException e) {
            health.failed(e);
        }
    }

    private void probe(BooleanSupplier cannotWait) throws RocksDBException {
        try {
            database.checkWritable();
            if (!Files.isWritable(database.directory())) {
                writer.rewrite(List.of());
            }
        } catch (RocksDBException e) {
            retry(List.of(), e, cannotWait);
        }
    }

    private void checkFailedStore() {
        try {
            if (health.awaitsRestart() && tryRewrite(List.of())) {
                health.restartWouldHelp();
            }
        } catch (RocksDBException e) {
            LOG.debug("the store cannot be opened again yet", e);
        }
    }

    /** The open database still serves reads, so it is kept until the disk takes writes. */
    private boolean tryRewrite(List<WriteRequest> group) throws RocksDBException {
        long start = System.nanoTime();
        try {
            if (!DiskProbe.isWritable(database.storePath())) {
                return false;
            }
            guard.reopen(database);
            writer.rewrite(group);
            return true;
        } finally {
            long end = System.nanoTime();
            dueAt = end + Math.max(INTERVAL, PAUSE_FACTOR * (end - start));
        }
    }

    private boolean isDue() {
        return System.nanoTime() - dueAt >= 0;
    }
}
