package io.rotamq.core.durablegroup.conversion;

import io.rotamq.core.plaingroup.strategy.Message;
import io.rotamq.core.port.loop.EventLoop;
import io.rotamq.core.stream.log.AppendListener;
import io.rotamq.core.stream.log.PartitionWriter;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;

/** The stream that a plain group moves onto. Any shard. */
public interface TargetStream {
    /** The identifier of its definition. */
    long id();

    /** The loop of the stream's shard. */
    EventLoop loop();

    /**
     * From now on publishes bypass these groups, and append through the wrapped writers.
     *
     * @return the writers that earlier publishes use
     */
    List<PartitionWriter> beginCutover(Set<String> groups, UnaryOperator<PartitionWriter> wrap);

    /** Once for each {@link #beginCutover}; the last call restores the stream's own writers. */
    void endCutover();

    /** Call it when a writer has begun or ceased to refuse records. */
    void checkWriters();

    /**
     * Stores a queued message for one group, with what is left of its expiry.
     *
     * @param from the calling shard, on which the listener is called later
     */
    void appendFor(long groupId, Message message, long now, int from, AppendListener listener);
}
