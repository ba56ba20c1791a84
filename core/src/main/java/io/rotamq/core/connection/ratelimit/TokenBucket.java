package io.rotamq.core.connection.ratelimit;

/**
 * Holds one period's amount of a rate, and may go into debt: what has been read is never refused,
 * and the reader then waits until the debt is paid. Not thread-safe.
 */
public final class TokenBucket {
    /** Timers are coarse; a smaller bucket would overflow during a wait, and lower the rate. */
    private static final long MIN_BURST_MILLIS = 250;

    private final double tokensPerMilli;
    private final double capacity;

    /** Negative while in debt. */
    private double available;

    private long refilledAt = Long.MIN_VALUE;

    public TokenBucket(Rate rate) {
        tokensPerMilli = (double) rate.amount() / rate.periodMillis();
        capacity = Math.max((double) rate.amount(), tokensPerMilli * MIN_BURST_MILLIS);
        available = capacity;
    }

    /** Takes tokens at a time in milliseconds, and returns how long to wait before taking more. */
    public long take(long tokens, long now) {
        // The packets of one read have one time, so all but the first only subtract.
        if (now > refilledAt) {
            available =
                    Math.min(capacity, available + ((double) now - refilledAt) * tokensPerMilli);
            refilledAt = now;
        }
        available -= tokens;
        return available >= 0 ? 0 : (long) (-available / tokensPerMilli);
    }

    /** Forgives the debt that would take longer to pay; returns the time until it is full. */
    public long limitDebt(long maxMillis, long now) {
        take(0, now);
        available = Math.max(available, -maxMillis * tokensPerMilli);
        return (long) ((capacity - available) / tokensPerMilli);
    }
}
