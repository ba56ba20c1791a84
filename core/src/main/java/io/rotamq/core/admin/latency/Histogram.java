package io.rotamq.core.admin.latency;

import java.util.Arrays;

/**
 * A snapshot of one latency.
 *
 * @param counts per bucket, not cumulative; the last bucket has no upper bound
 */
public record Histogram(long[] counts, long sumMillis) {
    public static final int BUCKETS = 18;

    /** Inclusive. */
    public static long upperBoundMillis(int bucket) {
        return 1L << bucket;
    }

    static int bucketOf(long millis) {
        return millis <= 1
                ? 0
                : Math.min(BUCKETS - 1, Long.SIZE - Long.numberOfLeadingZeros(millis - 1));
    }

    public long count() {
        return Arrays.stream(counts).sum();
    }
}
