package io.rotamq.core.stream;

import io.rotamq.core.publish.index.TopicTrie;
import io.rotamq.mqtt.topic.TopicName;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Finds the streams that capture a topic; it allocates only if there are several. One per shard.
 */
public final class StreamMatcher {
    private static final Stream[] NONE = {};

    private final Streams streams;
    private Stream[] found = NONE;
    private final Consumer<Stream[]> collector = this::collect;

    public StreamMatcher(Streams streams) {
        this.streams = streams;
    }

    /**
     * Ask after the routes were matched: a stream captures before its groups stop getting live
     * messages. The array must not be changed.
     */
    public Stream[] matchAll(TopicName topic) {
        TopicTrie<Stream[]> index = streams.index();
        if (index == null) {
            return NONE;
        }
        found = NONE;
        index.match(topic, collector);
        return found;
    }

    /** For the broker's own topics, which only one stream can capture. */
    public @Nullable Stream match(TopicName topic) {
        Stream[] all = matchAll(topic);
        return all.length == 0 ? null : all[0];
    }

    public DelayedStore delayed() {
        return streams.delayed();
    }

    private void collect(Stream[] ofFilter) {
        for (Stream each : ofFilter) {
            if (found.length == 0) {
                found = each.current().alone();
            } else if (!isFound(each)) {
                found = each.current().addTo(found);
            }
        }
    }

    /** Several filters of one stream may match. */
    private boolean isFound(Stream stream) {
        for (Stream each : found) {
            if (each.id() == stream.id()) {
                return true;
            }
        }
        return false;
    }
}
