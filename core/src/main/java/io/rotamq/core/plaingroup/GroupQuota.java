package io.rotamq.core.plaingroup;

import io.rotamq.core.memory.budget.MemoryBudget;
import io.rotamq.core.memory.paging.PageBudget;
import io.rotamq.core.memory.paging.PagedUsage;
import io.rotamq.core.memory.paging.QueueLimit;
import io.rotamq.core.memory.paging.QueueLimit.Reason;
import io.rotamq.core.memory.paging.SpillPolicy;
import io.rotamq.core.port.GroupSettings.BacklogLimit;
import io.rotamq.core.port.GroupSettings.BacklogLimits;
import io.rotamq.core.port.GroupSettings.Overflow;
import org.jspecify.annotations.Nullable;

/**
 * A group's {@linkplain MemoryBudget#quota quota} of the node's memory. Near it publishers are
 * slowed or refused, as the overflow policy says. While the backlog pages, its quota of disk
 * replaces the default limits. Used by all shards.
 */
final class GroupQuota {
    /** Leaves room in the pending count for messages on their way. */
    private static final int MAXIMUM_PAGED = 2_000_000_000;

    /** A backlog may always use one part in this many of the budget. */
    private static final int SMALL = 16;

    /**
     * A group with an online worker may use one part in this many, even when memory is exhausted.
     */
    private static final int GUARANTEED = 64;

    private final Group group;

    /** The bytes that the whole backlog may hold; 0 unless it pages. Written by the owner shard. */
    volatile long diskLimit;

    private volatile long pagedMessages;
    private volatile long pagedBytes;

    GroupQuota(Group group) {
        this.group = group;
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // only the owner shard writes
    void addPaged(long messages, long bytes) {
        pagedMessages += messages;
        pagedBytes += bytes;
    }

    long pagedBytes() {
        return pagedBytes;
    }

    PagedUsage paged() {
        return new PagedUsage(pagedMessages, pagedBytes, diskLimit);
    }

    int maximumMessages(BacklogLimits limits) {
        boolean fixed = limits.fixed().contains(BacklogLimit.MESSAGES);
        return (int)
                SpillPolicy.limit(
                        limits.maximumMessages(), fixed, diskLimit == 0 ? 0 : MAXIMUM_PAGED);
    }

    int maximumKeyMessages(BacklogLimits limits) {
        boolean fixed = limits.fixed().contains(BacklogLimit.KEY_MESSAGES);
        return (int)
                SpillPolicy.limit(
                        limits.maximumKeyQueueMessages(),
                        fixed,
                        diskLimit == 0 ? 0 : maximumMessages(limits));
    }

    long maximumBytes(BacklogLimits limits) {
        boolean fixed = limits.fixed().contains(BacklogLimit.BYTES);
        return SpillPolicy.limit(limits.maximumBytes(), fixed, diskLimit);
    }

    /** Why the backlog may not begin to page; null if it may. */
    @Nullable Reason obstacle(PageBudget budget, boolean persistent) {
        return SpillPolicy.obstacle(
                budget, persistent, group.settings().backlog(), group.ordersByKey());
    }

    /** See {@link SpillPolicy#quota}. */
    long diskQuota(PageBudget budget) {
        BacklogLimits limits = group.settings().backlog();
        boolean refusesNew = limits.overflow() == Overflow.REJECT_NEW;
        long inMemory =
                SpillPolicy.withoutPaging(
                        budget, limits.maximumBytes(), held(), isOnline(), refusesNew);
        return SpillPolicy.quota(budget, pagedBytes, isOnline(), inMemory);
    }

    /** How far the backlog may grow, also if it does not page yet. */
    QueueLimit limit(PageBudget budget) {
        BacklogLimits limits = group.settings().backlog();
        long disk = diskLimit;
        Reason reason = SpillPolicy.reason(obstacle(budget, group.isDurable()), disk != 0);
        if (reason != Reason.DISK_QUOTA) {
            return QueueLimit.of(reason, limits.maximumMessages(), limits.maximumBytes(), false);
        }
        boolean fixedLength = limits.fixed().contains(BacklogLimit.MESSAGES);
        boolean fixedBytes = limits.fixed().contains(BacklogLimit.BYTES);
        return QueueLimit.of(
                fixedLength || fixedBytes ? Reason.CONFIGURED : reason,
                SpillPolicy.limit(limits.maximumMessages(), fixedLength, QueueLimit.NONE),
                SpillPolicy.limit(
                        limits.maximumBytes(), fixedBytes, disk == 0 ? diskQuota(budget) : disk),
                true);
    }

    /** Whether the backlog has reached that percentage of what it may hold. */
    boolean isNear(int percent, MemoryBudget memory) {
        if (!memory.isUnderPressure()) {
            return false;
        }
        // Slowed at half of the guaranteed amount, so that publishes already sent are not refused.
        return exceeds(percent, isOnline() ? 2 * GUARANTEED : SMALL, memory);
    }

    /** Whether a publish of QoS 1 or 2 must be refused. */
    boolean refuses(MemoryBudget memory) {
        if (!memory.hasRoomFor(0) && (!isOnline() || held() > memory.limit() / GUARANTEED)) {
            return true;
        }
        return switch (group.settings().backlog().overflow()) {
            case REJECT_NEW -> exceeds(100, SMALL, memory);
            case SLOW ->
                    group.backpressure().hasTimedOut()
                            ? exceeds(100, SMALL, memory)
                            : memory.isExhausted()
                                    && group.isBehind()
                                    && exceeds(Watermarks.HIGH, SMALL, memory);
            case DROP_OLDEST -> false;
        };
    }

    /** Owner shard. The newest message and the guaranteed bytes are within any share. */
    boolean exceedsShare(long bytes, MemoryBudget memory) {
        return group.backlog.size() > 1 && held() > Math.max(bytes, memory.guaranteed(isOnline()));
    }

    /** Whether a full backlog refuses new messages: always, or since slowing has not helped. */
    boolean refusesWhenFull(Overflow overflow) {
        return overflow == Overflow.REJECT_NEW
                || (overflow == Overflow.SLOW && group.backpressure().hasTimedOut());
    }

    private boolean exceeds(int percent, int floorFraction, MemoryBudget memory) {
        long held = held();
        long quota = Math.max(memory.quota(held, isOnline()), memory.limit() / floorFraction);
        return held > quota / 100 * percent;
    }

    /** The bytes in memory. */
    long held() {
        return Math.max(
                0,
                group.pendingBytes()
                        - pagedBytes
                        + BacklogEntry.ENTRY * (group.pending() - pagedMessages));
    }

    private boolean isOnline() {
        return group.roster().hasOnlineWorker();
    }
}
