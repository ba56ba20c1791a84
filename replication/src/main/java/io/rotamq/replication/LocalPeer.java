package io.rotamq.replication;

import io.rotamq.replication.placement.ClusterRecords;
import io.rotamq.replication.placement.GroupName;
import io.rotamq.replication.placement.GroupRecord;
import io.rotamq.replication.placement.Topology;
import io.rotamq.replication.raft.RaftHost;
import io.rotamq.replication.raft.Replica;
import org.jspecify.annotations.Nullable;

/** This node as a Raft peer: what all parts of replication work on. */
record LocalPeer(
        ReplicationSettings settings, DataDirectory files, ClusterRecords records, RaftHost host) {
    String id() {
        return files.id();
    }

    Topology topology() {
        return records.topology();
    }

    /** The local replica of an established group. */
    @Nullable Replica replica(GroupName name) {
        GroupRecord group = topology().groups().get(name);
        return group == null || !group.isEstablished() || group.isDropped()
                ? null
                : host.replica(group.id());
    }

    /** The same, if this node leads the group. */
    @Nullable Replica ledReplica(GroupName name) {
        Replica replica = replica(name);
        return replica != null && replica.isLeader() ? replica : null;
    }

    /** Whether a writer may open the replica; see {@link ClusterRecords#tryUse}. */
    boolean tryUse(GroupName name, Replica replica) {
        GroupRecord group = topology().groups().get(name);
        return group != null && group.id().equals(replica.id()) && records.tryUse(group);
    }

    boolean isUnused(GroupName name) {
        GroupRecord group = topology().groups().get(name);
        return group != null && group.unused();
    }

    boolean isFormed(GroupName name) {
        GroupRecord group = topology().groups().get(name);
        return group != null && records.placement().isFormed(group);
    }

    /** The id of a group's leader: from Raft on a voter, else from etcd. */
    @Nullable String leader(GroupName name) {
        Topology topology = topology();
        GroupRecord group = topology.groups().get(name);
        if (group == null || !group.isEstablished()) {
            return null;
        }
        Replica replica = host.replica(group.id());
        if (replica != null && group.voters().contains(id())) {
            return replica.leader();
        }
        String leader = group.leader();
        boolean failed =
                group.damaged().contains(leader) || (replica == null && leader.equals(id()));
        return topology.live().contains(leader) && !failed ? leader : null;
    }
}
