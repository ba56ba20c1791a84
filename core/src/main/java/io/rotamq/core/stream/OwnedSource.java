package io.rotamq.core.stream;

import io.rotamq.core.durablegroup.change.SourceStream;
import io.rotamq.core.port.loop.EventLoop;
import io.rotamq.core.stream.log.Partition;
import io.rotamq.core.stream.model.Callback;
import io.rotamq.core.stream.model.StreamException;
import io.rotamq.core.stream.model.StreamStatus;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** A stream's writers and this node's partitions of it, for a group that leaves it. */
public record OwnedSource(Stream capture, OwnedPartitions owned) implements SourceStream {
    /** No group has the identifier 0. */
    private static final String UNUSED_CURSOR = "0";

    @Override
    public EventLoop loop() {
        return capture.loop();
    }

    @Override
    public @Nullable BooleanSupplier barrier() {
        return capture.barrier();
    }

    @Override
    public void status(Callback<StreamStatus> then) {
        owned.status(then);
    }

    @Override
    public void saveCursors(int partition, Callback<List<Long>> then) {
        try {
            Partition led = owned.partitions(List.of(partition)).getFirst();
            owned.saveCursors(led, then.after(saved -> confirm(led, saved, then)));
        } catch (StreamException e) {
            then.failed(e);
        }
    }

    /** Without a group nothing was written, but only a write shows who leads. */
    private static void confirm(Partition partition, List<Long> saved, Callback<List<Long>> then) {
        if (saved.isEmpty()) {
            partition.log().deleteCursor(UNUSED_CURSOR, then.after(_ -> then.done(saved)));
        } else {
            then.done(saved);
        }
    }

    @Override
    public long streamId(int partition, long offset) {
        return owned.partitions().stream()
                .filter(each -> each.index() == partition)
                .mapToLong(each -> each.streamId(offset, capture.id()))
                .findFirst()
                .orElse(capture.id());
    }

    @Override
    public void fence(long groupId, Callback<List<Boolean>> then) {
        owned.gates().fence(groupId, then);
    }
}
