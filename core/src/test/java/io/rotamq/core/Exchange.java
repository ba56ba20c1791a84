package io.rotamq.core;

import io.rotamq.core.plaingroup.Group;
import org.jspecify.annotations.Nullable;

/** A delivery of QoS 1 or 2 to a session, from its first PUBLISH to its last acknowledgement. */
final class Exchange {
    final ExpectedDelivery obligation;
    final ModelSession session;
    final int packetId;
    final int qos;

    /** PUBREC was taken. */
    boolean released;

    /** PUBREL was sent. */
    boolean pubrelSent;

    /** Its last acknowledgement is being taken. */
    boolean completing;

    /** Its last acknowledgement was taken. */
    boolean completed;

    /** The subscription by which it was sent; null for one that a crash restored. */
    ModelSession.@Nullable ModelSubscription subscription;

    /** When PUBLISH was sent last. */
    int step;

    /** The connection on which PUBLISH was sent last. */
    @Nullable Link link;

    /** How often the session had lost a connection when PUBLISH was sent last. */
    int losses;

    /** Whether back-off may have taken it from its session, even at a takeover or under keep. */
    boolean mayBeWithdrawn;

    Exchange(
            ExpectedDelivery obligation,
            ModelSession session,
            int packetId,
            int qos,
            @Nullable Link link) {
        this.obligation = obligation;
        this.session = session;
        this.packetId = packetId;
        this.qos = qos;
        this.link = link;
        this.losses = session.losses;
    }

    /** A connection ends with these deliveries unfinished. */
    static void interrupted(ModelSession session, Link link) {
        for (Exchange failed : session.exchanges.values()) {
            Group group = failed.obligation.group;
            if (group != null
                    && failed.link == link
                    && group.settings().retry().delayAfter(++failed.obligation.interruptions) > 0) {
                session.exchanges.values().stream()
                        .filter(other ->
                                other == failed
                                        || (other.obligation.group == group
                                                && group.ordersAcrossWorkers()))
                        .forEach(other -> other.mayBeWithdrawn = true);
            }
        }
    }

    /** Whether it came to its end, or ended with its session. */
    boolean isDone() {
        return completed || (qos == 2 && session.hasEnded());
    }

    /** A worker that has left its group keeps nothing while it is offline, even under keep. */
    boolean wasUnsubscribed() {
        return subscription != null
                && !subscription.equals(session.subscriptions.get(subscription.filter()));
    }

    /** Whether the group may have given the message to somebody else. */
    boolean mayHaveMoved() {
        return qos == 1 && (session.hasEnded() || session.losses > losses || mayBeWithdrawn);
    }

    @Override
    public String toString() {
        return obligation + " as id " + packetId + " qos " + qos + " in " + session;
    }
}
