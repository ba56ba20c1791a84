package io.rotamq.core.port;

/** The time as the core sees it. */
@FunctionalInterface
public interface Clock {
    /** Milliseconds that never run backwards, from an arbitrary non-negative origin. */
    long millis();

    /**
     * Milliseconds since 1970, for stored times and for other nodes. It jumps only when a lasting
     * change of the system clock is adopted. A standalone node without a store does not need it.
     */
    default long wallMillis() {
        return millis();
    }

    /** By how much the wall clock was set forward since it showed that time; no age includes it. */
    default long skippedSince(long wallMillis) {
        return 0;
    }

    /** The time of the wall clock before which everything is older than that. */
    default long wallMillisAgo(long age) {
        long unskipped = wallMillis() - age;
        long time = unskipped;
        while (unskipped - skippedSince(time) < time) {
            time = unskipped - skippedSince(time);
        }
        return time;
    }
}
