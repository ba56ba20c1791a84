package io.rotamq.storage;

import io.rotamq.core.port.Log;
import io.rotamq.core.port.Store.Failure;
import io.rotamq.core.port.Store.State;
import io.rotamq.core.port.StoreException;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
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
    private static final long IDLE = Long.MIN_VALUE;
    private static final int ALLOWANCE_DIVISOR = 16;

    private final FreeSpace space;
    private final long reserve;
    private final Supplier<String> nodesNearlyFull;
    private volatile State state = ACCEPTING;
    private volatile long spareBytes = Long.MAX_VALUE;
    private @Nullable Failure fatal;
    private long lastCheck;

    /** Since the disk became nearly full. */
    private long allowanceUsed;

    private final AtomicLong outages = new AtomicLong();

    /** When the storage thread began its present work; {@link #IDLE} if it has none. */
    private volatile long busySince = IDLE;

    /** Taken when it runs. */
    private final AtomicReference<@Nullable Runnable> restart = new AtomicReference<>();

    private volatile boolean restartable;

    StoreHealth(FreeSpace space, long reserve, Supplier<String> nodesNearlyFull) {
        this.nodesNearlyFull = nodesNearlyFull;
        this.space = space;
        this.reserve = reserve;
        checkDisk();
    }

    State state() {
        return state;
    }

    /** How long the storage thread has been at its present commit. */
    Duration busyFor() {
        long since = busySince;
        return Duration.ofNanos(since == IDLE ? 0 : System.nanoTime() - since);
    }

    void busy() {
        busySince = System.nanoTime();
    }

    void idle() {
        busySince = IDLE;
    }

    /** How often commits had to wait for the disk. */
    long outages() {
        return outages.get();
    }

    boolean hasFailed() {
        return fatal != null;
    }

    long spareBytes() {
        return spareBytes;
    }

    /** Space is short once less than half of the reserve is free beyond the reserve. */
    Log.Space space() {
        if (isNearlyFull()) {
            return Log.Space.NEARLY_FULL;
        }
        return spareBytes < reserve / 2 ? Log.Space.SHORT : Log.Space.AMPLE;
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
                && !request.batch().isTakenWhenNearlyFull()
                && !(request.freesSpace() && useReserve(request.bytes(), free))) {
            return new Failure(Failure.Cause.NEARLY_FULL, describe(free, reserved));
        }
        return null;
    }

    /**
     * Half of the reserve stays for compactions and bookkeeping. An allowance beyond that covers a
     * disk that something else has filled, and a replica whose free space is not known.
     */
    private boolean useReserve(long bytes, long free) {
        if (free >= reserve / 2) {
            return true;
        }
        boolean left = allowanceUsed < reserve / ALLOWANCE_DIVISOR;
        allowanceUsed += left ? bytes : 0;
        return left;
    }

    void checkDiskIfDue() {
        if (System.nanoTime() - lastCheck >= CHECK_INTERVAL.toNanos()) {
            checkDisk();
        }
    }

    private void checkDisk() {
        lastCheck = System.nanoTime();
        if (fatal != null) {
            return;
        }
        try {
            update(space.bytes());
        } catch (IOException e) {
            LOG.warn("cannot measure the free disk space", e);
        }
    }

    /** Writes resume only 10% above the reserve, so that the state does not flap. */
    private void update(long free) {
        spareBytes = free - reserve;
        if (free < reserve) {
            if (!isNearlyFull()) {
                LOG.warn("the disk is nearly full: {}", describe(free, reserve));
                allowanceUsed = 0;
            }
            state = new State.NearlyFull(free, reserve);
        } else if (!isNearlyFull()) {
            state = ACCEPTING;
        } else if (free >= reserve + reserve / 10) {
            LOG.info("the disk has space again: {} bytes are free", free);
            state = ACCEPTING;
        }
    }

    /** Commits wait until {@link #resumed}. */
    void waiting(String cause) {
        if (!(state instanceof State.Unavailable)) {
            LOG.error("cannot write to the disk; commits wait until that works again: {}", cause);
            outages.incrementAndGet();
        }
        state = new State.Unavailable("the store waits for its disk: " + cause);
    }

    void resumed() {
        LOG.info("the disk takes writes again");
        busy();
        checkDisk();
    }

    /** Records a failed write; returns the failure to report to its requests. */
    Failure failed(Throwable e) {
        String message = "storage failed: " + e.getMessage();
        // A StoreException means that a replicated store lost its writer's role, which is routine.
        if (!(e instanceof StoreException)) {
            LOG.error("storage failed; all writes are refused until the broker starts again", e);
        }
        stop(new Failure(Failure.Cause.CLOSED, message));
        return new Failure(Failure.Cause.UNKNOWN, message);
    }

    /** Any thread. */
    void onRestartable(Runnable action) {
        restart.set(action);
        if (restartable) {
            restartWouldHelp();
        }
    }

    boolean awaitsRestart() {
        return restart.get() != null;
    }

    /** The store has failed, and nothing suggests that a new one would. */
    void restartWouldHelp() {
        restartable = true;
        Runnable action = restart.getAndSet(null);
        if (action != null) {
            action.run();
        }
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
