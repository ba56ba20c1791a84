package io.rotamq.core.stream.model;

import io.rotamq.core.port.RetryPolicy;
import io.rotamq.mqtt.topic.TopicName;
import org.jspecify.annotations.Nullable;

/**
 * What a durable subscription does with a message that is not acknowledged.
 *
 * @param retryDelay milliseconds after the first rejection or timeout; doubles with each further
 *     one
 * @param maxInflight unfinished jobs per consumer; 0 for the size of its session's window
 */
public record DeliveryPolicy(
        RetryPolicy retry,
        long retryDelay,
        OnReject onReject,
        UnmatchedKeys unmatchedKeys,
        int maxInflight,
        Settle settle) {
    public static final DeliveryPolicy DEFAULTS =
            new DeliveryPolicy(RetryPolicy.DEFAULTS, 100, OnReject.DISCARD, UnmatchedKeys.SKIP);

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

    /** What ends the jobs of consumers that do not ask for explicit settlement themselves. */
    public enum Settle {
        PUBACK,
        EXPLICIT
    }

    /** With the session's window, and settlement by PUBACK. */
    public DeliveryPolicy(
            RetryPolicy retry, long retryDelay, OnReject onReject, UnmatchedKeys unmatchedKeys) {
        this(retry, retryDelay, onReject, unmatchedKeys, 0, Settle.PUBACK);
    }

    public DeliveryPolicy with(int newMaxInflight, Settle newSettle) {
        return new DeliveryPolicy(
                retry, retryDelay, onReject, unmatchedKeys, newMaxInflight, newSettle);
    }

    public @Nullable TopicName deadLetterTopic() {
        return retry.deadLetterTopic();
    }

    /** Milliseconds until the next attempt after so many rejections or timeouts. */
    public long backOff(int failures) {
        return retry.backOff(retryDelay, failures);
    }
}
