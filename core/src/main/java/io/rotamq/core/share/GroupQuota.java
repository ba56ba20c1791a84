package io.rotamq.core.share;

import io.rotamq.core.port.GroupSettings.Overflow;
import io.rotamq.core.port.MemoryBudget;
import io.rotamq.core.strategy.Message;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A group's {@linkplain MemoryBudget#quota quota} of the node's memory. It is one more bound of the
 * backlog, at which the group's overflow policy applies. A small backlog never loses messages
 * because others have filled the memory: its publishers are refused instead. Used by all shards.
 */
final class GroupQuota {
    /** Up to this fraction of the budget a backlog is small. */
    private static final int SMALL = 16;

    /** This fraction is granted to a group with an online member even when memory is exhausted. */
    private static final int GUARANTEED = 64;

    private final Group group;

    /** Bytes that the owner may evict. Only new publishes add to it, so recovery evicts nothing. */
    private final AtomicLong evictable = new AtomicLong();

    GroupQuota(Group group) {
        this.group = group;
    }

    /** Whether the backlog has reached that percentage of what it may hold. */
    boolean isNear(int percent, MemoryBudget memory) {
        if (!memory.isUnderPressure()) {
            return false;
        }
        // Slowed at half of what is guaranteed, so that publishes under way are not refused.
        return exceeds(percent, isOnline() ? 2 * GUARANTEED : SMALL, memory);
    }

    /** Whether a publish of QoS 1 or 2 must be refused. */
    boolean refuses(MemoryBudget memory) {
        if (!exceeds(Watermarks.HIGH, SMALL, memory)) {
            return !memory.hasRoomFor(0) && (!isOnline() || held() > memory.limit() / GUARANTEED);
        }
        return switch (group.settings().backlog().overflow()) {
            case REJECT_NEW -> exceeds(100, SMALL, memory);
            case SLOW -> memory.isExhausted() && group.isBehind();
            case DROP_OLDEST -> false;
        };
    }

    /** A new message enters the backlog. It displaces twice its size, so that an excess shrinks. */
    void added(Message message, MemoryBudget memory) {
        if (memory.isUnderPressure() && dropsOldest() && exceeds(100, SMALL, memory)) {
            evictable.addAndGet(2 * Pending.cost(message));
        }
    }

    /** Owner shard: whether the oldest message has to go. */
    boolean mustEvict(MemoryBudget memory) {
        if (evictable.get() <= 0) {
            return false;
        }
        boolean exceeded = exceeds(100, SMALL, memory);
        if (!exceeded) {
            evictable.set(0);
        }
        return exceeded;
    }

    void evicted(Message message) {
        evictable.addAndGet(-Pending.cost(message));
    }

    private boolean dropsOldest() {
        Overflow overflow = group.settings().backlog().overflow();
        return overflow == Overflow.DROP_OLDEST
                || (overflow == Overflow.SLOW && group.brake().isSpent());
    }

    private boolean exceeds(int percent, int floorFraction, MemoryBudget memory) {
        long held = held();
        long quota = Math.max(memory.quota(held, isOnline()), memory.limit() / floorFraction);
        return held > quota / 100 * percent;
    }

    private long held() {
        return group.pendingBytes() + (long) Pending.ENTRY * group.pending();
    }

    private boolean isOnline() {
        return group.roster().hasOnlineMember();
    }
}
