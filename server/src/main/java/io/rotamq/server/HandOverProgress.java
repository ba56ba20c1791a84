package io.rotamq.server;

import java.time.Duration;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs the progress of a stopping node's hand-over once a second, and decides when to give up.
 * Owned by the stopping thread.
 */
final class HandOverProgress {
    private static final Logger LOG = LoggerFactory.getLogger(HandOverProgress.class);
    private static final long SECOND = Duration.ofSeconds(1).toNanos();

    /** Leaves time to close the store within a service manager's one-minute stop timeout. */
    private static final long MAX_DURATION = 45 * SECOND;

    private final Duration stallTimeout;
    private int minSessions = Integer.MAX_VALUE;
    private final LongSupplier nanos;
    private final long start;
    private long minBytes = Long.MAX_VALUE;
    private long lastProgress;
    private long lastLogged;

    /**
     * @param stallTimeout how long the hand-over may make no progress
     */
    HandOverProgress(Duration stallTimeout, LongSupplier nanos) {
        this.stallTimeout = stallTimeout;
        this.nanos = nanos;
        start = nanos.getAsLong();
        lastLogged = start;
    }

    /**
     * Whether the remaining sessions or bytes have decreased within the stall timeout.
     *
     * @param left bytes of sessions and messages that are still here
     */
    boolean shouldContinue(int sessions, long left) {
        long now = nanos.getAsLong();
        if (sessions < minSessions || left < minBytes) {
            minSessions = Math.min(minSessions, sessions);
            minBytes = left;
            lastProgress = now;
        }
        if (now - lastProgress > stallTimeout.toNanos() || now - start > MAX_DURATION) {
            LOG.warn(
                    "not all went to other nodes in {} s: of {} sessions and {} bytes, what is"
                            + " durable stays in the store and the rest is lost",
                    (now - start) / SECOND,
                    sessions,
                    left);
            return false;
        }
        if (now - lastLogged >= SECOND) {
            lastLogged = now;
            LOG.info(
                    "handing over: {} sessions and {} bytes left after {} s",
                    sessions,
                    left,
                    (now - start) / SECOND);
        }
        return true;
    }
}
