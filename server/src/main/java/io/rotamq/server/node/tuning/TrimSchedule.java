package io.rotamq.server.node.tuning;

import java.time.Duration;

/**
 * Decides when to shrink the heap: once the broker has allocated little for a while, if the heap
 * has grown since the last trim or that is long ago. Not thread-safe.
 */
final class TrimSchedule {
    /** The time between calls of {@link #isDue}. */
    static final Duration PERIOD = Duration.ofSeconds(5);

    /** Up to 20 MiB a second, a small young generation needs few collections. */
    private static final long QUIET_BYTES = PERIOD.toSeconds() * (20 << 20);

    /** A shorter lull must not cost the next burst its heap. */
    private static final int QUIET_PERIODS = 4;

    /** Less growth or allocation than this leaves too little to return. */
    private static final long WORTHWHILE_BYTES = 16 << 20;

    /** Objects die without the heap growing, as when a backlog drains slowly. */
    private static final long REPEAT_PERIODS = Duration.ofMinutes(10).dividedBy(PERIOD);

    /** Trims take at most one part in this many of the time, however large the heap. */
    private static final int COST_DIVISOR = 50;

    private long allocated;
    private int quietPeriods;
    private long allocatedAtTrim;
    private long committedAtTrim;
    private long periodsSinceTrim;
    private long periodsToWait;

    /** Takes the bytes allocated since the start and the heap's committed size. */
    boolean isDue(long allocatedBytes, long committedBytes) {
        quietPeriods = allocatedBytes - allocated <= QUIET_BYTES ? quietPeriods + 1 : 0;
        allocated = allocatedBytes;
        periodsSinceTrim++;
        return quietPeriods >= QUIET_PERIODS
                && periodsSinceTrim >= periodsToWait
                && allocated - allocatedAtTrim >= WORTHWHILE_BYTES
                && (committedBytes - committedAtTrim >= WORTHWHILE_BYTES
                        || periodsSinceTrim >= REPEAT_PERIODS);
    }

    /** Records the size after a trim, and how long that took. */
    void trimmed(long committedBytes, long nanos) {
        allocatedAtTrim = allocated;
        committedAtTrim = committedBytes;
        quietPeriods = 0;
        periodsSinceTrim = 0;
        periodsToWait = COST_DIVISOR * nanos / PERIOD.toNanos();
    }
}
