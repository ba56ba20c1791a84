package io.rotamq.server;

import io.rotamq.api.MetricsSink;
import io.rotamq.api.MetricsSource;
import io.rotamq.cluster.EtcdRegistry;
import io.rotamq.cluster.GrpcLink;
import io.rotamq.cluster.PeerStatus;
import io.rotamq.cluster.RegistryStatistics;
import io.rotamq.cluster.supervisor.EtcdSupervisor;
import io.rotamq.cluster.supervisor.SupervisorStatus;
import io.rotamq.config.settings.ClusterSettings;
import io.rotamq.config.settings.Configuration;
import io.rotamq.core.Node;
import io.rotamq.core.adoption.Fencing;
import io.rotamq.core.cluster.Cluster;
import io.rotamq.core.cluster.ClusterPorts;
import io.rotamq.core.cluster.ClusterSnapshot;
import io.rotamq.core.port.Store;
import io.rotamq.core.registry.Registry;
import io.rotamq.core.replica.NodeStores;
import io.rotamq.replication.Replication;
import io.rotamq.replication.ReplicationStatus;
import io.rotamq.server.clock.SteadyClock;
import io.rotamq.server.folder.NodeServices;
import io.rotamq.server.replication.ClusterReplication;
import io.rotamq.server.replication.ReplicationMetrics;
import io.rotamq.server.status.Membership;
import java.io.IOException;
import java.time.Duration;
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
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Opens and closes this node's etcd registry and cluster link, and reports their status. */
final class ClusterMembership implements Membership, MetricsSource, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterMembership.class);
    private static final Duration ETCD_START = Duration.ofSeconds(15);

    private final EtcdRegistry registry;
    private final GrpcLink link;
    private ClusterPorts ports;
    private volatile @Nullable Node node;
    private @Nullable ClusterReplication replication;
    private @Nullable NodeServices services;

    private ClusterMembership(EtcdRegistry registry, GrpcLink link, ClusterPorts ports) {
        this.registry = registry;
        this.link = link;
        this.ports = ports;
    }

    /**
     * Binds the link's port without connecting to anything; null if clustering is disabled.
     *
     * @throws StartException when the link cannot listen, or a certificate cannot be read
     */
    static @Nullable ClusterMembership open(Configuration configuration, String software)
            throws StartException {
        ClusterSettings settings = configuration.cluster();
        if (!settings.enabled()) {
            return null;
        }
        awaitAdmission(configuration);
        long incarnation = SteadyClock.SYSTEM.wallMillis();
        GrpcLink link;
        try {
            link =
                    GrpcLink.open(
                            ClusterConfiguration.link(
                                    settings,
                                    settings.node(),
                                    incarnation,
                                    settings.link().port(),
                                    Shards.count(configuration)));
        } catch (IOException | IllegalArgumentException e) {
            throw new StartException("cluster.link: " + e.getMessage(), e);
        }
        NodeServices services = NodeServices.of(configuration);
        EtcdRegistry registry;
        try {
            registry = openRegistry(settings, services);
        } catch (StartException e) {
            link.close();
            throw e;
        }
        String advertised = settings.link().advertise();
        String address =
                AdvertisedAddress.of(
                        advertised.isEmpty()
                                ? settings.link().host() + ":" + link.port()
                                : advertised,
                        link.port(),
                        AdvertisedAddress.localAddresses());
        ClusterReplication replication = replication(settings, services, address);
        ClusterPorts ports =
                new ClusterPorts(
                        settings.node(),
                        incarnation,
                        address,
                        software,
                        replication.guard(registry),
                        link,
                        ClusterConfiguration.core(settings));
        ClusterMembership membership = new ClusterMembership(registry, link, ports);
        membership.replication = replication;
        membership.services = services;
        if (settings.replication().replicas() == 1) { // a replicated store waits for etcd anyway
            membership.services.etcd().ifPresent(own -> own.awaitFirstQuorum(ETCD_START));
        }
        membership.refuseOlderPeers(settings);
        return membership;
    }

    private void refuseOlderPeers(ClusterSettings settings) throws StartException {
        // A replicated node does not wait for its own etcd here, which may need it for a quorum.
        if (!settings.peers().supervisedEtcd() || settings.replication().replicas() == 1) {
            try {
                OlderPeers.refuse(registry, settings.etcd().leaseTtl());
            } catch (StartException e) {
                close();
                throw e;
            }
        }
    }

    private static EtcdRegistry openRegistry(ClusterSettings settings, NodeServices services)
            throws StartException {
        try {
            return new EtcdRegistry(ClusterConfiguration.etcd(settings, services));
        } catch (IllegalArgumentException e) {
            throw new StartException("cluster.etcd: " + e.getMessage(), e);
        }
    }

    private static void awaitAdmission(Configuration configuration) throws StartException {
        EtcdSupervisor etcd = NodeServices.of(configuration).etcd().orElse(null);
        try {
            if (etcd != null) {
                etcd.awaitAdmission();
            }
        } catch (IOException e) {
            throw new StartException(String.valueOf(e.getMessage()), e);
        }
    }

    private static ClusterReplication replication(
            ClusterSettings settings, NodeServices services, String linkAddress) {
        String configured = settings.replication().advertise();
        String linkHost = linkAddress.substring(0, linkAddress.lastIndexOf(':'));
        return new ClusterReplication(
                settings,
                ClusterConfiguration.etcd(settings, services)
                        .withPrefix(settings.prefix() + ClusterReplication.PREFIX),
                port ->
                        configured.isEmpty()
                                ? linkHost + ":" + port
                                : AdvertisedAddress.of(
                                        configured, port, AdvertisedAddress.localAddresses()));
    }

    /** Null for an adopted node. {@link DataStore} starts and closes it. */
    @Nullable ClusterReplication replication() {
        return replication;
    }

    /** A second membership on this machine, under the name of a dead node. */
    static ClusterMembership openAdopted(
            Configuration configuration, String name, ClusterPorts adopter) throws IOException {
        ClusterSettings settings = configuration.cluster();
        long incarnation = SteadyClock.SYSTEM.wallMillis();
        GrpcLink link = openAdoptedLink(settings, name, incarnation);
        try {
            EtcdRegistry registry =
                    new EtcdRegistry(
                            ClusterConfiguration.etcd(settings, NodeServices.of(configuration)));
            String address =
                    adopter.address().substring(0, adopter.address().lastIndexOf(':') + 1)
                            + link.port();
            return new ClusterMembership(
                    registry,
                    link,
                    new ClusterPorts(
                            name,
                            incarnation,
                            address,
                            adopter.software(),
                            registry,
                            link,
                            ClusterConfiguration.core(settings),
                            adopter.node()));
        } catch (IllegalArgumentException e) {
            link.close();
            throw e;
        }
    }

    private static GrpcLink openAdoptedLink(ClusterSettings settings, String name, long incarnation)
            throws IOException {
        int first = settings.replication().adoptionPort();
        for (int port = first; ; port++) {
            try {
                return GrpcLink.open(
                        ClusterConfiguration.link(settings, name, incarnation, port, 1));
            } catch (IOException e) {
                if (first == 0 || port - first + 1 >= settings.replication().replicas()) {
                    throw new IOException("cluster.adoption.port: " + e.getMessage(), e);
                }
            }
        }
    }

    /** Null unless node stores are replicated. */
    @Nullable NodeStores nodeStores() {
        return replication == null ? null : replication.nodeStores();
    }

    /**
     * Ties {@link #ports} to the node's store if that is replicated; returns the store for the
     * core.
     */
    Store guard(Store store) {
        if (nodeStores() == null && ports.adopter().isEmpty()) {
            return store;
        }
        Fencing fencing = new Fencing(store, ports.registry());
        ports = ports.replicated(fencing.registry(), ports.adopter());
        return fencing.store();
    }

    /** Validates the link's and etcd's certificates; the result puts them in use. */
    Runnable prepareReload() throws IOException {
        List<Runnable> steps = List.of(link.prepareReload(), registry.prepareReload());
        return () -> steps.forEach(Runnable::run);
    }

    ClusterPorts ports() {
        return ports;
    }

    /** Joins the cluster with this node. */
    void join(Node joining, Supplier<Set<String>> statefulNodes) {
        node = joining;
        Objects.requireNonNull(joining.cluster())
                .onSlotsExhausted(ClusterMembership::warnOverPeerLimit);
        if (ports.settings().replicated()) {
            Objects.requireNonNull(joining.cluster())
                    .replicated()
                    .completeness()
                    .expect(statefulNodes);
        }
        joining.joinCluster();
    }

    private static void warnOverPeerLimit(String peer) {
        LOG.warn("{}", peerLimitProblem(List.of(peer)));
    }

    private static String peerLimitProblem(List<String> peers) {
        return "non-shared subscriptions at %s get nothing that is published here (groups do): more than %d other nodes"
                .formatted(String.join(", ", peers), Cluster.MAXIMUM_PEERS);
    }

    /** The nodes whose replicated stores may hold sessions. */
    Set<String> statefulNodes() {
        return replication == null ? Set.of() : replication.statefulNodes();
    }

    @Override
    public Optional<String> admissionObstacle() {
        return Optional.ofNullable(node)
                .map(Node::cluster)
                .map(cluster -> cluster.replicated().admissionObstacle());
    }

    @Override
    public String node() {
        return ports.node();
    }

    @Override
    public Optional<Status> status() {
        Node part = node;
        Cluster cluster = part == null ? null : part.cluster();
        if (part == null || cluster == null) {
            return Optional.empty();
        }
        ClusterSnapshot now = cluster.snapshot();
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
                        part.knownOwners(),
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
        return Optional.ofNullable(replication)
                .flatMap(ClusterReplication::running)
                .map(Replication::status);
    }

    @Override
    public Optional<SupervisorStatus> supervisedEtcd() {
        return Optional.ofNullable(services)
                .flatMap(NodeServices::etcd)
                .map(EtcdSupervisor::status);
    }

    private String problem(ClusterSnapshot now, Registry.State state) {
        return Stream.of(
                        clusterProblem(now, state),
                        replication == null ? "" : replication.problem(),
                        services == null ? "" : services.problem())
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

    /** Revokes the lease, so that peers see at once that this node has left. */
    @Override
    public void close() {
        registry.close();
        link.close();
    }
}
