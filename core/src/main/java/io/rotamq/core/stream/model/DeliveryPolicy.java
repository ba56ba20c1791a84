package io.rotamq.core.stream.model;

import io.rotamq.core.port.RetryPolicy;
import io.rotamq.mqtt.topic.TopicName;
import org.jspecify.annotations.Nullable;

/**
 * What a durable subscription does with a message that is not acknowledged.
 *
 * @param retryDelay milliseconds after the first rejection or timeout; doubles with each further
 *     one
 */
public record DeliveryPolicy(
        RetryPolicy retry, long retryDelay, OnReject onReject, UnmatchedKeys unmatchedKeys) {
    public static final DeliveryPolicy DEFAULTS =
            new DeliveryPolicy(RetryPolicy.DEFAULTS, 100, OnReject.DISCARD, UnmatchedKeys.SKIP);

    private static final int MAX_DOUBLINGS = 30;

    /** What a negative PUBACK does; MQTT asks for discarding [MQTT-4.8.2-6]. */
    public enum OnReject {
        DISCARD,
        REDELIVER,
        DEAD_LETTER
    }

    /** What happens to a key that no connected consumer's filter matches. */
    public enum UnmatchedKeys {
        SKIP,
        HOLD
    }

    public @Nullable TopicName deadLetterTopic() {
        return retry.deadLetterTopic();
    }

    /** Milliseconds until the next attempt after so many rejections or timeouts. */
    public long backOff(int failures) {
        return Math.min(
                retry.maximumDelay(), retryDelay << Math.clamp(failures - 1L, 0, MAX_DOUBLINGS));
    }
}
