package io.rotamq.core.cluster;

import io.rotamq.core.cluster.LocalNode.LocalShard;
import io.rotamq.core.cluster.RemoteSession.Effect;
import io.rotamq.core.durable.Journal;
import io.rotamq.core.durable.Keep;
import io.rotamq.core.index.TopicCache;
import io.rotamq.core.link.Frame;
import io.rotamq.core.link.Ids;
import io.rotamq.core.port.Counter;
import io.rotamq.core.port.EventType;
import io.rotamq.core.session.Session;
import io.rotamq.core.share.Hold;
import io.rotamq.core.share.Member;
import io.rotamq.core.strategy.Grant;
import io.rotamq.core.strategy.Message;
import org.jspecify.annotations.Nullable;

/**
 * One shard's entry point to the cluster. Composes the shard's forwarders, receivers and key queue
 * ownership, and passes link events to them. Owned by the shard.
 */
public final class Crossing {
    private static final long REFRESH = 250;
    private static final EventType NODE_LEFT = EventType.info("node_left");
    private static final EventType NODE_LOST = EventType.warning("node_lost");

    private final LocalShard home;
    private final Cluster cluster;
    private final Passages passages;
    private final RemoteDeliveries deliveries;
    private final ToNodes toNodes;
    private final CreditUpdates credits;
    private final Arrivals arrivals;
    private final Lanes lanes;
    private final Evacuation evacuation;
    private final Flushes flushes;
    private final TopicCache<Long> persistentPeers = new TopicCache<>();
    private long nextRefresh;
    private boolean wasHandedOver;

    public Crossing(LocalShard home, Cluster cluster) {
        this.home = home;
        this.cluster = cluster;
        ClusterPorts ports = cluster.ports();
        ClusterSettings settings = ports.settings();
        Ids ids = new Ids(ports.incarnation(), home.index());
        this.passages = new Passages(home.meter(), settings.ackWait());
        this.deliveries =
                new RemoteDeliveries(
                        home,
                        ports.link(),
                        ids,
                        passages,
                        settings,
                        cluster.replicated().inDoubt());
        this.toNodes = new ToNodes(home, ports.link(), ids, passages, settings);
        this.credits = new CreditUpdates(home, ports.link());
        this.arrivals = new Arrivals(home, ports.link(), credits);
        this.lanes = new Lanes(home, cluster, deliveries, arrivals);
        this.evacuation = new Evacuation(home, cluster, deliveries);
        this.flushes = new Flushes(home, cluster);
    }

    /** Starts tracking the copies of a publish that are sent to other nodes. */
    public void begin(Message message) {
        passages.begin(message);
    }

    /** Ends the tracking; returns the answers that the PUBACK waits for, or null if none. */
    public @Nullable Passage end() {
        return passages.end();
    }

    /** Sends a message once to each node in the bit set, for its plain subscribers. */
    public void plain(long peers, Message message) {
        long stored = message.stored() == null ? 0 : storedCopies(peers, message);
        for (long rest = peers; rest != 0; rest &= rest - 1) {
            Peer peer = cluster.peer(Long.numberOfTrailingZeros(rest));
            if (peer != null) {
                toNodes.send(
                        peer, message, peer.replicated && (stored & Long.lowestOneBit(rest)) != 0);
            }
        }
    }

    /** The subset of the nodes whose copies are stored here until those nodes confirm them. */
    public long storedCopies(long peers, Message message) {
        return peers == 0 || message.qos() == 0 || !cluster.settings().replicated()
                ? 0
                : peers & cluster.persistentRoutes.match(message.topic(), persistentPeers);
    }

    /** Whether the queue of stored copies for one of these nodes is full. */
    public boolean isFull(long peers) {
        for (long rest = peers; rest != 0; rest &= rest - 1) {
            Peer peer = cluster.peer(Long.numberOfTrailingZeros(rest));
            if (peer != null && toNodes.isFull(peer)) {
                return true;
            }
        }
        return false;
    }

    /** Resumes the QoS 2 copies that were waiting for a message's commit. */
    public void confirmed() {
        toNodes.confirmed();
        deliveries.confirmed();
    }

    /**
     * See {@link ReplicatedNodes#retire}. A handover counts as complete only on two consecutive
     * polls, because at the first a message may still be in a mailbox, and messages from peers may
     * still be accepted.
     */
    public boolean retire(boolean handedOver) {
        boolean confirmed = handedOver && wasHandedOver;
        wasHandedOver = handedOver;
        return cluster.replicated().retire(home.index(), confirmed);
    }

    void restoreForward(Peer peer, Message message, Keep keep) {
        toNodes.restore(peer, message, keep);
    }

    boolean isDoneWith(Peer peer) {
        return !toNodes.hasStored(peer)
                && !deliveries.awaits(peer)
                && !cluster.retained().awaits(peer.name());
    }

    void afterCommit(Journal.Action action) {
        home.afterCommit(-1, action);
    }

    /** Sends a message to a group member on another node. */
    public void deliver(
            Member member,
            Grant grant,
            Message message,
            long epoch,
            @Nullable Hold hold,
            @Nullable Keep keep) {
        deliveries.send(member, grant, message, epoch, hold, keep);
    }

    /** Releases an unused credit that was claimed for a member on another node. */
    public void unclaim(Member member, long epoch) {
        RemoteSession session = (RemoteSession) member.recipient();
        Effect effect = session.returned(epoch);
        if (effect == Effect.RETURNED) {
            home.returned(member.group());
        } else if (effect == Effect.ROOM && member.group().pending() > 0) {
            home.wantsWork(member);
        }
    }

    /** Reports to peers that the window of a local session has reopened. */
    public void hasRoom(Session session) {
        credits.hasRoom(session);
    }

    /** Runs an action once every message that any node routed before that revision has arrived. */
    public void flush(long revision, Runnable done) {
        flushes.await(revision, done);
    }

    void registryWiped() {
        flushes.forgetRevisions();
    }

    void flushed(Peer peer, long id) {
        flushes.answered(peer, id);
    }

    void whenFlushed(Peer peer, Runnable action) {
        toNodes.whenFlushed(peer, action);
    }

    public Lanes lanes() {
        return lanes;
    }

    /**
     * One step of a graceful shutdown: moves key queues and backlogs to other nodes.
     *
     * @return whether everything has moved and every forwarded message is answered
     */
    public boolean leave() {
        cluster.leave();
        return evacuation.proceed() && open() == 0 && lanes.isAtRest();
    }

    /** The number of unanswered messages sent to other nodes. */
    public int open() {
        return deliveries.open() + toNodes.open();
    }

    public void tick(long now) {
        deliveries.tick(now);
        toNodes.tick(now, cluster.hasHeard());
        passages.tick(now);
        arrivals.retryUnstorable();
        lanes.tick(now);
        flushes.tick(now);
        if (isFirst()) {
            cluster.retained().tick();
        }
        if (now >= nextRefresh) {
            nextRefresh = now + REFRESH;
            credits.refresh();
            if (isFirst()) {
                cluster.tick(now);
                cluster.replicated().tick(now, home.archive());
            }
        }
    }

    private boolean isFirst() {
        return home.index() == 0;
    }

    void directed(Peer peer, Frame.Directed frame) {
        arrivals.directed(peer, frame);
    }

    void plain(Peer peer, Frame.Plain frame) {
        arrivals.plain(peer, frame);
    }

    void retained(Peer peer, Frame.Retained frame) {
        cluster.retained().arrived(peer.name(), frame, arrivals.retained(frame));
    }

    void answered(Peer peer, Frame.Answer answer, long order) {
        if (!deliveries.answered(peer, answer, order)) {
            toNodes.answered(peer, answer);
        }
    }

    void countRepeat() {
        home.meter().count(Counter.CLUSTER_REPEATED);
    }

    void up(Peer peer, long incarnation) {
        peer.answerOwed(cluster.ports().link());
        deliveries.up(peer, incarnation);
        toNodes.up(peer, incarnation);
        credits.up(peer);
        if (isFirst()) {
            cluster.retained().up(peer.name());
        }
    }

    void down(Peer peer) {
        deliveries.down(peer);
        toNodes.down(peer);
        if (isFirst()) {
            cluster.retained().down(peer.name());
        }
    }

    void dead(Peer peer) {
        deliveries.dead(peer);
        toNodes.dead(peer);
        credits.dead(peer);
        lanes.dead(peer);
        if (isFirst()) {
            cluster.retained().dead(peer.name());
            home.meter().event(peer.hasLeft() ? NODE_LEFT : NODE_LOST, peer, null);
        }
    }
}
