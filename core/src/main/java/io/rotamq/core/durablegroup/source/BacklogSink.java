package io.rotamq.core.durablegroup.source;

import io.rotamq.core.plaingroup.strategy.Message;
import io.rotamq.core.store.MessageRef;
import org.jspecify.annotations.Nullable;

/** Takes a group's backlog into its stream, in place of the group's workers. */
public interface BacklogSink {
    /** The identifier of the durable group that gets the messages. Any thread. */
    long groupId();

    /** The identifier of that group's stream. Any thread. */
    long stream();

    /** On the group's owner shard. The sink requests a dispatch when it has room again. */
    boolean hasRoom();

    /**
     * On the group's owner shard.
     *
     * @param ref the sink drops it once the stream has committed the message
     */
    void take(Message message, @Nullable MessageRef ref);
}
