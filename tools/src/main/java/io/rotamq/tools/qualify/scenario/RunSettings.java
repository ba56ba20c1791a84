package io.rotamq.tools.qualify.scenario;

import io.rotamq.tools.client.Endpoint;
import java.time.Duration;

/**
 * What all checks of a run share.
 *
 * @param topicPrefix unique to the run; no topic or filter lies outside it
 * @param clientPrefix unique to the run; every client identifier starts with it
 * @param timeout how long an expected delivery may take
 * @param settle how long to watch for a delivery that is not expected
 */
public record RunSettings(
        Endpoint endpoint,
        String topicPrefix,
        String clientPrefix,
        String shareName,
        Duration timeout,
        Duration settle) {
    private static final Duration MIN_REPLY_TIMEOUT = Duration.ofSeconds(10);

    Duration replyTimeout() {
        return timeout.compareTo(MIN_REPLY_TIMEOUT) > 0 ? timeout : MIN_REPLY_TIMEOUT;
    }

    /** Outlasts a check, and bounds how long a killed run leaves state on the broker. */
    int expirySeconds() {
        return (int) Math.max(120, timeout.plus(settle).multipliedBy(10).toSeconds());
    }
}
