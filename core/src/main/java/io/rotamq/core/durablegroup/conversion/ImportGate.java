package io.rotamq.core.durablegroup.conversion;

import io.rotamq.core.port.DropReason;
import io.rotamq.core.port.LogSubject;
import io.rotamq.core.port.loop.EventLoop;
import io.rotamq.core.stream.log.AppendListener;
import io.rotamq.core.stream.log.PartitionWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Makes publishes bypass a group, and holds them back until its earlier messages are safe from
 * being overtaken. If that takes long, it refuses them, since releasing them would reorder keys.
 * Created on any thread; then owned by the stream's shard.
 */
public final class ImportGate {
    private static final long MAX_HELD_BYTES = 16 << 20;
    private static final long MAX_HOLD_MILLIS = 10_000;

    private final TargetStream stream;
    private final EventLoop loop;
    private final LogSubject subject;
    private final List<Append> held = new ArrayList<>();
    private long heldBytes;
    private long heldSince;
    private boolean open;
    private volatile boolean refusing;

    private record Append(PartitionWriter to, byte[] record, @Nullable AppendListener then) {}

    public ImportGate(TargetStream stream, String group, EventLoop loop) {
        this.stream = stream;
        this.loop = loop;
        this.subject = LogSubject.of("group", group);
        stream.beginCutover(Set.of(group), Writer::new);
    }

    public void tick() {
        if (!held.isEmpty()
                && (refusing
                        || heldBytes > MAX_HELD_BYTES
                        || loop.now() - heldSince >= MAX_HOLD_MILLIS)) {
            refusing = true;
            stream.checkWriters();
            held.forEach(this::refuse);
            held.clear();
        }
    }

    private void refuse(Append append) {
        AppendListener then = append.then();
        if (then == null) {
            loop.meter().dropWithoutLoss(DropReason.STORAGE, 1, subject, null);
        } else {
            loop.execute(() -> then.appended(false));
        }
    }

    /** Opens, but refuses what is held, because the group would not read it any more. */
    public void abandon() {
        refusing = true;
        open();
    }

    public void open() {
        tick();
        open = true;
        refusing = false;
        held.forEach(each -> each.to().append(each.record(), each.then()));
        held.clear();
        stream.endCutover();
        stream.checkWriters();
    }

    private final class Writer implements PartitionWriter {
        private final PartitionWriter next;

        Writer(PartitionWriter next) {
            this.next = next;
        }

        @Override
        public void append(byte[] record, @Nullable AppendListener then) {
            if (open) {
                next.append(record, then);
                return;
            }
            heldSince = held.isEmpty() ? loop.now() : heldSince;
            held.add(new Append(next, record, then));
            heldBytes += record.length;
            tick();
        }

        @Override
        public boolean isIdle() {
            return held.isEmpty() && next.isIdle();
        }

        @Override
        public boolean isRefusing() {
            return refusing || next.isRefusing();
        }
    }
}
