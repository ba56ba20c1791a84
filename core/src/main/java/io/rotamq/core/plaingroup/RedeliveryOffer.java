package io.rotamq.core.plaingroup;

import io.rotamq.core.plaingroup.strategy.Recipient;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * An unacknowledged QoS 1 delivery of a disconnected worker, offered to the rest of its group.
 * Exactly one side wins, by compare-and-set: the group's owner shard takes it for another worker,
 * or the original session reclaims it when its client reconnects.
 *
 * <p>So a CONNACK needs no round trip to the group's shard.
 */
public final class RedeliveryOffer {
    private static final int OPEN = 0;
    private static final int TAKEN = 1;
    private static final int RECLAIMED = 2;

    private final Recipient holder;
    private final int packetId;
    private final AtomicInteger state = new AtomicInteger(OPEN);

    public RedeliveryOffer(Recipient holder, int packetId) {
        this.holder = holder;
        this.packetId = packetId;
    }

    public Recipient holder() {
        return holder;
    }

    public int packetId() {
        return packetId;
    }

    /**
     * Takes it for another worker, or to drop it; false if it was reclaimed. Called by the owner
     * shard.
     */
    boolean take() {
        return state.compareAndSet(OPEN, TAKEN);
    }

    /** Cancels the offer; false if it was already taken. Called by the offering session's shard. */
    public boolean reclaim() {
        return state.compareAndSet(OPEN, RECLAIMED);
    }

    boolean isOpen() {
        return state.get() == OPEN;
    }
}
