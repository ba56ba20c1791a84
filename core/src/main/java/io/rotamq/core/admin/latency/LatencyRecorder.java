package io.rotamq.core.admin.latency;

import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * One shard's histograms. Intervals are taken from the shard's latest clock reading, so measuring
 * costs no reading per message. Written by the shard, read by any thread.
 */
@SuppressWarnings("EnumOrdinal") // indexes an array that is never stored
public final class LatencyRecorder {
    /** The buckets of one latency, then its sum. */
    private static final int STRIDE = Histogram.BUCKETS + 1;

    private final AtomicLongArray cells = new AtomicLongArray(Latency.values().length * STRIDE);
    private long now;

    /** Notes a clock reading and returns it. */
    public long observe(long millis) {
        now = millis;
        return millis;
    }

    /** The latest clock reading. */
    public long now() {
        return now;
    }

    /** A negative interval counts as 0: it began at another shard's newer reading. */
    public void record(Latency latency, long millis) {
        int base = latency.ordinal() * STRIDE;
        add(base + Histogram.bucketOf(millis), 1);
        if (millis > 0) {
            add(base + Histogram.BUCKETS, millis);
        }
    }

    private void add(int cell, long n) {
        cells.setOpaque(cell, cells.getPlain(cell) + n);
    }

    /** The sum over several shards. */
    public static Histogram total(Latency latency, List<LatencyRecorder> shards) {
        long[] sums = new long[STRIDE];
        for (LatencyRecorder shard : shards) {
            for (int i = 0; i < STRIDE; i++) {
                sums[i] += shard.cells.getOpaque(latency.ordinal() * STRIDE + i);
            }
        }
        return new Histogram(Arrays.copyOf(sums, Histogram.BUCKETS), sums[Histogram.BUCKETS]);
    }
}
