package io.rotamq.core.durablegroup.source;

import io.rotamq.mqtt.Details;

/**
 * Hears the end of a delivery from a {@link GroupSource}. The session neither stores, queues nor
 * resends such a delivery, and forgets it without a call when the connection ends.
 */
@FunctionalInterface
public interface DeliveryListener {
    /** How a delivery ended. */
    enum Outcome {
        /** A positive PUBACK, or sent at QoS 0. */
        ACKNOWLEDGED,
        REJECTED,

        /** Not sent: the connection or the membership had ended. */
        UNSENT,
        /** Not sent: it exceeds the client's Maximum Packet Size. */
        TOO_LARGE
    }

    /** Called at most once, on the session's shard. Must not call into the session. */
    void settled(Outcome outcome);

    /** In place of {@link #settled}, for a negative PUBACK with what it says. */
    default void rejected(Details details) {
        settled(Outcome.REJECTED);
    }
}
