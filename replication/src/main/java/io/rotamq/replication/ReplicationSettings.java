package io.rotamq.replication;

import io.rotamq.replication.placement.GroupName;
import io.rotamq.replication.raft.RaftEndpoint;
import io.rotamq.storage.StorageSettings;
import java.time.Duration;
import java.util.function.IntFunction;

/**
 * How a node takes part in replication.
 *
 * @param replicas above 1, the node's own store is replicated too
 * @param slots how many to create if the cluster has none
 * @param rebuildDelay how long a node may be down before its replicas move
 * @param advertise gives the {@code host:port} for other nodes from the bound port
 * @param storage of the node's own store; all other files go beside its directory
 * @param bootstrapWait how long a node without data waits for others before it creates a cluster
 * @param superseded whether this node has just deleted its cluster in favour of an older one
 */
public record ReplicationSettings(
        String node,
        int replicas,
        int slots,
        Duration rebuildDelay,
        RaftEndpoint endpoint,
        IntFunction<String> advertise,
        StorageSettings storage,
        Duration bootstrapWait,
        boolean superseded) {

    GroupName ownStore() {
        return new GroupName.NodeStore(node);
    }
}
