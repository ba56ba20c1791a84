package io.rotamq.core.stream.model;

import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * What a durable group has counted on this node, in all the streams that it has read. Each of its
 * groups counts in an array of its own, on its own shard, so that a delivery takes no lock. Any
 * thread.
 */
@SuppressWarnings("EnumOrdinal") // indexes arrays that are never stored
public final class GroupCounts {
    private static final GroupCounter[] COUNTERS = GroupCounter.values();

    private final long[] withoutGroup = new long[COUNTERS.length];
    private final List<long[]> parts = new CopyOnWriteArrayList<>(List.of(withoutGroup));

    /** An array for one group, by the ordinal of each counter. */
    public long[] newPart() {
        long[] part = new long[COUNTERS.length];
        parts.add(part);
        return part;
    }

    /** For jobs in a stream that the group does not read yet. */
    public synchronized void add(GroupCounter counter, long jobs) {
        withoutGroup[counter.ordinal()] += jobs;
    }

    /** The part of a group that is ending on another shard may be a moment old. */
    public synchronized Map<GroupCounter, Long> sums() {
        Map<GroupCounter, Long> all = new EnumMap<>(GroupCounter.class);
        for (long[] part : parts) {
            for (GroupCounter counter : COUNTERS) {
                all.merge(counter, part[counter.ordinal()], Long::sum);
            }
        }
        return all;
    }
}
