package io.rotamq.replication.placement;

import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * All records at one moment. Immutable.
 *
 * @param slots 0 until the cluster has had a stream
 * @param peers by node name
 * @param live the ids of peers that hold a lease
 * @param removed the ids of peers that an operator has removed
 * @param abandoned those of them whose replicas the operator has given up
 */
public record Topology(
        int slots,
        Map<String, PeerRecord> peers,
        Set<String> live,
        Set<String> removed,
        Set<String> abandoned,
        Map<GroupName, GroupRecord> groups) {
    /** Null if the node has another disk by now. */
    public @Nullable PeerRecord peer(String id) {
        PeerRecord peer = peers.get(PeerRecord.nodeOf(id));
        return peer != null && peer.id().equals(id) ? peer : null;
    }

    /** Whether a peer is running and has set a flag. */
    public boolean reports(String id, PeerRecord.Flag flag) {
        PeerRecord peer = peer(id);
        return peer != null && live.contains(id) && peer.has(flag);
    }

    /** Whether a peer is not expected back. */
    public boolean isRetired(String id) {
        boolean replaced = peers.containsKey(PeerRecord.nodeOf(id)) && peer(id) == null;
        return replaced
                || PeerRecord.isBackup(id)
                || (abandoned.contains(id) && !live.contains(id));
    }

    /** Whether so many voters are not expected back that the others can never elect a leader. */
    public boolean hasLostMajority(GroupRecord group) {
        return group.isEstablished() && hasLostMajority(group.voters());
    }

    private boolean hasLostMajority(Set<String> voters) {
        return 2 * voters.stream().filter(this::isRetired).count() >= voters.size();
    }

    /**
     * Whether another disk of a peer's node has gained a vote, and no group needs the peer's
     * replica to have a majority again.
     */
    public boolean isSuperseded(String id) {
        PeerRecord successor = peers.get(PeerRecord.nodeOf(id));
        return successor != null
                && !successor.id().equals(id)
                && groups.values().stream()
                        .anyMatch(group ->
                                group.isEstablished() && group.voters().contains(successor.id()))
                && groups.values().stream()
                        .noneMatch(group -> group.voters().contains(id) && hasLostMajority(group));
    }

    /**
     * Whether a group may be created: no replica of it is left, or it is unused and cannot go on.
     */
    public boolean isVacant(GroupName name) {
        GroupRecord group = groups.get(name);
        if (group == null) {
            return true;
        }
        if (!group.isEstablished()) {
            return !live.contains(group.leader());
        }
        // Raft may count on the peer that is being added before the record says so.
        Set<String> next = new HashSet<>(group.voters());
        if (!group.adding().isEmpty()) {
            next.add(group.adding());
        }
        return group.unused()
                ? hasLostMajority(group.voters()) || hasLostMajority(next)
                : next.stream().allMatch(this::isRetired);
    }

    /**
     * The replaced disks or backups that hold a group's only copies. They may yet come back, so the
     * group waits until an operator gives them up. A node's store waits for backups only, because
     * no node might be left to take the operator's command.
     */
    public Set<String> missingDisks(GroupName name) {
        GroupRecord group = groups.get(name);
        if (group == null
                || group.unused()
                || !isVacant(name)
                || !(group.isEstablished() || group.recoverable())) {
            return Set.of();
        }
        return group.voters().stream()
                .map(peer ->
                        group.isEstablished() ? peer : PeerRecord.backupId(PeerRecord.nodeOf(peer)))
                .filter(peer -> name instanceof GroupName.Slot || PeerRecord.isBackup(peer))
                .filter(peer -> !abandoned.contains(peer))
                .collect(Collectors.toSet());
    }

    /** The same over all groups, sorted. */
    public List<String> missingDisks() {
        return groups.keySet().stream()
                .flatMap(name -> missingDisks(name).stream())
                .distinct()
                .sorted()
                .toList();
    }

    /** The nodes whose replicated stores may hold sessions, unless an operator gave them up. */
    public Set<String> statefulNodes() {
        Stream<String> running =
                live.stream()
                        .filter(id -> reports(id, PeerRecord.Flag.LEADS_NODE_STORES))
                        .map(PeerRecord::nodeOf);
        Stream<String> stored =
                groups.values().stream()
                        .flatMap(group ->
                                group.name() instanceof GroupName.NodeStore(String owner)
                                                && group.recoverable()
                                                && canReturn(group, owner)
                                        ? Stream.of(owner)
                                        : Stream.empty());
        return Stream.concat(running, stored).collect(Collectors.toSet());
    }

    private boolean canReturn(GroupRecord store, String owner) {
        if (isVacant(store.name())) {
            return !missingDisks(store.name()).isEmpty();
        }
        PeerRecord peer = peers.get(owner);
        boolean hasMajority =
                2 * store.voters().stream().filter(live::contains).count() > store.voters().size();
        return hasMajority || peer == null || !abandoned.contains(peer.id());
    }

    /** The peers that should hold replicas, by name. */
    public List<PeerRecord> eligible() {
        return peers.values().stream()
                .filter(peer -> !removed.contains(peer.id()) && !peer.has(PeerRecord.Flag.EXPIRED))
                .sorted(Comparator.comparing(PeerRecord::node))
                .toList();
    }

    /** The highest setting counts, so that nodes agree while it is changed one by one. */
    public int replicas() {
        return eligible().stream().mapToInt(PeerRecord::replicas).max().orElse(1);
    }

    public List<GroupName.Slot> slotNames() {
        return IntStream.range(0, slots).mapToObj(GroupName.Slot::new).toList();
    }
}
