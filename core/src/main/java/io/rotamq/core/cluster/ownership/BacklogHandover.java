package io.rotamq.core.cluster.ownership;

import io.rotamq.core.cluster.forward.LocalShard;
import io.rotamq.core.cluster.forward.RemoteDeliveries;
import io.rotamq.core.cluster.link.Frame;
import io.rotamq.core.cluster.membership.Membership;
import io.rotamq.core.cluster.membership.Peer;
import io.rotamq.core.cluster.membership.RemoteSession;
import io.rotamq.core.cluster.registry.RendezvousHash;
import io.rotamq.core.plaingroup.Group;
import io.rotamq.core.plaingroup.strategy.Message;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Moves the backlogs of a node that is shutting down to the remaining nodes, so that no message is
 * left on a disk that may never return. Messages travel in the same frames as those for key queues.
 * Groups with key queues are moved by {@link KeyQueueOwnership} instead. Owned by the shard that
 * owns the groups.
 */
public final class BacklogHandover {
    /** A successor that accepts nothing for this long is considered full, and the next is tried. */
    private static final long STALL_MILLIS = 1_000;

    /**
     * What each further hand-over adds to a message's seniority: a year of arrival numbers. At the
     * highest seniority all messages would tie, so the first step must not be repeated.
     */
    private static final long FURTHER_HANDOVER = 1L << 55;

    private final LocalShard shard;
    private final Membership membership;
    private final RemoteDeliveries deliveries;

    /** Groups that dispatch nothing until their messages in flight are answered, to keep order. */
    private final Set<Group> paused = new LinkedHashSet<>();

    private final Map<Group, Progress> progress = new HashMap<>();

    /** The smallest backlog seen for a group, and when it was reached. */
    private record Progress(long pending, long since) {}

    public BacklogHandover(LocalShard shard, Membership membership, RemoteDeliveries deliveries) {
        this.shard = shard;
        this.membership = membership;
        this.deliveries = deliveries;
    }

    /** Advances the handover; true when no message is left that another node could take. */
    public boolean proceed() {
        List<String> successors = membership.successors();
        List<Group> waiting = shard.groups().groupsWithBacklog();
        if (successors.isEmpty()) {
            return waiting.isEmpty() || membership.isLast();
        }
        for (Group group : waiting) {
            String target = group.keyOwnerNode();
            if (!group.ordersByKey()
                    && (target == null || !successors.contains(target) || isStuck(group))
                    && paused.add(group)) {
                group.pauseDispatch();
            }
        }
        for (Group group : List.copyOf(paused)) {
            if (!deliveries.hasInFlight(group)) {
                paused.remove(group);
                progress.remove(group);
                redirect(group, membership.peer(nextSuccessor(group, successors)));
            }
        }
        return waiting.isEmpty();
    }

    /**
     * Refused messages are resent repeatedly, so only a new minimum of the backlog counts as
     * progress. A successor that has not answered yet is slow, not full.
     */
    private boolean isStuck(Group group) {
        Progress latest =
                progress.merge(
                        group,
                        new Progress(group.pending(), shard.now()),
                        (before, now) -> now.pending() < before.pending() ? now : before);
        return shard.now() - latest.since() >= STALL_MILLIS && !deliveries.hasInFlight(group);
    }

    private static String nextSuccessor(Group group, List<String> successors) {
        String target = group.keyOwnerNode();
        int position = target == null ? -1 : successors.indexOf(target);
        return position < 0
                ? RendezvousHash.owner(group.toString(), successors)
                : successors.get((position + 1) % successors.size());
    }

    private static long seniority(Message message) {
        long step = message.arrival() < 0 ? FURTHER_HANDOVER : Frame.KeyQueueMessage.RETURNED / 2;
        return Math.min(step - message.arrival(), Frame.KeyQueueMessage.RETURNED - 1);
    }

    private void redirect(Group group, Peer successor) {
        RemoteSession target =
                RemoteSession.ofKeyQueues(successor, group, BacklogHandover::seniority);
        successor.keyQueues().put(group.toString(), target);
        group.handOverTo(target.worker());
        shard.resumeDispatch(group);
    }
}
