package io.rotamq.core.plaingroup.strategy;

import org.jspecify.annotations.Nullable;

/**
 * Forwards every message to another node, which owns the group's key queues or takes over its
 * backlog. All messages share one queue, so that none overtakes another of its key.
 */
public final class ForwardToNode implements Strategy {
    private final Candidate target;

    /**
     * @param target the worker that stands for the other node
     */
    public ForwardToNode(Candidate target) {
        this.target = target;
    }

    @Override
    public @Nullable Candidate choose(Roster roster, Message message, DispatchAttempt attempt) {
        return attempt.tryOwner(target) == DispatchAttempt.Answer.ACCEPTED ? target : null;
    }

    @Override
    public void rosterChanges(Roster from, Roster to) {
        // The other node chooses among the workers.
    }

    @Override
    public boolean hasAffinity() {
        return true;
    }
}
