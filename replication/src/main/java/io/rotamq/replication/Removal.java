package io.rotamq.replication;

import io.rotamq.replication.placement.GroupName;
import io.rotamq.replication.placement.GroupRecord;
import io.rotamq.replication.placement.PeerRecord;
import io.rotamq.replication.placement.Topology;
import java.util.Collections;
import java.util.List;

/** The outcome of an operator's request to remove a node. */
public sealed interface Removal {
    /** The node's replicas are moving to the other nodes. */
    record Accepted() implements Removal {}

    /** No such node takes part in replication. */
    record UnknownNode() implements Removal {}

    /** It would lose data or redundancy. */
    record Refused(String reason) implements Removal {}

    /** It could not be recorded in etcd. */
    record Unavailable() implements Removal {}

    /** Whether a node may be removed; {@code force} accepts the loss of data or redundancy. */
    static Removal check(Topology topology, PeerRecord peer, boolean force) {

        long others =
                topology.eligible().stream()
                        .filter(other ->
                                !other.equals(peer) && topology.live().contains(other.id()))
                        .count();
        if (others == 0) {
            return new Refused("no other running node can take the replicas of " + peer.node());
        }
        if (!force && !topology.removed().contains(peer.id()) && others < topology.replicas()) {
            return new Refused(
                    "%d running nodes would be left for %d replicas: add a node first, or force the removal"
                            .formatted(others, topology.replicas()));
        }
        List<GroupName> onlyCopies =
                topology.groups().values().stream()
                        .filter(group ->
                                group.voters().contains(peer.id())
                                        && Collections.disjoint(group.voters(), topology.live()))
                        .map(GroupRecord::name)
                        .toList();
        return force || onlyCopies.isEmpty()
                ? new Accepted()
                : new Refused(
                        "no running node has a replica of %s: start %s, or force the removal and lose them"
                                .formatted(onlyCopies, peer.node()));
    }
}
