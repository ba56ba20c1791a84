package io.rotamq.replication;

import io.rotamq.core.cluster.replica.NodeStores;
import io.rotamq.core.port.Store;
import io.rotamq.core.port.StoreException;
import io.rotamq.replication.placement.ClusterIdentity;
import io.rotamq.replication.placement.GroupName;
import io.rotamq.replication.placement.GroupRecord;
import io.rotamq.replication.raft.GroupWriter;
import io.rotamq.replication.raft.Replica;
import io.rotamq.replication.raft.StorePhase;
import io.rotamq.storage.RocksDbStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The writers of this node's own store and of the stores that it adopts. Thread-safe. */
final class ReplicatedNodeStores implements NodeStores {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicatedNodeStores.class);
    private static final Duration FORMATION_WAIT = Duration.ofSeconds(15);
    private static final Duration REPORT_WAIT = Duration.ofSeconds(2);

    private final LocalPeer local;
    private final Map<String, GroupWriter> adopted = new ConcurrentHashMap<>();
    private final CompletableFuture<Boolean> fenced = new CompletableFuture<>();
    private final Interval connected = new Interval(Duration.ofSeconds(5));
    private volatile @Nullable GroupWriter own;
    private volatile @Nullable OpenSeed importing;

    /** A seed that is copied but for its logs, and the group that it is copied into. */
    private record OpenSeed(RocksDbStore store, UUID group) {}

    ReplicatedNodeStores(LocalPeer local) {
        this.local = local;
    }

    boolean isServing() {
        return local.settings().replicas() > 1 && !fenced.isDone();
    }

    boolean hasOpenedOwn() {
        return own != null;
    }

    /**
     * Opens this node's store, seeding it if need be; null unless this node leads its group.
     *
     * @param progress takes how much of how much is seeded
     */
    @Nullable RocksDbStore tryOpenOwn(Consumer<String> progress) throws IOException {
        GroupName name = local.settings().ownStore();
        Replica replica = local.ledReplica(name);
        if (replica == null || !replica.verify()) {
            return null;
        }
        if (replica.configuration().voters().size() < local.settings().replicas()) {
            new Interval(FORMATION_WAIT).await(() -> local.isFormed(name));
        }
        if (!new Interval(REPORT_WAIT).await(() -> local.tryUse(name, replica))) {
            return null;
        }
        boolean seeds = needsSeeding(replica);
        GroupWriter writer;
        try {
            writer =
                    replica.openWriter(
                            seeds ? StorePhase.SEEDING : StorePhase.ACTIVE,
                            GroupWriter.Lifetime.UNTIL_FENCED);
        } catch (StoreException lostLeadership) {
            return null;
        }
        if (seeds) {
            seed(writer, replica.id(), progress);
        } else {
            local.files().deleteOwnSeed();
        }
        own = writer;
        if (importing == null) {
            awaitRecoverable();
        }
        return writer.store();
    }

    private boolean needsSeeding(Replica replica) throws IOException {
        Path seed = local.files().ownSeed();
        if (replica.phase() == StorePhase.SEEDING) {
            return true;
        }
        if (!Files.exists(seed) || local.files().isSeeded(replica.id())) {
            return false;
        }
        if (isRestoredByAnother(replica)) {
            LOG.warn(
                    "Another node's backup has restored this node's store already: deleting this"
                            + " node's restored copy");
            return false;
        }
        if (replica.phase() == StorePhase.ACTIVE) {
            Path consent = seed.resolve(DataDirectory.REPLACE);
            if (!Files.exists(consent)) {
                throw new IOException(
                        "this node has both a replicated store and one written without replication: remove %s to keep the former, or create %s to use the latter"
                                .formatted(seed, consent));
            }
            Path copy = local.files().superseded(replica.id());
            replica.backup(copy);
            LOG.warn(
                    "A restored or unreplicated store replaces this node's replicated one, of which"
                            + " {} is a backup",
                    copy);
        }
        return true;
    }

    /**
     * A founder's streams go from the seed straight into the slots, so its seeding lasts until
     * {@link #finishImport}. Until then nobody adopts the store, and a restart seeds it anew. That
     * undoes nothing only because no node serves clients while a founder imports.
     */
    private void seed(GroupWriter writer, UUID group, Consumer<String> progress)
            throws IOException {
        Path seed = local.files().ownSeed();
        if (!Files.exists(seed)) {
            Seeding.clear(writer.store());
        } else {
            RocksDbStore source = RocksDbStore.open(local.files().secondaryStorage(seed));
            importing = new OpenSeed(source, group);
            boolean leavesLogs =
                    local.records().importing().contains(local.settings().node())
                            && !Seeding.isEmpty(source, Store.Kind.CURSOR);
            Seeding.copy(source, !leavesLogs, writer.store(), progress);
            if (leavesLogs) {
                return;
            }
        }
        activate(writer, group);
    }

    /** The seed, while it has the logs that this node's store lacks. */
    Optional<RocksDbStore> importSource() {
        return Optional.ofNullable(importing).map(OpenSeed::store);
    }

    /** Ends a seeding that has left out the logs, once they are in the slots. */
    void finishImport() throws IOException {
        OpenSeed seed = importing;
        if (seed != null) {
            try {
                activate(Objects.requireNonNull(own), seed.group());
            } catch (StoreException e) {
                throw new IOException(e.getMessage() + "; the next start continues", e);
            }
            awaitRecoverable();
        }
    }

    private void activate(GroupWriter writer, UUID group) throws IOException {
        closeSeed();
        local.files().markSeeded(group);
        writer.setPhase(StorePhase.ACTIVE);
        local.files().deleteOwnSeed();
    }

    void closeSeed() {
        importSource().ifPresent(RocksDbStore::close);
        importing = null;
    }

    private void awaitRecoverable() {
        new Interval(REPORT_WAIT).await(() -> isRecoverable(local.settings().node()));
    }

    /** Its sessions may have been adopted since, so a second restore would duplicate them. */
    private boolean isRestoredByAnother(Replica replica) {
        ClusterIdentity cluster = local.records().identity();
        return cluster.isRestored()
                && cluster.restoredFrom().equals(local.files().backup().records().identity().id())
                && !local.records().hasReplacedDisk()
                && replica.hasBeenWritten();
    }

    /** Fails all stores, so that nothing more is acknowledged or changed. */
    void fence(String reason) {
        Stream.concat(Stream.ofNullable(own), adopted.values().stream())
                .forEach(writer -> writer.end(reason));
        fenced.complete(true);
    }

    boolean isOwnStoreClosedInOrder() {
        GroupWriter writer = own;
        return writer != null && writer.isClosing() && !fenced.isDone();
    }

    /** Lets idle writers notice that they are fenced or have no quorum. */
    void refresh() {
        adopted.values().forEach(GroupWriter::refresh);
        GroupWriter writer = own;
        if (writer == null || !isCutOffFromMajority(writer)) {
            connected.restart();
        } else if (connected.tryRestart()) {
            LOG.error(
                    "This node reaches etcd but not the other replicas of its store: leaving the"
                            + " cluster, so that they adopt its sessions");
            writer.end("this node is cut off from the other nodes");
        }
        if (writer != null && !writer.refresh() && !writer.isClosing() && fenced.complete(true)) {
            LOG.error("This node is no longer the writer of its store and must start again");
        }
    }

    /** A majority goes on without this node, but adopts nothing while it keeps its lease. */
    private boolean isCutOffFromMajority(GroupWriter writer) {
        GroupRecord group = local.topology().groups().get(local.settings().ownStore());
        return writer.store().state() instanceof Store.State.Unavailable
                && group != null
                && group.lagging().contains(local.id())
                && local.topology().live().contains(group.leader());
    }

    @Override
    public void onFenced(Runnable action) {
        fenced.thenRun(() -> Thread.ofPlatform().name("rotamq-fenced").daemon(false).start(action));
    }

    @Override
    public Set<String> adoptable() {
        // After a restore, the owner of a store need not be a peer.
        return local.topology().groups().keySet().stream()
                .flatMap(name ->
                        name instanceof GroupName.NodeStore(String owner)
                                ? Stream.of(owner)
                                : Stream.empty())
                .filter(node -> adoptableReplica(node) != null)
                .collect(Collectors.toSet());
    }

    private @Nullable Replica adoptableReplica(String node) {
        Replica replica = local.ledReplica(new GroupName.NodeStore(node));
        return replica == null
                        || replica.phase() != StorePhase.ACTIVE
                        || node.equals(local.settings().node())
                        || adopted.containsKey(node)
                ? null
                : replica;
    }

    @Override
    public boolean isRecoverable(String node) {
        GroupRecord group = local.topology().groups().get(new GroupName.NodeStore(node));
        return group != null && group.recoverable();
    }

    @Override
    public synchronized Adopted adopt(String node) {
        Replica replica = adoptableReplica(node);
        if (replica == null) {
            throw new StoreException("the store of " + node + " cannot be adopted here now");
        }
        GroupWriter writer =
                replica.openWriter(StorePhase.ACTIVE, GroupWriter.Lifetime.UNTIL_FENCED);
        adopted.put(node, writer);
        return new Adopted() {
            @Override
            public Store store() {
                return writer.store();
            }

            @Override
            public long epoch() {
                return writer.epoch();
            }

            @Override
            public void complete() {
                writer.store().close();
                try {
                    writer.setPhase(StorePhase.DRAINED);
                } catch (StoreException e) {
                    LOG.warn(
                            "The adoption of {} was not recorded as complete: {}",
                            node,
                            e.getMessage());
                }
                close();
            }

            @Override
            public void close() {
                writer.close();
                adopted.remove(node, writer);
            }
        };
    }
}
