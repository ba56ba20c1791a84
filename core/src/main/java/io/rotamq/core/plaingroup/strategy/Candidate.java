package io.rotamq.core.plaingroup.strategy;

import io.rotamq.core.publish.index.Ranked;
import io.rotamq.core.session.flow.InflightLimit;
import io.rotamq.core.session.flow.Window;

/**
 * A worker as a strategy sees it: its position, grant, key filter and window. Read by any shard;
 * the grant and the key filter are replaced when the client subscribes again.
 */
public abstract class Candidate implements Ranked {
    private final Recipient recipient;
    private final Window window;
    private final long hash;
    private final InflightLimit limit = new InflightLimit();
    private volatile Grant grant;
    private volatile KeyFilter keys = KeyFilter.ALL_KEYS;

    /** Set by the group before the worker is visible to other shards. */
    private long position;

    private volatile long onlineSince = Long.MAX_VALUE;

    protected Candidate(Recipient recipient, Grant grant) {
        this.recipient = recipient;
        this.grant = grant;
        this.window = recipient.window();
        this.hash = Rendezvous.hash(recipient.clientId());
    }

    public final Recipient recipient() {
        return recipient;
    }

    /** The session's window, the same for its whole life. */
    final Window window() {
        return window;
    }

    /** Its deliveries in flight, and the group's limit on them. */
    public final InflightLimit limit() {
        return limit;
    }

    /**
     * {@link Window#claim} within the group's limit. Whoever uses or returns the credit must
     * {@linkplain InflightLimit#endReservation end the reservation}.
     */
    public final long claim() {
        if (!limit.isSet()) {
            return window.claim();
        }
        long answer = window.peek();
        if (answer < 0) {
            return answer;
        }
        if (!limit.reserve()) {
            return Window.FULL;
        }
        answer = window.claim();
        if (answer < 0) {
            limit.endReservation();
        }
        return answer;
    }

    /** Like {@link #claim}, but takes no credit. */
    final long peek() {
        long answer = window.peek();
        return answer >= 0 && limit.credit() == 0 ? Window.FULL : answer;
    }

    /** {@link Window#credit} within the group's limit. */
    public final int credit() {
        return Math.min(window.credit(), limit.credit());
    }

    public final Grant grant() {
        return grant;
    }

    /** Replaces the grant. The group must then publish a new roster. */
    public final void grant(Grant replaced) {
        grant = replaced;
    }

    /** The routing keys that it accepts in a {@code key_shared} group. */
    public final KeyFilter keys() {
        return keys;
    }

    /** Replaces the key filter. The group must then publish a new roster. */
    public final void keys(KeyFilter replaced) {
        keys = replaced;
    }

    /** Its join position, from 1, which orders the workers of a group. */
    @Override
    public final long position() {
        return position;
    }

    /** Set once, by the group. */
    public final void position(long given) {
        position = given;
    }

    /**
     * The registry revision at which it last came online, on which all nodes agree; {@code
     * Long.MAX_VALUE} until that is known.
     */
    public final long onlineSince() {
        return onlineSince;
    }

    /** Sets that revision. The group must then publish a new roster. */
    public final void onlineSince(long revision) {
        onlineSince = revision;
    }

    /** The 64-bit hash of its client identifier, for {@link Rendezvous}. */
    final long hash() {
        return hash;
    }

    /**
     * Whether it stays in the rotation, and has messages queued for it, while its client is
     * offline.
     */
    public abstract boolean queuesWhileOffline();

    /**
     * Whether other backlog queues wait for this worker and so have priority over this one. Owner
     * shard only.
     */
    public abstract boolean isAwaitedBefore(DispatchAttempt.SourceQueue queue);

    /** Whether it may yet lose a race for its place, and gets no messages until that is decided. */
    public final boolean isTentative() {
        return grant.terms().tentative();
    }

    final boolean isInRotation() {
        return !isTentative() && (recipient.isOnline() || queuesWhileOffline());
    }
}
