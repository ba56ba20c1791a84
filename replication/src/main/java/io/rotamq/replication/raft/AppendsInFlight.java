package io.rotamq.replication.raft;

import java.util.concurrent.TimeUnit;

/**
 * The appends that one follower has not answered yet. At each rejection, Ratis forgets them and
 * sends their entries again. The follower rejects those duplicates in turn, so a slow one keeps
 * getting everything several times. Waiting for the remaining replies ends that.
 */
final class AppendsInFlight {
    /** Replies are lost when the connection breaks. */
    static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(5);

    private long lastSent;
    private long lastReplyNanos;
    private boolean draining;

    synchronized void sent(long callId) {
        lastSent = callId;
    }

    /** Replies come in the order of their requests. */
    synchronized void answered(long callId, boolean rejected, long nowNanos) {
        draining = (draining || rejected) && callId != lastSent;
        lastReplyNanos = nowNanos;
    }

    /** Whether further entries must wait. */
    synchronized boolean isDraining(long nowNanos) {
        draining &= nowNanos - lastReplyNanos < TIMEOUT_NANOS;
        return draining;
    }
}
