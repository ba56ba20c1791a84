package io.rotamq.server;

import io.rotamq.core.Node;
import io.rotamq.core.Shard;
import io.rotamq.core.cluster.Cluster;
import io.rotamq.core.port.Authenticator;
import io.rotamq.core.port.Authorizer;
import io.rotamq.core.port.Clock;
import io.rotamq.core.port.Ports;
import io.rotamq.core.port.Store;
import io.rotamq.core.port.StoreException;
import io.rotamq.core.presence.PresenceSweeper;
import io.rotamq.core.stream.model.StreamException;
import io.rotamq.server.admin.AdminServer;
import io.rotamq.server.adoption.Adoptions;
import io.rotamq.server.api.Route;
import io.rotamq.server.config.settings.Configuration;
import io.rotamq.server.config.sharing.SharingRules;
import io.rotamq.server.logging.RateLimitedEventLog;
import io.rotamq.server.net.BoundEndpoint;
import io.rotamq.server.net.ConnectPrecheck;
import io.rotamq.server.net.Endpoint;
import io.rotamq.server.net.Endpoints;
import io.rotamq.server.net.EventLoops;
import io.rotamq.server.replication.ClusterReplication;
import io.rotamq.server.security.ReloadableSecurity;
import io.rotamq.server.security.Security;
import io.rotamq.server.security.ban.BanRoutes;
import io.rotamq.server.security.ban.Bans;
import io.rotamq.server.sharing.NodeSharing;
import io.rotamq.server.sharing.StoredRules;
import io.rotamq.server.status.Phase;
import io.rotamq.server.stream.StreamLifecycle;
import io.rotamq.server.stream.StreamService;
import io.rotamq.storage.RocksDbStore;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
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

    /** After this a node listens although it refuses clients, so that an operator can reach it. */
    private static final Duration ADOPTION_WAIT = Duration.ofSeconds(15);

    private static final String GIVE_UP =
            ". Start the missing nodes or restore their backups. To give one up, run: rotamq"
                    + " cluster remove NODE --force --no-wait, or after a restore: rotamq cluster"
                    + " remove NODE --old-disk";

    private static final Duration POLL = Duration.ofMillis(20);

    private final Node node;
    private final EventLoops loops;
    private final StreamLifecycle streamLifecycle;
    private final @Nullable DataStore data;
    private final @Nullable ClusterMembership membership;
    private final RateLimitedEventLog events;
    private @Nullable ReloadableSecurity access;
    private @Nullable NodeSharing sharing;
    private volatile Phase phase = Phase.STARTING;
    private @Nullable Endpoints endpoints;
    private @Nullable AdminServer admin;
    private @Nullable Adoptions adoptions;
    private @Nullable AdminWiring adminWiring;
    private List<Endpoint> listening = List.of();

    private Broker(
            Node node,
            EventLoops loops,
            @Nullable DataStore data,
            @Nullable ClusterMembership membership,
            RateLimitedEventLog events) {
        this.events = events;
        this.membership = membership;
        this.node = node;
        this.streamLifecycle = new StreamLifecycle(node.streams(), node.cluster());
        this.loops = loops;
        this.data = data;
    }

    /** Starts a broker with the configured authentication and ACL. */
    public static Broker start(Configuration configuration) throws StartException {
        return start(configuration, RocksDbStore::open);
    }

    /** The same, with a custom way to open the store. */
    public static Broker start(Configuration configuration, StoreOpener opener)
            throws StartException {
        try {
            Bans bans =
                    Bans.open(
                            configuration.storage().enabled()
                                    ? configuration.node().data().resolve("bans.json")
                                    : null);
            ReloadableSecurity access =
                    ReloadableSecurity.open(configuration.security(), bans::refusal);
            Broker broker = start(configuration, access.security(), bans, opener);
            broker.access = access;
            access.watch(broker.node::reauthorize);
            return broker;
        } catch (IOException e) {
            throw new StartException(String.valueOf(e.getMessage()), e);
        }
    }

    /** The same, with a custom authenticator and authorizer. */
    public static Broker start(
            Configuration configuration, Authenticator authenticator, Authorizer authorizer)
            throws StartException {
        Security security = new Security(authenticator, authorizer, ConnectPrecheck.NONE);
        return start(configuration, security, null, RocksDbStore::open);
    }

    private static Broker start(
            Configuration configuration, Security security, @Nullable Bans bans, StoreOpener opener)
            throws StartException {
        // First, so that liveness probes succeed during a long recovery.
        AdminServer admin = AdminWiring.listen(configuration);
        try {
            return start(configuration, security, bans, opener, admin);
        } catch (StartException | RuntimeException e) {
            if (admin != null) {
                admin.stop();
            }
            throw e;
        }
    }

    private static Broker start(
            Configuration configuration,
            Security security,
            @Nullable Bans bans,
            StoreOpener opener,
            @Nullable AdminServer admin)
            throws StartException {
        int shards = shards(configuration);
        ClusterMembership membership = membership(configuration);
        DataStore data = data(configuration, opener, membership);
        EventLoops loops = EventLoops.create(shards);
        RateLimitedEventLog events = RateLimitedEventLog.start();
        Ports ports =
                new Ports(
                        systemClock(),
                        loops,
                        security.authenticator(),
                        security.authorizer(),
                        coreStore(data, membership),
                        events);
        long seed = new SecureRandom().nextLong();
        Node node =
                new Node(
                        CoreConfiguration.of(configuration, shards),
                        ports,
                        seed,
                        membership == null ? null : membership.ports());
        Broker broker = new Broker(node, loops, data, membership, events);
        broker.admin = admin;
        try {
            // The rules come first: recovered groups need their strategy and offline policy.
            NodeSharing sharing = broker.sharing(configuration);
            broker.sharing = sharing;
            StreamService streams = broker.openStreams(configuration);
            broker.recover();
            PresenceSweeper presence =
                    configuration.sys().presence() ? node.enablePresence(broker::portOf) : null;
            loops.start(node, security.precheck());
            broker.awaitRecoveryTasks();

            if (membership != null) {
                membership.join(node, membership::statefulNodes);

                broker.adoptions =
                        AdoptionWiring.watch(configuration, membership, node, ports, sharing);
                broker.awaitRoutes(); // which may take an adoption
            }
            broker.streamLifecycle.start(configuration.streams());
            if (presence != null) {
                presence.start();
            }
            broker.listen(configuration, sharing, streams, bans);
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

    private static @Nullable ClusterMembership membership(Configuration configuration)
            throws StartException {
        String version = Broker.class.getPackage().getImplementationVersion();
        return ClusterMembership.open(configuration, version == null ? "development" : version);
    }

    private static @Nullable DataStore data(
            Configuration configuration, StoreOpener opener, @Nullable ClusterMembership membership)
            throws StartException {
        try {
            return DataStore.open(
                    configuration, opener, membership == null ? null : membership.replication());
        } catch (StartException e) {
            if (membership != null) {
                membership.close();
            }
            throw e;
        }
    }

    private static @Nullable Store coreStore(
            @Nullable DataStore data, @Nullable ClusterMembership membership) {
        if (data == null) {
            return null;
        }
        return membership == null ? data.store() : membership.guard(data.store());
    }

    @Override
    public void onFenced(Runnable action) {
        ClusterReplication replication = membership == null ? null : membership.replication();
        if (replication != null) {
            replication.onFenced(action);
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
            changes.add(access.prepareReload(next.security()));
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
        changes.forEach(Runnable::run);
        Objects.requireNonNull(sharing).reconfigure(next.sharing().rules());
    }

    /** The route table of the admin port. */
    public List<Route> adminRoutes() {
        return admin == null ? List.of() : admin.routes();
    }

    /** The core, for callers in the same process. */
    public Node node() {
        return node;
    }

    /**
     * In order: stops accepting connections, publishes the wills that can no longer be cancelled,
     * disconnects the clients, migrates sessions to other nodes, flushes pending writes, stops the
     * threads and closes the store. Metrics are served until the threads have stopped.
     */
    @Override
    public void stop() {
        phase = Phase.STOPPING;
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
        if (loops.areStarted()) {
            if (data != null) {
                data.resign();
            }
            node.streams().stop();
            onEachShard(Shard::publishWills);
            onEachShard(shard -> {}); // lets other shards deliver those wills
            onEachShard(Shard::disconnectAll);
        }
        if (open != null && !open.awaitClosed(STEP)) {
            LOG.warn("{} connections were still open after {}", open.open(), STEP);
        }
        if (loops.areStarted() && membership != null) {
            handOver();
            streamLifecycle.close();
        }
        if (loops.areStarted()) {
            onEachShard(Shard::flush); // includes the writes caused by the disconnects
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
        if (data != null) {
            data.close();
        }
        events.close();
    }

    /** Migrates sessions and backlogs to other nodes, for as long as that makes progress. */
    private void handOver() {
        HandOverProgress progress = new HandOverProgress(STEP, System::nanoTime);
        while (!isFenced() && !hasHandedOver()) {
            if (!progress.shouldContinue(
                    node.sessions(),
                    node.memoryUsed() + node.sessionMemoryUsed() + node.pageBudget().used())) {
                return;
            }
            LockSupport.parkNanos(POLL.toNanos());
        }
    }

    private boolean isFenced() {
        return adoptions != null
                && data != null
                && data.store().state() instanceof Store.State.Failed;
    }

    private boolean hasHandedOver() {
        AtomicInteger done = new AtomicInteger();
        onEachShard(
                shard -> {
                    if (shard.handOver()) {
                        done.incrementAndGet();
                    }
                });
        return done.get() == node.shards();
    }

    /** A publish would miss the subscriptions of other nodes until their routes are known. */
    private void awaitRoutes() {
        Cluster cluster = Objects.requireNonNull(node.cluster());
        long begun = System.nanoTime();
        while (!cluster.isViewComplete()) {
            String obstacle = cluster.replicated().admissionObstacle();
            if (System.nanoTime() - begun > (obstacle == null ? STEP : ADOPTION_WAIT).toNanos()) {
                LOG.warn(
                        "No client gets in yet: {}",
                        obstacle == null
                                ? "etcd has not listed the other nodes"
                                : obstacle + GIVE_UP);
                return;
            }
            LockSupport.parkNanos(POLL.toNanos());
        }
    }

    /** Includes the stored runtime rules. */
    private NodeSharing sharing(Configuration configuration) throws StartException {
        SharingRules configured = configuration.sharing().rules();
        return data == null
                ? NodeSharing.restored(node, configured, StoredRules.NONE)
                : data.sharing(node, configured);
    }

    /** Before the recovery, so that streams capture the wills that it publishes. */
    private StreamService openStreams(Configuration configuration) throws StartException {
        StreamService streams = new StreamService(node.streams(), configuration.streams());
        try {
            if (data != null) {
                streamLifecycle.open(data.store(), data.logs(), data.slots());
            }
        } catch (StoreException e) {
            throw new StartException(
                    "storage: " + configuration.storeDirectory() + ": " + e.getMessage(), e);
        }
        return streams;
    }

    private void recover() throws StartException {
        if (data != null) {
            data.recover(node);
        }
    }

    /**
     * Waits for the tasks that recovery queued on the shards, and for those that they send to other
     * shards. Returned messages are then back in their groups, in order, before a client connects.
     */
    private void awaitRecoveryTasks() {
        if (data != null) {
            onEachShard(shard -> {});
            onEachShard(shard -> {});
        }
    }

    private void listen(
            Configuration configuration,
            NodeSharing sharing,
            StreamService streams,
            @Nullable Bans bans)
            throws IOException {
        List<Endpoint> bound = new ArrayList<>();
        Endpoints opened = TransportConfiguration.bind(configuration, loops);
        endpoints = opened;
        for (BoundEndpoint endpoint : opened.bound()) {
            bound.add(new Endpoint(endpoint.name(), endpoint.host(), endpoint.port()));
        }
        adminWiring = new AdminWiring(configuration, node, loops, data, membership, adoptions);
        if (bans != null) {
            adminWiring.add(
                    nodes -> new BanRoutes(bans, nodes, membership != null, node::reauthorize));
        }
        adminWiring.start(admin, () -> phase, sharing, streams, events);
        if (admin != null) {
            bound.add(new Endpoint("admin", configuration.admin().host(), admin.port()));
        }
        listening = List.copyOf(bound);
    }

    /** Runs a step on all shards in parallel and waits for them, with a timeout. */
    private void onEachShard(Consumer<Shard> step) {
        CountDownLatch done = new CountDownLatch(node.shards());
        for (int i = 0; i < node.shards(); i++) {
            Shard shard = node.shard(i);
            shard.execute(
                    () -> {
                        step.accept(shard);
                        done.countDown();
                    });
        }
        try {
            if (!done.await(STEP.toMillis(), TimeUnit.MILLISECONDS)) {
                LOG.warn("a shard did not finish a step within {}", STEP);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Half of the cores unless configured: the kernel, JIT and GC need the rest. */
    private static int shards(Configuration configuration) {
        int configured = configuration.node().shards();
        int half = Math.max(1, Runtime.getRuntime().availableProcessors() / 2);
        return Math.min(Node.MAXIMUM_SHARDS, configured > 0 ? configured : half);
    }

    private static Clock systemClock() {
        long origin = System.nanoTime();
        return new Clock() {
            @Override
            public long millis() {
                return (System.nanoTime() - origin) / 1_000_000;
            }

            @Override
            public long wallMillis() {
                return System.currentTimeMillis();
            }
        };
    }
}
