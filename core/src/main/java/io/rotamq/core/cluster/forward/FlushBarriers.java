package io.rotamq.core.cluster.forward;

import io.rotamq.core.cluster.link.Frame;
import io.rotamq.core.cluster.link.Link;
import io.rotamq.core.cluster.link.RequestIds;
import io.rotamq.core.cluster.membership.LocalNode;
import io.rotamq.core.cluster.membership.Membership;
import io.rotamq.core.cluster.membership.Peer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Detects when no message routed by an old registry revision is still on its way to this node.
 * Until then, a session that has migrated stays here and forwards what arrives. A fixed delay would
 * not be safe, because a peer's watch or link can lag without limit. One request to the peers
 * serves all earlier waiters. Owned by a shard.
 */
public final class FlushBarriers {
    private static final long RETRY_MILLIS = 50;

    private final LocalShard shard;
    private final LocalNode node;
    private final Membership membership;
    private final Link link;
    private final RequestIds ids;
    private final Deque<Barrier> barriers = new ArrayDeque<>(0);

    /** The id of the latest request that each peer has answered. */
    private final Map<Peer, Long> answers = new HashMap<>();

    private long nextRetry;

    private record Barrier(Frame.Flush request, Runnable done) {}

    public FlushBarriers(
            LocalShard shard, LocalNode node, Membership membership, Link link, RequestIds ids) {
        this.shard = shard;
        this.node = node;
        this.membership = membership;
        this.link = link;

        this.ids = ids;
    }

    /**
     * Runs an action once all nodes have applied a revision and their earlier messages have reached
     * this shard's sessions.
     */
    public void await(long revision, Runnable done) {
        long wanted =
                barriers.isEmpty()
                        ? revision
                        : Math.max(revision, barriers.getLast().request().revision());
        barriers.add(new Barrier(new Frame.Flush(ids.next(), wanted), done));

        tick(shard.now());
    }

    /** The registry's revisions have restarted, and may never reach the awaited ones. */
    public void forgetRevisions() {
        for (int left = barriers.size(); left > 0; left--) {
            barriers.add(new Barrier(new Frame.Flush(ids.next(), 0), barriers.remove().done()));
        }
    }

    public void answered(Peer peer, long id) {
        if (!barriers.isEmpty()
                && RequestIds.process(id)
                        == RequestIds.process(barriers.element().request().id())) {
            answers.merge(peer, id, Math::max);
            completeReady();
        }
    }

    public void tick(long now) {
        completeReady();
        if (!barriers.isEmpty() && now >= nextRetry) {
            nextRetry = now + RETRY_MILLIS;
            // A peer whose watch always lags may never reach the newest request's revision.
            send(barriers.getFirst().request());
            if (barriers.size() > 1) {
                send(barriers.getLast().request());
            }
        }
    }

    private void send(Frame.Flush request) {
        unansweredPeers(request).forEach(peer -> link.send(peer.name(), request));
    }

    private List<Peer> unansweredPeers(Frame.Flush request) {
        return membership.liveOrLost().stream()
                .filter(peer -> answers.getOrDefault(peer, 0L) < request.id())
                .toList();
    }

    private void completeReady() {
        for (Barrier first = barriers.peek(); first != null; first = barriers.peek()) {
            if (!membership.isComplete()
                    || !membership.hasApplied(first.request().revision())
                    || !unansweredPeers(first.request()).isEmpty()) {
                return;
            }
            node.afterAllShards(shard.index(), barriers.remove().done());
        }
    }
}
