package io.rotamq.core.stream;

import io.rotamq.core.loop.EventLoop;
import io.rotamq.core.stream.change.SourceStream;
import io.rotamq.core.stream.model.Callback;
import io.rotamq.core.stream.model.StreamException;
import io.rotamq.core.stream.model.StreamStatus;
import io.rotamq.mqtt.Internal;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** A stream's writers and this node's partitions of it, for a group that leaves it. */
@Internal
public record OwnedSource(Stream capture, OwnedPartitions owned) implements SourceStream {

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
            owned.saveCursors(owned.partitions(List.of(partition)).getFirst(), then);
        } catch (StreamException e) {
            then.failed(e);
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
    public void fence(long subscription, Callback<List<Boolean>> then) {
        owned.gates().fence(subscription, then);
    }
}
