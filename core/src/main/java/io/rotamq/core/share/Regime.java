package io.rotamq.core.share;

import io.rotamq.core.port.GroupSettings;
import io.rotamq.core.port.GroupSettings.StrategyName;
import io.rotamq.core.strategy.Elsewhere;
import io.rotamq.core.strategy.Message;
import io.rotamq.core.strategy.Strategy;
import org.jspecify.annotations.Nullable;

/**
 * A group's settings and the strategy built from them. Replaced as a whole, so that no shard sees
 * the strategy of one rule with the limits of another.
 *
 * @param lanes the member that forwards every message to another node, which owns the key queues or
 *     takes over the backlog; otherwise null
 */
record Regime(GroupSettings settings, Strategy strategy, @Nullable Member lanes) {
    /**
     * @param elsewhere stands for the other node that owns the key queues, if any
     */
    static Regime of(GroupSettings settings, @Nullable Member elsewhere) {
        Member lanes = hasLanes(settings) ? elsewhere : null;
        Strategy strategy = lanes == null ? Strategy.of(settings.choice()) : new Elsewhere(lanes);
        return new Regime(settings, strategy, lanes);
    }

    /**
     * Keeps the strategy, and so its state, if its settings and the owner of the key queues are
     * unchanged.
     */
    @SuppressWarnings("ReferenceEquality") // compares by identity
    Regime next(GroupSettings changed, @Nullable Member elsewhere) {
        Member there = hasLanes(changed) ? elsewhere : null;
        boolean same = changed.choice().equals(settings.choice()) && there == lanes;
        return same ? new Regime(changed, strategy, lanes) : of(changed, elsewhere);
    }

    private static boolean hasLanes(GroupSettings settings) {
        return settings.choice().strategy() == StrategyName.KEY_SHARED;
    }

    /** Whether both choose members and assign queues in the same way. */
    @SuppressWarnings("ReferenceEquality") // each instance has its own state
    boolean choosesLike(Regime other) {
        return strategy == other.strategy;
    }

    /** Whether the group orders by key, whichever node owns the key queues. */
    boolean hasLanes() {
        return hasLanes(settings);
    }

    /** Whether this node owns the key queues, and so dispatches one message per key at a time. */
    boolean isKeyed() {
        return hasLanes() && lanes == null;
    }

    int mostMembers() {
        boolean exclusive = settings.choice().strategy() == StrategyName.EXCLUSIVE;
        return exclusive ? 1 : settings.maximumMembers();
    }

    /**
     * The key of a separate queue for QoS 0 messages, which need a writable socket but no credit.
     */
    private record AtMostOnce(Object line) {}

    Object lineOf(Message message) {
        Object line = strategy.line(message);
        return isApart(message) ? new AtMostOnce(line) : line;
    }

    boolean isApart(Message message) {
        return message.qos() == 0 && !hasLanes();
    }
}
