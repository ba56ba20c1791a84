package io.rotamq.replication;

import java.util.List;
import java.util.function.Predicate;

/**
 * Replication as one node sees it.
 *
 * @param replicas how many each group should have
 * @param settled whether all groups are fully replicated, and placed and led as planned
 * @param setAside the groups of which this node keeps a damaged replica, until an operator deletes
 *     it
 */
public record ReplicationStatus(
        int replicas,
        String address,
        boolean settled,
        List<Node> nodes,
        List<Group> groups,
        List<String> setAside) {

    /** A removed node is draining until it holds no replica but that of its own store. */
    public enum NodeState {
        UP,
        DOWN,
        DRAINING,
        REMOVED
    }

    /** A rebuilding replica has no vote yet. */
    public enum ReplicaState {
        IN_SYNC,
        LAGGING,
        REBUILDING,
        DOWN
    }

    /** A node, with the numbers of groups that it holds and leads. */
    public record Node(String node, String address, NodeState state, long replicas, long leaders) {}

    /** A Raft group; {@code leader} is empty if it has none. */
    public record Group(
            String name,
            String leader,
            long term,
            boolean underReplicated,
            List<Member> replicas) {}

    /** A replica; {@code lag} is in log entries, -1 if unknown here. */
    public record Member(String node, ReplicaState state, long lag) {}

    public List<String> underReplicated() {
        return groups.stream().filter(Group::underReplicated).map(Group::name).toList();
    }

    /** The groups whose replica on a node is not in sync. */
    public List<String> behindOn(String node) {
        Predicate<Member> behind =
                member -> member.node().equals(node) && member.state() != ReplicaState.IN_SYNC;
        return groups.stream()
                .filter(group -> group.replicas().stream().anyMatch(behind))
                .map(Group::name)
                .toList();
    }

    public List<String> leaderless() {
        return groups.stream().filter(group -> group.leader().isEmpty()).map(Group::name).toList();
    }
}
