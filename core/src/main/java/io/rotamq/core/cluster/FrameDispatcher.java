package io.rotamq.core.cluster;

import io.rotamq.core.cluster.link.DuplicateFilter;
import io.rotamq.core.cluster.link.ForwardedMessage;
import io.rotamq.core.cluster.link.Frame;
import io.rotamq.core.cluster.link.Frame.Verdict;
import io.rotamq.core.cluster.link.Link;
import io.rotamq.core.cluster.link.RequestIds;
import io.rotamq.core.cluster.membership.LocalNode;
import io.rotamq.core.cluster.membership.MembershipIndex;
import io.rotamq.core.cluster.membership.Peer;
import io.rotamq.core.cluster.membership.RemoteRoutes;
import io.rotamq.core.cluster.ownership.KeyQueueOwnership;
import io.rotamq.core.plaingroup.Group;
import io.rotamq.core.publish.retained.RetainedReplication;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Receives frames from peers, filters out duplicates and posts each frame to the shard that handles
 * it. Called on one link thread at a time for each peer.
 */
final class FrameDispatcher implements Link.Listener {
    /** Size limit of each peer's cache of groups by name. */
    private static final int GROUP_CACHE_SIZE = 4_096;

    private final Cluster cluster;
    private final LocalNode node;
    private final MembershipIndex index;
    private final RemoteRoutes remoteRoutes;
    private final RetainedReplication retained;
    private final Cluster.@Nullable SessionListener sessionListener;

    FrameDispatcher(
            Cluster cluster,
            LocalNode node,
            MembershipIndex index,
            RemoteRoutes remoteRoutes,
            Cluster.@Nullable SessionListener sessionListener) {
        this.cluster = cluster;
        this.node = node;
        this.index = index;
        this.remoteRoutes = remoteRoutes;
        this.retained = cluster.retained();
        this.sessionListener = sessionListener;
    }

    @Override
    public void received(String from, Frame frame) {
        Peer peer = cluster.membership().peer(from);
        peer.markResponsive();
        switch (frame) {
            case Frame.Directed directed -> dispatch(peer, directed);
            case Frame.NonShared copy -> dispatch(peer, copy);
            case Frame.Answer answer -> answered(peer, answer);
            case Frame.CreditUpdate update ->
                    remoteRoutes.updateCredit(peer, update.workers(), peer.nextSequence());
            case Frame.KeyQueueMessage keyed -> dispatch(peer, keyed);
            case Frame.KeyReleased release ->
                    onGroupShard(
                            peer,
                            release.group(),
                            (keyQueues, group) -> keyQueues.unlocked(group, release.message()));
            case Frame.KeyLockReport report ->
                    onGroupShard(
                            peer,
                            report.group(),
                            (keyQueues, group) -> keyQueues.locksReported(peer, group, report));
            case Frame.KeyLockQuery query -> queried(peer, query);
            case Frame.Opaque opaque -> cluster.channels().received(from, opaque);
            case Frame.Flush flush -> flush(peer, flush);
            case Frame.Flushed(long id) -> flushed(peer, id);
            case Frame.Leaving leaving -> {
                peer.markLeaving(leaving.incarnation());
                cluster.reassignKeyQueues(false);
            }
            case Frame.Retained change -> dispatch(peer, change);
            case Frame.RetainedDigest digest ->
                    node.execute(0, () -> retained.digest(peer.name(), digest));
            case Frame.RetainedWanted wanted ->
                    node.execute(0, () -> retained.wanted(peer.name(), wanted));
            case Frame.SessionRequest _,
                    Frame.RepeatedRequest _,
                    Frame.Unclaimed _,
                    Frame.Session _,
                    Frame.Handover _,
                    Frame.Moved _ -> {
                if (sessionListener != null) {
                    sessionListener.received(from, frame);
                }
            }
        }
    }

    /** Ignores a request for a revision that is not applied yet; the peer repeats it. */
    private void flush(Peer peer, Frame.Flush request) {
        if (!cluster.membership().hasApplied(request.revision())) {
            return;
        }
        AtomicInteger left = new AtomicInteger(node.shards());
        Runnable countDown =
                () -> {
                    if (left.decrementAndGet() == 0) {
                        cluster.ports().link().send(peer.name(), new Frame.Flushed(request.id()));
                    }
                };
        cluster.onEveryShard(target -> target.whenFlushed(peer, countDown));
    }

    private void flushed(Peer peer, long id) {
        int shard = RequestIds.shard(id);
        if (shard < node.shards()) {
            node.execute(shard, () -> cluster.shard(shard).flushed(peer, id));
        }
    }

    private @Nullable Group group(Peer peer, String name) {
        Group cached = peer.groupCache().get(name);
        if (cached != null && !cached.hasEnded()) {
            return cached;
        }
        SubscriptionFilter filter = SubscriptionFilter.parse(name);
        String shareName = filter == null ? null : filter.shareName();
        Group found =
                filter == null || shareName == null
                        ? null
                        : node.routes().group(shareName, filter.filter());
        if (found == null) {
            peer.groupCache().remove(name);
        } else {
            if (peer.groupCache().size() >= GROUP_CACHE_SIZE) {
                peer.groupCache().clear();
            }
            peer.groupCache().put(name, found);
        }
        return found;
    }

    private void onGroupShard(Peer peer, String name, BiConsumer<KeyQueueOwnership, Group> action) {
        Group group = group(peer, name);
        if (group != null) {
            ClusterShard target = cluster.shard(group.owner());
            node.execute(group.owner(), () -> action.accept(target.keyQueues(), group));
        }
    }

    private void queried(Peer peer, Frame.KeyLockQuery frame) {
        Group group = group(peer, frame.group());
        int shard = group == null ? 0 : group.owner();
        ClusterShard target = cluster.shard(shard);
        node.execute(shard, () -> target.keyQueues().queried(peer, group, frame));
    }

    private void dispatch(Peer peer, Frame.KeyQueueMessage frame) {
        if (!isNew(peer, frame.id())) {
            return;
        }
        if (group(peer, frame.group()) == null) {
            peer.duplicates().answered(frame.id(), Verdict.NOT_OWNER);
            answer(peer, frame.id(), Verdict.NOT_OWNER);
        } else {
            onGroupShard(
                    peer,
                    frame.group(),
                    (keyQueues, group) -> keyQueues.receive(peer, group, frame));
        }
    }

    private void dispatch(Peer peer, Frame.Directed frame) {
        int shard = node.shardOf(frame.worker());
        if (!isNew(peer, frame.id(), frame.message())) {
            return;
        }
        if (shard < 0) {
            peer.duplicates().answered(frame.id(), Verdict.GONE);
            answer(peer, frame.id(), Verdict.GONE);
            return;
        }
        ClusterShard target = cluster.shard(shard);
        node.execute(shard, () -> target.receiveDirected(peer, frame));
    }

    /** Selects the shard by publisher, which keeps each publisher's messages in order. */
    private void dispatch(Peer peer, Frame.NonShared frame) {
        if (isNew(peer, frame.id(), frame.message())) {
            int shard = shard(frame.message());
            ClusterShard target = cluster.shard(shard);
            node.execute(shard, () -> target.receiveNonShared(peer, frame));
            peer.received().record(frame.message().identity());
        }
    }

    /**
     * Uses the same shard as the non-shared message that follows it, so that it is applied first.
     */
    private void dispatch(Peer peer, Frame.Retained frame) {
        int shard = shard(frame.message());
        ClusterShard target = cluster.shard(shard);
        node.execute(shard, () -> target.receiveRetained(peer, frame));
    }

    private int shard(ForwardedMessage message) {
        return Math.floorMod(message.publisher().hashCode(), node.shards());
    }

    /** False for a duplicate, which gets the same answer as the original. */
    private boolean isNew(Peer peer, long id, ForwardedMessage message) {
        return message.publish().qos() == 0 || isNew(peer, id);
    }

    private boolean isNew(Peer peer, long id) {
        return switch (peer.duplicates().register(id)) {
            case DuplicateFilter.New() -> true;
            case DuplicateFilter.InProgress() -> {
                countDuplicate(id);
                yield false;
            }
            case DuplicateFilter.Answered(Verdict verdict) -> {
                countDuplicate(id);
                answer(peer, id, verdict);
                yield false;
            }
        };
    }

    private void countDuplicate(long id) {
        int shard = Math.floorMod(id, node.shards());
        ClusterShard target = cluster.shard(shard);
        node.execute(shard, target::countDuplicate);
    }

    private void answer(Peer peer, long id, Verdict verdict) {
        peer.answer(cluster.ports().link(), new Frame.Answer(id, verdict, 0));
    }

    private void answered(Peer peer, Frame.Answer answer) {
        int shard = RequestIds.shard(answer.id());
        long sequence = peer.nextSequence();
        if (shard < node.shards()) {
            ClusterShard target = cluster.shard(shard);
            node.execute(shard, () -> target.answered(peer, answer, sequence));
        }
    }

    /** Every shard resends its unanswered messages before the peer gets any new ones. */
    @Override
    public void up(String to, long incarnation) {
        Peer peer = cluster.membership().peer(to);
        long stream = index.streamStarted(peer, incarnation);
        AtomicInteger left = new AtomicInteger(node.shards());
        cluster.onEveryShard(target -> {
            target.linkUp(peer, incarnation, stream);
            if (left.decrementAndGet() == 0) {
                index.streamReady(peer, stream);
                cluster.barrier().linkUp(to);
            }
        });
        cluster.channels().up(to, incarnation);
    }

    @Override
    public void down(String to, String reason) {
        Peer peer = cluster.membership().peer(to);
        index.streamClosed(peer);
        cluster.onEveryShard(target -> target.linkDown(peer));
        cluster.channels().down(to);
    }
}
