package io.rotamq.core.plaingroup;

import io.rotamq.core.admin.trace.hook.GroupTrace;
import io.rotamq.core.memory.budget.MemoryBudget;
import io.rotamq.core.plaingroup.strategy.Candidate;
import io.rotamq.core.plaingroup.strategy.DispatchAttempt;
import io.rotamq.core.plaingroup.strategy.Message;
import io.rotamq.core.port.Counter;
import io.rotamq.core.port.DropReason;
import io.rotamq.core.port.GroupSettings.BacklogLimits;
import io.rotamq.core.port.GroupSettings.Overflow;
import io.rotamq.core.port.Meter;
import io.rotamq.core.store.MessageRef;
import org.jspecify.annotations.Nullable;

/**
 * The fast path of a shared subscription: dispatches a message to one worker, on the shard that
 * received the publish. A message that no worker can take now goes to the backlog on the group's
 * owner shard ({@link GroupOwner}). There is one per shard.
 */
public final class Dispatcher {
    private final GroupPort port;
    private final Meter meter;
    private final MemoryBudget memory;
    private final long seed;
    private @Nullable DispatchAttempt attempt;

    /**
     * @param seed for the strategies' random choices; different on each shard
     */
    public Dispatcher(GroupPort port, Meter meter, MemoryBudget memory, long seed) {
        this.port = port;
        this.meter = meter;
        this.memory = memory;
        this.seed = seed;
    }

    /** Whether the group's policy refuses a new message just now. */
    public boolean refuses(Group group, Message message) {
        int qos = message.qos();
        GroupPolicy policy = group.policy();
        boolean whole = group.quota.refusesWhenFull(policy.settings().backlog().overflow());
        if (qos == 0 || !(whole || group.keyBackpressure.mayRefuse)) {
            return false;
        }
        Backpressure ofKey = keyBackpressure(group, policy, message);
        return group.pending.messages(qos) > 0
                && ((whole && group.isFull()) || (ofKey != null && ofKey.isRefusing()));
    }

    /** Whether the group would slow the publisher of a new message just now. */
    public boolean slows(Group group, Message message) {
        Backpressure ofKey = keyBackpressure(group, group.policy(), message);
        return group.backpressure().isOn() || (ofKey != null && ofKey.isOn());
    }

    /** Whether a publish of QoS 1 or 2 must be refused because the group could not hold it. */
    public boolean lacksMemory(Group group) {
        return memory.isUnderPressure() && group.quota.refuses(memory);
    }

    /**
     * Dispatches the message to a worker, adds it to the backlog, or counts it as dropped.
     *
     * @param ref the group's reference to the stored message; null if it is not stored
     * @return the back-pressure that the publisher must wait for; null if there is none
     */
    public @Nullable Backpressure publish(Group group, Message message, @Nullable MessageRef ref) {
        GroupPolicy policy = group.policy();
        if (policy.ordersByKey()
                || group.hasPending(message.qos())
                || group.isPaused()
                || group.sink() != null) {
            return backlog(group, policy, message, ref);
        }
        Worker worker = choose(group, policy, message, null);
        if (worker == null) {
            return backlogOrDrop(group, policy, message, ref);
        }
        if (group.isPaused()) {
            returnCredit(worker, message);
            return backlog(group, policy, message, ref);
        }
        port.deliver(worker, attempt().grant(), message, attempt().epoch(), null, ref);
        return null;
    }

    /** Runs the group's strategy for a newly published message. */
    @Nullable Worker choose(Group group, Message message) {
        return choose(group, group.policy(), message, null);
    }

    /**
     * Runs the group's strategy. {@link #attempt} then has the details of the attempt.
     *
     * @param from the message's backlog queue; null if it was just published
     */
    @Nullable Worker choose(
            Group group, GroupPolicy policy, Message message, @Nullable BacklogQueue from) {
        DispatchAttempt current = attempt == null ? new DispatchAttempt(message, seed) : attempt;
        attempt = current.reset(message, from);
        Candidate chosen = policy.strategy().choose(group.roster(), message, current);
        if (meter.tracer().isOn()
                && policy.keyOwner() == null
                && (chosen != null || from == null)) {
            GroupTrace.chose(
                    meter.tracer(),
                    group.toString(),
                    policy.settings().choice().strategy(),
                    message,
                    chosen,
                    current);
        }
        if (current.skippedCount() > 0) {
            meter.add(Counter.SHARED_PASSED_OVER, current.skippedCount());
        }
        if (chosen == null) {
            return null;
        }
        if (policy.keyOwner() == null) {
            meter.dispatched(group.settings().choice().strategy());
        }
        return Worker.of(chosen);
    }

    /**
     * Returns the credit claimed from the worker chosen last, which does not get the message after
     * all.
     */
    void returnCredit(Worker worker, Message message) {
        long epoch = attempt().epoch();
        if (epoch >= 0 && attempt().grant().qosOf(message) > 0) {
            worker.limit().endReservation();
            port.unclaim(worker, epoch);
        }
    }

    /** The latest attempt on this shard. */
    DispatchAttempt attempt() {
        DispatchAttempt latest = attempt;
        if (latest == null) {
            throw new IllegalStateException("no attempt was made");
        }
        return latest;
    }

    private @Nullable Backpressure backlogOrDrop(
            Group group, GroupPolicy policy, Message message, @Nullable MessageRef ref) {
        DropReason reason = dropReason(group, message);
        if (reason == null) {
            return backlog(group, policy, message, ref);
        }
        group.drops().dropMessage(reason, meter, message, null, message.topic());
        port.drop(ref);
        return null;
    }

    /** The reason to drop a message that no worker took; null if it can wait in the backlog. */
    @Nullable DropReason dropReason(Group group, Message message) {
        return dropReason(group, message, attempt());
    }

    static @Nullable DropReason dropReason(Group group, Message message, DispatchAttempt current) {
        if (current.awaited() != null) {
            return null;
        }
        if (current.isKeyFiltered()) {
            return DropReason.KEY_FILTERED;
        }
        if (current.isTooLargeForAll()) {
            return DropReason.TOO_LARGE;
        }
        return message.qos() == 0 && !group.roster().hasBlockedWorker()
                ? DropReason.NO_MEMBER
                : null;
    }

    private @Nullable Backpressure backlog(
            Group group, GroupPolicy policy, Message message, @Nullable MessageRef ref) {
        BacklogLimits limits = policy.settings().backlog();
        if (message.qos() == 0
                && group.quota.refusesWhenFull(limits.overflow())
                && group.isFull()) {
            group.drops()
                    .dropMessage(DropReason.BACKLOG_FULL, meter, message, null, message.topic());
            port.drop(ref);
            return null;
        }
        if (message.qos() > 0 || (policy.ordersByKey() && group.pending.messages(0) == 0)) {
            // Charged even beyond the budget: it will be acknowledged, or only passes through the
            // owner shard.
            memory.charge(BacklogEntry.cost(message));
        } else if (!memory.reserve(BacklogEntry.cost(message))) {
            group.drops().dropMessage(DropReason.MEMORY, meter, message, null, message.topic());
            port.drop(ref);
            return null;
        }
        if (!policy.ordersByKey()) {
            meter.count(Counter.SHARED_BACKLOGGED);
        }
        group.addPending(message);

        boolean slows = limits.overflow() == Overflow.SLOW;
        Backpressure backpressure = group.backpressure();
        if (slows && !backpressure.hasTimedOut() && group.watermarks.isAboveHigh(limits, memory)) {
            // Before the post, so that the owner shard sees it once it has dispatched this message.
            backpressure.switchOn();
        }
        port.enqueue(group, message, ref);
        memory.queued();
        // The key's comes first, because the group's may end while the key's queue is still long.
        Backpressure ofKey = slows ? keyBackpressure(group, policy, message) : null;
        if (ofKey != null && ofKey.isOn()) {
            return ofKey;
        }
        return backpressure.isOn() ? backpressure : null;
    }

    private static @Nullable Backpressure keyBackpressure(
            Group group, GroupPolicy policy, Message message) {
        return policy.locksKeysLocally() && !group.keyBackpressure.isEmpty()
                ? group.keyBackpressure.get(policy.queueKey(message))
                : null;
    }
}
