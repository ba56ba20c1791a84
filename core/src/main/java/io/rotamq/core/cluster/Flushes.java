package io.rotamq.core.cluster;

import io.rotamq.core.cluster.LocalNode.LocalShard;
import io.rotamq.core.link.Frame;
import io.rotamq.core.link.Ids;
import io.rotamq.core.port.Counter;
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
final class Flushes {
    private static final long REPEAT = 50;

    private final LocalShard home;
    private final Cluster cluster;
    private final Ids ids;
    private final Deque<Wait> waits = new ArrayDeque<>(0);

    /** The id of the latest request that each peer has answered. */
    private final Map<Peer, Long> answers = new HashMap<>();

    private long nextQuestion;

    private record Wait(Frame.Flush question, long deadline, Runnable done) {}

    Flushes(LocalShard home, Cluster cluster) {
        this.home = home;
        this.cluster = cluster;
        this.ids = new Ids(cluster.ports().incarnation(), home.index());
    }

    /**
     * Runs an action once all nodes have applied a revision and their earlier messages have reached
     * this shard's sessions. Without replication it runs at the latest when the peers would have
     * dropped those messages.
     */
    void await(long revision, Runnable done) {
        long wanted =
                waits.isEmpty()
                        ? revision
                        : Math.max(revision, waits.getLast().question().revision());
        waits.add(
                new Wait(
                        new Frame.Flush(ids.next(), wanted),
                        cluster.settings().replicated()
                                ? Long.MAX_VALUE
                                : home.now() + cluster.settings().peerWait(),
                        done));
        tick(home.now());
    }

    /** The registry's revisions have restarted, and may never reach the awaited ones. */
    void forgetRevisions() {
        for (int left = waits.size(); left > 0; left--) {
            Wait wait = waits.remove();
            waits.add(
                    wait.deadline() == Long.MAX_VALUE
                            ? new Wait(new Frame.Flush(ids.next(), 0), wait.deadline(), wait.done())
                            : wait);
        }
    }

    void answered(Peer peer, long id) {
        if (!waits.isEmpty() && Ids.process(id) == Ids.process(waits.element().question().id())) {
            answers.merge(peer, id, Math::max);
            settle();
        }
    }

    void tick(long now) {
        settle();
        if (!waits.isEmpty() && now >= nextQuestion) {
            nextQuestion = now + REPEAT;
            // A peer whose watch always lags may never reach the newest request's revision.
            ask(waits.getFirst().question());
            if (waits.size() > 1) {
                ask(waits.getLast().question());
            }
        }
    }

    private void ask(Frame.Flush question) {
        owing(question).forEach(peer -> cluster.ports().link().send(peer.name(), question));
    }

    private List<Peer> owing(Frame.Flush question) {
        return (cluster.settings().replicated()
                        ? cluster.replicated().liveOrLost()
                        : cluster.live())
                .stream().filter(peer -> answers.getOrDefault(peer, 0L) < question.id()).toList();
    }

    private void settle() {
        for (Wait first = waits.peek(); first != null; first = waits.peek()) {
            if (!cluster.knows(first.question().revision()) || !owing(first.question()).isEmpty()) {
                if (home.now() < first.deadline()) {
                    return;
                }
                home.meter().count(Counter.CLUSTER_MOVES_UNHEARD);
            }
            cluster.afterAll(home.index(), waits.remove().done());
        }
    }
}
