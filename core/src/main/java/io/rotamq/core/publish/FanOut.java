package io.rotamq.core.publish;

import io.rotamq.core.cluster.ClusterShard;
import io.rotamq.core.cluster.forward.PendingRemoteAck;
import io.rotamq.core.plaingroup.Backpressure;
import io.rotamq.core.plaingroup.Dispatcher;
import io.rotamq.core.plaingroup.Group;
import io.rotamq.core.plaingroup.MessageStore;
import io.rotamq.core.plaingroup.strategy.Message;
import io.rotamq.core.port.loop.EventLoop;
import io.rotamq.core.publish.route.Routes;
import io.rotamq.core.session.NonSharedSubscriptionIndex;
import io.rotamq.core.store.MessageRef;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Passes a message to the shards, nodes and groups that it matches. Owned by one shard. */
public final class FanOut {
    private final EventLoop loop;
    private final PublishPort shards;
    private final NonSharedSubscriptionIndex plain;
    private final Dispatcher dispatcher;

    /** Null on a standalone node. */
    private final @Nullable ClusterShard cluster;

    public FanOut(
            EventLoop loop,
            PublishPort shards,
            NonSharedSubscriptionIndex plain,
            Dispatcher dispatcher,
            @Nullable ClusterShard cluster) {
        this.loop = loop;
        this.shards = shards;
        this.plain = plain;
        this.dispatcher = dispatcher;
        this.cluster = cluster;
    }

    /**
     * Bit set of the shards that get the message through their mailboxes. This shard is served
     * directly unless it has mail, which may hold earlier messages of the same client.
     */
    long postedShards(Routes.Match match) {
        return loop.hasMail() ? match.shards() : match.shards() & ~(1L << loop.index());
    }

    void toShards(Routes.Match match, Message message, long posted) {
        for (long rest = match.shards(); rest != 0; rest &= rest - 1) {
            if ((posted & Long.lowestOneBit(rest)) == 0) {
                plain.deliver(message);
            } else {
                shards.post(Long.numberOfTrailingZeros(rest), message);
            }
        }
    }

    /** Bit set of the nodes whose copies have to be stored here. */
    long storedCopies(Routes.Match match, Message message) {
        return cluster == null ? 0 : cluster.storedCopies(match.peers(), message);
    }

    boolean isFull(long storedCopies) {
        return cluster != null && cluster.isFull(storedCopies);
    }

    /** Also starts tracking the copies sent to other nodes, until {@link #finish}. */
    void toPeers(Routes.Match match, Message message, boolean fromClient) {
        if (cluster != null) {
            cluster.beginPublish(message);
            cluster.forwardNonShared(match.peers(), message, fromClient);
        }
    }

    /** Returns the brakes of the groups that are behind. */
    List<Backpressure> toGroups(Routes.Match match, Message message, boolean persistent) {
        MessageStore messageStore = persistent ? loop.storage().messageStore() : null;
        List<Backpressure> brakes = null;
        for (Group group : match.groups()) {
            MessageRef ref =
                    messageStore != null && group.isDurable()
                            ? messageStore.storeForGroup(message, group)
                            : null;
            Backpressure backpressure = dispatcher.publish(group, message, ref);
            if (backpressure != null) {
                brakes = brakes == null ? new ArrayList<>(1) : brakes;
                brakes.add(backpressure);
            }
        }
        return brakes == null ? List.of() : brakes;
    }

    /** The answers that other nodes owe for the message; null if none. */
    @Nullable PendingRemoteAck finish() {
        return cluster == null ? null : cluster.endPublish();
    }
}
