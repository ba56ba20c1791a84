package io.rotamq.core.stream.change;
import java.util.function.BooleanSupplier;
import io.rotamq.core.stream.model.Callback;
import io.rotamq.core.loop.EventLoop;
import java.util.List;
import org.jspecify.annotations.Nullable;
import io.rotamq.core.stream.model.StreamStatus;

/** This node's part of the stream that a group leaves. Used on the stream's shard. */
public interface SourceStream {
    EventLoop loop();

    /** As {@link PartitionWriter#barrier}, for all partitions; null while records are held back. */
    @Nullable BooleanSupplier barrier();

    /** Of the partitions that this node leads. */
    void status(Callback<StreamStatus> then);

    /** Fails unless this node still leads the partition. */
    void saveCursors(int partition, Callback<List<Long>> then);
}
