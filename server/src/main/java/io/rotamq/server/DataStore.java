package io.rotamq.server;

import io.rotamq.api.HealthCheck;
import io.rotamq.api.MetricsSink;
import io.rotamq.api.MetricsSource;
import io.rotamq.config.settings.ColdTierSettings;
import io.rotamq.config.settings.Configuration;
import io.rotamq.config.settings.StoreSettings;
import io.rotamq.config.sharing.SharingRules;
import io.rotamq.core.Node;
import io.rotamq.core.cluster.replica.Slots;
import io.rotamq.core.port.Counter;
import io.rotamq.core.port.Logs;
import io.rotamq.core.port.Store;
import io.rotamq.core.port.StoreException;
import io.rotamq.core.stream.catalog.CatalogVersion;
import io.rotamq.formats.text.FileErrors;
import io.rotamq.replication.DataDirectory;
import io.rotamq.replication.Replication;
import io.rotamq.replication.RestoredDirectory;
import io.rotamq.server.backup.ClusterBackup;
import io.rotamq.server.backup.LastBackup;
import io.rotamq.server.cluster.replication.ClusterReplication;
import io.rotamq.server.group.sharing.NodeSharing;
import io.rotamq.server.group.sharing.StoredRules;
import io.rotamq.server.monitoring.status.Durability;
import io.rotamq.server.node.tuning.FileDescriptors;
import io.rotamq.storage.Activity;
import io.rotamq.storage.RocksDbStore;
import io.rotamq.storage.StorageSettings;
import io.rotamq.storage.Sync;
import io.rotamq.storage.integrity.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The broker's persistent store: opens it from the configuration, recovers the node from it, and
 * reports its health and metrics. Thread-safe.
 */
final class DataStore implements Durability, HealthCheck, MetricsSource, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DataStore.class);
    private static final String DOWNLOAD = "backup-download";
    private static final double NANOS = 1e9;

    /** A commit that takes longer means a disk that hangs. */
    private static final Duration COMMIT_LIMIT = Duration.ofSeconds(15);

    private final RocksDbStore store;
    private final RocksDbStore logStore;
    private final ColdStorage cold;
    private final Path directory;
    private final @Nullable ClusterReplication replication;
    private final LastBackup lastBackup;
    private volatile double recoverySeconds;
    private volatile @Nullable ClusterBackup clusterBackup;

    private DataStore(
            RocksDbStore store,
            Path directory,
            ColdTierSettings coldTier,
            @Nullable ClusterReplication replication) {
        this.replication = replication;
        this.store = store;
        this.logStore =
                Optional.ofNullable(replication)
                        .flatMap(ClusterReplication::running)
                        .flatMap(Replication::importSource)
                        .orElse(store);
        this.directory = directory;
        this.lastBackup = new LastBackup(directory.resolveSibling("last-backup"));
        deleteUnfinishedDownload(directory.resolveSibling(DOWNLOAD));
        try {
            this.cold = ColdStorage.open(store, logStore::log, coldTier);
        } catch (StoreException e) {
            store.close();
            throw e;
        }
    }

    /** Its hard links would keep the store's old files on the disk. */
    private static void deleteUnfinishedDownload(Path download) {
        try {
            DurableFiles.delete(download);
        } catch (IOException e) {
            LOG.warn("Cannot delete {}: {}", download, e.getMessage());
        }
    }

    /**
     * Opens the configured store; null if storage is disabled.
     *
     * @throws StartException if the directory cannot be used; it is left unchanged
     */
    static @Nullable DataStore open(
            Configuration configuration,
            StoreOpener opener,
            @Nullable ClusterReplication replication)
            throws StartException {
        if (!configuration.storage().enabled()) {
            return null;
        }
        StorageSettings settings = settings(configuration);
        if (replication == null && Files.notExists(settings.directory())) {
            // The default is relative, so a start in another folder finds none of the earlier data.
            LOG.info(
                    "Creating a new store in {}. If this broker has run before, stop it and name"
                            + " its data directory with --data",
                    settings.directory().toAbsolutePath());
        }
        try {
            Supplier<RocksDbStore> unreplicated =
                    () -> openUnreplicated(settings, opener, replication == null);
            RocksDbStore store =
                    replication == null
                            ? unreplicated.get()
                            : replication.openStore(settings, unreplicated);
            return new DataStore(
                    store, settings.directory(), configuration.storage().cold(), replication);
        } catch (StoreException e) {
            if (replication != null) {
                replication.close();
            }
            throw new StartException("storage: " + e.getMessage(), e);
        }
    }

    private static RocksDbStore openUnreplicated(
            StorageSettings settings, StoreOpener opener, boolean standalone) {
        try {
            Optional<RestoredDirectory> restored = RestoredDirectory.of(settings.directory());
            if (restored.isPresent()) {
                restored.get().requireUsableWithoutReplicas(standalone);
            }
            DataDirectory.prepareUnreplicated(settings.directory());
        } catch (IOException e) {
            throw new StoreException(String.valueOf(e.getMessage()), e);
        }
        return opener.open(settings);
    }

    private static StorageSettings settings(Configuration configuration) {
        StoreSettings storage = configuration.storage();
        return new StorageSettings(
                configuration.storeDirectory(),
                storage.sync() == StoreSettings.Sync.COMMIT ? Sync.COMMIT : Sync.OS,
                storage.reserve(),
                storage.queue(),
                storage.writeBuffers(),
                storage.blockCache(),
                FileDescriptors.ofProcess().storeFiles());
    }

    Logs logs() {
        return cold.logs();
    }

    /** The store of {@link #logs}: its own, or the standalone one that this node is importing. */
    Store logStore() {
        return logStore;
    }

    /** The slots for streams; null on a standalone broker. Called once. */
    @Nullable Slots slots() {
        return replication == null ? null : cold.extend(replication.slots());
    }

    Store store() {
        return store;
    }

    /**
     * The configured sharing rules together with those stored through the API.
     *
     * @throws StartException if the stored rules cannot be decoded
     */
    NodeSharing sharing(Node node, SharingRules configured) throws StartException {
        try {
            return NodeSharing.restored(node, configured, new StoredRules(store));
        } catch (StoreException e) {
            throw unreadable(e);
        }
    }

    private StartException unreadable(StoreException e) {
        return new StartException("storage: " + directory + ": " + e.getMessage(), e);
    }

    /**
     * Restores the node's state from the store and logs the progress.
     *
     * @throws StartException if stored data cannot be decoded
     */
    void recover(Node node) throws StartException {
        RecoveryProgress progress = new RecoveryProgress();
        long start = System.nanoTime();
        try {
            node.recover(progress);
        } catch (StoreException e) {
            throw unreadable(e);
        }
        recoverySeconds = (System.nanoTime() - start) / NANOS;
        LOG.info(
                "Recovered {} sessions and {} retained messages from {} in {} s{}",
                node.sessions(),
                node.retained(),
                directory,
                "%.3f".formatted(recoverySeconds),
                progress.summary());
        long overLimit = node.total(Counter.SUBSCRIPTIONS_BEYOND);
        if (overLimit > 0) {
            LOG.warn(
                    "{} stored subscriptions would be refused by the present configuration"
                            + " (sharing.enabled, max-members, exclusive, session limits): they"
                            + " stay until their clients unsubscribe or their sessions end",
                    overLimit);
        }
    }

    @Override
    public Health health() {
        return switch (store.state(COMMIT_LIMIT)) {
            case Store.State.Accepting() -> new Health(true, "");
            case Store.State.NearlyFull(long free, long reserve) ->
                    new Health(true, nearlyFull(free, reserve));
            case Store.State.Unavailable(String reason) -> new Health(false, reason);
            case Store.State.Failed(String reason) ->
                    new Health(false, "the store has failed: " + reason);
        };
    }

    private String nearlyFull(long free, long reserve) {
        String nodes = store.nodesNearlyFull();
        return nodes.isEmpty()
                ? "the disk of %s has %d bytes left, less than storage.reserve (%d)"
                        .formatted(directory, free, reserve)
                : "the disk of "
                        + nodes
                        + ", which holds a replica of this store, has less than storage.reserve"
                        + " left";
    }

    @Override
    public String problem() {
        return Stream.of(lossProblem(), store.readProblem(), cold.problem())
                .filter(problem -> !problem.isEmpty())
                .collect(Collectors.joining("; "));
    }

    /** A loss stays visible, across restarts too, until an operator has removed its directory. */
    private String lossProblem() {
        List<String> kept = quarantined().map(Path::toString).toList();
        return kept.isEmpty()
                ? ""
                : "committed writes were lost from the write-ahead log: inspect and remove "
                        + String.join(", ", kept);
    }

    private Stream<Path> quarantined() {
        return store.loss().quarantined().stream().filter(Files::exists);
    }

    /** Makes this node's backups those of its whole cluster. */
    void backUpWith(ClusterBackup cluster) {
        clusterBackup = cluster;
    }

    /** Null if the store is replicated. */
    @Nullable RocksDbStore unreplicated() {
        return replication == null || replication.nodeStores() == null ? store : null;
    }

    @Override
    public Optional<String> backup(Path target) {
        try {
            takeBackup(target);
            return Optional.empty();
        } catch (StoreException e) {
            return Optional.of(FileErrors.describe(e));
        }
    }

    @Override
    public BackedUp takeBackup(Path target) {
        long start = System.nanoTime();
        BackedUp backup = new BackedUp(List.of(), List.of());
        if (clusterBackup == null) {
            store.backup(target);
        } else {
            backup = clusterBackup.take(target, () -> CatalogVersion.stored(store));
        }
        LOG.info("Backed up to {} in {} ms", target, (System.nanoTime() - start) / 1_000_000);
        backup.warnings().forEach(warning -> LOG.warn("{}: {}", target, warning));
        return backup;
    }

    @Override
    public Optional<Path> downloadDirectory() {
        return Optional.of(directory.resolveSibling(DOWNLOAD));
    }

    @Override
    public void backupDelivered(BackedUp backup, Instant began) {
        if (backup.warnings().isEmpty()) {
            lastBackup.record(began);
        }
    }

    @Override
    public void collect(MetricsSink scrape) {
        cold.collect(scrape);
        MetricsSink sink = scrape.prefixed("rotamq_storage_");
        lastBackup.collect(sink);
        Activity activity = store.activity();
        sink.counter("entries_total", "Entries stored or deleted", activity.entries());
        sink.counter("bytes_total", "Bytes of the batches that were committed", activity.bytes());
        sink.counter("batches_total", "Batches that were committed", activity.batches());
        sink.counter(
                "commits_total",
                "Groups of batches that were committed together",
                activity.groups());
        sink.counter("commit_seconds_total", "Time spent in commits", activity.nanos() / NANOS);
        sink.gauge("commit_longest_seconds", "The longest commit", activity.longestNanos() / NANOS);
        sink.gauge("queued_bytes", "Bytes queued for a commit", store.queuedBytes());
        sink.gauge("recovery_seconds", "Duration of the recovery at start-up", recoverySeconds);
        sink.counter(
                "lost_writes_total",
                "Committed writes that were missing at the start",
                store.loss().writes());
        sink.gauge(
                "damaged_logs",
                "Damaged write-ahead logs that await an operator",
                quarantined().count());
        sink.counter(
                "outages_total", "Times that commits had to wait for the disk", store.outages());
        sink.counter("failed_reads_total", "Reads that have failed", store.failedReads());
        Store.State now = store.state(COMMIT_LIMIT);
        state(sink, "accepting", now instanceof Store.State.Accepting);
        state(sink, "nearly_full", now instanceof Store.State.NearlyFull);
        state(sink, "unavailable", now instanceof Store.State.Unavailable);
        state(sink, "failed", now instanceof Store.State.Failed);
    }

    private static void state(MetricsSink sink, String state, boolean current) {
        sink.with("state", state)
                .gauge("state", "1 for the current state of the store", current ? 1 : 0);
    }

    /** See {@link RocksDbStore#onRestartable}. */
    void onRestartable(Runnable action) {
        store.onRestartable(action);
    }

    /** Moves the stream slots that this node leads to other nodes. */
    void resign() {
        if (replication != null) {
            replication.resign();
        }
    }

    /** Commits the queued writes and unlocks the directory. */
    @Override
    public void close() {
        cold.close();
        store.close();
        if (replication != null) {
            replication.close();
        }
    }
}
