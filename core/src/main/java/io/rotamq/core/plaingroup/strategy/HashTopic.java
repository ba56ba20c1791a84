package io.rotamq.core.plaingroup.strategy;

import org.jspecify.annotations.Nullable;

/** Chooses the worker by {@link Rendezvous} hashing of the topic. */
final class HashTopic implements Strategy {
    @Override
    public @Nullable Candidate choose(Roster roster, Message message, DispatchAttempt attempt) {
        long hash = Rendezvous.hash(message.topic());
        return Rendezvous.choose(roster, hash, Rendezvous.Eligibility.ALL, attempt);
    }

    /** Messages of one topic keep their order. */
    @Override
    public Object queueKey(Message message) {
        return message.topic();
    }

    @Override
    public Rendezvous.Owners owners(Roster roster) {
        return new Rendezvous.Owners(roster, message -> Rendezvous.hash(message.topic()), null);
    }

    @Override
    public boolean hasAffinity() {
        return true;
    }

    @Override
    public void rosterChanges(Roster from, Roster to) {
        // The choice depends only on the roster.
    }
}
