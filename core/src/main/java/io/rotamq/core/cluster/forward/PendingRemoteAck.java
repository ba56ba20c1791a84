package io.rotamq.core.cluster.forward;

import org.jspecify.annotations.Nullable;

/**
 * The answers from other nodes that a publish's acknowledgement waits for. It is settled when every
 * forwarded copy is answered or queued in a backlog, or at the deadline; but never before its
 * {@link DeferredCopies} are committed. Owned by the publisher's shard.
 */
public final class PendingRemoteAck {
    private final long deadline;
    private int unanswered;
    private int uncommitted;
    private boolean failed;
    private boolean expired;
    private @Nullable Runnable onSettled;

    PendingRemoteAck(long deadline) {
        this.deadline = deadline;
    }

    /** Whether the acknowledgement may be sent. */
    public boolean isSettled() {
        return uncommitted == 0 && (expired || unanswered == 0);
    }

    /** Whether the store failed to commit a deferred copy. */
    public boolean hasFailed() {
        return failed;
    }

    /** Sets the action to run when it is settled. */
    public void whenSettled(Runnable action) {
        onSettled = action;
    }

    void forwarded() {
        unanswered++;
    }

    void awaitCommit() {
        uncommitted++;
    }

    void commitEnded(boolean committed) {
        uncommitted--;
        failed |= !committed;
        settle();
    }

    void answered() {
        assert unanswered > 0 : "each forwarded copy is answered once";
        unanswered--;
        settle();
    }

    /** Stops waiting for answers if the deadline has passed; true if that happened now. */
    boolean expire(long now) {
        if (isSettled() || now < deadline) {
            return false;
        }
        expired = true;
        settle();
        return true;
    }

    private void settle() {
        Runnable action = onSettled;
        if (isSettled() && action != null) {
            onSettled = null;
            action.run();
        }
    }
}
