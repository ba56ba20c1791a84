package io.rotamq.server.config.sharing;

import io.rotamq.core.port.GroupSettings.DeliveryOptions;
import io.rotamq.core.port.GroupSettings.OnReject;
import io.rotamq.core.port.RetryPolicy;
import io.rotamq.mqtt.topic.TopicName;
import io.rotamq.server.config.parser.ConfigurationException;
import io.rotamq.server.config.parser.NumericTypes;
import io.rotamq.server.config.parser.Setting;
import io.rotamq.server.config.parser.ValueType;
import io.rotamq.server.config.parser.ValueTypes;
import io.rotamq.server.config.parser.Values;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * The options of a share group that make its {@link RetryPolicy} and its {@link DeliveryOptions}.
 */
public final class RetryOptions {
    public static final Setting<Duration> ACK_TIMEOUT =
            Setting.of(
                    "sharing.ack-timeout",
                    NumericTypes.duration(Duration.ZERO, Duration.ofDays(1)),
                    "0s",
                    "How long a member may take to acknowledge its oldest delivery. It is then"
                            + " disconnected (0x97 in MQTT 5), and its messages are redispatched as"
                            + " after any lost connection. 0: no limit.");

    public static final Setting<Integer> MAX_ATTEMPTS =
            Setting.of(
                    "sharing.max-attempts",
                    NumericTypes.integer(0, 1_000_000),
                    "0",
                    "Failed attempts after which a QoS 1 delivery is given up and goes to"
                            + " `dead-letter-topic`. 0: no limit.");

    public static final Setting<Duration> MAX_RETRY_DELAY =
            Setting.of(
                    "sharing.max-retry-delay",
                    NumericTypes.duration(Duration.ZERO, Duration.ofHours(1)),
                    "1m",
                    "The longest delay before a message that keeps failing is tried again. The"
                            + " delay starts at a second and doubles. 0: always retry at once.");

    public static final Setting<Optional<TopicName>> DEAD_LETTER_TOPIC =
            Setting.of(
                    "sharing.dead-letter-topic",
                    new DeadLetterTopic(),
                    "",
                    "Where a message is published when it is given up. Without a topic, or without"
                            + " a subscription to it, the message is dropped, counted and logged.");

    public static final Setting<Integer> MAX_INFLIGHT =
            Setting.of(
                    "sharing.max-inflight",
                    NumericTypes.integer(0, 65_535),
                    "0",
                    "How many of the group's deliveries a member may have unacknowledged, but never"
                            + " more than its Receive Maximum. 0: `session.max-inflight`.");

    public static final Setting<OnReject> ON_REJECT =
            Setting.of(
                    "sharing.on-reject",
                    ValueTypes.choice(OnReject.class),
                    "discard",
                    "What a negative PUBACK or PUBREC does. `discard`: the message is dropped and"
                            + " counted. `redeliver`: a failed attempt. `dead_letter`: it goes to"
                            + " `dead-letter-topic` at once.");

    public static final Setting<Duration> RETRY_DELAY =
            Setting.of(
                    "sharing.retry-delay",
                    NumericTypes.duration(Duration.ZERO, Duration.ofHours(1)),
                    "100ms",
                    "The delay after a first rejection. It doubles up to `max-retry-delay`.");

    /** Only in a rule. */
    static final Setting<Boolean> PAUSED =
            Setting.of(
                    "paused",
                    ValueTypes.flag(),
                    "false",
                    "Whether members get no new deliveries. The backlog grows as if they were"
                            + " offline.");

    static final List<Setting<?>> ALL =
            List.of(
                    ACK_TIMEOUT,
                    MAX_ATTEMPTS,
                    MAX_RETRY_DELAY,
                    DEAD_LETTER_TOPIC,
                    ON_REJECT,
                    RETRY_DELAY,
                    MAX_INFLIGHT);

    /** The options that nodes below feature level 1 cannot read. */
    static final List<Setting<?>> SINCE_LEVEL_1 =
            List.of(ON_REJECT, RETRY_DELAY, MAX_INFLIGHT, PAUSED);

    private RetryOptions() {}

    public static RetryPolicy policy(Values values) {
        return new RetryPolicy(
                values.get(ACK_TIMEOUT).toMillis(),
                values.get(MAX_ATTEMPTS),
                values.get(MAX_RETRY_DELAY).toMillis(),
                values.get(DEAD_LETTER_TOPIC).orElse(null));
    }

    /** The policy, with the keys and value syntax of a rule. */
    public static Map<String, Object> describe(RetryPolicy policy) {
        Map<String, Object> options = new LinkedHashMap<>();
        options.put("ack-timeout", ACK_TIMEOUT.type().show(Duration.ofMillis(policy.ackTimeout())));
        options.put("max-attempts", policy.maximumAttempts());
        options.put(
                "max-retry-delay",
                MAX_RETRY_DELAY.type().show(Duration.ofMillis(policy.maximumDelay())));
        options.put("dead-letter-topic", Objects.toString(policy.deadLetterTopic(), ""));
        return options;
    }

    static DeliveryOptions delivery(Values values) {
        return new DeliveryOptions(
                values.get(MAX_INFLIGHT),
                values.get(ON_REJECT),
                values.get(RETRY_DELAY).toMillis(),
                values.get(PAUSED));
    }

    static Map<String, Object> describe(DeliveryOptions delivery) {
        Map<String, Object> options = new LinkedHashMap<>();
        options.put("on-reject", ON_REJECT.type().show(delivery.onReject()));
        options.put(
                "retry-delay", RETRY_DELAY.type().show(Duration.ofMillis(delivery.retryDelay())));
        options.put("max-inflight", delivery.maximumInflight());
        options.put("paused", delivery.paused());
        return options;
    }

    /** Refuses options under which a rejected message would be lost instead of dead-lettered. */
    static void check(Values values) throws ConfigurationException {
        if (values.get(ON_REJECT) == OnReject.DEAD_LETTER
                && values.get(DEAD_LETTER_TOPIC).isEmpty()) {
            throw values.conflict(ON_REJECT, "dead_letter needs a dead-letter-topic");
        }
    }

    private record DeadLetterTopic() implements ValueType<Optional<TopicName>> {
        private static final Set<String> RESERVED = Set.of("$SYS", "$share", "$queue");

        @Override
        public Optional<TopicName> parse(String text, Path base) throws InvalidValue {
            if (RESERVED.contains(text.split("/", 2)[0])) {
                throw new InvalidValue(ValueTypes.quoted(text) + " is reserved for the broker");
            }
            try {
                return text.isEmpty() ? Optional.empty() : Optional.of(TopicName.of(text));
            } catch (IllegalArgumentException e) {
                throw new InvalidValue(ValueTypes.quoted(text) + " is not a topic name");
            }
        }

        @Override
        public String allowed() {
            return "a topic name without wildcards";
        }

        @Override
        public String show(Optional<TopicName> value) {
            return value.map(TopicName::toString).orElse("");
        }
    }
}
