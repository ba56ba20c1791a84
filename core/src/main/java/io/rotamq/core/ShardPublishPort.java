package io.rotamq.core;

import io.rotamq.core.plaingroup.strategy.Message;
import io.rotamq.core.publish.PendingCommit;
import io.rotamq.core.publish.PublishPort;
import io.rotamq.core.store.StoredMessage;
import io.rotamq.mqtt.topic.TopicName;

/** Connects one shard's publish path to the non-shared subscribers of all shards. */
final class ShardPublishPort implements PublishPort {
    private final Shard shard;
    private final Node node;

    ShardPublishPort(Shard shard, Node node) {
        this.shard = shard;
        this.node = node;
    }

    @Override
    public long durableShards() {
        return node.shared().durableShards().get();
    }

    @Override
    public boolean hasPersistentSubscriber(int target, TopicName topic) {
        return node.shard(target).plain().hasDurableSubscriber(topic);
    }

    @Override
    public boolean lacksMemory(int target, TopicName topic) {
        return node.shard(target).plain().lacksMemory(topic);
    }

    @Override
    public void post(int target, Message message) {
        shard.send(target, message);
    }

    @Override
    public void completeLater(PendingCommit commit) {
        shard.post(new Task.RecordsSubmitted(commit));
    }

    @Override
    public void committed(StoredMessage stored) {
        for (long rest = stored.confirm(); rest != 0; rest &= rest - 1) {
            shard.send(Long.numberOfTrailingZeros(rest), new Task.Committed(stored));
        }
    }
}
