package io.rotamq.core.plaingroup;

import io.rotamq.core.memory.budget.MemoryBudget;
import io.rotamq.core.port.DropReason;
import io.rotamq.core.port.GroupSettings.BacklogLimits;
import io.rotamq.core.port.GroupSettings.Overflow;
import java.util.Objects;

/**
 * Keeps backlogs within their limits: switches back-pressure on and off for a whole group or one
 * routing key, and drops the oldest messages where that is allowed. Runs on the group's owner
 * shard.
 */
final class BacklogLimiter {
    private final GroupPort port;
    private final BacklogAccounting accounting;
    private final MemoryBudget memory;

    BacklogLimiter(GroupPort port, BacklogAccounting accounting, MemoryBudget memory) {
        this.port = port;
        this.accounting = accounting;
        this.memory = memory;
    }

    /** Drops expired messages, then the oldest, if the backlog exceeds its limits. */
    void enforceLimits(Group group) {
        if (isOverfull(group) || exceedsInMemory(group)) {
            dropExpired(group);
        }
        while (exceedsInMemory(group) || (isOverfull(group) && !awaitsSweep(group))) {
            BacklogQueue oldest = group.backlog.oldest();
            if (oldest == null || isProtected(group, oldest)) {
                break;
            }
            dropOldest(group, oldest, DropReason.BACKLOG_FULL);
        }
        group.backpressure().startTimer(port.now());
    }

    private static boolean awaitsSweep(Group group) {
        BacklogPages pages = group.backlog.pages;
        return pages != null && pages.paged.sweep.delaysDrops();
    }

    /** Like {@link #purge}, but cheap if nothing has expired. */
    void dropExpired(Group group) {
        if (group.backlog.expiries.beginsSearch(port.now(), group.backlog.size())) {
            purge(group);
        }
    }

    /** Removes the expired entries in memory, and those that the offering worker has resumed. */
    void purge(Group group) {
        Backlog backlog = group.backlog;
        for (BacklogQueue queue : backlog.all()) {
            for (BacklogEntry dead : backlog.purge(queue, port.now())) {
                accounting.discard(group, dead, DropReason.EXPIRED);
            }
            releaseIfDrained(group, queue);
        }
        if (backlog.pages != null) {
            backlog.pages.purgeTail(port.now());
        }
    }

    /**
     * Whether the queue's first message stays, even beyond a limit. Publishers that are slowed or
     * refused may each have a window of messages under way, which no limit can allow for.
     */
    private static boolean isProtected(Group group, BacklogQueue queue) {
        return group.backlog.policy().settings().backlog().overflow() != Overflow.DROP_OLDEST
                && Objects.requireNonNull(queue.peek()).message().qos() > 0;
    }

    /**
     * Drops the oldest messages of a backlog that holds more than {@code share} bytes, if allowed.
     *
     * @param pages whether the backlog can page, so that only QoS 0 grows in memory
     */
    void trim(Group group, long share, boolean pages) {
        while (group.quota.exceedsShare(share, memory)) {
            BacklogQueue oldest = Objects.requireNonNull(group.backlog.oldest());
            if (pages ? !oldest.isQos0() : isProtected(group, oldest)) {
                break;
            }
            dropOldest(group, oldest, DropReason.MEMORY);
        }
    }

    static boolean isOverfull(Group group) {
        BacklogLimits limits = group.backlog.policy().settings().backlog();
        BacklogPages pages = group.backlog.pages;
        return group.backlog.size() + (pages == null ? 0 : pages.size())
                        > group.quota.maximumMessages(limits)
                || group.pendingBytes() > group.quota.maximumBytes(limits);
    }

    /**
     * QoS 0 may stay in memory, where the default limits still hold. What has been read back from
     * disk must not be dropped, even if it exceeds them.
     */
    private static boolean exceedsInMemory(Group group) {
        BacklogLimits limits = group.backlog.policy().settings().backlog();
        BacklogQueue oldest = group.backlog.oldest();
        return oldest != null
                && oldest.isQos0()
                && (group.backlog.size() > limits.maximumMessages()
                        || group.pendingBytes() - group.quota.pagedBytes() > limits.maximumBytes());
    }

    private void dropOldest(Group group, BacklogQueue queue, DropReason reason) {
        BacklogEntry oldest = group.backlog.poll(queue);
        if (oldest != null) {
            accounting.discard(group, oldest, reason);
        }
        releaseIfDrained(group, queue);
    }

    /** Applies the per-key limits after a message was added to a key's queue. */
    void enforceKeyLimits(Group group, BacklogQueue queue) {
        BacklogLimits limits = group.backlog.policy().settings().backlog();
        if (queue.size() >= group.quota.maximumKeyMessages(limits)) {
            dropExpired(group);
        }
        int size = queue.size();
        if (limits.overflow() == Overflow.REJECT_NEW) {
            if (size >= limits.maximumKeyQueueMessages()) {
                backpressureOf(group, queue).refuse();
            }
            return;
        }
        if (limits.overflow() == Overflow.SLOW && size >= group.watermarks.keyHigh(limits)) {
            Backpressure backpressure = backpressureOf(group, queue);
            if (!backpressure.hasTimedOut()) {
                backpressure.switchOn();
                backpressure.startTimer(port.now());
            } else {
                refuseIfFull(group, queue);
            }
        }
        while (queue.size() > group.quota.maximumKeyMessages(limits)
                && !isProtected(group, queue)) {
            dropOldest(group, queue, DropReason.LANE_FULL);
        }
    }

    private static int lowWater(Group group) {
        BacklogLimits limits = group.backlog.policy().settings().backlog();
        return limits.overflow() == Overflow.REJECT_NEW
                ? limits.maximumKeyQueueMessages() - 1
                : group.watermarks.keyLow(limits);
    }

    private static Backpressure backpressureOf(Group group, BacklogQueue queue) {
        Backpressure backpressure = queue.backpressure;
        if (backpressure == null) {
            backpressure = new Backpressure();
            queue.backpressure = backpressure;
            group.keyBackpressure.byKey().put(queue.key(), backpressure);
        }
        return backpressure;
    }

    /**
     * Releases a key's back-pressure, and loads more of its messages, once its queue is short
     * enough.
     */
    void releaseIfDrained(Group group, BacklogQueue queue) {
        BacklogPages pages = group.backlog.pages;
        if (pages != null) {
            pages.loader.dequeued(queue);
        }
        Backpressure backpressure = queue.backpressure;
        if (backpressure != null && queue.size() <= lowWater(group)) {
            queue.backpressure = null;
            group.keyBackpressure.byKey().remove(queue.key());
            if (group.keyBackpressure.isEmpty()) {
                group.keyBackpressure.mayRefuse = false;
            }
            release(backpressure);
        } else if (backpressure != null && backpressure.isRefusing() && hasRoom(group, queue)) {
            release(backpressure);
        }
    }

    private static void refuseIfFull(Group group, BacklogQueue queue) {
        if (!hasRoom(group, queue)) {
            group.keyBackpressure.mayRefuse = true;
            backpressureOf(group, queue).refuse();
        }
    }

    private static boolean hasRoom(Group group, BacklogQueue queue) {
        BacklogLimits limits = group.backlog.policy().settings().backlog();
        return queue.size() < group.quota.maximumKeyMessages(limits);
    }

    /** Releases the group's back-pressure once its backlog is small enough. */
    void releaseIfDrained(Group group) {
        BacklogLimits limits = group.settings().backlog();
        group.watermarks.update();
        boolean high = group.watermarks.isAboveLow(limits, memory);
        if (high && limits.overflow() == Overflow.SLOW) {
            return;
        }
        if (!high) {
            group.backpressure().timedOut(false);
        }
        release(group.backpressure());
        Runnable atLowWater = group.backlog.atLowWater;
        if (atLowWater != null && group.pending() <= limits.lowWater()) {
            group.backlog.atLowWater = null;
            atLowWater.run();
        }
    }

    /** Ends back-pressure that has not helped within its time limit. */
    void tick(Group group) {
        BacklogLimits limits = group.settings().backlog();
        group.backpressure().startTimer(port.now());
        limit(group.backpressure(), limits);
        if (group.keyBackpressure.isEmpty()) {
            return;
        }
        boolean timedOut = false;
        for (Backpressure ofKey : group.keyBackpressure.byKey().values()) {
            timedOut |= limit(ofKey, limits);
        }
        if (timedOut) {
            group.backlog.all().stream()
                    .filter(queue -> queue.backpressure != null && queue.backpressure.hasTimedOut())
                    .forEach(queue -> refuseIfFull(group, queue));
        }
    }

    /** True if it has just timed out. */
    private boolean limit(Backpressure backpressure, BacklogLimits limits) {
        boolean over = backpressure.isOnFor(limits.slowLimit(), port.now());
        if (over) {
            backpressure.timedOut(true);
            release(backpressure);
        }
        return over;
    }

    /**
     * Releases the back-pressure of all keys, because the policy has changed or the group has
     * ended.
     */
    void releaseAllKeys(Group group) {
        if (!group.keyBackpressure.isEmpty()) {
            group.backlog.all().forEach(queue -> queue.backpressure = null);
            group.keyBackpressure.byKey().values().forEach(this::release);
            group.keyBackpressure.byKey().clear();
        }
    }

    private void release(Backpressure backpressure) {
        if (backpressure.switchOff()) {
            port.backpressureReleased(backpressure);
        }
    }
}
