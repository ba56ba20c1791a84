package io.rotamq.core.job.retry;

import io.rotamq.mqtt.Publish;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import io.rotamq.mqtt.topic.TopicName;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Publishes dead letters. One per shard, used on that shard's loop. */
@FunctionalInterface
public interface DeadLetterSink {
    /** What became of a dead letter. */
    enum Outcome {
        /** As safe as an acknowledged publish: the original may be deleted. */
        PUBLISHED,
        /** No subscription matches the topic, and the node has no default stream for it. */
        UNMATCHED,
        /** No room in memory, in a backlog or on disk: keep the original and try again later. */
        REFUSED
    }

    /**
     * Routes a dead letter like any publish, so it must not be called during a delivery or another
     * publish. Without a topic, or a subscription to it, the letter goes to the default stream.
     *
     * @param done called once on the same shard, possibly before this returns
     */
    void publish(DeadLetter letter, @Nullable TopicName topic, Consumer<Outcome> done);

    /** Routes another message of the broker's own; the rules of {@link #publish} apply. */
    default void route(Publish publish, String publisher, Consumer<Outcome> done) {
        done.accept(Outcome.UNMATCHED);
    }

    /**
     * Gives a dead letter's original to a plain group alone. {@link Outcome#UNMATCHED} if the group
     * has no worker.
     *
     * @param publisher client identifier of the original's publisher
     */
    default void redrive(
            SubscriptionFilter group, Publish original, String publisher, Consumer<Outcome> done) {
        done.accept(Outcome.UNMATCHED);
    }
}
