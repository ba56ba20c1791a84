package io.rotamq.replication.placement;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/** Where each group should be: a function of the topology, so all nodes agree. Immutable. */
public final class Placement {
    private final Topology topology;
    private final List<PeerRecord> nodes;
    private final List<List<String>> slots = new ArrayList<>();

    public Placement(Topology topology) {
        this.topology = topology;
        this.nodes = topology.eligible();
        for (int slot = 0; slot < topology.slots(); slot++) {
            slots.add(new ArrayList<>());
        }
        Map<String, Integer> load = new HashMap<>();
        // Leaders are placed first, so that they are balanced by themselves.
        for (int rank = 0; rank < Math.min(topology.replicas(), nodes.size()); rank++) {
            for (int slot = 0; slot < slots.size(); slot++) {
                placeReplica(slot, load);
            }
        }
    }

    /** On the least loaded node; rendezvous hashing breaks ties, which limits movement. */
    private void placeReplica(int slot, Map<String, Integer> load) {
        List<String> chosen = slots.get(slot);
        String next =
                nodes.stream()
                        .filter(peer -> !chosen.contains(peer.id()))
                        .min(
                                Comparator.<PeerRecord>comparingInt(
                                                peer -> load.getOrDefault(peer.id(), 0))
                                        .thenComparingLong(peer -> weight(peer.node(), slot)))
                        .orElseThrow()
                        .id();
        chosen.add(next);
        load.merge(next, 1, Integer::sum);
    }

    private static long weight(String node, int slot) {
        return UUID.nameUUIDFromBytes((node + "/" + slot).getBytes(StandardCharsets.UTF_8))
                .getMostSignificantBits();
    }

    public Topology topology() {
        return topology;
    }

    /** The ids of the peers that should hold a group, its preferred leader first. */
    public List<String> of(GroupName group) {
        return switch (group) {
            case GroupName.Slot(int number) ->
                    number < slots.size() ? slots.get(number) : List.of();
            case GroupName.NodeStore(String owner) -> ofNodeStore(owner);
        };
    }

    /** The owner, even while it is being drained, and the nodes that follow it by name. */
    private List<String> ofNodeStore(String owner) {
        Stream<PeerRecord> running =
                Stream.ofNullable(topology.peers().get(owner))
                        .filter(peer -> topology.live().contains(peer.id()));
        Stream<PeerRecord> ring =
                nodes.stream()
                        .sorted(Comparator.comparing(peer -> peer.node().compareTo(owner) < 0));
        return Stream.concat(running, ring)
                .map(PeerRecord::id)
                .distinct()
                .limit(topology.replicas())
                .toList();
    }

    /**
     * Whether every running node that should hold a group is one of its voters. A slot may be
     * created at any time, so it also needs a majority of the nodes that should hold it.
     */
    public boolean isFormed(GroupRecord group) {
        return group.isEstablished()
                && (group.name() instanceof GroupName.NodeStore
                        || 2 * group.voters().size() > of(group.name()).size())
                && of(group.name()).stream()
                        .filter(topology.live()::contains)
                        .allMatch(group.voters()::contains);
    }

    /**
     * Whether a majority of the nodes that should hold a slot is running. After etcd has lost its
     * data, fewer may all have missed that the slot exists, and they could not form it anyway. A
     * slot with one replica does not wait, since any node can form it.
     */
    public boolean mayCreate(GroupName.Slot slot) {
        List<String> wanted = of(slot);
        return wanted.size() <= 1
                || 2 * wanted.stream().filter(topology.live()::contains).count() > wanted.size();
    }

    /**
     * Whether a peer fails to replicate its own store to a node that holds its lease. If others
     * succeed, the link between the two is broken, and that node's clients cannot reach its slots.
     */
    public boolean missesRunningNode(String peer) {
        GroupRecord own = topology.groups().get(new GroupName.NodeStore(PeerRecord.nodeOf(peer)));
        return own != null
                && own.lagging().stream()
                        .anyMatch(other ->
                                topology.live().contains(other) && !own.damaged().contains(other));
    }

    /**
     * The voters after a group's next change. At most one is added, so that the old voters stay a
     * majority; a working one is dropped only while all that stay are working. A damaged one goes
     * first, to be added again once it is empty.
     *
     * @param leader is never dropped: it transfers its leadership first
     * @param working the voters that answer the leader, and the leader
     */
    public Set<String> nextVoters(
            GroupRecord group, Set<String> voters, String leader, Set<String> working) {
        List<String> wanted = of(group.name());
        Set<String> next = new HashSet<>(voters);
        for (String damaged : group.damaged()) {
            if (!damaged.equals(leader) && next.remove(damaged)) {
                long left = next.stream().filter(working::contains).count();
                return left > next.size() / 2 ? next : voters;
            }
        }
        wanted.stream()
                .filter(peer ->
                        !voters.contains(peer)
                                && group.joining().contains(peer)
                                && topology.live().contains(peer))
                .findFirst()
                .ifPresent(next::add);
        boolean adds = next.size() > voters.size();
        boolean tooMany = next.size() > topology.replicas();
        Optional<String> surplus =
                voters.stream()
                        .filter(peer -> !wanted.contains(peer) && !peer.equals(leader))
                        .filter(peer ->
                                tooMany
                                        || (topology.removed().contains(peer)
                                                && next.containsAll(wanted)))
                        .filter(peer -> !working.contains(peer) || working.containsAll(voters))
                        .sorted()
                        .findFirst();
        if (surplus.isEmpty() && tooMany && !working.containsAll(voters)) {
            return voters;
        }
        if (!adds || voters.size() >= 3) {
            surplus.ifPresent(next::remove);
        }
        return next;
    }
}
