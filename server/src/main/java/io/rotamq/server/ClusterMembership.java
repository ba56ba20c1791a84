package io.rotamq.server;

import io.rotamq.cluster.EtcdRegistry;
import io.rotamq.cluster.GrpcLink;
import io.rotamq.cluster.supervisor.EtcdSupervisor;
import io.rotamq.config.settings.ClusterSettings;
import io.rotamq.config.settings.Configuration;
import io.rotamq.core.Node;
import io.rotamq.core.cluster.ClusterPorts;
import io.rotamq.core.cluster.adoption.Fencing;
import io.rotamq.core.cluster.replica.NodeStores;
import io.rotamq.core.port.Store;
import io.rotamq.server.cluster.folder.NodeServices;
import io.rotamq.server.cluster.replication.ClusterReplication;
import io.rotamq.server.node.clock.SteadyClock;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Opens and closes this node's etcd registry and cluster link. */
final class ClusterMembership implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterMembership.class);
    private static final Duration ETCD_START = Duration.ofSeconds(15);

    private final EtcdRegistry registry;
    private final GrpcLink link;
    private ClusterPorts ports;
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
        LOG.warn("{}", ClusterReport.peerLimitProblem(List.of(peer)));
    }

    /** The nodes whose replicated stores may hold sessions. */
    Set<String> statefulNodes() {
        return replication == null ? Set.of() : replication.statefulNodes();
    }

    /** For the node that has joined; not for an adopted one. */
    ClusterReport report(Node node) {
        return new ClusterReport(
                node,
                registry,
                link,
                Objects.requireNonNull(replication),
                Objects.requireNonNull(services));
    }

    /** Revokes the lease, so that peers see at once that this node has left. */
    @Override
    public void close() {
        registry.close();
        link.close();
    }
}
