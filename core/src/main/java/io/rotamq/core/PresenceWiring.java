package io.rotamq.core;

import io.rotamq.core.cluster.Cluster;
import io.rotamq.core.presence.LocalRegistry;
import io.rotamq.core.presence.PresenceDirectory;
import io.rotamq.core.presence.PresenceSweeper;
import io.rotamq.core.presence.ShardPresence;
import io.rotamq.core.registry.NodeRecord;
import io.rotamq.core.registry.Registry;
import io.rotamq.core.registry.RendezvousHash;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToIntFunction;

/** Switches a node's presence events on. Internal. */
public final class PresenceWiring {

    /** Stands for the name of a node that is in no cluster. */
    private static final String STANDALONE = "rotamq";

    private PresenceWiring() {}

    /**
     * Before the shards run.
     *
     * @param ports the port of a listener, by its name
     */
    public static PresenceSweeper enable(Node node, ToIntFunction<String> ports) {
        Cluster cluster = node.cluster();
        PresenceDirectory directory;
        if (cluster == null) {
            Registry registry = new LocalRegistry(node.shared().ports().store());
            directory =
                    new PresenceDirectory(
                            registry,
                            new Standalone(node.shared().ports().clock().wallMillis()),
                            ports);
            registry.watch(directory);
        } else {
            directory =
                    new PresenceDirectory(
                            cluster.ports().registry(), new Clustered(cluster), ports);
            cluster.presenceWatcher(directory);
        }
        List<ShardPresence> shards = new ArrayList<>();
        for (int i = 0; i < node.shards(); i++) {
            Shard shard = node.shard(i);
            shards.add(new ShardPresence(shard.loop(), shard.pipeline(), directory));
            shard.lifecycle().presence(shards.getLast());
        }
        return new PresenceSweeper(shards.getFirst());
    }

    private record Standalone(long incarnation) implements PresenceDirectory.Nodes {
        @Override
        public String self() {
            return STANDALONE;
        }

        @Override
        public boolean isAlive(String node, long other) {
            return false;
        }

        @Override
        public boolean isResponsibleFor(String clientId) {
            return true;
        }
    }

    private record Clustered(Cluster cluster) implements PresenceDirectory.Nodes {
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
}
