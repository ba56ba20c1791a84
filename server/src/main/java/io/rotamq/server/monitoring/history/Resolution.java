package io.rotamq.server.monitoring.history;

import java.time.Duration;

/** How often a history takes a sample, and how many samples and groups per sample it keeps. */
enum Resolution {
    /** The last 15 minutes. */
    FINE(Duration.ofSeconds(5), 180, 200),

    /** The last 24 hours. */
    COARSE(Duration.ofMinutes(1), 1_440, 50);

    final long intervalMillis;
    final int maxSamples;
    final int maxGroups;

    Resolution(Duration interval, int maxSamples, int maxGroups) {
        this.intervalMillis = interval.toMillis();
        this.maxSamples = maxSamples;
        this.maxGroups = maxGroups;
    }

    /** The finest one that reaches so far back. */
    static Resolution covering(Duration range) {
        return range.toMillis() <= FINE.intervalMillis * FINE.maxSamples ? FINE : COARSE;
    }

    /** Of the readings, which come at the finest interval, it takes one in so many. */
    long stride() {
        return intervalMillis / FINE.intervalMillis;
    }
}
