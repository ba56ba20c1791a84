package io.rotamq.core.cluster;

import io.rotamq.core.cluster.link.Channels;
import io.rotamq.core.cluster.link.Link;
import io.rotamq.core.cluster.membership.LocalNode;
import io.rotamq.core.cluster.membership.Membership;
import io.rotamq.core.cluster.membership.Peer;
import io.rotamq.core.cluster.registry.NodeRecord;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;

/**
 * Lets an answer wait until every live node has applied a revision of the registry. Each node
 * reports its revision to a peer as soon as it has applied routes or workers of that peer, and
 * otherwise on a tick. A node that is unreachable, or has let a wait time out, is not waited for
 * until it has caught up.
 *
 * <p>A report passes through all shards of both nodes. So whatever was published by the earlier
 * routes, such as a retained message, has arrived and was handled before the report counts.
 *
 * <p>Any thread may call it; the state is confined to the first shard.
 */
public final class RevisionBarrier {

    private static final long UNKNOWN = 0;

    private final LocalNode node;
    private final Membership membership;
    private final Channels channels;
    private final Progress own = new Progress();
    private final Map<String, Progress> peers = new HashMap<>();
    private final Queue<Waiter> waiters =
            new PriorityQueue<>(
                    Comparator.comparingLong(Waiter::revision).thenComparingLong(Waiter::deadline));

    /** The highest revision that was waited for. */
    private long wanted;

    /** The revision that all live nodes have applied. */
    private volatile long agreed;

    /** The end of a wait, on the first shard. */
    @FunctionalInterface
    public interface Outcome {
        /** Reports whether all live nodes have the revision, or only those that keep up. */
        void reached(boolean everywhere);
    }

    private record Waiter(long revision, long deadline, Outcome outcome) {}

    private static final class Progress {
        long applied;
        boolean lagging;

        /** This node's revision as last reported to that one. */
        long reported;
    }

    RevisionBarrier(LocalNode node, Membership membership, Channels channels) {
        this.node = node;
        this.membership = membership;
        this.channels = channels;
        channels.listen(Channels.REVISIONS, this::received);
    }

    /** Whether all live nodes are known to have applied the revision. */
    public boolean isReached(long revision) {
        return revision <= agreed;
    }

    /** Waits for a revision. Nodes that lack it at the deadline count as lagging. */
    public void await(long revision, long deadline, Outcome outcome) {
        node.execute(
                0,
                () -> {
                    wanted = Math.max(wanted, revision);
                    waiters.add(new Waiter(revision, deadline, outcome));
                    release();
                });
    }

    /** Reports the present revision to the named nodes, which may be waiting for it. */
    void report(Collection<String> nodes) {
        long revision = membership.revision();
        node.afterAllShards(
                0,
                () -> {
                    advance(own, revision);
                    nodes.forEach(this::send);
                });
    }

    /** The stream to a peer is new, and so may be the peer's process. */
    void linkUp(String peer) {
        node.execute(0, () -> progress(peer).reported = UNKNOWN);
        report(List.of(peer));
    }

    /** The registry's revisions have restarted, so the known ones mean nothing any more. */
    void forgetRevisions() {
        node.execute(
                0,
                () -> {
                    wanted = UNKNOWN;
                    agreed = UNKNOWN;
                    own.applied = UNKNOWN;
                    peers.values().forEach(peer -> peer.applied = UNKNOWN);
                    while (!waiters.isEmpty()) {
                        waiters.remove().outcome().reached(false);
                    }
                });
    }

    private void send(String name) {
        if (!name.equals(membership.self()) && isReportDue(membership.peer(name), own.applied)) {
            byte[] body = ByteBuffer.allocate(Long.BYTES).putLong(own.applied).array();
            if (channels.send(name, Channels.REVISIONS, body) == Link.Sent.QUEUED) {
                progress(name).reported = own.applied;
            }
        }
    }

    /** Until a peer is reachable from all shards, its workers get no messages from here. */
    private boolean isReportDue(Peer peer, long revision) {
        return takesPart(peer) && peer.isReachable() && progress(peer.name()).reported != revision;
    }

    private void received(String peer, byte[] body) {
        if (body.length >= Long.BYTES) {
            long revision = ByteBuffer.wrap(body).getLong();
            node.afterAllShards(0, () -> advance(progress(peer), revision));
        }
    }

    private void advance(Progress progress, long revision) {
        progress.applied = revision;
        progress.lagging &= revision < wanted;
        release();
    }

    /** Periodic work, on the first shard. */
    void tick(long now) {
        Waiter first = waiters.peek();
        if (first != null && now >= first.deadline()) {
            own.lagging |= own.applied < first.revision();
            for (Peer peer : membership.live()) {
                Progress progress = progress(peer.name());
                progress.lagging |= progress.applied < first.revision();
            }
        }
        release();
        long revision = membership.revision();
        if (own.applied != revision
                || membership.live().stream().anyMatch(peer -> isReportDue(peer, revision))) {
            report(membership.liveNodes());
        }
    }

    /** This node's own watch counts too, since only that shows which peers there are. */
    private void release() {
        long everywhere = own.applied;
        long keepingUp = own.lagging ? Long.MAX_VALUE : own.applied;
        for (Peer peer : membership.live()) {
            if (takesPart(peer)) {
                Progress progress = progress(peer.name());
                everywhere = Math.min(everywhere, progress.applied);
                if (!progress.lagging
                        && (peer.isReachable() || membership.isExpected(peer.name()))) {
                    keepingUp = Math.min(keepingUp, progress.applied);
                }
            }
        }
        agreed = everywhere;
        while (!waiters.isEmpty() && waiters.element().revision() <= keepingUp) {
            Waiter waiter = waiters.remove();
            waiter.outcome().reached(waiter.revision() <= everywhere);
        }
    }

    /** An adopted node has no publishers. */
    private static boolean takesPart(Peer peer) {
        NodeRecord record = peer.record();
        return record != null && !record.isAdopted();
    }

    private Progress progress(String peer) {
        return peers.computeIfAbsent(peer, _ -> new Progress());
    }
}
