package io.rotamq.core.share;

import io.rotamq.core.port.DropReason;
import io.rotamq.core.port.MemoryBudget;
import io.rotamq.core.port.Meter;

/**
 * Does the bookkeeping when a message leaves a backlog: counts a drop, notifies the member that
 * offered it, ends the key lock of its previous delivery, and releases its pending count and
 * memory. Runs on the group's owner shard.
 */
final class Accounts {
    private final GroupPort port;
    private final Meter meter;
    private final MemoryBudget memory;

    Accounts(GroupPort port, Meter meter, MemoryBudget memory) {
        this.port = port;
        this.meter = meter;
        this.memory = memory;
    }

    /** Drops the entry and counts that, unless the member that offered it has resumed it. */
    void discard(Group group, Pending pending, DropReason reason) {
        if (pending.take()) {
            group.dropMessage(reason, meter, pending.message(), null, pending.message().topic());
            port.drop(pending.keep());
            taken(pending);
        } else {
            group.backlog.resumed(pending);
        }
        left(group, pending);
    }

    /**
     * The entry was redispatched or dropped, which ends its previous delivery and that one's key
     * lock.
     */
    void taken(Pending pending) {
        Hold before = pending.hold();
        if (before != null) {
            over(before);
        }
        told(pending);
    }

    /** Tells the member that offered the entry, if any, that it was taken. */
    void told(Pending pending) {
        Offer offer = pending.offer();
        if (offer != null) {
            port.taken(offer);
        }
    }

    /** Ends a key lock. If another node owns the key queues, that node is told, once. */
    void over(Hold hold) {
        boolean news = !hold.isOver();
        hold.over();
        Group group = hold.group();
        if (news && !hold.away && group.laneNode() != null) {
            port.freed(group, hold.identity());
        }
    }

    /**
     * Releases the pending count and memory. Call after posting the message to its member, so that
     * a new publish cannot overtake it.
     */
    void left(Group group, Pending pending) {
        group.falls(pending.message());
        memory.release(Pending.cost(pending.message()));
    }
}
