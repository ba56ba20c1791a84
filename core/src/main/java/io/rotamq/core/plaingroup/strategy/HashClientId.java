package io.rotamq.core.plaingroup.strategy;

import org.jspecify.annotations.Nullable;

/**
 * Chooses the worker by {@link Rendezvous} hashing of the publisher's client identifier. Each
 * publisher caches its own result, so the number of publishers does not affect the cost.
 */
final class HashClientId extends PerPublisherStrategy {
    @Override
    public @Nullable Candidate choose(Roster roster, Message message, DispatchAttempt attempt) {
        Publisher publisher = message.publisher();
        PublisherCursor cursor = publisher.cursor(this);
        long hash = publisher.hash();
        int index = cursor.rotationIndex(roster.stamp());
        if (index < 0) {
            index = Rendezvous.heaviest(roster, hash, Rendezvous.Eligibility.ALL);
            if (index < 0) {
                return null;
            }
            cursor.set(roster.stamp(), index);
        }
        return Rendezvous.tryOwner(roster, index, hash, Rendezvous.Eligibility.ALL, attempt);
    }

    /** Messages of one client identifier keep their order. */
    @Override
    public Object queueKey(Message message) {
        return message.publisher().clientId();
    }

    @Override
    public Rendezvous.Owners owners(Roster roster) {
        return new Rendezvous.Owners(roster, message -> message.publisher().hash(), null);
    }

    @Override
    public boolean hasAffinity() {
        return true;
    }
}
