package io.rotamq.core.worker.load;

import io.rotamq.core.plaingroup.strategy.Message;
import io.rotamq.core.port.DropReason;
import io.rotamq.core.port.LogSubject;
import io.rotamq.core.port.Meter;
import java.util.Collections;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLongArray;
import org.jspecify.annotations.Nullable;

/**
 * Counts one group's dropped messages by reason. Any shard may count, with atomic operations, since
 * drops need not be fast. Most groups never drop a message, so the counters are created on first
 * use.
 */
@SuppressWarnings("EnumOrdinal") // the ordinals only index an array in memory
public final class DropCounts {
    private static final DropReason[] REASONS = DropReason.values();

    private final LogSubject group;
    private volatile @Nullable AtomicLongArray counts;

    public DropCounts(LogSubject group) {
        this.group = group;
    }

    /** Counts a drop here and in the calling shard's meter, with an optional detail for the log. */
    public void drop(DropReason reason, Meter meter, @Nullable Object detail) {
        count(reason);
        meter.drop(reason, 1, group, detail);
    }

    /** The same for messages that were not read from disk. */
    public void drop(DropReason reason, long messages, Meter meter) {
        if (messages > 0) {
            create().getAndAdd(reason.ordinal(), messages);
            meter.drop(reason, messages, group, null);
        }
    }

    /** Like {@link #drop}, and shows it in traces; {@code client} is its recipient, if any. */
    public void dropMessage(
            DropReason reason,
            Meter meter,
            Message message,
            @Nullable String client,
            Object detail) {
        count(reason);
        meter.dropMessage(reason, group, message, client, detail);
    }

    /** Counts for the group only: a refused publish is counted once for the node, by the caller. */
    public void count(DropReason reason) {
        AtomicLongArray array = counts;
        (array == null ? create() : array).getAndIncrement(reason.ordinal());
    }

    /** The counts of the reasons that have occurred. */
    public Map<DropReason, Long> byReason() {
        AtomicLongArray array = counts;
        if (array == null) {
            return Map.of();
        }
        Map<DropReason, Long> map = new EnumMap<>(DropReason.class);
        for (DropReason reason : REASONS) {
            long count = array.get(reason.ordinal());
            if (count > 0) {
                map.put(reason, count);
            }
        }
        return Collections.unmodifiableMap(map);
    }

    private synchronized AtomicLongArray create() {
        AtomicLongArray array = counts;
        if (array == null) {
            array = new AtomicLongArray(REASONS.length);
            counts = array;
        }
        return array;
    }
}
