package io.rotamq.core.plaingroup.strategy;

import io.rotamq.core.port.RoutingKey;
import org.jspecify.annotations.Nullable;

/**
 * Assigns each routing key to one of the workers that accept it, by {@link Rendezvous} hashing. All
 * messages of such a group pass through one owner shard, on one node of a cluster. Its key locks
 * ensure that a key has at most one unacknowledged message, and changes worker only when it has
 * none.
 */
final class KeyShared implements Strategy {
    private final RoutingKeys keys;

    KeyShared(RoutingKey rule) {
        keys = new RoutingKeys(rule);
    }

    @Override
    public @Nullable Candidate choose(Roster roster, Message message, DispatchAttempt attempt) {
        MessageKey key = keys.of(message);
        Candidate worker = Rendezvous.choose(roster, key.hash(), key, attempt);
        if (worker == null && attempt.skippedCount() == 0) {
            explainNoOwner(roster, key, attempt);
        }
        return worker;
    }

    /**
     * Records why no worker is eligible: none accepts the key, or those that do subscribed at QoS
     * 0.
     */
    private static void explainNoOwner(Roster roster, MessageKey key, DispatchAttempt attempt) {
        boolean wanted = roster.rotationSize() == 0;
        for (int i = 0; i < roster.rotationSize(); i++) {
            Candidate worker = roster.inRotation(i);
            if (key.isAcceptedBy(worker)) {
                wanted = true;
                attempt.skip(worker, SkipReason.QOS_TOO_LOW);
            }
        }
        if (!wanted) {
            attempt.keyFiltered();
        }
    }

    /** Messages of one routing key keep their order. */
    @Override
    public Object queueKey(Message message) {
        return keys.of(message).text();
    }

    @Override
    public Rendezvous.Owners owners(Roster roster) {
        return new Rendezvous.Owners(roster, message -> keys.of(message).hash(), keys);
    }

    @Override
    public void rosterChanges(Roster from, Roster to) {
        // The choice depends only on the roster.
    }

    @Override
    public boolean hasAffinity() {
        return true;
    }
}
