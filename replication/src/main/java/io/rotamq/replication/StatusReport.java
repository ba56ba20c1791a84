package io.rotamq.replication;

import io.rotamq.replication.ReplicationStatus.Group;
import io.rotamq.replication.ReplicationStatus.Member;
import io.rotamq.replication.ReplicationStatus.Node;
import io.rotamq.replication.ReplicationStatus.NodeState;
import io.rotamq.replication.ReplicationStatus.ReplicaState;
import io.rotamq.replication.placement.GroupName;
import io.rotamq.replication.placement.GroupRecord;
import io.rotamq.replication.placement.PeerRecord;
import io.rotamq.replication.placement.Placement;
import io.rotamq.replication.placement.Topology;
import io.rotamq.replication.raft.Replica;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** Builds one {@link ReplicationStatus} from the records and the local replicas. */
final class StatusReport {
    private final LocalPeer local;
    private final Placement placement;
    private final Topology topology;
    private final List<GroupRecord> records;

    StatusReport(LocalPeer local) {
        this.local = local;
        placement = local.records().placement();
        topology = placement.topology();
        records = topology.groups().values().stream().filter(group -> !group.isDropped()).toList();
    }

    ReplicationStatus build(String address, SlotLeadership slots) {
        List<Group> groups = new ArrayList<>(records.stream().map(this::group).toList());
        topology.slotNames().stream()
                .filter(slot -> !topology.groups().containsKey(slot))
                .forEach(slot -> groups.add(new Group(slot.toString(), "", 0, true, List.of())));
        boolean slotsOpen =
                !slots.isServing()
                        || (topology.slots() > 0
                                && topology.slotNames().stream()
                                        .allMatch(slot ->
                                                slots.isOpen(slot)
                                                        == local.id().equals(local.leader(slot))));
        boolean settled =
                slotsOpen
                        && topology.live().contains(local.id())
                        && groups.stream().noneMatch(Group::underReplicated)
                        && records.stream().allMatch(this::isInPlace);
        return new ReplicationStatus(
                topology.replicas(),
                address,
                settled,
                topology.peers().values().stream().map(this::node).toList(),
                groups,
                setAside());
    }

    private List<String> setAside() {
        String[] groups = local.files().damaged().toFile().list();
        return groups == null ? List.of() : Stream.of(groups).sorted().toList();
    }

    private boolean isInPlace(GroupRecord group) {
        List<String> wanted = placement.of(group.name());
        String leader = local.leader(group.name());
        if (leader == null
                || !group.peers().equals(Set.copyOf(wanted))
                || !group.voters().containsAll(wanted)) {
            return false;
        }
        PeerRecord preferred = topology.peer(wanted.getFirst());
        return preferred != null
                && (preferred.id().equals(leader) || !preferred.canLead(group.name()));
    }

    private Group group(GroupRecord group) {
        Replica replica = local.replica(group.name());
        Map<String, Long> lag = replica == null ? Map.of() : replica.lag();
        Set<String> up =
                new HashSet<>(
                        replica != null && replica.isLeader()
                                ? replica.responsiveFollowers()
                                : topology.live());
        if (replica != null && replica.isRunning()) {
            up.add(local.id());
        } else {
            up.remove(local.id());
        }
        up.removeAll(group.damaged());
        String leader = local.leader(group.name());
        // Without a leader nobody knows how far the log goes.
        Set<String> lagging =
                leader == null
                        ? group.voters()
                        : leader.equals(local.id()) ? Set.of() : group.lagging();
        List<Member> members =
                group.peers().stream()
                        .map(peer ->
                                member(
                                        group,
                                        peer,
                                        up.contains(peer),
                                        lagging.contains(peer),
                                        lag.getOrDefault(peer, -1L)))
                        .toList();
        long inSync =
                members.stream().filter(member -> member.state() == ReplicaState.IN_SYNC).count();
        return new Group(
                group.name().toString(),
                leader == null ? "" : PeerRecord.nodeOf(leader),
                Math.max(group.term(), replica == null ? 0 : replica.term()),
                inSync < topology.replicas(),
                members);
    }

    private static Member member(
            GroupRecord group, String peer, boolean up, boolean lagging, long lag) {
        ReplicaState state;
        if (!group.voters().contains(peer)) {
            state = ReplicaState.REBUILDING;
        } else if (!up) {
            state = ReplicaState.DOWN;
        } else {
            state =
                    lagging || lag > Replica.IN_SYNC_LAG
                            ? ReplicaState.LAGGING
                            : ReplicaState.IN_SYNC;
        }
        return new Member(PeerRecord.nodeOf(peer), state, lag);
    }

    private Node node(PeerRecord peer) {
        List<GroupName> held =
                records.stream()
                        .filter(group -> group.peers().contains(peer.id()))
                        .map(GroupRecord::name)
                        .toList();
        NodeState state;
        if (topology.removed().contains(peer.id())) {
            state =
                    held.stream().allMatch(group -> placement.of(group).contains(peer.id()))
                            ? NodeState.REMOVED
                            : NodeState.DRAINING;
        } else {
            state = topology.live().contains(peer.id()) ? NodeState.UP : NodeState.DOWN;
        }
        return new Node(
                peer.node(),
                peer.address(),
                state,
                held.size(),
                held.stream().filter(group -> peer.id().equals(local.leader(group))).count());
    }
}
