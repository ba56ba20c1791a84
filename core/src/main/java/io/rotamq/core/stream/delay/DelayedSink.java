package io.rotamq.core.stream.delay;

import java.util.function.Consumer;

/** Publishes the messages that are due. Used on one shard. */
public interface DelayedSink {
    /** How a publish has ended. */
    enum Outcome {
        COMMITTED,
        /**
         * Subscribers and plain groups have the message, but the stream that captures it has not.
         */
        STREAM_FAILED,
        FAILED
    }

    /**
     * False if the publish would be refused or slowed now.
     *
     * @param needsSubscriber false also if nothing would receive or keep the message
     */
    boolean isReady(DelayedMessage message, boolean needsSubscriber);

    /**
     * Passes the outcome on, perhaps at once.
     *
     * @param streamOnly whether an earlier try has ended with {@link Outcome#STREAM_FAILED}
     */
    void publish(DelayedMessage message, boolean streamOnly, Consumer<Outcome> settled);
}
