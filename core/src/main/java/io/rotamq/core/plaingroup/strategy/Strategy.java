package io.rotamq.core.plaingroup.strategy;

import io.rotamq.core.port.GroupSettings.Choice;
import org.jspecify.annotations.Nullable;

/**
 * How a group picks the worker for the next message; one instance per group, used by all shards.
 */
public interface Strategy {
    /**
     * Tries workers of the roster through {@code attempt}, each at most once, until one takes the
     * message.
     *
     * @return the worker that took it; null if none can now
     */
    @Nullable Candidate choose(Roster roster, Message message, DispatchAttempt attempt);

    /**
     * The key of the message's backlog queue. Messages with equal keys keep their order, and others
     * may overtake them. A strategy without affinity uses one queue.
     */
    default Object queueKey(Message message) {
        return Strategy.class;
    }

    /** Whether a message may have to wait for one worker though others could take it. */
    default boolean hasAffinity() {
        return false;
    }

    /** Which worker owns each queue under that roster; null unless a hash decides it. */
    default Rendezvous.@Nullable Owners owners(Roster roster) {
        return null;
    }

    /** The next or active worker; null if that depends on the message. Any thread. */
    default @Nullable Candidate next(Roster roster) {
        return null;
    }

    /** The next rotation index, if the group has one cursor; else -1. Any thread. */
    default long cursor() {
        return -1;
    }

    /**
     * The instance for a {@linkplain DispatchAttempt#dryRun dry run}: a copy, if choosing moves its
     * cursor.
     */
    default Strategy forDryRun() {
        return this;
    }

    /**
     * The roster is being replaced. Called by one shard at a time, before others see the new one.
     */
    void rosterChanges(Roster from, Roster to);

    /** The group has ended or has switched to another strategy. */
    default void retire() {}

    /** Whether it is no longer used, so that publishers can discard their cursors for it. */
    default boolean hasRetired() {
        return false;
    }

    static Strategy of(Choice choice) {
        return switch (choice.strategy()) {
            case ROUND_ROBIN_PER_GROUP -> new RoundRobinPerGroup();
            case ROUND_ROBIN -> new RoundRobin();
            case RANDOM -> new RandomChoice(false);
            case LOCAL -> new RandomChoice(true);
            case STICKY -> new Sticky(choice.initialPick());
            case HASH_CLIENTID -> new HashClientId();
            case HASH_TOPIC -> new HashTopic();
            case LEAST_INFLIGHT -> new LeastInflight();
            case FAILOVER, EXCLUSIVE -> new Failover();
            case KEY_SHARED -> new KeyShared(choice.key());
        };
    }
}
