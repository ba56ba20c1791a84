package io.rotamq.core.stream.model;

import io.rotamq.core.port.RoutingKey;
import io.rotamq.mqtt.topic.TopicFilter;
import io.rotamq.mqtt.topic.TopicName;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * The stream whose rows are the delayed messages. Its log stays empty, and its topic is one that
 * clients cannot publish to. The broker creates it for the first delayed publish.
 *
 * <p>A record that waited in a log would pin it, and an index on the heap would bound their number.
 */
public final class DelayedStream {
    public static final String NAME = "rotamq-delayed";
    public static final TopicName TOPIC = TopicName.of("$SYS/delayed");

    static final TopicFilter FILTER = Objects.requireNonNull(TopicFilter.parse(TOPIC.toString()));

    private DelayedStream() {}

    public static boolean isIt(StreamDefinition stream) {
        return stream.topics().contains(FILTER);
    }

    public static Optional<StreamDefinition> in(Catalog catalog) {
        return catalog.capturing(TOPIC).filter(DelayedStream::isIt);
    }

    /** The catalog with this stream. */
    public static Catalog addTo(Catalog catalog) {
        return in(catalog).isPresent()
                ? catalog
                : catalog.with(
                        new StreamDefinition(
                                0,
                                catalog.freeName(NAME, ""),
                                List.of(FILTER),
                                1,
                                new RoutingKey.Topic(),
                                Retention.FOREVER,
                                false,
                                List.of(),
                                GateOptions.NONE,
                                SlotMap.NONE));
    }
}
