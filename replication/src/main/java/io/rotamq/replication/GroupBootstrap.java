package io.rotamq.replication;

import io.rotamq.core.port.StoreException;
import io.rotamq.replication.placement.ClusterIdentity;
import io.rotamq.replication.placement.GroupName;
import io.rotamq.replication.placement.GroupRecord;
import io.rotamq.replication.placement.PeerRecord;
import io.rotamq.replication.placement.Topology;
import io.rotamq.replication.raft.GroupWriter;
import io.rotamq.replication.raft.Replica;
import io.rotamq.replication.raft.StorePhase;
import io.rotamq.storage.integrity.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates groups. A group starts with one voter, who first wins its record in etcd, and grows like
 * one that is rebuilt. Runs on the coordinator's thread.
 *
 * <p>While it grows, one lost disk can cost a group its majority. It is then founded again, under a
 * new id, if its record still says {@linkplain GroupRecord#unused unused}. That neither loses nor
 * forks committed data:
 *
 * <ul>
 *   <li>No node acknowledges a write to a group until it has seen the record without the mark.
 *       Removing the mark and founding again are each a compare-and-set on the marked record, so
 *       only one of them succeeds, and an established group never gets the mark back.
 *   <li>A founder that is only offline is waited for. One that returns with a disk that was
 *       replaced or given up cannot open the old group, since its own copy of the record is marked.
 *       Raft keeps groups of different ids apart, and the old replicas are set aside.
 *   <li>A record that is written back to an etcd that has lost it may be outdated, and so loses the
 *       mark. A node of an earlier release opens groups regardless, but it drops the mark as it
 *       enters the record, which it does before it can vote.
 * </ul>
 */
final class GroupBootstrap {
    private static final Logger LOG = LoggerFactory.getLogger(GroupBootstrap.class);

    private final LocalPeer local;
    private final Map<GroupName, GroupRecord> proposals = new HashMap<>();
    private final Map<UUID, CompletableFuture<?>> seedings = new HashMap<>();

    /** Nodes start replication at about the same time; waiting for all saves moving slots. */
    private final Interval quiet = new Interval(Duration.ofMillis(700));

    private Set<String> live = Set.of();

    /** The restored copies of groups that are not running yet. */
    private final Map<GroupName, Path> seeds;

    /** Lets the founder of a restored cluster register. */
    private final Interval founderWait = new Interval(Duration.ofSeconds(15));

    GroupBootstrap(LocalPeer local) {
        this.local = local;
        seeds = new HashMap<>(local.files().backup().copies());
        if (local.settings().replicas() == 1) {
            seeds.keySet().removeIf(name -> name instanceof GroupName.NodeStore);
        }
        seeds.remove(local.settings().ownStore());
    }

    boolean isRestoring() {
        return !seeds.isEmpty()
                || (hasOwnSeed() && local.leader(local.settings().ownStore()) == null);
    }

    private boolean hasOwnSeed() {
        return local.files().backup().exists() && Files.exists(local.files().ownSeed());
    }

    void run(int neededSlots) throws IOException {
        Topology topology = local.topology();
        if (!live.equals(topology.live())) {
            live = topology.live();
            quiet.restart();
        }
        ReplicaBackup backup = local.files().backup();
        local.records()
                .requireSlots(
                        backup.slots() > 0 ? backup.slotCount() : local.settings().slots(),
                        Math.max(neededSlots, backup.slots()));
        if (isSecondNewName(backup, topology)) {
            returnSeedTo(backup.node(), topology);
        }
        ownStore(topology);
        for (GroupName.Slot slot : topology.slotNames()) {
            create(
                    slot,
                    () -> hasSeed(slot) ? !awaitsFounder(topology) : createsEmpty(slot, topology));
        }
        for (GroupName name : List.copyOf(seeds.keySet())) {
            if (name instanceof GroupName.NodeStore(String owner)) {
                create(name, () -> restoresStoreOf(owner, topology));
            }
            discardSeed(name, topology);
        }
    }

    /**
     * A node with a new name takes the place of the one whose backup it has, but only if it founds
     * the cluster. Otherwise the founder's backup has that store too, or expects it under its name.
     * That does not hold for backups that have no stores of other nodes.
     */
    private boolean isSecondNewName(ReplicaBackup backup, Topology topology) {
        return hasOwnSeed()
                && backup.copies().keySet().stream().anyMatch(GroupName.NodeStore.class::isInstance)
                && !backup.node().equals(local.settings().node())
                && local.records().identity().restoredFrom().equals(backup.cluster())
                && !isFounder()
                && !topology.groups().containsKey(local.settings().ownStore());
    }

    private void returnSeedTo(String owner, Topology topology) throws IOException {
        GroupName name = new GroupName.NodeStore(owner);
        if (topology.missingDisks(name).isEmpty()) {
            LOG.info("Another node restores {}: deleting this node's restored copy", name);
            DurableFiles.delete(local.files().ownSeed());
        } else {
            Path seed = local.files().records().resolveSibling("seeds").resolve(name.toString());
            DurableFiles.move(local.files().ownSeed(), seed);
            seeds.put(name, seed);
        }
    }

    private void ownStore(Topology topology) throws IOException {
        GroupName name = local.settings().ownStore();
        GroupRecord group = topology.groups().get(name);
        if (local.settings().replicas() > 1) {
            create(name, () -> createsOwnStore(name, topology));
        } else if (group != null
                && group.voters().contains(local.id())
                && local.files().hadCleanStop()) {
            // Replication was turned off: the other replicas go stale and must not be adopted.
            local.records().update(group.dropped());
        }
    }

    private boolean createsOwnStore(GroupName name, Topology topology) {
        if (hasOwnSeed()) {
            return !awaitsFounder(topology);
        }
        GroupRecord previous = topology.groups().get(name);
        return previous == null || previous.isDropped() || !mayBeRestored(name, topology);
    }

    /** After the founder's copy, the owner's own is preferred. */
    private boolean restoresStoreOf(String owner, Topology topology) {
        return isFounder() || !(awaitsFounder(topology) || isRestoring(topology, owner));
    }

    private boolean isFounder() {
        ClusterIdentity cluster = local.records().identity();
        return cluster.isRestored() && cluster.founder().equals(local.settings().node());
    }

    /** The founder has the newest backup, and the copies in one backup agree with each other. */
    private boolean awaitsFounder(Topology topology) {
        ClusterIdentity cluster = local.records().identity();
        if (!cluster.isRestored() || isFounder()) {
            return false;
        }
        return topology.peers().containsKey(cluster.founder())
                ? isRestoring(topology, cluster.founder())
                : !founderWait.hasElapsed();
    }

    private static boolean isRestoring(Topology topology, String node) {
        PeerRecord peer = topology.peers().get(node);
        return peer != null && topology.reports(peer.id(), PeerRecord.Flag.RESTORING);
    }

    private boolean mayBeRestored(GroupName name, Topology topology) {
        return isRestoring()
                || live.stream().anyMatch(peer -> topology.reports(peer, PeerRecord.Flag.RESTORING))
                || !topology.missingDisks(name).isEmpty();
    }

    private boolean createsEmpty(GroupName slot, Topology topology) {
        Optional<String> creator =
                Stream.concat(local.records().placement().of(slot).stream(), live.stream().sorted())
                        .filter(live::contains)
                        .findFirst();
        return !mayBeRestored(slot, topology)
                && quiet.hasElapsed()
                && creator.equals(Optional.of(local.id()));
    }

    private void create(GroupName name, BooleanSupplier isCreator) throws IOException {
        GroupRecord group = local.topology().groups().get(name);
        if (group != null && group.equals(proposals.get(name))) {
            if (local.host().replica(group.id()) == null) {
                local.host().bootstrap(group.id());
            }
            return;
        }
        boolean interrupted =
                group != null && !group.isEstablished() && group.leader().equals(local.id());
        if (!awaitsMajority(name)
                && (interrupted || (local.topology().isVacant(name) && isCreator.getAsBoolean()))) {
            local.records().update(proposals.computeIfAbsent(name, _ -> propose(name, group)));
        } else {
            proposals.remove(name);
        }
    }

    private boolean awaitsMajority(GroupName name) {
        return name instanceof GroupName.Slot slot
                && !hasSeed(slot)
                && !local.records().placement().mayCreate(slot);
    }

    private GroupRecord propose(GroupName name, @Nullable GroupRecord lost) {
        if (hasSeed(name) || (name.equals(local.settings().ownStore()) && hasOwnSeed())) {
            LOG.info("Restoring {} from this node's backup", name);
            return GroupRecord.restoring(name, local.id());
        }
        if (lost != null && lost.isEstablished() && lost.unused()) {
            LOG.info("{} lost a disk before it held anything: founding it again", name);
        } else if (lost != null && lost.isEstablished() && !lost.isDropped()) {
            LOG.error("All replicas of {} were wiped or removed: it starts again empty", name);
        }
        return GroupRecord.proposed(name, local.id());
    }

    /** Whether a new group that this node leads has its initial content; starts copying it. */
    boolean prepare(GroupRecord group, Replica replica) {
        if (!group.equals(proposals.get(group.name()))) {
            return false;
        }
        Path seed = hasSeed(group.name()) ? seeds.get(group.name()) : null;
        if (seed == null) {
            return true;
        }
        CompletableFuture<?> seeding =
                seedings.computeIfAbsent(
                        group.id(),
                        _ ->
                                CompletableFuture.runAsync(
                                        () -> seed(seed, replica),
                                        Thread.ofPlatform().name("rotamq-seeding").daemon()
                                                ::start));
        if (seeding.isCompletedExceptionally()) {
            throw new StoreException(
                    "cannot restore " + group.name() + ": " + seeding.exceptionNow().getMessage());
        }
        return seeding.isDone();
    }

    private void seed(Path seed, Replica replica) {
        try (GroupWriter writer =
                replica.openWriter(StorePhase.SEEDING, GroupWriter.Lifetime.UNTIL_FENCED)) {
            Seeding.run(local.files().secondaryStorage(seed), writer);
        }
    }

    /** Keys map to other slots in a cluster with another number of them. */
    private boolean hasSeed(GroupName name) {
        return seeds.containsKey(name)
                && (name instanceof GroupName.NodeStore
                        || local.files().backup().slotCount() == local.records().slotCount());
    }

    /** A group that is running may have been written to since the backup. */
    private void discardSeed(GroupName name, Topology topology) throws IOException {
        if (local.leader(name) != null || (topology.slots() > 0 && !hasSeed(name))) {
            LOG.info("{} is running: deleting its restored copy", name);
            DurableFiles.delete(Objects.requireNonNull(seeds.remove(name)));
        }
    }
}
