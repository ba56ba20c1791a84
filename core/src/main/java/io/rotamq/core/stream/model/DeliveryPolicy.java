package io.rotamq.core.stream.model;

import io.rotamq.core.port.GroupOption;
import io.rotamq.core.port.GroupOptions;
import io.rotamq.core.port.GroupSettings;
import io.rotamq.core.port.RetryPolicy;
import io.rotamq.mqtt.topic.TopicName;
import org.jspecify.annotations.Nullable;

/**
 * Kept so that released modules still link.
 *
 * @deprecated use {@link GroupOptions}
 */
@Deprecated
public record DeliveryPolicy(
        RetryPolicy retry,
        long retryDelay,
        OnReject onReject,
        UnmatchedKeys unmatchedKeys,
        int maxInflight,
        Settle settle) {
    public static final DeliveryPolicy DEFAULTS = of(GroupOptions.DEFAULTS);

    public enum OnReject {
        DISCARD,
        REDELIVER,
        DEAD_LETTER
    }

    public enum UnmatchedKeys {
        SKIP,
        HOLD
    }

    public enum Settle {
        PUBACK,
        EXPLICIT
    }

    public DeliveryPolicy(
            RetryPolicy retry, long retryDelay, OnReject onReject, UnmatchedKeys unmatchedKeys) {
        this(retry, retryDelay, onReject, unmatchedKeys, 0, Settle.PUBACK);
    }

    public @Nullable TopicName deadLetterTopic() {
        return retry.deadLetterTopic();
    }

    static DeliveryPolicy of(GroupOptions options) {
        return new DeliveryPolicy(
                options.retry(),
                options.get(GroupOption.RETRY_DELAY),
                OnReject.valueOf(options.get(GroupOption.ON_REJECT).name()),
                UnmatchedKeys.valueOf(options.get(GroupOption.UNMATCHED_KEYS).name()),
                options.get(GroupOption.MAX_INFLIGHT),
                Settle.valueOf(options.get(GroupOption.SETTLE).name()));
    }

    GroupOptions options() {
        return GroupOptions.DEFAULTS
                .with(retry)
                .with(GroupOption.RETRY_DELAY, retryDelay)
                .with(GroupOption.ON_REJECT, GroupSettings.OnReject.valueOf(onReject.name()))
                .with(
                        GroupOption.UNMATCHED_KEYS,
                        GroupSettings.UnmatchedKeys.valueOf(unmatchedKeys.name()))
                .with(GroupOption.MAX_INFLIGHT, maxInflight)
                .with(GroupOption.SETTLE, GroupSettings.Settle.valueOf(settle.name()));
    }
}
