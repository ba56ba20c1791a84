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
    public @Nullable Candidate choose(Roster roster, Message message, Claim claim) {
        Key key = keys.of(message);
        Candidate member = Rendezvous.choose(roster, key.hash(), key, claim);
        if (member == null && claim.passedOver() == 0) {
            examine(roster, key, claim);
        }
        return member;
    }

    /**
     * Records why no member is eligible: none accepts the key, or those that do subscribed at QoS
     * 0.
     */
    private static void examine(Roster roster, Key key, Claim claim) {
        boolean wanted = roster.turns() == 0;
        for (int i = 0; i < roster.turns(); i++) {
            Candidate member = roster.turn(i);
            if (key.isWantedBy(member)) {
                wanted = true;
                claim.passOver(member, PassOver.QOS_TOO_LOW);
            }
        }
        if (!wanted) {
            claim.keyFiltered();
        }
    }

    /** Messages of one routing key keep their order. */
    @Override
    public Object line(Message message) {
        return keys.of(message).text();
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
