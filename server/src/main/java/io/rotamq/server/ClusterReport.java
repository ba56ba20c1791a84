package io.rotamq.server;

import io.rotamq.api.MetricsSink;
import io.rotamq.api.MetricsSource;
import io.rotamq.cluster.EtcdRegistry;
import io.rotamq.cluster.GrpcLink;
import io.rotamq.cluster.PeerStatus;
import io.rotamq.cluster.RegistryStatistics;
import io.rotamq.cluster.supervisor.EtcdSupervisor;
import io.rotamq.cluster.supervisor.SupervisorStatus;
import io.rotamq.core.Node;
import io.rotamq.core.cluster.Cluster;
import io.rotamq.core.cluster.ClusterSnapshot;
import io.rotamq.core.cluster.registry.Registry;
import io.rotamq.replication.Replication;
import io.rotamq.replication.ReplicationStatus;
import io.rotamq.server.cluster.folder.NodeServices;
import io.rotamq.server.cluster.replication.ClusterReplication;
import io.rotamq.server.cluster.replication.ReplicationMetrics;
import io.rotamq.server.monitoring.status.Membership;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A node's view of its cluster, as a status and as metrics. Any thread. */
record ClusterReport(
        Node local,
        EtcdRegistry registry,
        GrpcLink link,
        ClusterReplication replication,
        NodeServices services)
        implements Membership, MetricsSource {
    private Cluster cluster() {
        return Objects.requireNonNull(local.cluster());
    }

    @Override
    public Optional<String> admissionObstacle() {
        return Optional.ofNullable(cluster().replicated().admissionObstacle());
    }

    @Override
    public String node() {
        return cluster().ports().node();
    }

    @Override
    public Optional<Status> status() {
        ClusterSnapshot now = cluster().snapshot();
        RegistryStatistics etcd = registry.statistics();
        Registry.State state = registry.state();
        return Optional.of(
                new Status(
                        now.node(),
                        now.incarnation(),
                        problem(now, state),
                        now.known(),
                        now.announced(),
                        now.unheld(),
                        local.knownOwners(),
                        new Etcd(
                                state instanceof Registry.State.Serving,
                                etcd.watchLag(),
                                etcd.revision(),
                                etcd.requests(),
                                etcd.leasesLost()),
                        peers(now)));
    }

    @Override
    public Optional<ReplicationStatus> replicationStatus() {
        return replication.running().map(Replication::status);
    }

    @Override
    public Optional<SupervisorStatus> supervisedEtcd() {
        return services.etcd().map(EtcdSupervisor::status);
    }

    private String problem(ClusterSnapshot now, Registry.State state) {
        return Stream.of(clusterProblem(now, state), replication.problem(), services.problem())
                .filter(problem -> !problem.isEmpty())
                .collect(Collectors.joining("; "));
    }

    private String clusterProblem(ClusterSnapshot now, Registry.State state) {
        String outdated = now.outdated();
        if (state instanceof Registry.State.Unreachable(String reason)) {
            return "etcd cannot be reached: " + reason;
        }
        if (outdated != null) {
            return "the list of nodes may be outdated: " + outdated;
        }
        List<String> problems = new ArrayList<>(2);
        String refusal = registry.writeRefusal();
        if (refusal != null) {
            problems.add(refusal);
        }
        List<String> unreachable = names(now, peer -> !peer.reachable());
        if (!unreachable.isEmpty()) {
            problems.add("no link to " + String.join(", ", unreachable));
        }
        List<String> older = names(now, peer -> peer.record().isTooOld());
        if (!older.isEmpty()) {
            problems.add(OlderPeers.problem(older));
        }
        List<String> beyond = names(now, ClusterSnapshot.PeerSnapshot::beyond);
        if (!beyond.isEmpty()) {
            problems.add(peerLimitProblem(beyond));
        }
        return String.join("; ", problems);
    }

    static String peerLimitProblem(List<String> peers) {
        return "non-shared subscriptions at %s get nothing that is published here (groups do): more than %d other nodes"
                .formatted(String.join(", ", peers), Cluster.MAXIMUM_PEERS);
    }

    private static List<String> names(
            ClusterSnapshot now, Predicate<ClusterSnapshot.PeerSnapshot> which) {
        return now.peers().stream().filter(which).map(ClusterSnapshot.PeerSnapshot::node).toList();
    }

    private List<Peer> peers(ClusterSnapshot now) {
        Map<String, ClusterSnapshot.PeerSnapshot> registered = new HashMap<>();
        now.peers().forEach(peer -> registered.put(peer.node(), peer));
        Map<String, PeerStatus> linked = new TreeMap<>();
        link.peers().forEach(peer -> linked.put(peer.node(), peer));
        Set<String> names = new TreeSet<>(registered.keySet());
        names.addAll(linked.keySet());
        return names.stream()
                .map(name -> peer(name, registered.get(name), linked.get(name)))
                .toList();
    }

    private static Peer peer(
            String name,
            ClusterSnapshot.@Nullable PeerSnapshot registered,
            @Nullable PeerStatus linked) {
        String failure = linked == null ? null : linked.lastFailure();
        return new Peer(
                name,
                linked != null
                        ? linked.address()
                        : registered == null ? "" : registered.record().address(),
                registered == null ? "" : registered.record().software(),
                registered != null,
                registered != null && registered.reachable(),
                registered != null && registered.beyond(),
                linked == null ? "" : linked.breaker().name().toLowerCase(Locale.ROOT),
                registered == null ? 0 : registered.members(),
                linked == null ? 0 : linked.queuedBytes(),
                linked == null ? 0 : Math.round(linked.roundTripNanos() / 1e4) / 100.0,
                linked == null ? 0 : linked.sent().frames(),
                linked == null ? 0 : linked.received().frames(),
                failure == null ? "" : failure);
    }

    @Override
    public void collect(MetricsSink scrape) {
        MetricsSink sink = scrape.prefixed("rotamq_cluster_");
        RegistryStatistics etcd = registry.statistics();
        sink.counter("etcd_requests_total", "Requests to etcd", etcd.requests());
        sink.counter("etcd_writes_total", "Records written to etcd", etcd.writes());
        sink.counter("etcd_failures_total", "Requests to etcd that failed", etcd.failures());
        sink.counter(
                "etcd_leases_lost_total",
                "How often the lease ran out though the process lived",
                etcd.leasesLost());
        sink.gauge(
                "etcd_serving",
                "1 while etcd answers",
                registry.state() instanceof Registry.State.Serving ? 1 : 0);
        sink.gauge(
                "etcd_refusing_writes",
                "1 while etcd refuses writes, as when its quota is used up",
                registry.writeRefusal() == null ? 0 : 1);
        sink.gauge(
                "watch_lag_seconds", "Time since etcd's watch was heard of", etcd.watchLag() / 1e3);
        replicationStatus().ifPresent(now -> new ReplicationMetrics(node(), now).collect(scrape));
        status().ifPresent(status -> collect(sink, status));
    }

    private static void collect(MetricsSink sink, Status status) {
        sink.gauge(
                "peers",
                "Other nodes that are registered",
                status.peers().stream().filter(Peer::registered).count());
        sink.gauge(
                "peers_reachable",
                "Other nodes that there is a link to",
                status.peers().stream().filter(Peer::reachable).count());
        sink.gauge(
                "peers_beyond",
                "Other nodes whose non-shared subscriptions get nothing from here, for there are"
                        + " too many",
                status.peers().stream().filter(Peer::overPeerLimit).count());
        sink.gauge(
                "facts_not_held",
                "Records of this node that etcd has not confirmed",
                status.unconfirmedRecords());
        sink.counter(
                "link_frames_sent_total",
                "Frames sent to other nodes",
                status.peers().stream().mapToLong(Peer::framesSent).sum());
        sink.counter(
                "link_frames_received_total",
                "Frames received from other nodes",
                status.peers().stream().mapToLong(Peer::framesReceived).sum());
    }
}
