package io.rotamq.core.share;

import io.rotamq.core.strategy.Message;
import java.util.Collection;
import java.util.List;
import java.util.Set;

/**
 * Key locks that span nodes. The node that owns a group's key queues tracks the locks of deliveries
 * on all nodes, and every other node tracks those of its own deliveries. Both identify a delivery
 * by its message's identity. Owned by the groups' owner shard.
 */
public final class KeyHolds {
    private final GroupOwner owner;

    KeyHolds(GroupOwner owner) {
        this.owner = owner;
    }

    /** Creates the lock for a local delivery whose key queue is on another node. */
    public static Hold of(Group group, Message message) {
        return new Hold(group, message);
    }

    /** Registers the lock of a local delivery that was not dispatched from a local queue. */
    public void adopt(Hold hold) {
        Backlog backlog = hold.group().backlog;
        Hold before = backlog.find(hold.identity());
        if (before != null) {
            // The delivery has migrated here with its session, and replaces the remote lock.
            before.over();
            backlog.release(before);
        }
        backlog.lay(hold);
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
    public void surrender(Hold hold) {
        hold.away = true;
    }

    /** The delivery has migrated with its session to another node, which will report its end. */
    public void depart(Hold hold) {
        if (hold.isOver()) {
            return;
        }
        Backlog backlog = hold.group().backlog;
        if (hold.back != null) {
            // It was offered to the group, and the session's snapshot cancelled the offer.
            backlog.resumed(hold.back);
        }
        if (backlog.find(hold.identity()) == hold) {
            hold.away = true;
        } else {
            hold.over();
            backlog.release(hold);
        }
    }

    /** Another node reports the end of a delivery; false if it has no lock here. */
    public boolean end(Group group, long identity) {
        Hold hold = group.backlog.find(identity);
        if (hold == null) {
            return false;
        }
        owner.release(hold);
        return true;
    }

    /** Whether that message's delivery locks a local queue. */
    public boolean isHeld(Group group, long identity) {
        return owner.current(group).find(identity) != null;
    }

    /** The messages of local deliveries that lock their keys, in no particular order. */
    public List<Message> here(Group group) {
        return group.backlog.heldHere();
    }

    /** Locks a local queue for a delivery on another node. */
    public void add(Group group, Message message) {
        Backlog backlog = owner.current(group);
        if (backlog.find(message.identity()) == null) {
            Hold hold = new Hold(group, message);
            hold.away = true;
            backlog.lay(hold);
        }
    }

    /** The locks on local queues whose deliveries are on other nodes. */
    public List<Hold> away(Group group) {
        return group.backlog.away();
    }

    /**
     * Releases remote locks whose end was never reported. A migrating session can briefly be missed
     * by every node, so a lock is released only when it is missing twice in a row.
     *
     * @param asked the remote locks that existed when the other nodes were asked
     * @param held the identities of all deliveries that lock a key on other nodes
     * @return whether a lock is missing for the first time
     */
    public boolean compare(Collection<Hold> asked, Set<Long> held) {
        boolean doubtful = false;
        for (Hold hold : asked) {
            if (hold.group().backlog.find(hold.identity()) != hold) {
                continue;
            }
            boolean missing = !held.contains(hold.identity());
            if (missing && hold.missing) {
                owner.release(hold);
            } else {
                hold.missing = missing;
                doubtful |= missing;
            }
        }
        return doubtful;
    }

    /** Whether any message in the group's backlog arrived before {@code arrival}. */
    public boolean hasOlder(Group group, long arrival) {
        return group.backlog.hasOlder(arrival);
    }
}
