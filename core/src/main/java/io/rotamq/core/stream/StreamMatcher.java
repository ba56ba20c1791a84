package io.rotamq.core.stream;

import io.rotamq.core.index.TopicTrie;
import io.rotamq.mqtt.topic.TopicName;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Finds the stream that captures a topic, without allocating. One per shard. */
public final class StreamMatcher {
    private final Streams streams;
    private @Nullable Stream found;
    private final Consumer<Stream> collector = this::collect;

    public StreamMatcher(Streams streams) {
        this.streams = streams;
    }

    /**
     * Ask after the routes were matched: a stream captures before its groups stop getting live
     * messages.
     */
    public @Nullable Stream match(TopicName topic) {
        TopicTrie<Stream> index = streams.index();
        if (index == null) {
            return null;
        }
        found = null;
        index.match(topic, collector);
        return found;
    }

    public DelayedStore delayed() {
        return streams.delayed();
    }

    private void collect(Stream stream) {
        found = stream.current();
    }
}
