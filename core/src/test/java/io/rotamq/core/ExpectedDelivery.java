package io.rotamq.core;

import io.rotamq.core.plaingroup.Group;
import org.jspecify.annotations.Nullable;

/**
 * One copy that the broker owes: a message to a group, or to the plain subscriptions of a session.
 */
final class ExpectedDelivery {
    final Published message;
    @Nullable Group group;
    final @Nullable ModelSession session;

    /** With separate copies for overlapping subscriptions: which one; else 0. */
    final int identifier;

    /** The delivery that is in progress, or was the last one. */
    @Nullable Exchange holder;

    /** The highest QoS of the plain subscriptions that it is for. */
    int granted;

    /** Those who are owed it were safe from crashes when it was published. */
    boolean firm;

    /** A crash took it: it was not safe. */
    boolean lost;

    /** The broker has written down that it is finished. */
    boolean settled;

    /** Waited in a group's backlog when a process began; which process. */
    int backlogOf;

    boolean sent;

    /** How many connections ended while it was in flight. */
    int interruptions;

    /** A retained message, which does not stand for the copy of the publish itself. */
    boolean replayed;

    /** With Retain As Published, what was taken for it may have been the retained message. */
    boolean mayBeReplay;

    /** Acknowledged, or sent at QoS 0. */
    boolean finished;

    /** Discarded after a negative acknowledgement. */
    boolean rejected;

    /** The subscription or the session went before it was sent: nothing is owed any more. */
    boolean waived;

    /** Nothing was dropped in sight, but all is idle and nobody has it: it was. */
    boolean closed;

    /** A later message of its key was begun when it had come back to its group. */
    boolean passed;

    /** A later message of its line that went to the next owner when this one was to come back. */
    @Nullable Published overtaking;

    /** It was sent, by this process or by one before. */
    boolean known;

    /** Who was sent it first, by this process. */
    @Nullable ModelSession first;

    private ExpectedDelivery(
            Published message,
            @Nullable Group group,
            @Nullable ModelSession session,
            int identifier) {
        this.message = message;
        this.group = group;
        this.session = session;
        this.identifier = identifier;
    }

    /** Whether nothing of it can be under way any more. */
    boolean isDone() {
        if (closed || rejected) {
            return true;
        }
        return holder == null ? finished : holder.isDone();
    }

    static ExpectedDelivery to(Published message, Group group) {
        return new ExpectedDelivery(message, group, null, 0);
    }

    static ExpectedDelivery to(Published message, ModelSession session, int identifier) {
        return new ExpectedDelivery(message, null, session, identifier);
    }

    @Override
    public String toString() {
        return message + " for " + (group != null ? group : "plain of " + session);
    }
}
