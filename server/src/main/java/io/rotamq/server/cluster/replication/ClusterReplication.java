package io.rotamq.server.cluster.replication;

import io.rotamq.cluster.EtcdRegistry;
import io.rotamq.cluster.EtcdSettings;
import io.rotamq.cluster.tls.ReloadingKeyMaterial;
import io.rotamq.config.CurrentPeers;
import io.rotamq.config.settings.ClusterSettings;
import io.rotamq.core.cluster.registry.Registry;
import io.rotamq.core.cluster.replica.NodeStores;
import io.rotamq.core.cluster.replica.Slots;
import io.rotamq.core.port.StoreException;
import io.rotamq.formats.address.Peer;
import io.rotamq.replication.ClusterConflictException;
import io.rotamq.replication.DataDirectory;
import io.rotamq.replication.MajorityRecovery;
import io.rotamq.replication.Replication;
import io.rotamq.replication.ReplicationSettings;
import io.rotamq.replication.SupersededData;
import io.rotamq.replication.placement.ClusterConflict;
import io.rotamq.replication.raft.RaftEndpoint;
import io.rotamq.server.node.clock.SteadyClock;
import io.rotamq.storage.RocksDbStore;
import io.rotamq.storage.StorageSettings;
import java.io.IOException;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replication on a cluster node. Ratis and its etcd session start only when needed: for the node's
 * own store, for replicas from an earlier run, or with the first stream. Thread-safe.
 */
public final class ClusterReplication implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterReplication.class);
    private static final long RETRY_SECONDS = 5;

    /** Of replication's keys, within {@code cluster.prefix}. */
    public static final String PREFIX = "raft/";

    private final ClusterSettings cluster;
    private final EtcdSettings etcd;
    private final IntFunction<String> advertise;
    private final Slots slots = new LazySlots();
    private final CompletableFuture<Boolean> fenced = new CompletableFuture<>();

    /** A second lock, because starting and closing hold the first while they wait for the disk. */
    private final Object demotionLock = new Object();

    private @Nullable StorageSettings storage;
    private @Nullable EtcdRegistry registry;
    private boolean stopping;
    private volatile @Nullable Replication running;
    private volatile String startFailure = "";
    private volatile boolean demoted;
    private volatile boolean superseded;
    private volatile Slots.Demand demand = Slots.Demand.UNMAPPED;

    /**
     * Starts nothing yet.
     *
     * @param etcd with {@link #PREFIX} after the cluster's
     * @param advertise gives the address for other nodes from the bound port
     */
    public ClusterReplication(
            ClusterSettings cluster, EtcdSettings etcd, IntFunction<String> advertise) {
        this.cluster = cluster;
        this.etcd = etcd;
        this.advertise = advertise;
    }

    private boolean replicatesNodeStore() {
        return cluster.replication().replicas() > 1;
    }

    /**
     * Opens the node's own store; if it is replicated, once it has a majority. Comes first.
     *
     * @throws StoreException if the store or the replication port cannot be used
     */
    public RocksDbStore openStore(StorageSettings settings, Supplier<RocksDbStore> unreplicated) {
        synchronized (this) {
            storage = settings;
        }
        try {
            while (true) {
                MajorityRecovery.runIfRequested(settings.directory());
                try {
                    RocksDbStore store =
                            replicatesNodeStore()
                                    ? untilStopped(start(), Replication::openOwnStore)
                                    : openUnreplicated(settings, unreplicated);
                    watchFencing();
                    return store;
                } catch (ClusterConflictException e) {
                    resolve(e, settings);
                }
            }
        } catch (IOException e) {
            throw new StoreException("replication: " + e.getMessage(), e);
        }
    }

    private void watchFencing() {
        running().ifPresent(started -> started.nodeStores().onFenced(() -> fenced.complete(true)));
    }

    private RocksDbStore openUnreplicated(
            StorageSettings settings, Supplier<RocksDbStore> unreplicated) throws IOException {
        MajorityRecovery.refuseWithoutReplication(settings.directory());
        RocksDbStore local = unreplicated.get();
        try {
            try (EtcdRegistry disks = openRegistry(DataDirectoryGuard.PREFIX)) {
                DataDirectoryGuard.check(
                        disks,
                        cluster.node(),
                        settings.directory(),
                        SteadyClock.SYSTEM.wallMillis());
            }
            if (DataDirectory.hasReplicas(settings.directory())) {
                start().awaitCluster();
            }
            return local;
        } catch (IOException e) {
            local.close();
            throw e;
        }
    }

    private EtcdRegistry openRegistry(String prefix) {
        return new EtcdRegistry(etcd.withPrefix(cluster.prefix() + prefix));
    }

    /** Returns if the node can start again without the operator's decision. */
    private void resolve(ClusterConflictException e, StorageSettings settings) throws IOException {
        stopReplication();
        if (MajorityRecovery.isRequested(settings.directory())) {
            return;
        }
        switch (e.conflict()) {
            case ClusterConflict.RecoveredByAnother _ -> {
                LOG.warn("rotamq cluster recover was run on another node: joining that recovery");
                MajorityRecovery.join(settings);
            }
            case ClusterConflict.Supersedes supersedes -> {
                LOG.error(
                        "The cluster that {} created must give way to this node's data: telling its"
                                + " nodes to stop",
                        supersedes.other().founder());
                try (EtcdRegistry all = openRegistry("")) {
                    ClusterEviction.run(all, supersedes);
                }
            }
            case ClusterConflict.Superseded _ when SupersededData.deleteIfEmpty(settings) -> {
                superseded = true;
                LOG.warn(
                        "Other nodes have the cluster's data, and this node has stored nothing:"
                                + " joining them");
            }
            default -> throw e;
        }
    }

    /** The registry for the node, which is fenced if another cluster takes its place. */
    public Registry guard(Registry unguarded) {
        return new ClusterGuard(
                unguarded,
                () -> running().map(Replication::clusterId).orElse(""),
                reason -> running().ifPresent(replication -> replication.fence(reason)));
    }

    /** Runs an action once, on a thread of its own, when the node must start again. */
    public void onFenced(Runnable action) {
        fenced.thenRun(
                () -> Thread.ofPlatform().name("rotamq-restart").daemon(false).start(action));
    }

    /** The nodes whose replicated stores may hold sessions. */
    public Set<String> statefulNodes() {
        return running().map(Replication::statefulNodes).orElse(Set.of());
    }

    /** See {@link Replication#awaitImports}. */
    public boolean awaitImports() throws IOException {
        Replication replication = running;
        return replication != null && untilStopped(replication, Replication::awaitImports);
    }

    private interface Wait<T> {
        T on(Replication replication) throws IOException;
    }

    /** The wait has no bound, so SIGTERM must end it. */
    private static <T> T untilStopped(Replication replication, Wait<T> wait) throws IOException {
        Thread hook = new Thread(replication::cancelOpening);
        try {
            Runtime.getRuntime().addShutdownHook(hook);
        } catch (IllegalStateException shuttingDown) {
            replication.cancelOpening();
        }
        try {
            return wait.on(replication);
        } finally {
            removeHook(hook);
        }
    }

    private static void removeHook(Thread hook) {
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException shuttingDown) {
            LOG.debug("The process is stopping");
        }
    }

    private synchronized Replication start() throws IOException {
        Replication replication = running;
        if (replication != null) {
            return replication;
        }
        ClusterSettings.Replication options = cluster.replication();
        ReplicationSettings settings =
                new ReplicationSettings(
                        cluster.node(),
                        options.replicas(),
                        options.slots(),
                        options.rebuildDelay(),
                        new RaftEndpoint(
                                cluster.link().host(), options.port(), tls(cluster.link())),
                        advertise,
                        Objects.requireNonNull(storage),
                        options.bootstrapWait(),
                        superseded);
        EtcdRegistry session = new EtcdRegistry(etcd);
        try {
            replication =
                    Replication.start(
                            settings,
                            session,
                            CurrentPeers.read(cluster.peers()).stream()
                                    .map(Peer::name)
                                    .collect(Collectors.toSet()));
        } catch (IOException | StoreException e) {
            session.close();
            throw e;
        }
        registry = session;
        running = replication;
        applyDemotion();
        LOG.info(
                "Replicating at {} with cluster.replicas {}",
                replication.status().address(),
                options.replicas());
        return replication;
    }

    private static RaftEndpoint.@Nullable Tls tls(ClusterSettings.Link link) throws IOException {
        if (link.ca() == null || link.certificate() == null || link.privateKey() == null) {
            return null;
        }
        ReloadingKeyMaterial managers =
                new ReloadingKeyMaterial(
                        link.ca(),
                        link.certificate(),
                        link.privateKey(),
                        link.privateKeyPassword());
        return new RaftEndpoint.Tls(managers.keys(), managers.trust());
    }

    public Slots slots() {
        return slots;
    }

    /** Null with {@code cluster.replicas: 1}. */
    public @Nullable NodeStores nodeStores() {
        return replicatesNodeStore() ? Objects.requireNonNull(running).nodeStores() : null;
    }

    /** Empty until Ratis runs. */
    public Optional<Replication> running() {
        return Optional.ofNullable(running);
    }

    /** What is wrong now; empty if nothing is. */
    public String problem() {
        return running().map(Replication::problem).orElse(startFailure);
    }

    /** See {@link Replication#setDemoted}. Also holds for a replication that starts later. */
    public void setDemoted(boolean now) {
        demoted = now;
        applyDemotion();
    }

    private void applyDemotion() {
        synchronized (demotionLock) {
            running().ifPresent(replication -> replication.setDemoted(demoted));
        }
    }

    /** Moves the slots that this node leads to others, before an orderly stop. Blocks briefly. */
    public synchronized void resign() {
        stopping = true;
        running().ifPresent(Replication::resign);
    }

    @Override
    public synchronized void close() {
        stopping = true;
        if (registry != null) {
            running().ifPresent(Replication::close);
            registry.close();
            registry = null;
        }
    }

    private synchronized void stopReplication() {
        close();
        running = null;
        stopping = false;
    }

    private synchronized void startSlots(Slots.Listener listener) {
        if (stopping) {
            return;
        }
        try {
            Slots started = start().slots();
            started.require(demand);
            started.start(listener);
            watchFencing();
        } catch (IOException | StoreException | IllegalArgumentException e) {
            startFailure = "replication cannot start: " + e.getMessage();
            LOG.error("{}; trying again", startFailure);
            CompletableFuture.delayedExecutor(RETRY_SECONDS, TimeUnit.SECONDS)
                    .execute(() -> slots.start(listener));
        }
    }

    private final class LazySlots implements Slots {
        @Override
        public void start(Listener listener) {
            Thread.ofPlatform()
                    .name("rotamq-slots-start")
                    .daemon()
                    .start(() -> startSlots(listener));
        }

        @Override
        public int count() {
            Replication replication = running;
            return replication == null ? 0 : replication.slots().count();
        }

        @Override
        public int limit() {
            return running()
                    .map(each -> each.slots().limit())
                    .orElse(cluster.replication().slots());
        }

        @Override
        public void require(Demand next) {
            demand = next;
            running().ifPresent(each -> each.slots().require(next));
        }

        @Override
        public @Nullable String leader(int slot) {
            Replication replication = running;
            return replication == null ? null : replication.slots().leader(slot);
        }
    }
}
