package io.rotamq.core.client;

/**
 * Holds one period's amount of a rate, and may go into debt: what has been read is never refused,
 * and the reader then waits until the debt is paid. Not thread-safe. Internal.
 */
public final class TokenBucket {
    /** Timers are coarse; a smaller bucket would overflow during a wait, and lower the rate. */
    private static final long MIN_BURST_MILLIS = 250;

    private final double millisPerToken;
    private final long burstMillis;

    /** When the bucket is full again. */
    private double fullAt = Double.NEGATIVE_INFINITY;

    public TokenBucket(Rate rate) {
        this.millisPerToken = (double) rate.periodMillis() / rate.amount();
        this.burstMillis = Math.max(MIN_BURST_MILLIS, rate.periodMillis());
    }

    /** Takes tokens at a time in milliseconds, and returns how long to wait before taking more. */
    public long take(long tokens, long now) {
        fullAt = Math.max(fullAt, (double) now) + tokens * millisPerToken;
        return (long) Math.max(0, fullAt - now - burstMillis);
    }
}
