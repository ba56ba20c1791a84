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
 * The backlogs of a node that is being stopped go to nodes that stay, the way messages go to lanes
 * there: so nothing waits on a disk that may never come back. Groups with lanes see to that
 * themselves ({@link Lanes}). For the groups that one shard owns, and owned by it.
 */
final class Evacuation {
    /** An heir that takes nothing for so many milliseconds is full: the next gets the rest. */
    private static final long PATIENCE = 1_000;

    private final LocalShard home;
    private final Cluster cluster;
    private final RemoteDeliveries deliveries;

    /** They give nothing out until all that is under way is answered, which keeps their order. */
    private final Set<Group> closed = new LinkedHashSet<>();

    private final Map<Group, Progress> progress = new HashMap<>();

    /** So many messages of a group have waited here since then. */
    private record Progress(long pending, long since) {}

    Evacuation(LocalShard home, Cluster cluster, RemoteDeliveries deliveries) {
        this.home = home;
        this.cluster = cluster;
        this.deliveries = deliveries;
    }

    /** Gets on with it; true if nothing waits here that another node could have. */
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
     * What is refused is sent again and again, so that only a new low is progress. An heir that has
     * not answered is slow, not full.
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
