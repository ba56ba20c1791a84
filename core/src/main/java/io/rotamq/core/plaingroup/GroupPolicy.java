package io.rotamq.core.plaingroup;

import io.rotamq.core.plaingroup.strategy.ForwardToNode;
import io.rotamq.core.plaingroup.strategy.Message;
import io.rotamq.core.plaingroup.strategy.Strategy;
import io.rotamq.core.port.GroupSettings;
import io.rotamq.core.port.GroupSettings.StrategyName;
import org.jspecify.annotations.Nullable;

/**
 * A group's settings and the strategy built from them. Replaced as a whole, so that no shard sees
 * the strategy of one rule with the limits of another.
 *
 * @param keyOwner the worker that forwards every message to another node, which owns the key queues
 *     or takes over the backlog; otherwise null
 */
record GroupPolicy(GroupSettings settings, Strategy strategy, @Nullable Worker keyOwner) {
    /**
     * @param remote stands for the other node that owns the key queues, if any
     */
    static GroupPolicy of(GroupSettings settings, @Nullable Worker remote) {
        Worker keyOwner = ordersByKey(settings) ? remote : null;
        Strategy strategy =
                keyOwner == null ? Strategy.of(settings.choice()) : new ForwardToNode(keyOwner);
        return new GroupPolicy(settings, strategy, keyOwner);
    }

    /**
     * Keeps the strategy, and so its state, if its settings and the owner of the key queues are
     * unchanged.
     */
    @SuppressWarnings("ReferenceEquality") // compares by identity
    GroupPolicy next(GroupSettings changed, @Nullable Worker remote) {
        Worker owner = ordersByKey(changed) ? remote : null;
        boolean same = changed.choice().equals(settings.choice()) && owner == keyOwner;
        return same ? new GroupPolicy(changed, strategy, keyOwner) : of(changed, remote);
    }

    private static boolean ordersByKey(GroupSettings settings) {
        return settings.choice().strategy() == StrategyName.KEY_SHARED;
    }

    /** Whether both choose workers and assign queues in the same way. */
    @SuppressWarnings("ReferenceEquality") // each instance has its own state
    boolean choosesLike(GroupPolicy other) {
        return strategy == other.strategy;
    }

    /** Whether the group orders by key, whichever node owns the key queues. */
    boolean ordersByKey() {
        return ordersByKey(settings);
    }

    /** Whether this node owns the key queues, and so dispatches one message per key at a time. */
    boolean locksKeysLocally() {
        return ordersByKey() && keyOwner == null;
    }

    /**
     * The limit on its sessions.
     *
     * @param sourced whether a stream feeds the group, so that its own type replaces the strategy
     */
    int workerLimit(boolean sourced) {
        boolean exclusive = !sourced && settings.choice().strategy() == StrategyName.EXCLUSIVE;
        return exclusive ? 1 : settings.maximumWorkers();
    }

    /**
     * The key of a separate queue for QoS 0 messages, which need a writable socket but no credit.
     */
    private record Qos0Key(Object key) {}

    Object queueKey(Message message) {
        Object key = strategy.queueKey(message);
        return usesQos0Queue(message) ? new Qos0Key(key) : key;
    }

    boolean usesQos0Queue(Message message) {
        return message.qos() == 0 && !ordersByKey();
    }
}
