package io.rotamq.core.stream;

import io.rotamq.core.loop.EventLoop;
import io.rotamq.core.retry.DeadLetterSink;
import io.rotamq.core.stream.dispatch.ConsumerGroup;
import io.rotamq.mqtt.topic.SubscriptionFilter;

/** What streams need from the node. Any thread. */
public interface StreamHost {
    int shards();

    /** The same object for each call with an index. */
    EventLoop loop(int shard);

    DeadLetterSink deadLetters(int shard);

    /**
     * From now on live publishes bypass the share group, and a subscription on that shard feeds it.
     */
    ConsumerGroup bind(SubscriptionFilter group, int shard);

    /** Makes the group an ordinary one again. */
    void unbind(SubscriptionFilter group);

    /** Whether a client other than this one is a connected member of the group. */
    boolean hasOtherConsumer(SubscriptionFilter group, String clientId);
}
