package io.rotamq.core.cluster;

import io.rotamq.core.cluster.forward.CreditUpdates;
import io.rotamq.core.cluster.forward.FlushBarriers;
import io.rotamq.core.cluster.forward.ForwardReceiver;
import io.rotamq.core.cluster.forward.ForwardSettings;
import io.rotamq.core.cluster.forward.LocalShard;
import io.rotamq.core.cluster.forward.NonSharedForwarder;
import io.rotamq.core.cluster.forward.PendingRemoteAck;
import io.rotamq.core.cluster.forward.PendingRemoteAcks;
import io.rotamq.core.cluster.forward.RemoteDeliveries;
import io.rotamq.core.cluster.link.Frame;
import io.rotamq.core.cluster.link.RequestIds;
import io.rotamq.core.cluster.membership.LocalNode;
import io.rotamq.core.cluster.membership.Membership;
import io.rotamq.core.cluster.membership.Peer;
import io.rotamq.core.cluster.membership.RemoteSession;
import io.rotamq.core.cluster.membership.RemoteSession.Effect;
import io.rotamq.core.cluster.ownership.BacklogHandover;
import io.rotamq.core.cluster.ownership.KeyQueueOwnership;
import io.rotamq.core.plaingroup.KeyLock;
import io.rotamq.core.plaingroup.Worker;
import io.rotamq.core.plaingroup.strategy.Grant;
import io.rotamq.core.plaingroup.strategy.Message;
import io.rotamq.core.port.Counter;
import io.rotamq.core.port.EventType;
import io.rotamq.core.publish.index.TopicCache;
import io.rotamq.core.session.Session;
import io.rotamq.core.store.Journal;
import io.rotamq.core.store.MessageRef;
import io.rotamq.mqtt.Publish;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * One shard's entry point to the cluster. Composes the shard's forwarders, receivers and key queue
 * ownership, and passes link events to them. Owned by the shard.
 */
public final class ClusterShard {
    private static final long REFRESH_MILLIS = 250;
    private static final EventType NODE_LEFT = EventType.info("node_left");
    private static final EventType NODE_LOST = EventType.warning("node_lost");

    private final LocalShard shard;
    private final Cluster cluster;
    private final PendingRemoteAcks remoteAcks;
    private final RemoteDeliveries deliveries;
    private final NonSharedForwarder nonSharedForwarder;
    private final CreditUpdates credits;
    private final ForwardReceiver receiver;
    private final KeyQueueOwnership keyQueues;
    private final BacklogHandover backlogHandover;
    private final FlushBarriers flushBarriers;
    private final TopicCache<Long> persistentPeers = new TopicCache<>();
    private long nextRefresh;
    private boolean wasHandedOver;

    ClusterShard(LocalShard shard, LocalNode node, Cluster cluster) {
        this.shard = shard;
        this.cluster = cluster;
        ClusterPorts ports = cluster.ports();
        ForwardSettings settings = ports.settings().forwarding();
        Membership membership = cluster.membership();
        RequestIds ids = new RequestIds(ports.incarnation(), shard.index());
        this.remoteAcks = new PendingRemoteAcks(shard.meter(), ports.settings().ackWait());
        this.deliveries =
                new RemoteDeliveries(
                        shard,
                        ports.link(),
                        ids,
                        remoteAcks,
                        settings,
                        cluster.replicated().inDoubt());
        this.nonSharedForwarder =
                new NonSharedForwarder(shard, ports.link(), ids, remoteAcks, settings);
        this.credits = new CreditUpdates(shard, ports.link());
        this.receiver =
                new ForwardReceiver(shard, ports.link(), credits, cluster.replicated().receipts());
        this.keyQueues =
                new KeyQueueOwnership(
                        shard,
                        node,
                        membership,
                        ports.link(),
                        cluster.replicated().recovered(),
                        deliveries,
                        receiver);
        this.backlogHandover = new BacklogHandover(shard, membership, deliveries);
        RequestIds flushIds = new RequestIds(ports.incarnation(), shard.index());
        this.flushBarriers = new FlushBarriers(shard, node, membership, ports.link(), flushIds);
    }

    /** Starts tracking the copies of a publish that are sent to other nodes. */
    public void beginPublish(Message message) {
        remoteAcks.begin(message);
    }

    /** Ends the tracking; returns the answers that the PUBACK waits for, or null if none. */
    public @Nullable PendingRemoteAck endPublish() {
        return remoteAcks.end();
    }

    /** Sends a message once to each node in the bit set, for its non-shared subscribers. */
    public void forwardNonShared(long peers, Message message, boolean fromClient) {
        long stored = message.stored() == null ? 0 : storedCopies(peers, message);
        for (long rest = peers; rest != 0; rest &= rest - 1) {
            Peer peer = cluster.peers().slot(Long.numberOfTrailingZeros(rest));
            if (peer != null) {
                nonSharedForwarder.send(
                        peer,
                        message,
                        peer.hasStore() && (stored & Long.lowestOneBit(rest)) != 0,
                        fromClient);
            }
        }
    }

    /** See {@link NonSharedForwarder#isForwarding}. */
    public BooleanSupplier isForwarding(Publish latest) {
        return nonSharedForwarder.isForwarding(latest);
    }

    /** The subset of the nodes whose copies are stored here until those nodes confirm them. */
    public long storedCopies(long peers, Message message) {
        return peers == 0 || message.qos() == 0
                ? 0
                : peers & cluster.persistentRoutes().match(message.topic(), persistentPeers);
    }

    /** Whether the queue of stored copies for one of these nodes is full. */
    public boolean isFull(long peers) {
        for (long rest = peers; rest != 0; rest &= rest - 1) {
            Peer peer = cluster.peers().slot(Long.numberOfTrailingZeros(rest));
            if (peer != null && nonSharedForwarder.isFull(peer)) {
                return true;
            }
        }
        return false;
    }

    /** Resumes the QoS 2 copies that were waiting for a message's commit. */
    public void confirmed() {
        nonSharedForwarder.confirmed();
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
        return cluster.replicated().retire(shard.index(), confirmed);
    }

    void restoreForward(Peer peer, Message message, MessageRef ref) {
        nonSharedForwarder.restore(peer, message, ref);
    }

    boolean isDoneWith(Peer peer) {
        return !nonSharedForwarder.hasStored(peer)
                && !deliveries.awaits(peer)
                && !cluster.retained().awaits(peer.name());
    }

    void afterCommit(Journal.Action action) {
        shard.afterCommit(-1, action);
    }

    /** Sends a message to a worker on another node. */
    public void deliver(
            Worker worker,
            Grant grant,
            Message message,
            long epoch,
            @Nullable KeyLock lock,
            @Nullable MessageRef ref) {
        deliveries.send(worker, grant, message, epoch, lock, ref);
    }

    /** Releases an unused credit that was claimed for a worker on another node. */
    public void unclaim(Worker worker, long epoch) {
        RemoteSession session = (RemoteSession) worker.recipient();
        Effect effect = session.returned(epoch);
        if (effect == Effect.DRAINED) {
            shard.resumeDispatch(worker.group());
        } else if (effect == Effect.CREDIT && worker.group().pending() > 0) {
            shard.requestDispatch(worker);
        }
    }

    /** Reports to peers that the window of a local session has reopened. */
    public void windowReopened(Session session) {
        credits.windowReopened(session);
    }

    /** Runs an action once every message that any node routed before that revision has arrived. */
    public void flush(long revision, Runnable done) {
        flushBarriers.await(revision, done);
    }

    void registryWiped() {
        flushBarriers.forgetRevisions();
    }

    void flushed(Peer peer, long id) {
        flushBarriers.answered(peer, id);
    }

    void whenFlushed(Peer peer, Runnable action) {
        nonSharedForwarder.whenFlushed(peer, action);
    }

    public KeyQueueOwnership keyQueues() {
        return keyQueues;
    }

    /**
     * One step of a graceful shutdown: moves key queues and backlogs to other nodes.
     *
     * @return whether everything has moved and every forwarded message is answered
     */
    public boolean leave() {
        cluster.leave();
        return backlogHandover.proceed() && inFlight() == 0 && keyQueues.isIdle();
    }

    /** The number of unanswered messages sent to other nodes. */
    public int inFlight() {
        return deliveries.inFlight() + nonSharedForwarder.inFlight();
    }

    public void tick(long now) {
        deliveries.tick(now);
        nonSharedForwarder.tick(now, cluster.isViewComplete());
        remoteAcks.tick(now);
        receiver.retryUnstorable();
        keyQueues.tick(now);
        flushBarriers.tick(now);
        if (isFirst()) {
            cluster.retained().tick();
        }
        if (now >= nextRefresh) {
            nextRefresh = now + REFRESH_MILLIS;
            credits.refresh();
            if (isFirst()) {
                cluster.tick(now);
                cluster.replicated().tick(now, shard.store().journal());
            }
        }
    }

    private boolean isFirst() {
        return shard.index() == 0;
    }

    void receiveDirected(Peer peer, Frame.Directed frame) {
        receiver.receiveDirected(peer, frame);
    }

    void receiveNonShared(Peer peer, Frame.NonShared frame) {
        receiver.receiveNonShared(peer, frame);
    }

    void receiveRetained(Peer peer, Frame.Retained frame) {
        cluster.retained().arrived(peer.name(), frame, receiver.receiveRetained(frame));
    }

    void answered(Peer peer, Frame.Answer answer, long sequence) {
        if (!deliveries.answered(peer, answer, sequence)) {
            nonSharedForwarder.answered(peer, answer);
        }
    }

    void countDuplicate() {
        shard.meter().count(Counter.CLUSTER_REPEATED);
    }

    void linkUp(Peer peer, long incarnation, long stream) {
        peer.retryAnswers(cluster.ports().link());
        deliveries.linkUp(peer, incarnation, stream);
        nonSharedForwarder.linkUp(peer, incarnation, stream);
        credits.linkUp(peer);
        if (isFirst()) {
            cluster.retained().up(peer.name());
        }
    }

    void linkDown(Peer peer) {
        deliveries.linkDown(peer);
        nonSharedForwarder.linkDown(peer);
        if (isFirst()) {
            cluster.retained().down(peer.name());
        }
    }

    void peerLost(Peer peer) {
        deliveries.peerLost(peer);
        nonSharedForwarder.peerLost(peer);
        credits.peerLost(peer);
        keyQueues.peerLost(peer);
        if (isFirst()) {
            cluster.retained().dead(peer.name());
            shard.meter().event(peer.hasLeft() ? NODE_LEFT : NODE_LOST, peer, null);
        }
    }
}
