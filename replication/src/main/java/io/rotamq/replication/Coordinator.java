package io.rotamq.replication;

import io.rotamq.core.port.StoreException;
import io.rotamq.replication.placement.ClusterConflict;
import io.rotamq.replication.placement.ClusterRecords;
import io.rotamq.replication.placement.GroupName;
import io.rotamq.replication.placement.GroupRecord;
import io.rotamq.replication.placement.PeerRecord;
import io.rotamq.replication.placement.Topology;
import io.rotamq.replication.raft.PeerResolver;
import io.rotamq.replication.raft.Replica;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One pass of the control loop that every node runs: it compares the records in etcd with the local
 * replicas and takes the next step. Commits and elections do not depend on it or on etcd.
 */
final class Coordinator implements ControlLoop.Step {
    private static final Logger LOG = LoggerFactory.getLogger(Coordinator.class);

    private final LocalPeer local;
    private final String address;
    private final SlotLeadership slots;
    private final ReplicatedNodeStores stores;
    private final ClusterFounding founding;
    private final ReplicaHosting hosting;
    private final Map<UUID, GroupLeader> leaders = new HashMap<>();
    private final Map<String, Interval> down = new HashMap<>();
    private final Map<String, Boolean> removals = new ConcurrentHashMap<>();
    private final Map<UUID, Interval> isolatedLeaders = new HashMap<>();
    private final Interval maintenance = new Interval(Duration.ofSeconds(1));
    private GroupBootstrap bootstrap;
    private boolean diskNearlyFull;
    private final Interval importReport = new Interval(Duration.ofSeconds(1));
    private volatile boolean imported;
    private volatile String importProgress = "";
    private volatile String unregistered = "etcd has not answered";
    private volatile @Nullable ClusterConflict conflict;

    Coordinator(
            LocalPeer local,
            SlotLeadership slots,
            ReplicatedNodeStores stores,
            Set<String> founders)
            throws IOException {
        this.local = local;
        this.slots = slots;
        this.stores = stores;
        address = local.settings().advertise().apply(local.host().port());
        bootstrap = new GroupBootstrap(local);
        founding = new ClusterFounding(local, founders);
        hosting = new ReplicaHosting(local);
    }

    String address() {
        return address;
    }

    /** Why this node is not registered in etcd; empty if it is. Any thread. */
    String unregistered() {
        return unregistered;
    }

    /** Null unless the local disk has no place in the cluster in etcd. Any thread. */
    @Nullable ClusterConflict conflict() {
        return conflict;
    }

    /** Has etcd told how far this node's import is, if the cluster waits for it. Any thread. */
    void reportImport(String progress) {
        importProgress = progress;
    }

    /** Has etcd told that this node has no more standalone data to import. Any thread. */
    void finishImport() {
        imported = true;
    }

    /** Records the removal of a peer; false if etcd did not take it in time. Any thread. */
    boolean remove(String peer, boolean abandon) {
        removals.put(peer, abandon);
        boolean recorded =
                new Interval(Duration.ofSeconds(5))
                        .await(() -> local.records().isRemoved(peer, abandon));
        removals.remove(peer);
        return recorded;
    }

    @Override
    public void run() throws IOException {
        List<ControlLoop.Step> steps = new ArrayList<>(List.of(this::maintain));
        stores.refresh();
        try {
            register();
        } catch (IOException cannotSaveRecords) {
            maintain(); // which restarts replicas and frees space, and needs no records
            throw cannotSaveRecords;
        }
        if (unregistered.isEmpty()) {
            removals.forEach(local.records()::remove);
            if (imported) {
                local.records().finishImport(local.settings().node());
            } else if (importReport.tryRestart()) {
                local.records().reportImport(local.settings().node(), importProgress);
            }
            expirePeers();
            local.topology().slotNames().forEach(this::replaceIsolatedLeader);
            hosting.setAsideSuperseded();
            steps.add(() -> bootstrap.run(slots.needed()));
            local.topology().groups().values().stream()
                    .filter(GroupRecord::isEstablished)
                    .forEach(group -> steps.add(() -> hosting.reconcile(group)));
        } else {
            down.clear();
            isolatedLeaders.clear();
        }
        leaders.values().removeIf(leader -> !leader.isCurrent());
        local.topology().groups().values().forEach(group -> steps.addFirst(() -> lead(group)));
        runAll(steps);
    }

    /** A failing group must not hold up the others. */
    private static void runAll(List<ControlLoop.Step> steps) throws IOException {
        Exception failure = null;
        for (ControlLoop.Step step : steps) {
            try {
                step.run();
            } catch (IOException | StoreException e) {
                failure = e;
            }
        }
        if (failure != null) {
            throw new IOException(failure.getMessage(), failure);
        }
    }

    private void register() throws IOException {
        ClusterRecords records = local.records();
        records.refresh();
        if (MajorityRecovery.isRequested(local.settings().storage().directory())) {
            conflict = new ClusterConflict.RecoveryRequested();
            unregistered = "rotamq cluster recover was run";
            stores.fence(unregistered);
            return;
        }
        boolean replaced = isReplacedDisk();
        conflict =
                replaced
                        ? new ClusterConflict.ReplacedDisk()
                        : records.conflict(local.settings().node());
        if (conflict != null) {
            unregistered =
                    replaced
                            ? "another data directory has replaced this node's"
                            : "etcd describes another cluster than this node's data";
            stores.fence(unregistered);
            return;
        }
        String waiting = founding.run();
        if (!waiting.isEmpty()) {
            unregistered = waiting;
            return;
        }
        if (founding.discardOlderCopies()) {
            bootstrap = new GroupBootstrap(local);
        }
        boolean hadReplacedDisk = records.hasReplacedDisk();
        Set<PeerRecord.Flag> flags =
                Stream.of(PeerRecord.Flag.values()).filter(this::isSet).collect(Collectors.toSet());
        unregistered =
                records.register(
                        new PeerRecord(local.id(), address, local.settings().replicas(), flags));
        if (records.hasReplacedDisk() && !hadReplacedDisk) {
            LOG.warn("{}", StartupAdvice.replacing(local));
        }
        for (PeerRecord peer : local.topology().peers().values()) {
            PeerResolver.update(peer.id(), peer.address(), records.version(peer));
        }
    }

    /**
     * A new disk has no replica before it has registered. With one replica, a former disk is always
     * needed: it has the only copy of the node's store.
     */
    private boolean isReplacedDisk() {
        return local.settings().replicas() > 1
                && local.records().isCurrent()
                && local.topology().isSuperseded(local.id())
                && !local.host().groups().isEmpty();
    }

    private boolean isSet(PeerRecord.Flag flag) {
        return switch (flag) {
            case LEADS_SLOTS -> slots.isEligible();
            case LEADS_NODE_STORES -> stores.isServing();
            // Under a plan no node defers to another, and each group's record makes it wait.
            case RESTORING -> bootstrap.isRestoring() && !founding.followsPlan();
            case STARTING -> stores.isServing() && !stores.hasOpenedOwn();
            case DISK_NEARLY_FULL -> diskNearlyFull;
            case EXPIRED -> false;
        };
    }

    private void expirePeers() {
        Topology topology = local.topology();
        down.keySet().removeAll(topology.live());
        for (PeerRecord peer : topology.eligible()) {
            if (!topology.live().contains(peer.id())
                    && down.computeIfAbsent(
                                    peer.id(), _ -> new Interval(local.settings().rebuildDelay()))
                            .hasElapsed()) {
                local.records()
                        .update(
                                new PeerRecord(
                                        peer.id(),
                                        peer.address(),
                                        peer.replicas(),
                                        Set.of(PeerRecord.Flag.EXPIRED)));
            }
        }
    }

    /** Nodes drop their links to one that has lost its lease, even if Raft still reaches it. */
    private void replaceIsolatedLeader(GroupName slot) {
        Replica replica = local.replica(slot);
        if (replica == null) {
            return;
        }
        Topology topology = local.topology();
        String leader = replica.leader();
        if (leader == null || topology.live().contains(leader)) {
            isolatedLeaders.remove(replica.id());
            return;
        }
        Optional<String> candidate =
                replica.configuration().voters().stream()
                        .filter(topology.live()::contains)
                        .sorted()
                        .findFirst();
        if (candidate.equals(Optional.of(local.id()))
                && isolatedLeaders
                        .computeIfAbsent(replica.id(), _ -> new Interval(Duration.ofSeconds(3)))
                        .tryRestart()) {
            replica.campaign(leader);
        }
    }

    private void lead(GroupRecord group) {
        Replica replica = local.host().replica(group.id());
        if (replica == null
                || !replica.isLeader()
                || !(group.isEstablished() || bootstrap.prepare(group, replica))) {
            slots.setMoving(group.name(), false);
            return;
        }
        GroupLeader leader =
                leaders.computeIfAbsent(group.id(), _ -> new GroupLeader(local, replica));
        leader.run(group, slots.isOpen(group.name()));
        slots.setMoving(group.name(), leader.isResigning());
    }

    private void maintain() throws IOException {
        if (maintenance.tryRestart()) {
            long reserve = local.settings().storage().reserve();
            diskNearlyFull =
                    local.files().freeBytes() < (diskNearlyFull ? reserve + reserve / 10 : reserve);
            local.host().compactLogs(diskNearlyFull);
            local.host().reconnectSilentPeers();
            hosting.recover(diskNearlyFull);
        }
    }
}
