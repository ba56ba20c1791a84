package io.rotamq.storage;

import java.time.Duration;

/**
 * Decides how long queued writes wait for others to share their commit. A replicated commit costs
 * CPU on every replica, almost regardless of its size. Times are of {@link System#nanoTime}. Not
 * thread-safe.
 *
 * <p>A pause trades latency for CPU, so it is only as long as the machine is busy. Pauses begin
 * when clients share a commit, and go on while they gather more writes. Clients that send each
 * message when the last is acknowledged all write early in a pause, so it would only slow them.
 */
final class CommitPacer {

    /** The longest pause between two commits. */
    static final long MAX_PAUSE = Duration.ofMillis(10).toNanos();

    /** Under heavy load a long pause would hold back publishers whose windows are full. */
    static final long MAX_PAUSE_AFTER_FULL = Duration.ofMillis(4).toNanos();

    /** How long after a client's write the deferrable writes wait for the next one. */
    static final long MAX_DEFERRAL = Duration.ofMillis(50).toNanos();

    /** The cursors of a stream's partitions are saved within this time of each other. */
    static final long MIN_DEFERRAL = Duration.ofMillis(2).toNanos();

    /** A group of this size is worth a commit of its own. */
    static final long FULL_BYTES = 16 << 10;

    /** So is a group with this many waiters. */
    static final int FULL_WAITERS = 24;

    /** Pauses stop after this many in a row that gathered nothing. */
    static final int MAX_USELESS_PAUSES = 6;

    /** They are tried again after this many shared commits. */
    static final int RETRY_COMMITS = 64;

    /** The pause as a multiple of the commit's duration, which rises as the machine gets busy. */
    private static final int PAUSE_FACTOR = 4;

    /** Up to this share of busy processors there is no pause. */
    static final double LOW_LOAD = 0.3;

    /** From this share on, a pause has its whole length. */
    static final double HIGH_LOAD = 0.9;

    private final boolean enabled;
    private long endedAt = System.nanoTime();
    private long deferredUntil = endedAt;
    private long pause;
    private int pausesLeft;
    private int commitsUntilRetry;

    private Group queued = new Group();
    private Group committing = new Group();

    private static final class Group {
        int writes;
        long bytes;
        int waiters;
        boolean urgent;

        /** Whether a waiter came in the second half of the pause. */
        boolean joinedLate;

        boolean isFull() {
            return bytes >= FULL_BYTES || waiters >= FULL_WAITERS;
        }
    }

    CommitPacer(boolean enabled) {
        this.enabled = enabled;
    }

    boolean isEnabled() {
        return enabled;
    }

    /** Notes a queued write; returns whether it makes the queue due earlier. */
    boolean add(long bytes, int waiters, boolean deferrable, long now) {
        if (queued.writes++ == 0 && deferredUntil - now < MIN_DEFERRAL) {
            deferredUntil = now + MIN_DEFERRAL;
        }
        long before = delay(now);
        queued.bytes += bytes;
        queued.waiters += waiters;
        queued.urgent |= !deferrable;
        long elapsed = now - endedAt;
        queued.joinedLate |= waiters > 0 && elapsed > pause / 2 && elapsed <= pause;
        return delay(now) < before;
    }

    /** The nanoseconds until the queued writes are due; 0 if they are. */
    long delay(long now) {
        return !enabled || queued.isFull()
                ? 0
                : Math.max(0, (queued.urgent ? endedAt + pause : deferredUntil) - now);
    }

    /** The queued writes are being committed. */
    void begin() {
        committing = queued;
        queued = new Group();
    }

    /**
     * Their commit has ended.
     *
     * @param load the share of the machine's processors that is busy
     */
    void end(long startedAt, long now, double load) {
        endedAt = now;
        if (committing.waiters > 0) {
            deferredUntil = now + MAX_DEFERRAL;
            adapt(committing.waiters > 1);
        }
        long limit = committing.isFull() ? MAX_PAUSE_AFTER_FULL : MAX_PAUSE;
        long whole = pausesLeft > 0 ? Math.min(limit, PAUSE_FACTOR * (now - startedAt)) : 0;
        pause = Math.round(whole * Math.clamp((load - LOW_LOAD) / (HIGH_LOAD - LOW_LOAD), 0, 1));
    }

    private void adapt(boolean shared) {
        if (pausesLeft == 0) {
            if (shared && --commitsUntilRetry <= 0) {
                pausesLeft = MAX_USELESS_PAUSES;
            }
        } else if (shared && committing.joinedLate) {
            pausesLeft = MAX_USELESS_PAUSES;
        } else if (--pausesLeft == 0) {
            commitsUntilRetry = RETRY_COMMITS;
        }
    }
}
