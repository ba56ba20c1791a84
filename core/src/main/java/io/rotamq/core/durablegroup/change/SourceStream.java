package io.rotamq.core.durablegroup.change;

import io.rotamq.core.port.loop.EventLoop;
import io.rotamq.core.stream.model.Callback;
import io.rotamq.core.stream.model.StreamStatus;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** This node's part of the stream that a group leaves. Used on the stream's shard. */
public interface SourceStream {
    EventLoop loop();

    /** As {@link PartitionWriter#barrier}, for all partitions; null while records are held back. */
    @Nullable BooleanSupplier barrier();

    /** Of the partitions that this node leads. */
    void status(Callback<StreamStatus> then);

    /** Fails unless this node still leads the partition. */
    void saveCursors(int partition, Callback<List<Long>> then);

    /** The {@code stream-id} of a record in a partition that this node leads. */
    long streamId(int partition, long offset);

    /** Call it before the ends are read, so that the gates can tell which ids lie beyond them. */
    void fence(long groupId, Callback<List<Boolean>> then);
}
