package io.rotamq.core.plaingroup.strategy;

/** A strategy that keeps its state in a {@link PublisherCursor} on each publisher. */
abstract class PerPublisherStrategy implements Strategy {
    private volatile boolean retired;

    @Override
    public final void rosterChanges(Roster from, Roster to) {
        // Cursors hold join positions or roster stamps, so they need no update.
    }

    @Override
    public final void retire() {
        retired = true;
    }

    @Override
    public final boolean hasRetired() {
        return retired;
    }
}
