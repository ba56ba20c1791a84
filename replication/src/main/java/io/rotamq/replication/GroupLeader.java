package io.rotamq.replication;

import io.rotamq.replication.placement.GroupName;
import io.rotamq.replication.placement.GroupRecord;
import io.rotamq.replication.placement.PeerRecord;
import io.rotamq.replication.placement.Topology;
import io.rotamq.replication.raft.Replica;
import io.rotamq.replication.raft.StorePhase;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A leader's duties for one group and term: it reports the group to etcd, and moves voters and
 * leadership towards the placement, one step at a time. Runs on the coordinator's thread.
 */
final class GroupLeader {
    private static final Logger LOG = LoggerFactory.getLogger(GroupLeader.class);

    private final LocalPeer local;
    private final Replica replica;
    private final long term;
    private CompletableFuture<Boolean> change = CompletableFuture.completedFuture(true);
    private @Nullable CompletableFuture<Boolean> transfer;
    private Interval transferBackoff = new Interval(Duration.ZERO);
    private final Interval changeBackoff = new Interval(Duration.ofSeconds(1));
    private final Interval appendersComplete = new Interval(Duration.ofSeconds(3));
    private final Interval changeProgress = new Interval(Duration.ofSeconds(1));
    private final Interval wellConnected = new Interval(Duration.ofSeconds(5));
    private final Interval preferredEligible = new Interval(Duration.ofSeconds(5));
    private final Interval formerDiskWait = new Interval(Duration.ofMinutes(1));
    private final Map<String, Interval> behind = new HashMap<>();
    private Set<String> requestedVoters = Set.of();
    private boolean resigning;

    /** A write that was based on this version of the record may still take effect. */
    private long writtenVersion = -1;

    GroupLeader(LocalPeer local, Replica replica) {
        this.local = local;
        this.replica = replica;
        this.term = replica.term();
    }

    boolean isCurrent() {
        return replica.isLeader() && replica.term() == term;
    }

    /** Whether the leadership is about to move, so that the writer should close. */
    boolean isResigning() {
        return resigning;
    }

    /**
     * Takes the next step.
     *
     * @param writing whether a writer has to close before the leadership moves
     */
    void run(GroupRecord group, boolean writing) {
        Topology topology = local.topology();
        replica.setFollowersNearlyFull(
                group.voters().stream()
                        .filter(peer -> !peer.equals(local.id()))
                        .filter(peer -> topology.reports(peer, PeerRecord.Flag.DISK_NEARLY_FULL))
                        .map(PeerRecord::nodeOf)
                        .sorted()
                        .toList());
        // Read first: a configuration from before the end of a change would be outdated.
        boolean changing = !change.isDone();
        if (hasStalledChange(changing)) {
            var _ = replica.appendNoOp();
        }
        if (hasLostAppender(changing)) {
            LOG.warn(
                    "Stepping down as leader of {}, to resume replication to all its replicas",
                    group.name());
            transfer = replica.stepDown();
            return;
        }
        Replica.Configuration configuration = replica.stableConfiguration();
        if (configuration == null || group.term() > term || isTransferring()) {
            return;
        }
        Set<String> working = new HashSet<>(replica.responsiveFollowers());
        working.add(local.id());
        if (changing) {
            publish(group, report(group, configuration, group.adding()));
            return;
        }
        Optional<String> successor = successor(group.name(), configuration.voters(), working);
        resigning = successor.isPresent();
        if (successor.isEmpty()) {
            reconfigure(group, configuration, working);
        } else if (!writing) {
            transfer = replica.transferLeadership(successor.get());
        }
    }

    /**
     * If the log appender of a peer that is still being added fails, Ratis does not restart it, and
     * the peer gets no entries for the rest of the term.
     */
    private boolean hasLostAppender(boolean changing) {
        Set<String> missing =
                new HashSet<>(changing ? requestedVoters : replica.configuration().voters());
        missing.remove(local.id());
        missing.removeAll(replica.followers());
        if (missing.isEmpty()) {
            appendersComplete.restart();
            return false;
        }
        return appendersComplete.tryRestart();
    }

    /**
     * Ratis learns that a new peer has caught up only from its reply to an append. If that was lost
     * and the log is idle, the change ends only with the next entry.
     */
    private boolean hasStalledChange(boolean changing) {
        if (changing) {
            Set<String> added = new HashSet<>(requestedVoters);
            added.removeAll(replica.configuration().voters());
            Map<String, Long> lag = replica.lag();
            if (!added.isEmpty()
                    && added.stream().allMatch(peer -> lag.getOrDefault(peer, 1L) == 0)) {
                return changeProgress.tryRestart();
            }
        }
        changeProgress.restart();
        return false;
    }

    private boolean isTransferring() {
        if (transfer != null && transfer.isDone()) {
            transfer = null;
            transferBackoff = new Interval(Duration.ofSeconds(3));
        }
        return transfer != null;
    }

    /** The preferred leader if it is ready; any ready voter if this node should not lead. */
    private Optional<String> successor(GroupName name, Set<String> voters, Set<String> working) {
        List<String> wanted = local.records().placement().of(name);
        boolean eligible = wanted.contains(local.id()) && canLead(local.id(), name);
        boolean mayStay = eligible && !hasBetterConnectedVoter(name, working);
        if (mayStay && name instanceof GroupName.Slot && !isSettled(wanted.getFirst(), name)) {
            return Optional.empty();
        }
        return wanted.stream()
                .limit(mayStay ? 1 : wanted.size())
                .filter(peer ->
                        !peer.equals(local.id())
                                && voters.contains(peer)
                                && working.contains(peer)
                                && canLead(peer, name)
                                && !(eligible && isPoorlyConnected(peer, name)))
                .filter(peer ->
                        transferBackoff.hasElapsed()
                                && replica.lag().getOrDefault(peer, Long.MAX_VALUE)
                                        <= Replica.IN_SYNC_LAG)
                .findFirst();
    }

    /** A node that has just started is busy, and would keep the slot's publishers waiting. */
    private boolean isSettled(String preferred, GroupName slot) {
        if (!canLead(preferred, slot)) {
            preferredEligible.restart();
        }
        return preferredEligible.hasElapsed();
    }

    /** Only after a while: a node that has just started catches up with its leaders one by one. */
    private boolean hasBetterConnectedVoter(GroupName name, Set<String> working) {
        if (!isPoorlyConnected(local.id(), name)
                || working.stream().allMatch(peer -> isPoorlyConnected(peer, name))) {
            wellConnected.restart();
        }
        return wellConnected.hasElapsed();
    }

    /** A slot's leader must be reachable from all nodes; a node's store stays with its owner. */
    private boolean isPoorlyConnected(String peer, GroupName name) {
        return name instanceof GroupName.Slot
                && local.records().placement().missesRunningNode(peer);
    }

    private boolean canLead(String id, GroupName name) {
        PeerRecord peer = local.topology().peer(id);
        // A node needs its own store even while it is cut off from etcd.
        return peer != null
                && peer.canLead(name)
                && (name instanceof GroupName.NodeStore || local.topology().live().contains(id));
    }

    private void reconfigure(
            GroupRecord group, Replica.Configuration configuration, Set<String> working) {
        Set<String> voters = configuration.voters();
        Set<String> next =
                awaitsFormerDisk(group)
                        ? voters
                        : local.records()
                                .placement()
                                .nextVoters(group, voters, local.id(), working);
        String adding = next.stream().filter(peer -> !voters.contains(peer)).findFirst().orElse("");
        boolean published =
                publish(
                        group,
                        isObsolete(group) ? group.dropped() : report(group, configuration, adding));
        if (published
                && !next.equals(voters)
                && (change.join() || changeBackoff.tryRestart())
                && isCurrent()) {
            LOG.info(
                    "Changing the replicas of {} to {}",
                    group.name(),
                    next.stream().map(PeerRecord::nodeOf).sorted().toList());
            requestedVoters = next;
            appendersComplete.restart();
            changeProgress.restart();
            change = replica.reconfigure(next);
        }
    }

    /**
     * A replaced disk that is put back votes before its node has registered. With one more voter
     * the group would no longer need it, and the node would refuse it as outdated. The wait is
     * bounded, because the group lacks a replica meanwhile.
     */
    private boolean awaitsFormerDisk(GroupRecord group) {
        return !formerDiskWait.hasElapsed() && local.topology().hasLostMajority(group);
    }

    /**
     * The store of a node that was removed, or has not come back after a restore, once it has been
     * adopted.
     */
    private boolean isObsolete(GroupRecord group) {
        if (!(group.name() instanceof GroupName.NodeStore(String node))
                || replica.phase() == StorePhase.ACTIVE) {
            return false;
        }
        Topology topology = local.topology();
        PeerRecord owner = topology.peers().get(node);
        return owner == null
                || (topology.removed().contains(owner.id())
                        && !topology.live().contains(owner.id()));
    }

    private GroupRecord report(
            GroupRecord group, Replica.Configuration configuration, String adding) {
        // A request is done once the peer has gained, or if damaged lost, its vote.
        Set<String> joining =
                group.joining().stream()
                        .filter(peer ->
                                configuration.voters().contains(peer)
                                                == group.voters().contains(peer)
                                        && local.topology().live().contains(peer))
                        .collect(Collectors.toSet());
        return new GroupRecord(
                group.name(),
                group.id(),
                term,
                local.id(),
                configuration.index(),
                configuration.voters(),
                joining,
                adding,
                replica.phase() == StorePhase.ACTIVE,
                lagging(group, configuration.voters()),
                group.unused());
    }

    /** Only the leader knows them. A short delay is not worth a write to etcd. */
    private Set<String> lagging(GroupRecord group, Set<String> voters) {
        Set<String> responsive = replica.responsiveFollowers();
        Map<String, Long> lag = replica.lag();
        Set<String> lagging = new HashSet<>(voters);
        lagging.remove(local.id());
        lagging.removeIf(peer ->
                responsive.contains(peer) && lag.getOrDefault(peer, 0L) <= Replica.IN_SYNC_LAG);
        behind.keySet().retainAll(lagging);
        lagging.removeIf(peer ->
                !group.lagging().contains(peer)
                        && !behind.computeIfAbsent(peer, _ -> new Interval(Duration.ofSeconds(1)))
                                .hasElapsed());
        return lagging;
    }

    /** True if etcd has the record and no earlier write of this leader can change it. */
    private boolean publish(GroupRecord present, GroupRecord next) {
        long version = local.records().version(present);
        if (next.equals(present) && version != writtenVersion) {
            return true;
        }
        writtenVersion = version;
        local.records().update(next);
        return false;
    }
}
