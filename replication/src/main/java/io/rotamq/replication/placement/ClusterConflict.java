package io.rotamq.replication.placement;

import io.rotamq.mqtt.Internal;

/** How a node's data relates to the other cluster that it finds in etcd. */
@Internal
public sealed interface ClusterConflict {

    /** Nodes without data created it in the absence of this node, so it must give way. */
    record Supersedes(ClusterIdentity other) implements ClusterConflict {}

    /** This node's cluster was created that way, and an older one has come back. */
    record Superseded() implements ClusterConflict {}

    /** The operator has asked this node to replace its cluster, which has lost a majority. */
    record RecoveryRequested() implements ClusterConflict {}

    /** Only the operator knows which is right. */
    record Unrelated() implements ClusterConflict {}
}
