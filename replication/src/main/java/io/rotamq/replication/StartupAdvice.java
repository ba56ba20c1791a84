package io.rotamq.replication;

import io.rotamq.replication.placement.ClusterConflict;
import io.rotamq.replication.placement.GroupName;
import io.rotamq.replication.placement.GroupRecord;
import io.rotamq.replication.placement.PeerRecord;
import io.rotamq.replication.placement.Topology;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;

/** Tells the operator why a node cannot open its store, and what to do. */
final class StartupAdvice {

    private StartupAdvice() {}

    static String waiting(LocalPeer local, String unregistered, String problem) {
        if (!unregistered.isEmpty()) {
            return "Waiting to join the cluster: " + unregistered;
        }
        Topology topology = local.topology();
        GroupName store = local.settings().ownStore();
        if (!topology.missingDisks(store).isEmpty()) {
            return "Waiting for a backup of this node's store: restore one on any node, or give it up with: rotamq cluster remove %s --old-disk"
                    .formatted(local.settings().node());
        }
        GroupRecord group = topology.groups().get(store);
        List<String> voters = group == null ? List.of() : List.copyOf(group.voters());
        String leader = local.leader(store);
        String reason = problem;
        if (problem.isEmpty() && leader != null && !leader.equals(local.id())) {
            reason = PeerRecord.nodeOf(leader) + " has yet to transfer its leadership";
        }
        return "Waiting for a majority of this node's store, whose replicas are on %s: %s"
                .formatted(voters.stream().map(PeerRecord::nodeOf).sorted().toList(), reason);
    }

    /** Takes the progress of each node, which is empty if the node has reported none. */
    static String importing(Map<String, String> imports) {
        String progress =
                imports.entrySet().stream()
                        .filter(each -> !each.getValue().isEmpty())
                        .map(each -> ". %s has copied %s".formatted(each.getKey(), each.getValue()))
                        .collect(Collectors.joining());
        return "Waiting for %s to bring the data of its standalone broker into the cluster%s. To do without that data, start it with an empty data directory"
                .formatted(String.join(" and ", imports.keySet()), progress);
    }

    static String conflict(LocalPeer local, ClusterConflict conflict) {
        String foreign = "belongs to another cluster than the one in etcd: ";
        String cause =
                switch (conflict) {
                    case ClusterConflict.Superseded _ ->
                            foreign
                                    + "it was created while etcd was empty, and the nodes with the"
                                    + " older data are back, or it was replaced by rotamq cluster"
                                    + " recover. To read what it holds, start this node with"
                                    + " another cluster.prefix";
                    case ClusterConflict.RecoveryRequested _,
                            ClusterConflict.RecoveredByAnother _ ->
                            foreign + "it is being recovered";
                    case ClusterConflict.ReplacedDisk _ ->
                            "is outdated: %s has run with another data directory since, which has taken its place in the cluster. Start the node with that directory"
                                    .formatted(local.settings().node());
                    case ClusterConflict.Supersedes _, ClusterConflict.Unrelated _ ->
                            foreign
                                    + "check cluster.prefix and cluster.etcd.endpoints. If this"
                                    + " node's data is the right one, stop all nodes and start"
                                    + " those that share it with a new cluster.prefix";
                };
        return "%s %s. To give the data up and have this node rebuilt, run: %s"
                .formatted(data(local), cause, moveAside(local));
    }

    static String replacing(LocalPeer local) {
        return "The cluster knows %s with another data directory, which %s now replaces. If you did not mean to replace its disk, stop the node and check node.data"
                .formatted(local.settings().node(), data(local));
    }

    private static String moveAside(LocalPeer local) {
        return "(cd %s && mkdir old && mv store* replication old)".formatted(quoted(data(local)));
    }

    private static Path data(LocalPeer local) {
        return Objects.requireNonNull(
                local.settings().storage().directory().toAbsolutePath().getParent());
    }

    private static String quoted(Path path) {
        return "'" + path.toString().replace("'", "'\\''") + "'";
    }
}
