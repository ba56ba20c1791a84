package io.rotamq.server.admin.resource;

import io.rotamq.cluster.supervisor.SupervisorStatus;
import io.rotamq.formats.address.Peer;
import io.rotamq.replication.ReplicationStatus;
import io.rotamq.server.monitoring.status.Membership;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;

/** The cluster as this node sees it. */
public final class ClusterViews {
    private ClusterViews() {}

    public static Map<String, Object> of(Membership membership) {
        return membership
                .status()
                .map(status -> view(status, membership))
                .orElseGet(() -> Map.of("enabled", false));
    }

    private static Map<String, Object> view(Membership.Status status, Membership membership) {
        Map<String, Object> view = new LinkedHashMap<>();
        view.put("enabled", true);
        view.put("node", status.node());
        view.put("incarnation", status.incarnation());
        view.put("problem", status.problem());
        view.put("facts-of-others", status.remoteRecords());
        view.put("facts-announced", status.localRecords());
        view.put("facts-not-held", status.unconfirmedRecords());
        view.put("session-owners", status.owners());
        Membership.Etcd etcd = status.etcd();
        Map<String, Object> registry = new LinkedHashMap<>();
        registry.put("serving", etcd.serving());
        registry.put("watch-lag-ms", etcd.watchLagMillis());
        registry.put("revision", etcd.revision());
        registry.put("requests", etcd.requests());
        registry.put("leases-lost", etcd.leasesLost());
        membership
                .supervisedEtcd()
                .ifPresent(own -> {
                    registry.put(
                            "members", own.members().stream().map(ClusterViews::member).toList());
                    registry.put("leader", own.leader());
                });
        view.put("etcd", registry);
        view.put("peers", status.peers().stream().map(ClusterViews::peer).toList());
        membership.replicationStatus().ifPresent(now -> view.put("replication", replication(now)));
        return view;
    }

    private static Map<String, Object> member(SupervisorStatus.Member member) {
        Map<String, Object> view = new LinkedHashMap<>();
        view.put("node", member.peer().name());
        view.put("address", member.peer().address(Peer.Port.ETCD_CLIENT));
        view.put("state", label(member.state()));
        return view;
    }

    private static Map<String, Object> peer(Membership.Peer peer) {
        Map<String, Object> view = new LinkedHashMap<>();
        view.put("node", peer.node());
        view.put("address", peer.address());
        view.put("software", peer.software());
        view.put("registered", peer.registered());
        view.put("reachable", peer.reachable());
        view.put("beyond-limit", peer.overPeerLimit());
        view.put("breaker", peer.breaker());
        view.put("members", peer.members());
        view.put("queued-bytes", peer.queuedBytes());
        view.put("round-trip-ms", peer.roundTripMillis());
        view.put("frames-sent", peer.framesSent());
        view.put("frames-received", peer.framesReceived());
        view.put("last-failure", peer.lastFailure());
        return view;
    }

    private static Map<String, Object> replication(ReplicationStatus status) {
        Map<String, Object> view = new LinkedHashMap<>();
        view.put("replicas", status.replicas());
        view.put("address", status.address());
        view.put("settled", status.settled());
        view.put("under-replicated", status.underReplicated().size());
        view.put("leaderless", status.leaderless().size());
        view.put("set-aside", status.setAside());
        view.put("nodes", status.nodes().stream().map(ClusterViews::node).toList());
        view.put("groups", status.groups().stream().map(ClusterViews::group).toList());
        return view;
    }

    private static Map<String, Object> node(ReplicationStatus.Node node) {
        Map<String, Object> view = new LinkedHashMap<>();
        view.put("node", node.node());
        view.put("address", node.address());
        view.put("state", label(node.state()));
        view.put("replicas", node.replicas());
        view.put("leaders", node.leaders());
        return view;
    }

    private static Map<String, Object> group(ReplicationStatus.Group group) {
        Map<String, Object> view = new LinkedHashMap<>();
        view.put("name", group.name());
        view.put("leader", group.leader());
        view.put("term", group.term());
        view.put("under-replicated", group.underReplicated());
        view.put("replicas", group.replicas().stream().map(ClusterViews::replica).toList());
        return view;
    }

    private static Map<String, Object> replica(ReplicationStatus.Member replica) {
        Map<String, Object> view = new LinkedHashMap<>();
        view.put("node", replica.node());
        view.put("state", label(replica.state()));
        view.put("lag", replica.lag());
        return view;
    }

    private static String label(Enum<?> state) {
        return state.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
