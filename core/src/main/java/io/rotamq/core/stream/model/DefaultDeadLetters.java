package io.rotamq.core.stream.model;

import io.rotamq.core.port.RoutingKey;
import io.rotamq.mqtt.topic.TopicFilter;
import io.rotamq.mqtt.topic.TopicName;
import java.time.Duration;
import java.util.List;
import java.util.Objects;

/**
 * The stream for the dead letters that no topic takes. Its topic is one that clients cannot publish
 * to. The broker creates it for its first letter; from then on it is a stream like any other.
 */
public final class DefaultDeadLetters {
    /** Unlike {@code dead-letters}, no configuration file is likely to declare this name later. */
    public static final String NAME = "rotamq-dead-letters";

    public static final TopicName TOPIC = TopicName.of("$SYS/dead-letters");

    /** The key of every stream that the broker creates for dead letters. */
    public static final RoutingKey KEY = new RoutingKey.UserProperty(Catalog.ORIGINAL_KEY);

    static final TopicFilter FILTER = Objects.requireNonNull(TopicFilter.parse(TOPIC.toString()));

    private static final long MAX_AGE = Duration.ofDays(14).toMillis();

    private DefaultDeadLetters() {}

    public static boolean isIt(StreamDefinition stream) {
        return stream.topics().equals(List.of(FILTER));
    }

    /** The catalog with this stream. */
    public static Catalog addTo(Catalog catalog, long maxBytes) {
        return catalog.capturing(TOPIC).isPresent()
                ? catalog
                : catalog.with(
                        new StreamDefinition(
                                0,
                                catalog.freeName(NAME, ""),
                                List.of(FILTER),
                                1,
                                KEY,
                                new Retention(MAX_AGE, maxBytes, 0, false),
                                false,
                                List.of()));
    }

    /**
     * Whether the catalog has only streams that the broker creates unasked, so that its operator
     * has not chosen to use any.
     */
    public static boolean isAllOf(Catalog catalog) {
        return catalog.streams().stream().allMatch(each -> isIt(each) || DelayedStream.isIt(each));
    }
}
