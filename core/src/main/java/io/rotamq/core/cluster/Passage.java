package io.rotamq.core.cluster;

import org.jspecify.annotations.Nullable;

/**
 * The answers from other nodes that a publish's acknowledgement waits for. It is settled when every
 * forwarded copy is answered or queued in a backlog, or at the deadline. Owned by the publisher's
 * shard.
 */
public final class Passage {
    private final long deadline;
    private int open;
    private boolean over;
    private @Nullable Runnable waiting;

    Passage(long deadline) {
        this.deadline = deadline;
    }

    /** Whether the acknowledgement may be sent. */
    public boolean isSettled() {
        return over || open == 0;
    }

    /** Sets the action to run when it is settled. */
    public void waits(Runnable whenSettled) {
        waiting = whenSettled;
    }

    void departs() {
        open++;
    }

    void answered() {
        open--;
        settle();
    }

    /** Settles it if the deadline has passed; true if that happened now. */
    boolean expires(long now) {
        if (isSettled() || now < deadline) {
            return false;
        }
        over = true;
        settle();
        return true;
    }

    private void settle() {
        Runnable told = waiting;
        if (isSettled() && told != null) {
            waiting = null;
            told.run();
        }
    }
}
