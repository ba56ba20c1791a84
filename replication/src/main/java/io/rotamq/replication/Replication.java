package io.rotamq.replication;

import io.rotamq.core.cluster.registry.Registry;
import io.rotamq.core.cluster.replica.NodeStores;
import io.rotamq.core.cluster.replica.Slots;
import io.rotamq.replication.placement.ClusterConflict;
import io.rotamq.replication.placement.ClusterRecords;
import io.rotamq.replication.placement.GroupName;
import io.rotamq.replication.placement.GroupRecord;
import io.rotamq.replication.placement.PeerRecord;
import io.rotamq.replication.placement.Topology;
import io.rotamq.replication.raft.RaftHost;
import io.rotamq.replication.raft.Replica;
import io.rotamq.storage.RocksDbStore;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A node's part in replication: its Ratis server and its control loops. Thread-safe. */
public final class Replication implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Replication.class);
    private static final Duration PROGRESS = Duration.ofSeconds(5);

    /** Between the coordinator's passes while nothing changes in etcd. */
    private static final Duration IDLE_PERIOD = Duration.ofMillis(500);

    private final LocalPeer local;
    private final ControlLoop loop;
    private final SlotLeadership slots;
    private final ReplicatedNodeStores stores;
    private final Coordinator coordinator;
    private final Interval progressLog = new Interval(PROGRESS);
    private volatile boolean cancelled;
    private volatile String awaited = "";

    private Replication(LocalPeer local, ControlLoop loop, Set<String> founders)
            throws IOException {
        this.local = local;
        this.loop = loop;
        slots = new SlotLeadership(local, loop::wake);
        local.host().onLeaderChange(slots::leaderChanged);
        stores = new ReplicatedNodeStores(local);
        coordinator = new Coordinator(local, slots, stores, founders);
        loop.start("rotamq-replication", coordinator);
    }

    /**
     * Starts the local replicas; waits for neither etcd nor other nodes.
     *
     * @param registry not yet watched, with a key space of its own; the caller closes it
     * @throws IOException if the port or the data directory cannot be used
     */
    public static Replication start(ReplicationSettings settings, Registry registry)
            throws IOException {
        return start(settings, registry, Set.of());
    }

    /** The same; no cluster is created without all of the nodes in {@code founders}. */
    public static Replication start(
            ReplicationSettings settings, Registry registry, Set<String> founders)
            throws IOException {
        DataDirectory files = new DataDirectory(settings);
        try {
            ControlLoop loop = new ControlLoop(IDLE_PERIOD);
            ClusterRecords records =
                    new ClusterRecords(
                            registry, files.records(), files.backup().records(), loop::wake);
            RaftHost host =
                    new RaftHost(
                            files.id(),
                            files.groups(),
                            settings.endpoint(),
                            group -> files.storageOf(group, records.topology()));
            LocalPeer local = new LocalPeer(settings, files, records, host);
            ReplicaProblems.refuseFailedOnlyCopy(local);
            return new Replication(local, loop, founders);
        } catch (IOException e) {
            files.close();
            throw e;
        }
    }

    public Slots slots() {
        return slots;
    }

    public NodeStores nodeStores() {
        return stores;
    }

    /**
     * Fences the last writer of this node's store and opens it. Waits for a majority of its
     * replicas until {@link #cancelOpening} or an interrupt.
     */
    public RocksDbStore openOwnStore() throws IOException {
        GroupName name = local.settings().ownStore();
        while (!cancelled && !Thread.currentThread().isInterrupted()) {
            boolean ready =
                    new Interval(PROGRESS)
                            .await(() ->
                                    cancelled
                                            || coordinator.conflict() != null
                                            || (coordinator.unregistered().isEmpty()
                                                    && local.ledReplica(name) != null));
            checkCluster();
            RocksDbStore store = ready ? stores.tryOpenOwn(this::reportSeeding) : null;
            if (store != null) {
                awaited = "";
                return store;
            }
            awaited = StartupAdvice.waiting(local, coordinator.unregistered(), problem());
            LOG.warn("{}", awaited);
        }
        throw new IOException("stopped while waiting for a majority");
    }

    private void reportSeeding(String progress) {
        reportCopy(progress + " of its store");
    }

    /**
     * Shows how far this node has copied its data, in its log, in {@link #awaited} and on the nodes
     * that wait for it. For the thread that starts the node.
     *
     * @param progress such as "10 of 40 records of its streams"
     */
    public void reportCopy(String progress) {
        awaited = "Bringing this node's data into the cluster: copied " + progress;
        coordinator.reportImport(progress);
        if (progressLog.tryRestart()) {
            LOG.info("{}", awaited);
        }
    }

    /**
     * The formerly standalone store, if this node's own was seeded from it without the logs of its
     * streams. It is open until {@link #awaitImports}.
     */
    public Optional<RocksDbStore> importSource() {
        return stores.importSource();
    }

    /**
     * Waits until the founders have brought their standalone data into the cluster, or until {@link
     * #cancelOpening}. A node that served earlier would store no job in their streams, and give
     * their clients empty sessions. This node must have finished its own import.
     *
     * @return whether there was anything to wait for
     */
    public boolean awaitImports() throws IOException {
        stores.finishImport();
        coordinator.finishImport();
        loop.wake();
        boolean waits = !local.records().importing().isEmpty();
        while (!local.records().importing().isEmpty()) {
            if (cancelled || Thread.currentThread().isInterrupted()) {
                throw new IOException("stopped while waiting for the data of a standalone broker");
            }
            checkCluster();
            if (!new Interval(PROGRESS).await(() -> cancelled || areImportsDone())) {
                LOG.warn("{}", awaited);
            }
        }
        awaited = "";
        return waits;
    }

    private boolean areImportsDone() {
        Map<String, String> imports = local.records().imports();
        awaited = imports.isEmpty() ? "" : StartupAdvice.importing(imports);
        return imports.isEmpty();
    }

    /** What the start has been waiting for, for the operator; empty if nothing. */
    public String awaited() {
        return awaited;
    }

    /**
     * For a node whose own store is not replicated: waits briefly until etcd has accepted its data.
     *
     * @throws ClusterConflictException if etcd describes another cluster
     */
    public void awaitCluster() throws ClusterConflictException {
        new Interval(PROGRESS)
                .await(() ->
                        coordinator.conflict() != null || coordinator.unregistered().isEmpty());
        checkCluster();
    }

    private void checkCluster() throws ClusterConflictException {
        ClusterConflict conflict = coordinator.conflict();
        if (conflict != null) {
            throw new ClusterConflictException(conflict, StartupAdvice.conflict(local, conflict));
        }
    }

    /** The id of the cluster that this node's data belongs to; empty until it has joined one. */
    public String clusterId() {
        return local.records().identity().id();
    }

    /** The nodes whose replicated stores may hold sessions. */
    public Set<String> statefulNodes() {
        return local.topology().statefulNodes();
    }

    /** Fails this node's store, as if another node had adopted it. */
    public void fence(String reason) {
        stores.fence(reason);
    }

    /**
     * Fences this node and stops its replicas, if every group has a majority without it. The other
     * nodes then treat it as dead. Does not wait for the disk.
     */
    public void stopIfDispensable(String reason) {
        if (stores.isServing() && local.host().stopIfDispensable(reason)) {
            LOG.error(
                    "Leaving the cluster, so that other nodes serve this one's clients: {}",
                    reason);
            stores.fence(reason);
        }
    }

    public void cancelOpening() {
        cancelled = true;
    }

    public ReplicationStatus status() {
        return new StatusReport(local).build(coordinator.address(), slots);
    }

    /** What is wrong now; empty if nothing is. */
    public String problem() {
        ReplicationStatus status = status();
        Topology topology = local.topology();
        List<String> full =
                topology.live().stream()
                        .filter(peer -> topology.reports(peer, PeerRecord.Flag.DISK_NEARLY_FULL))
                        .map(PeerRecord::nodeOf)
                        .sorted()
                        .toList();
        return Stream.of(
                        coordinator.unregistered(),
                        loop.failure(),
                        ReplicaProblems.describe(local),
                        listed(
                                "data waits for a replaced disk (put it back, restore a backup, or"
                                        + " run rotamq cluster remove NODE --old-disk) of ",
                                topology.missingDisks().stream()
                                        .map(PeerRecord::nodeOf)
                                        .distinct()
                                        .toList()),
                        listed("no leader for ", status.leaderless()),
                        listed("under-replicated: ", status.underReplicated()),
                        listed("disk nearly full on ", full))
                .filter(problem -> !problem.isEmpty())
                .collect(Collectors.joining("; "));
    }

    private static String listed(String label, List<String> names) {
        return names.isEmpty() ? "" : label + String.join(", ", names);
    }

    /** Starts moving a node's replicas to the others. Blocks until etcd has recorded that. */
    public Removal remove(String node, boolean force) {
        Topology topology = local.topology();
        PeerRecord peer = topology.peers().get(node);
        if (peer == null) {
            return new Removal.UnknownNode();
        }
        Removal verdict = Removal.check(topology, peer, force);
        return verdict instanceof Removal.Accepted
                        && !coordinator.remove(
                                peer.id(), force && !topology.live().contains(peer.id()))
                ? new Removal.Unavailable()
                : verdict;
    }

    /**
     * Gives up a node's replaced disks, so that the groups that only they held start again empty.
     */
    public Removal removeOldDisks(String node) {
        List<String> disks =
                local.topology().missingDisks().stream()
                        .filter(disk -> PeerRecord.nodeOf(disk).equals(node))
                        .toList();
        if (disks.isEmpty()) {
            return new Removal.Refused("nothing is waiting for an old disk of " + node);
        }
        return disks.stream().allMatch(disk -> coordinator.remove(disk, true))
                ? new Removal.Accepted()
                : new Removal.Unavailable();
    }

    /** The groups that may have content. */
    public List<GroupRecord> groups() {
        return local.topology().groups().values().stream()
                .filter(group -> group.isEstablished() && !group.isDropped())
                .toList();
    }

    /** Null unless this node has a running replica of the group, with a vote. */
    public @Nullable Replica votingReplica(GroupRecord group) {
        Replica replica = local.host().replica(group.id());
        return replica != null
                        && replica.isRunning()
                        && replica.configuration().voters().contains(local.id())
                ? replica
                : null;
    }

    /** This node's copy of the cluster's records; empty until it has joined one. */
    public Optional<Path> recordsFile() {
        return clusterId().isEmpty() ? Optional.empty() : Optional.of(local.files().records());
    }

    /** While it is demoted, this node hands over its slots, and takes none back. */
    public void setDemoted(boolean demoted) {
        slots.setDemoted(demoted);
    }

    /** While the disk is slow, snapshots wait unless the log or the disk is nearly full. */
    public void setDiskSlow(boolean slow) {
        local.host().setDiskSlow(slow);
    }

    /** The slots that this node leads although another node could. */
    public List<String> movableSlots() {
        return slots.movable();
    }

    /** Moves the slots that this node leads to others, before an orderly stop. Blocks briefly. */
    public void resign() {
        loop.wake();
        slots.resign();
    }

    /** Writes that are still pending fail. */
    @Override
    public void close() {
        cancelOpening();
        loop.close();
        slots.close();
        stores.closeSeed();
        boolean orderly = stores.isOwnStoreClosedInOrder();
        try (DataDirectory files = local.files()) {
            local.host().close();
            if (orderly) {
                files.markCleanStop();
            }
        } catch (IOException e) {
            LOG.warn("Replication did not stop in order", e);
        }
    }
}
