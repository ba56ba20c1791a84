package io.rotamq.core.share;

import io.rotamq.core.port.DropReason;
import io.rotamq.core.port.GroupSettings.BacklogLimits;
import io.rotamq.core.port.GroupSettings.Overflow;
import io.rotamq.core.port.MemoryBudget;
import java.util.Objects;

/**
 * Keeps backlogs within their limits: drops the oldest messages, and switches back-pressure on and
 * off for a whole group or one routing key. Runs on the group's owner shard.
 */
final class Throttle {
    private final GroupPort port;
    private final Accounts accounts;
    private final MemoryBudget memory;

    Throttle(GroupPort port, Accounts accounts, MemoryBudget memory) {
        this.port = port;
        this.accounts = accounts;
        this.memory = memory;
    }

    /** Drops the oldest messages if an addition has exceeded the backlog's limits. */
    void bound(Group group) {
        while (isOverfull(group)) {
            Line oldest = group.backlog.oldest();
            if (oldest == null || isProtected(group, oldest)) {
                break;
            }
            dropOldest(group, oldest, DropReason.BACKLOG_FULL);
        }
        group.brake().starts(port.now());
    }

    /** Under {@code reject_new} an acknowledged message stays, even beyond the bounds. */
    private static boolean isProtected(Group group, Line line) {
        return group.backlog.regime().settings().backlog().overflow() == Overflow.REJECT_NEW
                && Objects.requireNonNull(line.peek()).message().qos() > 0;
    }

    /** Applies the overflow policy if the backlog holds more than {@code share} bytes. */
    void trim(Group group, long share) {
        if (!group.quota.exceedsShare(share, memory)) {
            return;
        }
        group.quota.setShare(share);
        if (group.settings().backlog().overflow() == Overflow.SLOW && !group.brake().isSpent()) {
            // Also without publishers: an idle backlog has slow-limit to drain, like any other.
            group.brake().putOn();
            tick(group);
        }
        while (group.quota.dropsOldest() && group.quota.exceedsShare(share, memory)) {
            dropOldest(group, Objects.requireNonNull(group.backlog.oldest()), DropReason.MEMORY);
        }
    }

    private static boolean isOverfull(Group group) {
        BacklogLimits limits = group.backlog.regime().settings().backlog();
        return group.backlog.size() > limits.maximumMessages()
                || group.pendingBytes() > limits.maximumBytes();
    }

    private void dropOldest(Group group, Line line, DropReason reason) {
        Pending oldest = group.backlog.poll(line);
        if (oldest != null) {
            accounts.discard(group, oldest, reason);
        }
        relieve(group, line);
    }

    /** Applies the per-key limits after a message was added to a key's queue. */
    void boundLane(Group group, Line lane) {
        BacklogLimits limits = group.backlog.regime().settings().backlog();
        int size = lane.size();
        if (limits.overflow() == Overflow.REJECT_NEW) {
            if (size >= limits.maximumLaneMessages()) {
                brakeOf(group, lane).refuse();
            }
            return;
        }
        if (limits.overflow() == Overflow.SLOW && size >= group.watermarks.keyHigh(limits)) {
            Brake brake = brakeOf(group, lane);
            if (!brake.isSpent()) {
                brake.putOn();
                brake.starts(port.now());
            }
        }
        while (lane.size() > limits.maximumLaneMessages()) {
            dropOldest(group, lane, DropReason.LANE_FULL);
        }
    }

    private static int lowWater(Group group) {
        BacklogLimits limits = group.backlog.regime().settings().backlog();
        return limits.overflow() == Overflow.REJECT_NEW
                ? limits.maximumLaneMessages() - 1
                : group.watermarks.keyLow(limits);
    }

    private static Brake brakeOf(Group group, Line lane) {
        Brake brake = lane.brake;
        if (brake == null) {
            brake = new Brake();
            lane.brake = brake;
            group.laneBrakes().put(lane.key(), brake);
        }
        return brake;
    }

    /** Releases a key's back-pressure once its queue is short enough. */
    void relieve(Group group, Line lane) {
        Brake brake = lane.brake;
        if (brake != null && lane.size() <= lowWater(group)) {
            lane.brake = null;
            group.laneBrakes().remove(lane.key());
            letGo(brake);
        }
    }

    /** Releases the group's back-pressure once its backlog is small enough. */
    void relieve(Group group) {
        BacklogLimits limits = group.settings().backlog();
        group.watermarks.update();
        boolean high = group.watermarks.isAboveLow(limits, memory);
        if (high && limits.overflow() == Overflow.SLOW) {
            return;
        }
        if (!high) {
            group.quota.clearShare();
            group.brake().spent(false);
        }
        letGo(group.brake());
    }

    /** Ends back-pressure that has not helped within its time limit. */
    void tick(Group group) {
        BacklogLimits limits = group.settings().backlog();
        group.brake().starts(port.now());
        limit(group.brake(), limits);
        if (group.hasLaneBrakes()) {
            group.laneBrakes().values().forEach(brake -> limit(brake, limits));
        }
    }

    private void limit(Brake brake, BacklogLimits limits) {
        if (brake.isOnFor(limits.slowLimit(), port.now())) {
            brake.spent(true);
            letGo(brake);
        }
    }

    /**
     * Releases the back-pressure of all keys, because the policy has changed or the group has
     * ended.
     */
    void releaseLanes(Group group) {
        if (group.hasLaneBrakes()) {
            group.backlog.all().forEach(lane -> lane.brake = null);
            group.laneBrakes().values().forEach(this::letGo);
            group.laneBrakes().clear();
        }
    }

    private void letGo(Brake brake) {
        if (brake.letGo()) {
            port.relieved(brake);
        }
    }
}
