package io.rotamq.core.session.presence;

import io.rotamq.core.cluster.Cluster;
import io.rotamq.core.cluster.registry.NodeRecord;
import io.rotamq.core.cluster.registry.RendezvousHash;
import java.util.ArrayList;
import java.util.List;

/** The cluster's nodes as holders of presence records. Any thread. */
record ClusterNodes(Cluster cluster) implements PresenceDirectory.Nodes {
    @Override
    public String self() {
        return cluster.ports().node();
    }

    @Override
    public long incarnation() {
        return cluster.ports().incarnation();
    }

    @Override
    public boolean isAlive(String node, long other) {
        NodeRecord process = cluster.replicated().process(node);
        return cluster.isOutdated() || (process != null && process.incarnation() == other);
    }

    @Override
    public boolean isResponsibleFor(String clientId) {
        List<String> live = new ArrayList<>(cluster.membership().liveNodes());
        live.removeAll(cluster.replicated().adopters().keySet());
        live.add(self());
        return RendezvousHash.owner(clientId, live).equals(self());
    }
}
