package io.rotamq.core.publish;

import io.rotamq.core.plaingroup.strategy.Message;
import io.rotamq.core.store.StoredMessage;
import io.rotamq.mqtt.topic.TopicName;

/** How one shard's publish path reaches the other shards. */
public interface PublishPort {
    /** Bit set of the shards that have persistent sessions. */
    long durableShards();

    /** Whether a persistent session on that shard has a non-shared subscription to the topic. */
    boolean hasPersistentSubscriber(int shard, TopicName topic);

    /**
     * Whether a non-shared subscriber on that shard has no memory to queue a message for the topic.
     */
    default boolean lacksMemory(int shard, TopicName topic) {
        return false;
    }

    /** Posts a message to the non-shared subscribers of a shard. */
    void post(int shard, Message message);

    /** Has {@link PendingCommit#complete} called on this shard; any shard. */
    void completeLater(PendingCommit commit);

    /** Notifies the shards that wait for a message's commit. */
    void committed(StoredMessage stored);
}
