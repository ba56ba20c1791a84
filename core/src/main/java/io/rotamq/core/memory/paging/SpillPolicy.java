package io.rotamq.core.memory.paging;

import io.rotamq.core.memory.budget.MemoryBudget;
import io.rotamq.core.memory.paging.QueueLimit.Reason;
import io.rotamq.core.port.GroupSettings.BacklogLimit;
import io.rotamq.core.port.GroupSettings.BacklogLimits;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether and how far the queue of a session or group spills to disk. A limit that the
 * operator has set always holds; one that is auto gives way to the room that the queue has.
 * Stateless, so any thread may ask.
 */
public final class SpillPolicy {
    private SpillPolicy() {}

    /**
     * Why a queue may not begin to page; null if it may.
     *
     * @param budget null without a store
     * @param overdraft see {@link #hasRoom}
     */
    public static @Nullable Reason obstacle(
            @Nullable PageBudget budget, boolean persistent, boolean overdraft) {
        if (budget == null || budget.settings.maximumBytes() == 0) {
            return Reason.PAGING_OFF;
        }
        if (!persistent) {
            return Reason.NOT_PERSISTENT;
        }
        return hasRoom(budget, overdraft) ? null : Reason.DISK_FULL;
    }

    /** The same for a group. */
    public static @Nullable Reason obstacle(
            PageBudget budget, boolean persistent, BacklogLimits limits, boolean ordersByKey) {
        return ordersByKey && limits.fixed().contains(BacklogLimit.KEY_MESSAGES)
                ? Reason.KEY_LIMIT
                : obstacle(budget, persistent, true);
    }

    /**
     * @param overdraft whether the automatic budget may be exceeded by the memory limit, which is
     *     what queues would store without paging
     */
    private static boolean hasRoom(PageBudget budget, boolean overdraft) {
        return budget.used() - budget.limit()
                < (overdraft && !budget.settings.fixedDisk() ? budget.memoryLimit() : 0);
    }

    /**
     * Whether a queue that pages may write more. It may always reuse the space that it had, or a
     * budget that shrinks would move it into memory.
     *
     * @param grows whether its own quota allows more
     */
    static boolean canSpill(
            PageBudget budget, long bytes, long peakBytes, boolean overdraft, boolean grows) {
        long reusable = overdraft ? Math.max(peakBytes, budget.pageBytes()) : peakBytes;
        return (grows && hasRoom(budget, overdraft)) || (bytes < reusable && budget.limit() > 0);
    }

    /**
     * Whether a queue with so many bytes in memory should page. Queues begin long before memory is
     * under pressure, because what they hold already is not moved.
     */
    public static boolean exceedsMemory(PageBudget budget, long bytes, boolean online) {
        if (!budget.isMemoryShort()) {
            return bytes > budget.residentBytes();
        }
        MemoryBudget memory = budget.memory;
        return bytes > (online && !memory.isUnderPressure() ? memory.guaranteed(true) : 0);
    }

    /**
     * The rule for a queue whose limits are auto.
     *
     * @param paging whether it pages already
     */
    public static Reason reason(@Nullable Reason obstacle, boolean paging) {
        return paging || obstacle == null ? Reason.DISK_QUOTA : obstacle;
    }

    /**
     * A queue's share of the disk.
     *
     * @param online whether it may use the part that is reserved for connected subscribers
     */
    public static long share(PageBudget budget, long onDisk, boolean online) {
        return MemoryBudget.quota(budget.limit(), onDisk, budget.used(), online);
    }

    /**
     * The bytes at which a queue that pages is full: its share of the disk, but no less than {@code
     * withoutPaging}, which a small disk or the copies of a fan-out would otherwise reduce. A
     * budget that the operator has set has no such floor.
     */
    public static long quota(PageBudget budget, long onDisk, boolean online, long withoutPaging) {
        long floor = budget.settings.fixedDisk() ? 0 : withoutPaging;
        return Math.max(share(budget, onDisk, online), Math.max(budget.residentBytes(), floor));
    }

    /**
     * The bytes that a queue could hold in memory.
     *
     * @param limit its own limit
     * @param refusesNew whether it has publishes refused at its memory quota, and drops none there
     */
    public static long withoutPaging(
            PageBudget budget, long limit, long resident, boolean online, boolean refusesNew) {
        return refusesNew ? limit : Math.min(limit, budget.memory.quota(resident, online));
    }

    /**
     * The limit that is in force.
     *
     * @param fixed whether the operator has set {@code own}
     * @param room what the queue has room for; 0 if it may not grow
     */
    public static long limit(long own, boolean fixed, long room) {
        if (room == 0) {
            return own;
        }
        return fixed ? Math.min(own, room) : room;
    }
}
