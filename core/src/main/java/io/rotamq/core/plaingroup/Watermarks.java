package io.rotamq.core.plaingroup;

import io.rotamq.core.memory.budget.MemoryBudget;
import io.rotamq.core.port.GroupSettings.BacklogLimits;

/**
 * When a group's publishers are slowed, and when they are released. Slowing makes input follow
 * output, so the high-water mark applies only while a worker is online, and only to what was added
 * since one is. Near a hard limit publishers are slowed in any case. Updated by the group's owner
 * shard, read by all.
 */
final class Watermarks {
    /** Percentages of a hard limit at which slowing starts and ends. */
    static final int HIGH = 90;

    static final int LOW = 80;

    private final Group group;

    /** What remains of the backlog that built up while no worker was online. */
    private volatile int offlineMessages;

    private volatile long offlineBytes;

    Watermarks(Group group) {
        this.group = group;
    }

    /** After the backlog or the workers changed. */
    void update() {
        int messages = group.pending();
        if (messages == offlineMessages) {
            return;
        }
        if (!group.isConsuming()) {
            offlineMessages = messages;
            offlineBytes = group.pendingBytes();
        } else if (messages < offlineMessages) {
            offlineMessages = messages;
            offlineBytes = Math.min(offlineBytes, group.pendingBytes());
        }
    }

    boolean isAboveHigh(BacklogLimits limits, MemoryBudget memory) {
        boolean behind =
                group.pending() - offlineMessages >= limits.highWater()
                        || group.pendingBytes() - offlineBytes >= highWaterBytes(limits, memory);
        return (behind && group.isConsuming() && !group.hasIdleKeyOwner())
                || isNearLimit(HIGH, limits, memory)
                || hasKeysInTransit(usualKeyHigh(limits));
    }

    /** Includes messages on their way to the backlog, whose publishers are slowed too. */
    boolean isAboveLow(BacklogLimits limits, MemoryBudget memory) {
        boolean behind =
                group.pending() - offlineMessages > limits.lowWater()
                        || group.pendingBytes() - offlineBytes > highWaterBytes(limits, memory) / 2;
        return (behind && !group.hasIdleKeyOwner())
                || (isNearLimit(LOW, limits, memory) && !hasLeftDiskLimit(limits, memory))
                || hasKeysInTransit(usualKeyHigh(limits) / 2 + 1);
    }

    /**
     * A key's publishers are slowed only once the owner shard has seen its messages. Those still in
     * that shard's mailbox may all have one key, so too many of them slow the whole group.
     */
    private boolean hasKeysInTransit(int messages) {
        return group.pending.inTransit() >= messages && group.policy().locksKeysLocally();
    }

    /**
     * A tenth of a backlog on disk can take hours to drain, far longer than publishers are slowed.
     * So they are released once as much has drained as at the high-water mark.
     */
    private boolean hasLeftDiskLimit(BacklogLimits limits, MemoryBudget memory) {
        if (group.quota.diskLimit == 0 || group.quota.isNear(LOW, memory)) {
            return false;
        }
        long messages = (long) limits.highWater() - limits.lowWater();
        long averageSize = group.pendingBytes() / Math.max(1, group.pending());
        long bytes = Math.min(messages * averageSize, highWaterBytes(limits, memory) / 2);
        return group.pending() + messages < (long) group.quota.maximumMessages(limits) * HIGH / 100
                && group.pendingBytes() + bytes < group.quota.maximumBytes(limits) / 100 * HIGH;
    }

    /** Length of a per-key queue at which the publishers of that key are slowed. */
    int keyHigh(BacklogLimits limits) {
        int usual = usualKeyHigh(limits);
        int nearLimit =
                (int) Math.max(usual, (long) group.quota.maximumKeyMessages(limits) * HIGH / 100);
        return group.isConsuming() ? Math.min(nearLimit, usual + offlineMessages) : nearLimit;
    }

    int keyLow(BacklogLimits limits) {
        return keyHigh(limits) - Math.ceilDiv(usualKeyHigh(limits), 2);
    }

    /**
     * Low enough that a hot key is slowed long before it takes the whole group to its high-water
     * mark.
     */
    private static int usualKeyHigh(BacklogLimits limits) {
        return Math.max(1, Math.min(limits.highWater(), limits.maximumKeyQueueMessages()) / 2);
    }

    boolean isFarFromLimits() {
        BacklogLimits limits = group.settings().backlog();
        return group.pending() < group.quota.maximumMessages(limits) / 2
                && group.pendingBytes() < group.quota.maximumBytes(limits) / 100 * LOW;
    }

    private boolean isNearLimit(int percent, BacklogLimits limits, MemoryBudget memory) {
        long messages =
                Math.max(
                        limits.highWater(),
                        (long) group.quota.maximumMessages(limits) * percent / 100);
        return group.pending() >= messages
                || group.pendingBytes() > group.quota.maximumBytes(limits) / 100 * percent
                || group.quota.isNear(percent, memory);
    }

    private static long highWaterBytes(BacklogLimits limits, MemoryBudget memory) {
        return Math.min(limits.maximumBytes(), memory.limit()) / 4;
    }
}
