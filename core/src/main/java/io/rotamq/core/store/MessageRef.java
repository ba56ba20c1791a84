package io.rotamq.core.store;

/**
 * One counted reference to a stored message, and the key of the record that holds it: a session's
 * {@link DeliveryRecord} or a group's {@link BacklogRecord}. It has exactly one owner at a time,
 * which must pass it on or delete it.
 *
 * @param session the session's id; 0 for a group's backlog
 * @param sequence the delivery's sequence number in that session
 * @param group as {@code $share/...}; empty for a non-shared subscription
 */
public record MessageRef(StoredMessage stored, long session, long sequence, String group) {
    /** A reference from a group's backlog. */
    public static MessageRef backlog(StoredMessage stored, String group) {
        return new MessageRef(stored, 0, 0, group);
    }

    public boolean isBacklog() {
        return session == 0;
    }

    /** This reference after the message has returned to its group's backlog. */
    public MessageRef inBacklog() {
        return isBacklog() ? this : backlog(stored, group);
    }

    /** The backlog record for this reference. */
    public BacklogRecord backlogRecord(boolean maybeSent) {
        return new BacklogRecord(group, stored.id(), maybeSent);
    }
}
