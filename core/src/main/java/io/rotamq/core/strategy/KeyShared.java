package io.rotamq.core.strategy;

import io.rotamq.core.port.RoutingKey;
import org.jspecify.annotations.Nullable;

/**
 * Assigns each routing key to one of the members that accept it, by {@link Rendezvous} hashing. All
 * messages of such a group pass through one owner shard, on one node of a cluster. Its key locks
 * ensure that a key has at most one unacknowledged message, and changes member only when it has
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
        Candidate member = Rendezvous.choose(roster, key.hash(), key, attempt);
        if (member == null && attempt.skippedCount() == 0) {
            explainNoOwner(roster, key, attempt);
        }
        return member;
    }

    /**
     * Records why no member is eligible: none accepts the key, or those that do subscribed at QoS
     * 0.
     */
    private static void explainNoOwner(Roster roster, MessageKey key, DispatchAttempt attempt) {
        boolean wanted = roster.rotationSize() == 0;
        for (int i = 0; i < roster.rotationSize(); i++) {
            Candidate member = roster.inRotation(i);
            if (key.isAcceptedBy(member)) {
                wanted = true;
                attempt.skip(member, SkipReason.QOS_TOO_LOW);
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
