package io.rotamq.core.stream.move;

/**
 * Tells whether a leader holds a stream's publishers up: for half a minute, many records nearly
 * always awaited their commit. Owned by the stream's shard.
 */
public final class LeaderLoad {
    public static final long WINDOW_MILLIS = 30_000;

    private static final int MANY_RECORDS = 256;
    private static final int BUSY_PERCENT = 80;

    private long windowEnd;
    private int samples;
    private int busySamples;

    /** Takes a sample; true at the end of a window in which the leader was busy. */
    public boolean sample(long now, int uncommitted) {
        if (samples++ == 0) {
            windowEnd = now + WINDOW_MILLIS;
        }
        busySamples += uncommitted >= MANY_RECORDS ? 1 : 0;
        if (now < windowEnd) {
            return false;
        }
        boolean busy = 100L * busySamples >= (long) BUSY_PERCENT * samples;
        samples = 0;
        busySamples = 0;
        return busy;
    }
}
