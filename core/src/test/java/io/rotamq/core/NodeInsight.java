package io.rotamq.core;

import io.rotamq.core.cluster.ClusterSnapshot;
import io.rotamq.core.cluster.Crossing;
import io.rotamq.core.link.Frame;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** What a simulation in another package may see of a node. */
public final class NodeInsight {
    private NodeInsight() {}

    /** Messages that are sent to other nodes and not answered. */
    public static int open(Node node) {
        int open = 0;
        for (int i = 0; i < node.shards(); i++) {
            Crossing crossing = node.shard(i).crossing();
            open += crossing == null ? 0 : crossing.open();
        }
        return open;
    }

    /** Clients that have a session on a node, or whose name is claimed for one. */
    public static List<String> clients(Node node, List<String> all) {
        List<String> there = new ArrayList<>();
        for (String clientId : all) {
            if (node.home(clientId) != null) {
                there.add(clientId);
            }
        }
        return there;
    }

    /** Whether a node can reach all others that it knows of, and knows what there is. */
    public static boolean seesAll(Node node) {
        ClusterSnapshot seen = Objects.requireNonNull(node.cluster()).snapshot();
        return seen.outdated() == null
                && seen.peers().stream().allMatch(ClusterSnapshot.PeerSnapshot::reachable);
    }

    /** The last change of a topic's retained message that a node knows; null for none. */
    public static Frame.@Nullable Retained retained(Node node, String topic) {
        return node.retainedStore().latest(topic);
    }

    /** Whether no session is on its way from or to a node. */
    public static boolean isAtRest(Node node) {
        for (int i = 0; i < node.shards(); i++) {
            Relocations moving = node.shard(i).relocations();
            if (moving != null && !moving.isAtRest()) {
                return false;
            }
        }
        return true;
    }
}
