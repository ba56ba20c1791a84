package io.rotamq.core.plaingroup;

import io.rotamq.core.plaingroup.strategy.Message;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongConsumer;
import java.util.stream.Stream;

/**
 * Key locks that span nodes. The node that owns a group's key queues tracks the locks of deliveries
 * on all nodes, and every other node tracks those of its own deliveries. Both identify a delivery
 * by its message's identity. Owned by the groups' owner shard.
 */
public final class ClusterKeyLocks {
    private final GroupOwner owner;

    ClusterKeyLocks(GroupOwner owner) {
        this.owner = owner;
    }

    /** Creates the lock for a local delivery whose key queue is on another node. */
    public static KeyLock of(Group group, Message message) {
        return new KeyLock(group, message);
    }

    /** Registers the lock of a local delivery that was not dispatched from a local queue. */
    public void adopt(KeyLock keyLock) {
        Backlog backlog = keyLock.group().backlog;
        KeyLock before = backlog.find(keyLock.identity());
        if (before != null) {
            // The delivery has migrated here with its session, and replaces the remote lock.
            before.end();
            backlog.unlock(before);
        }
        backlog.assign(keyLock);
        backlog.adopted++;
    }

    /** The number of locks {@linkplain #adopt adopted} so far. */
    public long adopted(Group group) {
        return group.backlog.adopted;
    }

    /**
     * The message has returned to the node that owns its queue, which needs no report of the lock's
     * end.
     */
    public void returnedToOwner(KeyLock keyLock) {
        keyLock.remote = true;
    }

    /** The delivery has migrated with its session to another node, which will report its end. */
    public void migrated(KeyLock keyLock) {
        if (keyLock.hasEnded()) {
            return;
        }
        Backlog backlog = keyLock.group().backlog;
        if (keyLock.returnedEntry != null) {
            // It was offered to the group, and the session's snapshot cancelled the offer.
            backlog.resumed(keyLock.returnedEntry);
        }
        if (backlog.find(keyLock.identity()) == keyLock) {
            keyLock.remote = true;
        } else {
            keyLock.end();
            backlog.unlock(keyLock);
        }
    }

    /** Another node reports the end of a delivery; false if it has no lock here. */
    public boolean end(Group group, long identity) {
        KeyLock keyLock = group.backlog.find(identity);
        if (keyLock == null) {
            return false;
        }
        owner.unlock(keyLock);
        return true;
    }

    /** Whether that message's delivery locks a local queue. */
    public boolean isLocked(Group group, long identity) {
        return owner.currentBacklog(group).find(identity) != null;
    }

    /** The messages of local deliveries that lock their keys, in no particular order. */
    public List<Message> lockedLocally(Group group) {
        return group.backlog.lockedLocally();
    }

    /** Locks a local queue for a delivery on another node. */
    public void lockRemotely(Group group, Message message) {
        Backlog backlog = owner.currentBacklog(group);
        if (backlog.find(message.identity()) == null) {
            KeyLock keyLock = new KeyLock(group, message);
            keyLock.remote = true;
            backlog.assign(keyLock);
        }
    }

    /** The locks on local queues whose deliveries are on other nodes. */
    public List<KeyLock> remoteLocks(Group group) {
        return group.backlog.remoteLocks();
    }

    /**
     * Releases remote locks whose end was never reported. A migrating session can briefly be missed
     * by every node, so a lock is released only when it is missing twice in a row.
     *
     * @param asked the remote locks that existed when the other nodes were asked
     * @param reported the identities of all deliveries that lock a key on other nodes
     * @return whether a lock is missing for the first time
     */
    public boolean reconcile(Collection<KeyLock> asked, Set<Long> reported) {
        boolean newlyMissing = false;
        for (KeyLock keyLock : asked) {
            if (keyLock.group().backlog.find(keyLock.identity()) != keyLock) {
                continue;
            }
            boolean missing = !reported.contains(keyLock.identity());
            if (missing && keyLock.missing) {
                owner.unlock(keyLock);
            } else {
                keyLock.missing = missing;
                newlyMissing |= missing;
            }
        }
        return newlyMissing;
    }

    /** Whether any message in the group's backlog arrived before {@code arrival}. */
    public boolean hasOlder(Group group, long arrival) {
        return group.backlog.hasOlder(arrival);
    }

    /** Whether a message that had locked its key is back in the group's backlog. */
    public boolean hasReturned(Group group) {
        return hasOlder(group, Long.MIN_VALUE + 1);
    }

    /** Tells whether other nodes may still send older messages, which none here may overtake. */
    public void handOver(Group group, HandOverStage stage) {
        group.backlog.handOver = stage;
        BacklogPages pages = group.backlog.pages;
        if (pages != null) {
            if (stage != HandOverStage.DISPATCHING) {
                pages.loader.order.endHandOver();
            }
            pages.schedule();
        }
    }

    /**
     * Runs the action once, when the backlog has shrunk to its low-water mark. It replaces an
     * earlier action, and must not dispatch.
     */
    public void whenAtLowWater(Group group, Runnable action) {
        group.backlog.atLowWater = action;
    }

    /** By {@linkplain Generations generation}, the highest arrival number in the backlog. */
    public Map<Long, Long> generations(Group group) {
        Map<Long, Long> latest = new HashMap<>();
        LongConsumer note = arrival -> latest.merge(Generations.of(arrival), arrival, Math::max);
        for (BacklogQueue queue : group.backlog.all()) {
            Stream.concat(queue.returned().stream(), queue.fresh().stream())
                    .filter(entry -> entry.keyLock() == null)
                    .forEach(entry -> note.accept(entry.message().arrival()));
        }
        BacklogPages pages = group.backlog.pages;
        if (pages != null) {
            pages.paged.segments().stream()
                    .filter(segment -> !segment.isEmpty())
                    .forEach(segment -> note.accept(segment.lastArrival()));
        }
        latest.keySet().removeAll(Set.of(Generations.NONE, Generations.RETURNED));
        return latest;
    }

    /** Whether handed-over messages are being paged, so that only they can be dispatched. */
    public boolean isPagingHandOver(Group group) {
        return group.backlog.pages != null && group.backlog.pages.takeover.isActive();
    }
}
