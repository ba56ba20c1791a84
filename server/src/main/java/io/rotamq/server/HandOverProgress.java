package io.rotamq.server;

import java.time.Duration;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Says once a second how far a node that stops is with handing over, and whether to wait for more.
 * Used by the thread that stops it.
 */
final class HandOverProgress {
    private static final Logger LOG = LoggerFactory.getLogger(HandOverProgress.class);
    private static final long SECOND = Duration.ofSeconds(1).toNanos();

    /** A stop may take a minute, and the store has to be closed in it. */
    private static final long LONGEST = 45 * SECOND;

    private final Duration patience;
    private int fewest = Integer.MAX_VALUE;
    private final LongSupplier nanos;
    private final long begun;
    private long least = Long.MAX_VALUE;
    private long advanced;
    private long told;

    /**
     * @param patience how long nothing may go
     */
    HandOverProgress(Duration patience, LongSupplier nanos) {
        this.patience = patience;
        this.nanos = nanos;
        begun = nanos.getAsLong();
        told = begun;
    }

    /**
     * Whether fewer sessions or bytes have been left, lately.
     *
     * @param left bytes of sessions and messages that are still here
     */
    boolean goesOn(int sessions, long left) {
        long now = nanos.getAsLong();
        if (sessions < fewest || left < least) {
            fewest = Math.min(fewest, sessions);
            least = left;
            advanced = now;
        }
        if (now - advanced > patience.toNanos() || now - begun > LONGEST) {
            LOG.warn(
                    "not all went to other nodes in {} s: of {} sessions and {} bytes, what is"
                            + " durable stays in the store and the rest is lost",
                    (now - begun) / SECOND,
                    sessions,
                    left);
            return false;
        }
        if (now - told >= SECOND) {
            told = now;
            LOG.info(
                    "handing over: {} sessions and {} bytes left after {} s",
                    sessions,
                    left,
                    (now - begun) / SECOND);
        }
        return true;
    }
}
