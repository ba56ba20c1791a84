package io.rotamq.core.stream.model;

import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * What a durable group has counted on this node, in all the streams that it has read. Each of its
 * subscriptions counts in an array of its own, on its own shard, so that a delivery takes no lock.
 * Any thread.
 */
@SuppressWarnings("EnumOrdinal") // indexes arrays that are never stored
public final class GroupCounts {
    private static final SubscriptionCounter[] COUNTERS = SubscriptionCounter.values();

    private final long[] withoutSubscription = new long[COUNTERS.length];
    private final List<long[]> parts = new CopyOnWriteArrayList<>(List.of(withoutSubscription));

    /** An array for one subscription, by the ordinal of each counter. */
    public long[] newPart() {
        long[] part = new long[COUNTERS.length];
        parts.add(part);
        return part;
    }

    /** For jobs in a stream that the group does not read yet. */
    public synchronized void add(SubscriptionCounter counter, long jobs) {
        withoutSubscription[counter.ordinal()] += jobs;
    }

    /** The part of a subscription that is ending on another shard may be a moment old. */
    public synchronized Map<SubscriptionCounter, Long> sums() {
        Map<SubscriptionCounter, Long> all = new EnumMap<>(SubscriptionCounter.class);
        for (long[] part : parts) {
            for (SubscriptionCounter counter : COUNTERS) {
                all.merge(counter, part[counter.ordinal()], Long::sum);
            }
        }
        return all;
    }
}
