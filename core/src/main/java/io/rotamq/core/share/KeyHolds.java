package io.rotamq.core.share;

import io.rotamq.core.strategy.Message;
import java.util.Collection;
import java.util.List;
import java.util.Set;

/**
 * Routing keys across nodes: the node that keeps the lanes of a group knows by them which keys
 * deliveries on other nodes hold, and the others know which of their deliveries do. Both speak of a
 * delivery by the identity of its message. Owned by the shard that owns the groups.
 */
public final class KeyHolds {
    private final GroupOwner owner;

    KeyHolds(GroupOwner owner) {
        this.owner = owner;
    }

    /** What a delivery of this node is to carry if the lanes of its group are another node's. */
    public static Hold of(Group group, Message message) {
        return new Hold(group, message);
    }

    /** A delivery to a session of this node begins that the lanes here did not give out. */
    public void adopt(Hold hold) {
        Backlog backlog = hold.group().backlog;
        Hold before = backlog.find(hold.identity());
        if (before != null) {
            // It came with its session from the node where it was.
            before.over();
            backlog.release(before);
        }
        backlog.lay(hold);
        backlog.adopted++;
    }

    /** How many were {@linkplain #adopt adopted} so far. */
    public long adopted(Group group) {
        return group.backlog.adopted;
    }

    /**
     * The lanes on another node have the message back, and need not be told that its delivery is
     * over.
     */
    public void surrender(Hold hold) {
        hold.away = true;
    }

    /** A delivery goes on at another node, with its session: that node says when it is over. */
    public void depart(Hold hold) {
        if (hold.isOver()) {
            return;
        }
        Backlog backlog = hold.group().backlog;
        if (hold.back != null) {
            // It was offered to the group, and taken back when the session was packed.
            backlog.resumed(hold.back);
        }
        if (backlog.find(hold.identity()) == hold) {
            hold.away = true;
        } else {
            hold.over();
            backlog.release(hold);
        }
    }

    /** Another node says that a delivery is over; false if none such holds a key here. */
    public boolean end(Group group, long identity) {
        Hold hold = group.backlog.find(identity);
        if (hold == null) {
            return false;
        }
        owner.release(hold);
        return true;
    }

    /** Whether the delivery of that message holds a key here. */
    public boolean isHeld(Group group, long identity) {
        return owner.current(group).find(identity) != null;
    }

    /** Deliveries to sessions of this node that hold their keys, in no order. */
    public List<Message> here(Group group) {
        return group.backlog.heldHere();
    }

    /** A delivery on another node holds a key of the lanes that are kept here from now on. */
    public void add(Group group, Message message) {
        Backlog backlog = owner.current(group);
        if (backlog.find(message.identity()) == null) {
            Hold hold = new Hold(group, message);
            hold.away = true;
            backlog.lay(hold);
        }
    }

    /** Deliveries on other nodes that hold a key here. */
    public List<Hold> away(Group group) {
        return group.backlog.away();
    }

    /**
     * Frees keys that no node holds any more, of which this one was not told. A session that moves
     * may be missed by all for a moment: so only what was missing the time before as well.
     *
     * @param asked those that were there when the others were asked
     * @param held identities of all deliveries on other nodes that hold a key
     * @return whether something is missing for the first time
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

    /** Whether something waits here that arrived before that. */
    public boolean hasOlder(Group group, long arrival) {
        return group.backlog.hasOlder(arrival);
    }
}
