package io.rotamq.server.config.sharing;

import io.rotamq.core.port.RetryPolicy;
import io.rotamq.mqtt.topic.TopicName;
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

/** The options of a share group that make its {@link RetryPolicy}. */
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
                    "Where a message is published after `max-attempts`. Without a topic, or without"
                            + " a subscription to it, the message is dropped, counted and logged.");

    static final List<Setting<?>> ALL =
            List.of(ACK_TIMEOUT, MAX_ATTEMPTS, MAX_RETRY_DELAY, DEAD_LETTER_TOPIC);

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
