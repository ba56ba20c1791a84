package io.rotamq.core.stream.log;

import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Takes the records of one partition. Used on the stream's shard. */
public interface PartitionWriter {
    /** Appends an encoded record. The listener is called in a later task. */
    void append(byte[] record, @Nullable AppendListener then);

    /** Whether every append so far is committed or has failed. */
    boolean isIdle();

    /** Becomes true once that holds for the appends until now, whatever follows them. */
    default BooleanSupplier barrier() {
        return this::isIdle;
    }

    /** Whether an append would fail at once; any shard. */
    default boolean isRefusing() {
        return false;
    }
}
