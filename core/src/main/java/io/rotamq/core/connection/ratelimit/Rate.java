package io.rotamq.core.connection.ratelimit;

/** An amount per period, which may also be used at once. */
public record Rate(long amount, long periodMillis) {
    public double perSecond() {
        return amount * 1_000.0 / periodMillis;
    }
}
