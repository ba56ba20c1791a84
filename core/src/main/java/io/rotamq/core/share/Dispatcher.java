package io.rotamq.core.share;

import io.rotamq.core.durable.Keep;
import io.rotamq.core.port.Counter;
import io.rotamq.core.port.DropReason;
import io.rotamq.core.port.GroupSettings.BacklogLimits;
import io.rotamq.core.port.GroupSettings.Overflow;
import io.rotamq.core.port.MemoryBudget;
import io.rotamq.core.port.Meter;
import io.rotamq.core.strategy.Candidate;
import io.rotamq.core.strategy.Claim;
import io.rotamq.core.strategy.Message;
import io.rotamq.core.trace.hook.GroupTrace;
import org.jspecify.annotations.Nullable;

/**
 * The fast path of a shared subscription: dispatches a message to one member, on the shard that
 * received the publish. A message that no member can take now goes to the backlog on the group's
 * owner shard ({@link GroupOwner}). There is one per shard.
 */
public final class Dispatcher {
    private final GroupPort port;
    private final Meter meter;
    private final MemoryBudget memory;
    private final long seed;
    private @Nullable Claim claim;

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
        Regime regime = group.regime();
        if (qos == 0 || regime.settings().backlog().overflow() != Overflow.REJECT_NEW) {
            return false;
        }
        Brake lane = laneBrake(group, regime, message);
        return group.pending(qos) > 0 && (group.isFull() || (lane != null && lane.isRefusing()));
    }

    /** Whether a publish of QoS 1 or 2 must be refused because the group could not hold it. */
    public boolean lacksMemory(Group group) {
        return memory.isUnderPressure() && group.quota.refuses(memory);
    }

    /**
     * Dispatches the message to a member, adds it to the backlog, or counts it as dropped.
     *
     * @param keep the group's reference to the stored message; null if it is not stored
     * @return the back-pressure that the publisher must wait for; null if there is none
     */
    public @Nullable Brake publish(Group group, Message message, @Nullable Keep keep) {
        Regime regime = group.regime();
        if (regime.hasLanes() || group.waits(message.qos()) || group.isReturning()) {
            return backlog(group, regime, message, keep);
        }
        Member member = choose(group, regime, message, null);
        if (member == null) {
            return notPlaced(group, regime, message, keep);
        }
        if (group.isReturning()) {
            withdraw(member, message);
            return backlog(group, regime, message, keep);
        }
        port.deliver(member, claim().grant(), message, claim().epoch(), null, keep);
        return null;
    }

    /** Runs the group's strategy for a newly published message. */
    @Nullable Member choose(Group group, Message message) {
        return choose(group, group.regime(), message, null);
    }

    /**
     * Runs the group's strategy. {@link #claim} then has the details of the attempt.
     *
     * @param from the message's backlog queue; null if it was just published
     */
    @Nullable Member choose(Group group, Regime regime, Message message, @Nullable Line from) {
        Claim attempt = claim == null ? new Claim(message, seed) : claim;
        claim = attempt.reset(message, from);
        Candidate chosen = regime.strategy().choose(group.roster(), message, attempt);
        if (meter.tracer().isOn() && regime.lanes() == null && (chosen != null || from == null)) {
            GroupTrace.chose(
                    meter.tracer(),
                    group.toString(),
                    regime.settings().choice().strategy(),
                    message,
                    chosen,
                    attempt);
        }
        if (attempt.passedOver() > 0) {
            meter.add(Counter.SHARED_PASSED_OVER, attempt.passedOver());
        }
        if (chosen == null) {
            return null;
        }
        if (regime.lanes() == null) {
            meter.dispatched(group.settings().choice().strategy());
        }
        return Member.of(chosen);
    }

    /**
     * Returns the credit claimed from the member chosen last, which does not get the message after
     * all.
     */
    void withdraw(Member member, Message message) {
        long epoch = claim().epoch();
        if (epoch >= 0 && claim().grant().qosOf(message) > 0) {
            port.unclaim(member, epoch);
        }
    }

    /** The latest attempt on this shard. */
    Claim claim() {
        Claim latest = claim;
        if (latest == null) {
            throw new IllegalStateException("no attempt was made");
        }
        return latest;
    }

    private @Nullable Brake notPlaced(
            Group group, Regime regime, Message message, @Nullable Keep keep) {
        DropReason hopeless = hopeless(group, message);
        if (hopeless == null) {
            return backlog(group, regime, message, keep);
        }
        group.dropMessage(hopeless, meter, message, null, message.topic());
        port.drop(keep);
        return null;
    }

    /** The reason to drop a message that no member took; null if it can wait in the backlog. */
    @Nullable DropReason hopeless(Group group, Message message) {
        return hopeless(group, message, claim());
    }

    static @Nullable DropReason hopeless(Group group, Message message, Claim attempt) {
        if (attempt.awaited() != null) {
            return null;
        }
        if (attempt.isKeyFiltered()) {
            return DropReason.KEY_FILTERED;
        }
        if (attempt.isTooLargeForAll()) {
            return DropReason.TOO_LARGE;
        }
        return message.qos() == 0 && !group.roster().hasBlockedMember()
                ? DropReason.NO_MEMBER
                : null;
    }

    private @Nullable Brake backlog(
            Group group, Regime regime, Message message, @Nullable Keep keep) {
        BacklogLimits limits = regime.settings().backlog();
        if (message.qos() == 0 && limits.overflow() == Overflow.REJECT_NEW && group.isFull()) {
            group.dropMessage(DropReason.BACKLOG_FULL, meter, message, null, message.topic());
            port.drop(keep);
            return null;
        }
        if (message.qos() > 0 || (regime.hasLanes() && group.pending(0) == 0)) {
            // Charged even beyond the budget: it will be acknowledged, or only passes through the
            // owner shard.
            memory.charge(Pending.cost(message));
        } else if (!memory.reserve(Pending.cost(message))) {
            group.dropMessage(DropReason.MEMORY, meter, message, null, message.topic());
            port.drop(keep);
            return null;
        }
        if (!regime.hasLanes()) {
            meter.count(Counter.SHARED_BACKLOGGED);
        }
        group.rises(message);

        boolean slows = limits.overflow() == Overflow.SLOW;
        Brake brake = group.brake();
        if (slows && !brake.isSpent() && group.watermarks.isAboveHigh(limits, memory)) {
            // Before the post, so that the owner shard sees it once it has dispatched this message.
            brake.putOn();
        }
        port.enqueue(group, message, keep);
        memory.queued();
        if (brake.isOn()) {
            return brake;
        }
        Brake lane = slows ? laneBrake(group, regime, message) : null;
        return lane != null && lane.isOn() ? lane : null;
    }

    private static @Nullable Brake laneBrake(Group group, Regime regime, Message message) {
        return regime.isKeyed() && group.hasLaneBrakes()
                ? group.laneBrake(regime.lineOf(message))
                : null;
    }
}
