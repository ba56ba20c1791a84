package io.rotamq.cluster;

import java.time.Duration;

/**
 * The link's time-outs and retry delays.
 *
 * @param heartbeat the interval of heartbeats in each direction
 * @param silence a peer that sends nothing for this long is down
 * @param patience the time-out of the handshake
 * @param firstRetry the delay before the first reconnect; doubled after each further failure
 * @param longestRetry the maximum reconnect delay
 * @param breakerFailures the circuit breaker opens after this many failures among twice as many
 *     attempts
 * @param breakerDelay how long the breaker stays open before a trial attempt
 */
public record LinkTiming(
        Duration heartbeat,
        Duration silence,
        Duration patience,
        Duration firstRetry,
        Duration longestRetry,
        int breakerFailures,
        Duration breakerDelay) {
    public static final LinkTiming DEFAULT =
            new LinkTiming(
                    Duration.ofMillis(300),
                    Duration.ofSeconds(3),
                    Duration.ofSeconds(5),
                    Duration.ofMillis(50),
                    Duration.ofSeconds(1),
                    5,
                    Duration.ofSeconds(1));

    /** Below the time-out of answers, so that a delay is noticed before anything is resent. */
    static final long CONGESTION_NANOS = Duration.ofSeconds(1).toNanos();

    /** The heartbeats stay as frequent, because the peer's limit may be as low as a second. */
    public LinkTiming withSilence(Duration limit) {
        return new LinkTiming(
                heartbeat,
                limit,
                patience,
                firstRetry,
                longestRetry,
                breakerFailures,
                breakerDelay);
    }
}
