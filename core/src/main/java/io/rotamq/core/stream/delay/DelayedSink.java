package io.rotamq.core.stream.delay;

import java.util.function.Consumer;

/** Publishes the messages that are due. Used on one shard. */
public interface DelayedSink {
    /**
     * False if the publish would be refused or slowed now.
     *
     * @param needsSubscriber false also if nothing would receive or keep the message
     */
    boolean isReady(DelayedMessage message, boolean needsSubscriber);

    /** Passes on, perhaps at once, whether the publish is committed. */
    void publish(DelayedMessage message, Consumer<Boolean> settled);
}
