package io.rotamq.core.admin.trace;

import io.rotamq.mqtt.topic.TopicName;

/**
 * Sees the messages that a node accepts, through the hook of traces. Unlike a subscriber it changes
 * nothing about their routing. Called on every shard, so it must not block.
 */
public interface PublishObserver {
    boolean wants(TopicName topic);

    /** May also be called for a topic that it does not want. The payload must not be modified. */
    void published(TopicName topic, byte[] payload, boolean retain);
}
