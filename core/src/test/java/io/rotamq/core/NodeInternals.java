package io.rotamq.core;

import io.rotamq.core.cluster.ClusterShard;
import io.rotamq.core.cluster.ClusterSnapshot;
import io.rotamq.core.cluster.link.Frame;
import io.rotamq.core.cluster.migration.MigrationRouter;
import io.rotamq.core.cluster.migration.SessionSnapshots;
import io.rotamq.core.memory.budget.MemoryBudget;
import io.rotamq.core.plaingroup.Group;
import io.rotamq.core.publish.retained.RetainedStore;
import io.rotamq.core.session.SessionInsight;
import io.rotamq.core.session.lifecycle.SessionDirectory;
import io.rotamq.core.session.lifecycle.SessionLifecycle;
import io.rotamq.core.store.Journal;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import io.rotamq.mqtt.topic.TopicName;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** What a simulation in another package may see of a node. */
public final class NodeInternals {
    private NodeInternals() {}

    /** Messages that are sent to other nodes and not answered. */
    public static int open(Node node) {
        int open = 0;
        for (int i = 0; i < node.shards(); i++) {
            ClusterShard crossing = node.shard(i).clusterShard();
            open += crossing == null ? 0 : crossing.inFlight();
        }
        return open;
    }

    /** A count that waits for a commit, and how much work its store had been given before. */
    public record PendingCount(Runnable count, long position) {}

    /** From now on, holds the counts of drops that wait for the commit of their deletions. */
    public static List<PendingCount> watchPendingCounts(Node node, LongSupplier position) {
        List<PendingCount> pending = new ArrayList<>();
        for (int i = 0; i < node.shards(); i++) {
            Shard shard = node.shard(i);
            shard.meter()
                    .awaitCommitsWith(count -> {
                        PendingCount waiting = new PendingCount(count, position.getAsLong());
                        pending.add(waiting);
                        Runnable committed =
                                () -> {
                                    pending.remove(waiting);
                                    count.run();
                                };
                        shard.storage().afterCommit(Journal.Action.eitherWay(committed));
                    });
        }
        return pending;
    }

    /** Clients that have a session on a node, or whose name is claimed for one. */
    public static List<String> clients(Node node, List<String> all) {
        List<String> there = new ArrayList<>();
        for (String clientId : all) {
            if (node.shared().directory().shardOf(clientId) >= 0) {
                there.add(clientId);
            }
        }
        return there;
    }

    /** Whether a node can reach all others of so many, and knows what there is. */
    public static boolean seesAll(Node node, int nodes) {
        ClusterSnapshot seen = Objects.requireNonNull(node.cluster()).snapshot();
        return seen.outdated() == null
                && seen.peers().size() == nodes - 1
                && seen.peers().stream().allMatch(ClusterSnapshot.PeerSnapshot::reachable);
    }

    /** The last change of a topic's retained message that a node knows; null for none. */
    public static Frame.@Nullable Retained retained(Node node, String topic) {
        return node.shared().retained().latest(topic);
    }

    /** Whether no session is on its way from or to a node. */
    public static boolean isAtRest(Node node) {
        for (int i = 0; i < node.shards(); i++) {
            MigrationRouter moving = node.migration();
            if (moving != null && !moving.shard(i).isIdle()) {
                return false;
            }
        }
        return true;
    }

    /** Whether a session that moved to a node still waits for the end of its forwarding. */
    public static boolean awaitsForwarding(Node node) {
        return IntStream.range(0, node.shards())
                .mapToObj(i -> node.shard(i).lifecycle().all())
                .flatMap(List::stream)
                .anyMatch(entry -> SessionInsight.awaitsForwarding(entry.session()));
    }

    /** To how many other nodes a message goes for plain subscribers. */
    public static int peers(Node node, String topic) {
        return Long.bitCount(node.shared().routes().match(TopicName.of(topic)).peers());
    }

    /** The group as a node knows it; null if it knows no worker. */
    public static @Nullable Group group(Node node, String name) {
        SubscriptionFilter filter = Objects.requireNonNull(SubscriptionFilter.parse(name));
        return node.group(Objects.requireNonNull(filter.shareName()), filter.filter());
    }

    public static SessionLifecycle lifecycle(Shard shard) {
        return shard.lifecycle();
    }

    public static SessionSnapshots snapshots(Shard shard) {
        return shard.snapshots();
    }

    public static boolean hasMail(Shard shard) {
        return shard.hasMail();
    }

    public static SessionDirectory directory(Node node) {
        return node.shared().directory();
    }

    public static RetainedStore retainedStore(Node node) {
        return node.shared().retained();
    }

    public static MemoryBudget memory(Node node) {
        return node.shared().memory();
    }
}
