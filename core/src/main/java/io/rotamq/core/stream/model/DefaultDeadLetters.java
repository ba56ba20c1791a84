package io.rotamq.core.stream.model;

import io.rotamq.core.port.RoutingKey;
import io.rotamq.mqtt.topic.TopicFilter;
import io.rotamq.mqtt.topic.TopicName;
import java.time.Duration;
import java.util.List;
import java.util.Objects;

/**
 * The stream for the dead letters that no topic takes. Its topic is one that clients cannot publish
 * to. The broker creates it for its first letter. Unless an operator gives it limits, it keeps each
 * letter until somebody has decided on it, and refuses new ones when it is full.
 */
public final class DefaultDeadLetters {
    /** Unlike {@code dead-letters}, no configuration file is likely to declare this name later. */
    public static final String NAME = "rotamq-dead-letters";

    public static final TopicName TOPIC = TopicName.of("$SYS/dead-letters");

    /** The key of every stream that the broker creates for dead letters. */
    public static final RoutingKey KEY = new RoutingKey.UserProperty(Catalog.ORIGINAL_KEY);

    static final TopicFilter FILTER = Objects.requireNonNull(TopicFilter.parse(TOPIC.toString()));

    /** The age up to which a letter that was redriven or discarded tells what became of its job. */
    public static final long KEEP_DECIDED = Duration.ofDays(14).toMillis();

    private DefaultDeadLetters() {}

    public static boolean isIt(StreamDefinition stream) {
        return stream.topics().equals(List.of(FILTER));
    }

    /** Whether it is this stream, and no operator has given it a retention. */
    public static boolean keepsUndecided(StreamDefinition stream) {
        return isIt(stream)
                && stream.key().equals(KEY)
                && stream.retention().equals(Retention.FOREVER);
    }

    /** The catalog with this stream. */
    public static Catalog addTo(Catalog catalog) {
        return catalog.capturing(TOPIC).isPresent()
                ? catalog
                : catalog.with(
                        new StreamDefinition(
                                0,
                                catalog.freeName(NAME, ""),
                                List.of(FILTER),
                                1,
                                KEY,
                                Retention.FOREVER,
                                false,
                                List.of(),
                                GateOptions.NONE,
                                SlotMap.NONE));
    }

    /**
     * Whether the catalog has only streams that the broker creates unasked, so that its operator
     * has not chosen to use any.
     */
    public static boolean isAllOf(Catalog catalog) {
        return catalog.streams().stream().allMatch(each -> isIt(each) || DelayedStream.isIt(each));
    }
}
