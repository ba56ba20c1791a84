package io.rotamq.core.port;

/** The time as the core sees it. */
@FunctionalInterface
public interface Clock {
    /** Milliseconds that never run backwards, from an arbitrary non-negative origin. */
    long millis();

    /**
     * Milliseconds since 1970, for stored times and for other nodes. May jump in either direction.
     * A standalone node without a store does not need it.
     */
    default long wallMillis() {
        return millis();
    }
}
