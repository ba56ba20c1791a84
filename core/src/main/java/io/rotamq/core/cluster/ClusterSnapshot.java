package io.rotamq.core.cluster;

import io.rotamq.core.registry.NodeRecord;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A node's part in its cluster, as operators see it.
 *
 * @param peers the other nodes that are registered, by name
 * @param known facts that the registry holds of other nodes
 * @param announced facts that this node has the registry hold
 * @param unheld how many of those the registry is not known to hold just now
 * @param registryWrites writes that this node handed to the registry since it began
 * @param outdated why what is known of the others may be old; null if it is not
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
     * @param reachable whether there is a stream to it
     * @param silent whether it did not answer in time, and nothing came from it since
     * @param beyond whether there is no room for its plain subscribers, so that they get nothing
     *     from this node
     * @param members of groups
     */
    public record PeerSnapshot(
            String node,
            NodeRecord record,
            boolean reachable,
            boolean silent,
            boolean beyond,
            int members) {}
}
