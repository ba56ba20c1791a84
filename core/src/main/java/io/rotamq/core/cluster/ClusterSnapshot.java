package io.rotamq.core.cluster;

import io.rotamq.core.cluster.registry.NodeRecord;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The cluster as one node sees it, for status pages and metrics.
 *
 * @param peers the other registered nodes, sorted by name
 * @param known the number of registry records of other nodes
 * @param announced the number of records that this node writes to the registry
 * @param unheld how many of this node's records the registry has not confirmed
 * @param registryWrites the number of registry writes since this node started
 * @param outdated why the view of the other nodes may be stale; null if it is current
 */
public record ClusterSnapshot(
        String node,
        long incarnation,
        List<PeerSnapshot> peers,
        int known,
        int announced,
        int unheld,
        long registryWrites,
        @Nullable String outdated) {

    /**
     * Another node.
     *
     * @param reachable whether the link to it is up
     * @param silent whether it missed an answer time-out and has sent nothing since
     * @param beyond whether it exceeds the limit on peers, so that its non-shared subscribers get
     *     no messages from this node
     * @param members the number of its workers
     */
    public record PeerSnapshot(
            String node,
            NodeRecord record,
            boolean reachable,
            boolean silent,
            boolean beyond,
            int members) {}
}
