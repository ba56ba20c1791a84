package io.rotamq.core.cluster;

import io.rotamq.core.cluster.link.Link;
import io.rotamq.core.cluster.registry.NodeRecord;
import io.rotamq.core.cluster.registry.Registry;

/**
 * The identity of a cluster node, and its ports to the registry and to its peers.
 *
 * @param node the node's unique name
 * @param incarnation identifies this process of the node; increases with each start
 * @param address where peers reach its link, as {@code host:port}
 * @param software version of the broker, for operators
 * @param adopter the node that runs this one in place of its dead process; otherwise empty
 */
public record ClusterPorts(
        String node,
        long incarnation,
        String address,
        String software,
        Registry registry,
        Link link,
        ClusterSettings settings,
        String adopter) {
    /** The version of the link protocol that this release uses. */
    public static final int PROTOCOL = 2;

    /** For a node that is not adopted. */
    public ClusterPorts(
            String node,
            long incarnation,
            String address,
            String software,
            Registry registry,
            Link link,
            ClusterSettings settings) {
        this(node, incarnation, address, software, registry, link, settings, "");
    }

    /** A copy for a node with a replicated store, using a registry that rejects fenced writes. */
    public ClusterPorts replicated(Registry guarded, String adoptedBy) {
        return new ClusterPorts(
                node,
                incarnation,
                address,
                software,
                guarded,
                link,
                settings.withReplication(),
                adoptedBy);
    }

    NodeRecord record() {
        return new NodeRecord(
                incarnation, address, PROTOCOL, software, adopter, NodeRecord.FEATURE_LEVEL);
    }
}
