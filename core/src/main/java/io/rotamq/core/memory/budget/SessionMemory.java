package io.rotamq.core.memory.budget;

import io.rotamq.mqtt.Will;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import org.jspecify.annotations.Nullable;

/**
 * Charges one session's client identifier, subscriptions and will to the memory budget for
 * sessions; messages have their own budget. The sizes are estimates, and are charged before the
 * memory is used. Owned by the session's shard; the budget is shared by all shards.
 */
public final class SessionMemory {
    /** Bytes for the session, its connection and the transport's state. */
    private static final int BASE = 2_048;

    /**
     * Bytes for a subscription's entries in the node's index, the shard's index and the session.
     */
    private static final int SUBSCRIPTION = 256;

    private static final int COPIES = 4;

    /** Filters up to this length are limited only by the number of subscriptions. */
    private static final int SHORT_FILTER = 256;

    /** The total length allowed for one session's longer filters. */
    private static final int LONG_FILTERS = 2 << 20;

    private final MemoryBudget budget;
    private long bytes;
    private long will;
    private int longFilters;

    private SessionMemory(MemoryBudget budget, long bytes) {
        this.budget = budget;
        this.bytes = bytes;
    }

    /** Charges a new session; null if the budget has no room for it. */
    public static @Nullable SessionMemory reserve(String clientId, MemoryBudget budget) {
        long bytes = BASE + (long) COPIES * clientId.length();
        return budget.reserve(bytes) ? new SessionMemory(budget, bytes) : null;
    }

    /** Charges a recovered or migrated session, even beyond the budget. */
    public static SessionMemory restored(String clientId, MemoryBudget budget) {
        long bytes = BASE + (long) COPIES * clientId.length();
        budget.charge(bytes);
        return new SessionMemory(budget, bytes);
    }

    /** Whether all sessions together exceed the budget. */
    public boolean isOverBudget() {
        return budget.used() > budget.limit();
    }

    /** Charges a recovered will, even beyond the budget. */
    public void restore(Will stored) {
        will = size(stored);
        budget.charge(will);
    }

    /** Replaces or removes the will; false if the budget has no room for the new one. */
    public boolean replaceWill(@Nullable Will next) {
        long size = next == null ? 0 : size(next);
        if (size > will && !budget.reserve(size - will)) {
            return false;
        }
        if (size < will) {
            budget.release(will - size);
        }
        will = size;
        return true;
    }

    /**
     * Whether there is room for a subscription with this filter and {@code extra} further bytes.
     */
    public boolean hasRoomFor(SubscriptionFilter filter, int extra) {
        return longFilters + longFilter(filter) <= LONG_FILTERS && hasRoomFor(size(filter) + extra);
    }

    public boolean hasRoomFor(long size) {
        return size == 0 || budget.hasRoomFor(size);
    }

    public void add(SubscriptionFilter filter) {
        add(size(filter));
        longFilters += longFilter(filter);
    }

    public void remove(SubscriptionFilter filter) {
        long size = size(filter);
        bytes -= size;
        longFilters -= longFilter(filter);
        budget.release(size);
    }

    /** Charges what a subscription needs in addition to its topic filter. */
    public void add(long size) {
        budget.charge(size);
        bytes += size;
    }

    public void remove(int size) {
        bytes -= size;
        budget.release(size);
    }

    private static int longFilter(SubscriptionFilter filter) {
        int length = length(filter);
        return length <= SHORT_FILTER ? 0 : length;
    }

    private static int length(SubscriptionFilter filter) {
        String share = filter.shareName();
        return filter.filter().length() + (share == null ? 0 : share.length());
    }

    /** Releases everything but the will, which may still be delayed after the session has ended. */
    public void end() {
        budget.release(bytes);
        bytes = 0;
    }

    private static long size(SubscriptionFilter filter) {
        return SUBSCRIPTION + (long) COPIES * length(filter);
    }

    private static long size(Will will) {
        return (long) will.payload().length + will.properties().length + will.topic().length();
    }
}
