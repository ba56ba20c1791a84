package io.rotamq.replication.placement;

/** Why a node's data has no place in the cluster that it finds in etcd. */
public sealed interface ClusterConflict {

    /**
     * That cluster must give way: nodes without data created it in the absence of this node, or
     * this node is recovering it.
     */
    record Supersedes(ClusterIdentity other, boolean recovery) implements ClusterConflict {}

    /** This node's cluster was created that way, and an older one has come back. */
    record Superseded() implements ClusterConflict {}

    /** The operator has asked this node to replace its cluster, which has lost a majority. */
    record RecoveryRequested() implements ClusterConflict {}

    /** The operator has asked that of another node, and this node's replicas may be newer. */
    record RecoveredByAnother() implements ClusterConflict {}

    /**
     * The node has run with another disk since, and no group needs this one any more. Rebuilding it
     * would retire the newer disk, which may be one of the two that hold a write.
     */
    record ReplacedDisk() implements ClusterConflict {}

    /** Only the operator knows which is right. */
    record Unrelated() implements ClusterConflict {}
}
