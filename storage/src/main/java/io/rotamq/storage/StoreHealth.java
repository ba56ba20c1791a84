package io.rotamq.storage;

import io.rotamq.core.port.Store.Failure;
import io.rotamq.core.port.Store.State;
import io.rotamq.core.port.StoreException;
import java.io.IOException;
import java.time.Duration;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether the store accepts writes, from periodic checks of free disk space and from write
 * failures. Updated by the storage thread; any thread may read the state.
 */
final class StoreHealth {
    /**
     * A check costs a system call. The reserve must exceed what can be written between two checks.
     */
    static final Duration CHECK_INTERVAL = Duration.ofMillis(100);

    private static final Logger LOG = LoggerFactory.getLogger(StoreHealth.class);
    private static final State ACCEPTING = new State.Accepting();

    private final FreeSpace space;
    private final long reserve;
    private final Supplier<String> nodesNearlyFull;
    private volatile State state = ACCEPTING;
    private volatile long spareBytes = Long.MAX_VALUE;
    private @Nullable Failure fatal;
    private long lastCheck;

    /** A write failed for lack of disk space, and none has succeeded since. */
    private boolean full;

    StoreHealth(FreeSpace space, long reserve, Supplier<String> nodesNearlyFull) {
        this.nodesNearlyFull = nodesNearlyFull;
        this.space = space;
        this.reserve = reserve;
        checkDisk();
    }

    State state() {
        return state;
    }

    long spareBytes() {
        return spareBytes;
    }

    boolean isNearlyFull() {
        return state instanceof State.NearlyFull;
    }

    /** Why a request must be refused; null if it may be written. */
    @Nullable Failure refusal(WriteRequest request) {
        if (fatal != null) {
            return fatal;
        }
        if (state instanceof State.NearlyFull(long free, long reserved)
                && !request.batch().isTakenWhenNearlyFull()) {
            return new Failure(Failure.Cause.NEARLY_FULL, describe(free, reserved));
        }
        return null;
    }

    /**
     * Checks free space if a check is due. Returns true if a full disk has space again, which a
     * probe write must confirm.
     */
    boolean checkDiskIfDue() {
        if (System.nanoTime() - lastCheck < CHECK_INTERVAL.toNanos()) {
            return false;
        }
        return checkDisk();
    }

    private boolean checkDisk() {
        lastCheck = System.nanoTime();
        if (fatal != null) {
            return false;
        }
        try {
            return update(space.bytes());
        } catch (IOException e) {
            LOG.warn("cannot measure the free disk space", e);
            return false;
        }
    }

    /** Writes resume only 10% above the reserve, so that the state does not flap. */
    private boolean update(long free) {
        spareBytes = free - reserve;
        if (free < reserve) {
            if (!isNearlyFull()) {
                LOG.warn("the disk is nearly full: {}", describe(free, reserve));
            }
            state = new State.NearlyFull(free, reserve);
            return false;
        }
        if (isNearlyFull() && free >= reserve + reserve / 10) {
            if (full) {
                return true;
            }
            LOG.info("the disk has space again: {} bytes are free", free);
            state = ACCEPTING;
        }
        return false;
    }

    /** The probe write succeeded. */
    void probeSucceeded() {
        full = false;
        checkDisk();
    }

    /** Records a failed write; returns the failure to report to its requests. */
    Failure failed(Throwable e) {
        String message = "storage failed: " + e.getMessage();
        if (isNoSpace(e)) {
            // RocksDB resumes by itself when there is space; until then each write fails like this.
            if (!full) {
                LOG.error("the disk is full: {}", e.getMessage());
            }
            full = true;
            state = new State.NearlyFull(0, reserve);
        } else if (e instanceof StoreException) {
            // A replicated store lost its writer's role, which is routine.
            stop(new Failure(Failure.Cause.CLOSED, message));
        } else {
            LOG.error("storage failed; all writes are refused until the broker restarts", e);
            stop(new Failure(Failure.Cause.CLOSED, message));
        }
        return new Failure(Failure.Cause.UNKNOWN, message);
    }

    private static boolean isNoSpace(Throwable e) {
        return e instanceof RocksDBException failure
                && failure.getStatus() != null
                && failure.getStatus().getSubCode() == Status.SubCode.NoSpace;
    }

    /** Refuses all further writes. */
    void closed() {
        if (fatal == null) {
            stop(new Failure(Failure.Cause.CLOSED, "the store is closed"));
        }
    }

    private void stop(Failure failure) {
        fatal = failure;
        state = new State.Failed(failure.message());
    }

    private String describe(long free, long reserved) {
        String nodes = nodesNearlyFull.get();
        if (!nodes.isEmpty()) {
            return "the disk of "
                    + nodes
                    + ", which holds a replica of this store, has less than storage.reserve left";
        }
        return free + " bytes are free, " + reserved + " are kept in reserve";
    }
}
