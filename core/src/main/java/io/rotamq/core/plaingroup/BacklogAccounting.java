package io.rotamq.core.plaingroup;

import io.rotamq.core.memory.budget.MemoryBudget;
import io.rotamq.core.plaingroup.strategy.Message;
import io.rotamq.core.port.DropReason;
import io.rotamq.core.port.Meter;

/**
 * Does the bookkeeping when a message leaves a backlog: counts a drop, notifies the worker that
 * offered it, ends the key lock of its previous delivery, and releases its pending count and
 * memory. Runs on the group's owner shard.
 */
final class BacklogAccounting {
    private final GroupPort port;
    private final Meter meter;
    private final MemoryBudget memory;

    BacklogAccounting(GroupPort port, Meter meter, MemoryBudget memory) {
        this.port = port;
        this.meter = meter;
        this.memory = memory;
    }

    /** Drops the entry and counts that, unless the worker that offered it has resumed it. */
    void discard(Group group, BacklogEntry entry, DropReason reason) {
        if (entry.take()) {
            port.drop(entry.ref());
            Message message = entry.message();
            meter.afterDeletion(
                    group.hasEnded() && entry.ref() != null,
                    () -> group.drops().dropMessage(reason, meter, message, null, message.topic()));
            endPreviousDelivery(entry);
        } else {
            group.backlog.resumed(entry);
        }
        dequeued(group, entry);
    }

    /**
     * The entry was redispatched or dropped, which ends its previous delivery and that one's key
     * lock.
     */
    void endPreviousDelivery(BacklogEntry entry) {
        KeyLock before = entry.keyLock();
        if (before != null) {
            unlock(before);
        }
        notifyOfferer(entry);
    }

    /** Tells the worker that offered the entry, if any, that it was taken. */
    void notifyOfferer(BacklogEntry entry) {
        RedeliveryOffer offer = entry.offer();
        if (offer != null) {
            port.offerTaken(offer);
        }
    }

    /** Ends a key lock. If another node owns the key queues, that node is told, once. */
    void unlock(KeyLock keyLock) {
        boolean wasLocked = !keyLock.hasEnded();
        keyLock.end();
        Group group = keyLock.group();
        if (wasLocked && !keyLock.remote && group.keyOwnerNode() != null) {
            port.reportUnlocked(group, keyLock.identity());
        }
    }

    /**
     * Releases the pending count and memory. Call after posting the message to its worker, so that
     * a new publish cannot overtake it.
     */
    void dequeued(Group group, BacklogEntry entry) {
        group.pending.remove(entry.message());
        memory.release(BacklogEntry.cost(entry.message()));
    }

    /** Charges the memory of a message that enters from a page. */
    void charge(Message message) {
        memory.charge(BacklogEntry.cost(message));
    }
}
