package io.rotamq.core.plaingroup;

import io.rotamq.core.plaingroup.strategy.Message;
import org.jspecify.annotations.Nullable;

/**
 * An unfinished delivery's lock on its routing key: no other message of that key is dispatched
 * until it ends. The session carries it with the delivery and reports the end, but its fields
 * belong to the group's owner shard.
 *
 * <p>A delivery that was offered to the group ({@link RedeliveryOffer}) can be resumed by its
 * worker at any moment. The group then finds the offer closed and applies the same lock again,
 * unless the session has ended it meanwhile.
 */
public final class KeyLock {
    private final Group group;
    private final Message message;

    /** The queue that it blocks, while the delivery is with a session. */
    @Nullable BacklogQueue queue;

    /**
     * The next lock on the same queue. A queue has several only if a policy change has merged keys.
     */
    @Nullable KeyLock next;

    /** Whether the delivery is on another node, which reports its end. */
    boolean remote;

    /** Whether no node reported it in the latest reconciliation. */
    boolean missing;

    /** The backlog entry of its returned delivery; null while a session has the delivery. */
    @Nullable BacklogEntry returnedEntry;

    private boolean ended;

    KeyLock(Group group, Message message) {
        this.group = group;
        this.message = message;
    }

    public Group group() {
        return group;
    }

    Message message() {
        return message;
    }

    /** Its message's cluster-wide identity; 0 on a standalone node. */
    long identity() {
        return message.identity();
    }

    boolean hasEnded() {
        return ended;
    }

    void end() {
        ended = true;
        returnedEntry = null;
    }
}
