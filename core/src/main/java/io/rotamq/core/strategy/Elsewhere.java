package io.rotamq.core.strategy;

import org.jspecify.annotations.Nullable;

/**
 * Forwards every message to another node, which owns the group's key queues or takes over its
 * backlog. All messages share one queue, so that none overtakes another of its key.
 */
public final class Elsewhere implements Strategy {
    private final Candidate lanes;

    /**
     * @param lanes the member that stands for the other node
     */
    public Elsewhere(Candidate lanes) {
        this.lanes = lanes;
    }

    @Override
    public @Nullable Candidate choose(Roster roster, Message message, Claim claim) {
        return claim.asksOwner(lanes) == Claim.Answer.TAKES ? lanes : null;
    }

    @Override
    public void rosterChanges(Roster from, Roster to) {
        // The other node chooses among the members.
    }

    @Override
    public boolean hasAffinity() {
        return true;
    }
}
