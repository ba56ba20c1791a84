package io.rotamq.server;

import io.rotamq.api.Route;
import io.rotamq.bridge.BridgeMetrics;
import io.rotamq.bridge.BridgeRoutes;
import io.rotamq.bridge.Bridges;
import io.rotamq.bridge.local.LocalNode;
import io.rotamq.config.ConfigurationSource;
import io.rotamq.config.settings.Configuration;
import io.rotamq.config.settings.SecuritySettings;
import io.rotamq.core.Node;
import io.rotamq.core.Shard;
import io.rotamq.core.port.Authenticator;
import io.rotamq.core.port.Authorizer;
import io.rotamq.core.port.Ports;
import io.rotamq.core.port.Store;
import io.rotamq.core.session.presence.PresenceSweeper;
import io.rotamq.core.stream.model.StreamException;
import io.rotamq.server.admin.AdminServer;
import io.rotamq.server.cluster.adoption.Adoptions;
import io.rotamq.server.cluster.demotion.Demotion;
import io.rotamq.server.cluster.demotion.DiskRemedies;
import io.rotamq.server.cluster.folder.NodeServices;
import io.rotamq.server.cluster.replication.ClusterReplication;
import io.rotamq.server.doctor.ReleaseMark;
import io.rotamq.server.group.sharing.NodeSharing;
import io.rotamq.server.listener.BoundEndpoint;
import io.rotamq.server.listener.ConnectPrecheck;
import io.rotamq.server.listener.Endpoint;
import io.rotamq.server.listener.Endpoints;
import io.rotamq.server.listener.EventLoops;
import io.rotamq.server.listener.admission.Admission;
import io.rotamq.server.monitoring.logging.RateLimitedEventLog;
import io.rotamq.server.monitoring.status.Phase;
import io.rotamq.server.node.clock.ClockMonitor;
import io.rotamq.server.node.clock.SteadyClock;
import io.rotamq.server.node.disk.DiskMonitor;
import io.rotamq.server.security.Security;
import io.rotamq.server.stream.StreamService;
import io.rotamq.server.stream.lifecycle.StreamLifecycle;
import io.rotamq.storage.RocksDbStore;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The composition root. {@link #start} creates and starts every subsystem, and {@link #stop} shuts
 * them down; both read in order from top to bottom.
 */
public final class Broker implements RunningBroker {
    private static final Logger LOG = LoggerFactory.getLogger(Broker.class);

    /** The timeout of each step of a graceful stop. */
    private static final Duration STEP = Duration.ofSeconds(5);

    private final Node node;
    private final Shards shards;
    private final EventLoops loops;
    private final StreamLifecycle streamLifecycle;
    private final @Nullable DataStore data;
    private final @Nullable ClusterMembership membership;
    private final RateLimitedEventLog events;
    private final ClockMonitor clock;
    private final Demotion demotion;
    private final DiskMonitor disk;
    private @Nullable AccessWiring access;
    private @Nullable NodeSharing sharing;
    private volatile Phase phase = Phase.STARTING;
    private @Nullable Endpoints endpoints;
    private @Nullable AdminServer admin;
    private @Nullable NodeServices services;
    private @Nullable Adoptions adoptions;
    private @Nullable AdminWiring adminWiring;
    private @Nullable Bridges bridges;
    private volatile @Nullable ConfigurationSource source;
    private List<Endpoint> listening = List.of();

    private Broker(
            Configuration configuration,
            Node node,
            EventLoops loops,
            StorageWiring storage,
            RateLimitedEventLog events,
            ClockMonitor clock) {
        this.clock = clock;
        this.events = events;
        this.membership = storage.membership();
        NodeServices shared = NodeServices.of(configuration);
        ClusterReplication replication = membership == null ? null : membership.replication();
        this.demotion = new Demotion(replication, shared);
        this.disk =
                new DiskMonitor(
                        configuration.node().data(),
                        shared.syncs(),
                        new DiskRemedies(demotion, replication, node.cluster()));
        this.node = node;
        this.streamLifecycle = new StreamLifecycle(node.streams(), node.cluster());
        this.loops = loops;
        this.data = storage.data();
        this.shards = new Shards(node, STEP);
    }

    /** Starts a broker with the configured authentication and ACL. */
    public static Broker start(Configuration configuration) throws StartException {
        return start(configuration, RocksDbStore::open);
    }

    /** The same, with a custom way to open the store. */
    public static Broker start(Configuration configuration, StoreOpener opener)
            throws StartException {
        ClockMonitor clock = openClock(configuration);
        AccessWiring access = AccessWiring.open(configuration);
        return start(configuration, clock, access.security().security(), access, opener);
    }

    /** The same, with a custom authenticator and authorizer. */
    public static Broker start(
            Configuration configuration, Authenticator authenticator, Authorizer authorizer)
            throws StartException {
        Security security = new Security(authenticator, authorizer, ConnectPrecheck.NONE);
        return start(configuration, openClock(configuration), security, null, RocksDbStore::open);
    }

    /** Before anything stored is judged by its age. */
    private static ClockMonitor openClock(Configuration configuration) {
        return ClockMonitor.open(
                configuration.storage().enabled() ? configuration.node().data() : null);
    }

    private static Broker start(
            Configuration configuration,
            ClockMonitor clock,
            Security security,
            @Nullable AccessWiring access,
            StoreOpener opener)
            throws StartException {
        NodeServices services = openServices(configuration);
        AdminServer admin = null;
        try {
            // Early, so that liveness probes succeed during a long recovery.
            admin = AdminWiring.listen(configuration);
            if (admin != null) {
                admin.whileStarting(services::problem);
            }
            Broker broker = start(configuration, clock, security, access, opener, admin);
            broker.services = services;
            ReleaseMark.write(configuration);
            return broker;
        } catch (StartException | RuntimeException e) {
            if (admin != null) {
                admin.stop();
            }
            services.close();
            throw e;
        }
    }

    static NodeServices openServices(Configuration configuration) throws StartException {
        try {
            return NodeServices.open(configuration);
        } catch (IOException e) {
            throw new StartException(String.valueOf(e.getMessage()), e);
        }
    }

    private static Broker start(
            Configuration configuration,
            ClockMonitor clock,
            Security security,
            @Nullable AccessWiring access,
            StoreOpener opener,
            @Nullable AdminServer admin)
            throws StartException {
        int shards = Shards.count(configuration);
        StorageWiring storage =
                StorageWiring.open(
                        configuration, opener, admin == null ? _ -> {} : admin::whileStarting);
        ClusterMembership membership = storage.membership();
        EventLoops loops = EventLoops.create(shards);
        RateLimitedEventLog events = RateLimitedEventLog.start();
        Ports ports =
                new Ports(
                        SteadyClock.SYSTEM,
                        loops,
                        security.authenticator(),
                        security.authorizer(),
                        storage.coreStore(),
                        events);
        long seed = new SecureRandom().nextLong();
        Node node =
                new Node(
                        CoreConfiguration.of(configuration, shards),
                        ports,
                        seed,
                        membership == null ? null : membership.ports());
        Broker broker = new Broker(configuration, node, loops, storage, events, clock);
        broker.admin = admin;
        broker.access = access;
        clock.start();
        try {
            broker.restoreAccess();
            // The rules come first: recovered groups need their strategy and offline policy.
            NodeSharing sharing = storage.sharing(node);
            broker.sharing = sharing;
            StreamService streams = storage.openStreams(node, broker.streamLifecycle);
            storage.recover(node);
            PresenceSweeper presence =
                    configuration.sys().presence() ? node.enablePresence(broker::portOf) : null;
            broker.startShards(security.precheck());
            if (membership != null) {
                membership.join(node, membership::statefulNodes);

                broker.adoptions =
                        AdoptionWiring.watch(configuration, membership, node, ports, sharing);
                RemoteRouteWait.await(node, STEP); // which may take an adoption
            }
            broker.streamLifecycle.start(configuration.streams(), storage::awaitImports);
            if (presence != null) {
                presence.start();
            }
            broker.startBridges(configuration);
            broker.listen(configuration, sharing, streams);
        } catch (IOException | StreamException e) {
            broker.stop();
            throw new StartException(String.valueOf(e.getMessage()), e);
        } catch (StartException | RuntimeException e) {
            broker.stop();
            throw e;
        }
        broker.phase = Phase.READY;
        return broker;
    }

    private void restoreAccess() throws IOException {
        if (access != null) {
            access.restore(node, data);
        }
    }

    private void startShards(ConnectPrecheck precheck) {
        loops.start(node, precheck);
        if (membership != null) {
            loops.raisePriority();
        }
        awaitRecoveryTasks();
        if (access != null) {
            access.enforce(node);
        }
    }

    @Override
    public void onFenced(Runnable action) {
        CompletableFuture<Boolean> fenced = new CompletableFuture<>();
        var _ =
                fenced.thenRun(() ->
                        Thread.ofPlatform().name("rotamq-restart").daemon(false).start(action));
        ClusterReplication replication = membership == null ? null : membership.replication();
        if (replication != null) {
            replication.onFenced(() -> fenced.complete(true));
        }
        if (data != null) {
            data.onRestartable(() -> fenced.complete(true));
        }
    }

    private int portOf(String listener) {
        return listening.stream()
                .filter(each -> each.name().equals(listener))
                .mapToInt(Endpoint::port)
                .findFirst()
                .orElse(0);
    }

    @Override
    public List<Endpoint> endpoints() {
        return listening;
    }

    /** Everything is validated before anything is applied. */
    @Override
    public void reload(Configuration next) throws IOException {
        List<Runnable> changes = new ArrayList<>();
        if (access != null) {
            changes.add(access.security().prepareReload(next.security()));
        }
        if (endpoints != null) {
            changes.add(endpoints.prepareReload());
        }
        if (membership != null) {
            changes.add(membership.prepareReload());
        }
        if (admin != null) {
            changes.add(admin.prepareReload(next.node().adminAccess()));
        }
        if (bridges != null) {
            changes.add(bridges.prepareReload(next.bridges()));
        }
        changes.forEach(Runnable::run);
        if (adminWiring != null) {
            adminWiring.reloaded(next);
        }
        Objects.requireNonNull(sharing).reconfigure(next.sharing().rules());
    }

    @Override
    public void watch(ConfigurationSource watched) {
        source = watched;
    }

    @Override
    public SecuritySettings inForce(SecuritySettings configured) {
        return access == null ? configured : access.security().settings();
    }

    /** The route table of the admin port. */
    public List<Route> adminRoutes() {
        return admin == null ? List.of() : admin.routes();
    }

    /** The core, for callers in the same process. */
    public Node node() {
        return node;
    }

    /** Decides which new connections are served next. */
    public Admission admission() {
        return loops.admission();
    }

    /**
     * In order: stops accepting connections, publishes the wills that can no longer be cancelled,
     * disconnects the clients, migrates sessions to other nodes, flushes pending writes, stops the
     * threads and closes the store. Metrics are served until the threads have stopped.
     */
    @Override
    public void stop() {
        phase = Phase.STOPPING;
        demotion.set(Demotion.Reason.STOP, true);
        disk.close();
        if (adoptions != null) {
            adoptions.close();
        }
        if (access != null) {
            access.close();
        }
        Endpoints open = endpoints;
        if (open != null) {
            open.stopAccepting();
        }
        endConnections();
        if (open != null && !open.awaitClosed(STEP)) {
            LOG.warn("{} connections were still open after {}", open.open(), STEP);
        }
        if (loops.areStarted() && membership != null) {
            HandOver.run(node, shards, STEP, this::isFenced);
            streamLifecycle.close();
        }
        if (loops.areStarted()) {
            shards.onEach(Shard::flush); // includes the writes caused by the disconnects
        }
        if (adminWiring != null) {
            adminWiring.stop();
        }
        loops.stop(STEP);
        AdminServer http = admin;
        if (http != null) {
            http.stop();
        }
        if (membership != null) {
            membership.close();
        }
        clock.close();
        if (data != null) {
            data.close();
        }
        if (services != null) {
            services.close();
            services = null;
        }
        events.close();
    }

    private void endConnections() {
        if (bridges != null) {
            bridges.drain();
        }
        if (loops.areStarted()) {
            streamLifecycle.stopReleasing(() -> shards.onEach(Shard::finishInput));
            shards.onEach(shard -> {}); // lets other shards store those publishes
            if (data != null) {
                data.resign();
            }
            node.streams().stop();
            shards.onEach(Shard::publishWills);
            shards.onEach(shard -> {}); // lets other shards deliver those wills
            streamLifecycle.awaitDelayedWrites();
            shards.onEach(Shard::disconnectClients);
            shards.onEach(shard -> {}); // lets the bridges hear of the last publishes
        }
        if (bridges != null) {
            bridges.stop();
        }
        if (loops.areStarted()) {
            shards.onEach(Shard::disconnectAll);
        }
    }

    private boolean isFenced() {
        return adoptions != null
                && data != null
                && data.store().state() instanceof Store.State.Failed;
    }

    /**
     * Waits for the tasks that recovery queued on the shards, and for those that they send to other
     * shards. Returned messages are then back in their groups, in order, before a client connects.
     */
    private void awaitRecoveryTasks() {
        if (data != null) {
            shards.onEach(shard -> {});
            shards.onEach(shard -> {});
        }
    }

    /** Before any client is admitted, so that the bridges' queues miss nothing. */
    private void startBridges(Configuration configuration) throws IOException {
        bridges =
                new Bridges(
                        new LocalNode(node, SteadyClock.SYSTEM, loops::executor),
                        configuration.limits().maxPacketSize());
        bridges.start(configuration.bridges());
    }

    private void listen(Configuration configuration, NodeSharing sharing, StreamService streams)
            throws IOException {
        List<Endpoint> bound = new ArrayList<>();
        Supplier<SecuritySettings> security = () -> inForce(configuration.security());
        Endpoints opened = TransportConfiguration.bind(configuration, loops, security);
        endpoints = opened;
        for (BoundEndpoint endpoint : opened.bound()) {
            bound.add(new Endpoint(endpoint.name(), endpoint.host(), endpoint.port()));
        }
        adminWiring =
                new AdminWiring(configuration, node, loops, data, membership, adoptions, demotion);
        adminWiring.measure(clock);
        adminWiring.monitor(disk);
        if (access != null) {
            access.addRoutes(adminWiring, node);
            access.warnIfNobodyCanLogIn();
        }
        Bridges running = Objects.requireNonNull(bridges);
        adminWiring.add(nodes -> new BridgeRoutes(running, nodes, streams.deadLetters()));
        adminWiring.addAll(new StorageWiring(configuration, data, membership)::backups);
        adminWiring.measure(new BridgeMetrics(running));
        adminWiring.compare(new FileWiring(configuration, access, admin, opened, () -> source));
        adminWiring.start(admin, () -> phase, sharing, streams, events, security);
        running.watchRemoved();
        if (admin != null) {
            bound.add(new Endpoint("admin", configuration.admin().host(), admin.port()));
        }
        listening = List.copyOf(bound);
    }
}
