package io.rotamq.core.cluster;

import io.rotamq.core.cluster.LocalNode.LocalShard;
import io.rotamq.core.link.Frame;
import io.rotamq.core.registry.Responsible;
import io.rotamq.core.share.Group;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Moves the backlogs of a node that is shutting down to the remaining nodes, so that no message is
 * left on a disk that may never return. Messages travel in the same frames as those for key queues.
 * Groups with key queues are moved by {@link Lanes} instead. Owned by the shard that owns the
 * groups.
 */
final class Evacuation {
    /** A successor that accepts nothing for this long is considered full, and the next is tried. */
    private static final long PATIENCE = 1_000;

    private final LocalShard home;
    private final Cluster cluster;
    private final RemoteDeliveries deliveries;

    /** Groups that dispatch nothing until their messages in flight are answered, to keep order. */
    private final Set<Group> closed = new LinkedHashSet<>();

    private final Map<Group, Progress> progress = new HashMap<>();

    /** The smallest backlog seen for a group, and when it was reached. */
    private record Progress(long pending, long since) {}

    Evacuation(LocalShard home, Cluster cluster, RemoteDeliveries deliveries) {
        this.home = home;
        this.cluster = cluster;
        this.deliveries = deliveries;
    }

    /** Advances the handover; true when no message is left that another node could take. */
    boolean proceed() {
        List<String> heirs = cluster.heirs();
        List<Group> waiting = home.groups().waiting();
        if (heirs.isEmpty()) {
            return waiting.isEmpty() || cluster.isLast();
        }
        for (Group group : waiting) {
            String there = group.laneNode();
            if (!group.hasLanes()
                    && (there == null || !heirs.contains(there) || isStuck(group))
                    && closed.add(group)) {
                group.awaitReturns();
            }
        }
        for (Group group : List.copyOf(closed)) {
            if (!deliveries.isUnderWay(group)) {
                closed.remove(group);
                progress.remove(group);
                redirect(group, cluster.known(nextHeir(group, heirs)));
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
                        new Progress(group.pending(), home.now()),
                        (before, now) -> now.pending() < before.pending() ? now : before);
        return home.now() - latest.since() >= PATIENCE && !deliveries.isUnderWay(group);
    }

    private static String nextHeir(Group group, List<String> heirs) {
        String there = group.laneNode();
        int place = there == null ? -1 : heirs.indexOf(there);
        return place < 0
                ? Responsible.of(group.toString(), heirs)
                : heirs.get((place + 1) % heirs.size());
    }

    private void redirect(Group group, Peer heir) {
        RemoteSession there = RemoteSession.ofLanes(heir, group);
        there.keptUntil(Frame.Lane.RETURNED / 2);
        heir.lanes().put(group.toString(), there);
        group.evacuateTo(there.member());
        home.returned(group);
    }
}
