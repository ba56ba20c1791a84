package io.rotamq.core.strategy;

import io.rotamq.core.index.Ranked;

/**
 * A group member as a strategy sees it: its position, grant, key filter and window. Read by any
 * shard; the grant and the key filter are replaced when the client subscribes again.
 */
public abstract class Candidate implements Ranked {
    private final Recipient recipient;
    private final Window window;
    private final long hash;
    private volatile Grant grant;
    private volatile KeyFilter keys = KeyFilter.ALL_KEYS;

    /** Set by the group before the member is visible to other shards. */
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

    /** Its join position, from 1, which orders the members of a group. */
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
     * Whether other backlog queues wait for this member and so have priority over this one. Owner
     * shard only.
     */
    public abstract boolean isAwaitedBefore(DispatchAttempt.SourceQueue queue);

    final boolean isInRotation() {
        return recipient.isOnline() || queuesWhileOffline();
    }
}
