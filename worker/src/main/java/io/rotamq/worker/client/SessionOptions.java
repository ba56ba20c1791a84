package io.rotamq.worker.client;

import java.time.Duration;
import java.util.Map;

/** The CONNECT fields that a worker sets. */
public record SessionOptions(String clientId, int receiveMaximum, Duration sessionExpiry) {
    /**
     * A user property of CONNECT: RotaMQ disconnects such a client if it revokes a subscription.
     */
    static final Map.Entry<String, String> RESUBSCRIBES = Map.entry("rotamq-resubscribe", "always");
}
