package io.rotamq.storage;

import java.time.Duration;

/**
 * Decides how long queued writes wait for others to share their commit. A replicated commit costs
 * CPU on every replica, almost regardless of its size. Times are of {@link System#nanoTime}. Owned
 * by the storage thread.
 */
final class CommitPacer {
    /** The longest pause between two commits. */
    static final long MAX_PAUSE = Duration.ofMillis(6).toNanos();

    /** How long after a client's write the deferrable writes wait for the next one. */
    static final long MAX_DEFERRAL = Duration.ofMillis(50).toNanos();

    /** A group of this size is worth a commit of its own. */
    static final long FULL_BYTES = 16 << 10;

    /** The pause as a multiple of the commit's duration, which rises as the machine gets busy. */
    private static final int PAUSE_FACTOR = 2;

    private final boolean enabled;
    private long endedAt = System.nanoTime();
    private long deferredUntil = endedAt;
    private long pause;

    CommitPacer(boolean enabled) {
        this.enabled = enabled;
    }

    /**
     * Notes a commit. One with a single waiter causes no pause: that client may be alone, and send
     * each message only when the last is acknowledged.
     */
    void committed(int waiters, long startedAt, long now) {
        endedAt = now;
        if (waiters > 0) {
            deferredUntil = now + MAX_DEFERRAL;
        }
        pause = waiters > 1 ? Math.min(MAX_PAUSE, PAUSE_FACTOR * (now - startedAt)) : 0;
    }

    /** The nanoseconds until the queued writes are due; not positive if they are. */
    long delay(boolean urgent, long bytes, long now) {
        if (!enabled || bytes >= FULL_BYTES) {
            return 0;
        }
        return (urgent ? endedAt + pause : deferredUntil) - now;
    }
}
