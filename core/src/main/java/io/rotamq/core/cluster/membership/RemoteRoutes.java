package io.rotamq.core.cluster.membership;

import io.rotamq.core.cluster.adoption.PersistentRoutes;
import io.rotamq.core.cluster.link.Frame;
import io.rotamq.core.cluster.link.Link;
import io.rotamq.core.cluster.membership.RemoteSession.Effect;
import io.rotamq.core.cluster.registry.NodeRecord;
import io.rotamq.core.cluster.registry.Registry;
import io.rotamq.core.cluster.registry.WorkerRecord;
import io.rotamq.core.plaingroup.Group;
import io.rotamq.core.plaingroup.Worker;
import io.rotamq.core.plaingroup.strategy.Grant;
import io.rotamq.core.plaingroup.strategy.KeyFilter;
import io.rotamq.core.port.GroupSettings.StrategyName;
import io.rotamq.core.publish.route.Routes;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import io.rotamq.mqtt.topic.TopicFilter;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Adds the routes and workers of other nodes to this node's routing tables, and removes them.
 * Changes are made under the monitor of {@link MembershipIndex}. Backlogs are dispatched by each
 * group's own shard.
 */
public final class RemoteRoutes {
    private final LocalNode node;
    private final Routes routes;
    private final Peers peers;
    private final Link link;
    private final PersistentRoutes persistentRoutes;
    private final Consumer<Peer> onPeerLost;
    private Consumer<String> onSlotsExhausted = name -> {};

    /**
     * @param onPeerLost called for a node that has lost its registration, after its workers have
     *     left
     */
    public RemoteRoutes(
            LocalNode node,
            Peers peers,
            Link link,
            PersistentRoutes persistentRoutes,
            Consumer<Peer> onPeerLost) {
        this.persistentRoutes = persistentRoutes;
        this.node = node;
        this.routes = node.routes();
        this.peers = peers;
        this.link = link;
        this.onPeerLost = onPeerLost;
    }

    /** Sets the listener for peers that get no route slot; before the node joins. */
    public void onSlotsExhausted(Consumer<String> listener) {
        onSlotsExhausted = listener;
    }

    /** Gives a route slot to a peer that has none; true if its routes must now be applied. */
    boolean assignSlot(Peer peer) {
        if (!peer.lacksSlot()) {
            return false;
        }
        peer.slot = peers.takeSlot(peer);
        return peer.slot >= 0;
    }

    /** Handles a new or changed registration; true if the peer's records must now be applied. */
    boolean registered(Peer peer, NodeRecord record) {
        NodeRecord before = peer.record();
        peer.record(record);
        if (peer.process != record.incarnation()) {
            peer.process = record.incarnation();
            peer.duplicates().clear();
        }
        if (before != null) {
            if (before.incarnation() != record.incarnation()) {
                link.disconnect(peer.name());
            }
            if (!before.equals(record)) {
                connect(peer, record);
            }
            return false;
        }
        assignSlot(peer);
        if (peer.lacksSlot()) {
            onSlotsExhausted.accept(peer.name());
        }
        if (!peers.rank(peer)) {
            peers.spread();
            peers.ranked().forEach(this::reposition);
        }
        connect(peer, record);
        return true;
    }

    /** A node that is too old cannot be made to stop, so it is treated as one that is cut off. */
    private void connect(Peer peer, NodeRecord record) {
        if (!record.isTooOld()) {
            link.connect(peer.name(), record.incarnation(), record.address());
        }
    }

    /** Re-adds a peer's workers at the positions that follow from its new rank. */
    private void reposition(Peer peer) {
        for (RemoteSession session : new ArrayList<>(peer.workers().values())) {
            Worker worker = session.worker();
            Group group = worker.group();
            SubscriptionFilter filter = new SubscriptionFilter(group.shareName(), group.filter());
            long since = worker.onlineSince();
            session.leave();
            admit(peer, filter, session.clientId(), session.record(), session.joined(), since);
            withdraw(peer, session);
        }
    }

    /** Handles the loss of a peer's registration. */
    void unregistered(Peer peer) {
        if (!peer.isLive()) {
            return;
        }
        peer.record(null);
        peer.stream.incrementAndGet();
        setReachable(peer, false);
        new ArrayList<>(peer.workers().values()).forEach(session -> withdraw(peer, session));
        peers.unrank(peer);
        releaseSlot(peer);
        link.disconnect(peer.name());
        onPeerLost.accept(peer);
    }

    /** A node that is gone keeps its slot until its stale routes have expired. */
    private void releaseSlot(Peer peer) {
        if (!peer.isLive() && peer.routes.isEmpty()) {
            peers.freeSlot(peer.slot);
            peer.slot = -1;
        }
    }

    /** A {@code persistent} route also counts while its node awaits adoption. */
    void addRoute(Peer peer, String text, boolean persistent) {
        TopicFilter filter = TopicFilter.parse(text);
        if (!peer.isLive() && peer.slot < 0) {
            peer.slot = peers.takeSlot(peer);
        }
        if (filter == null || peer.slot < 0) {
            return;
        }
        persistentRoutes.set(filter, peer.slot, persistent);
        if (peer.routes.add(filter)) {
            routes.addPeer(filter, peer.slot);
        }
    }

    void removeRoute(Peer peer, String text) {
        TopicFilter filter = TopicFilter.parse(text);
        if (filter != null && peer.routes.remove(filter)) {
            routes.removePeer(filter, peer.slot);
            persistentRoutes.set(filter, peer.slot, false);
            releaseSlot(peer);
        }
    }

    void putWorker(
            Peer peer, String group, String clientId, Registry.Entry entry, WorkerRecord record) {
        SubscriptionFilter filter = SubscriptionFilter.parse(group);
        if (filter == null || !filter.isShared() || !peer.isLive()) {
            return;
        }
        RemoteSession known = peer.workers().get(Peer.key(group, clientId));
        if (known != null
                && known.joined() == entry.created()
                && known.isDurable() == record.durable()) {
            update(known, record, entry.revision());
            return;
        }
        // The old one closes first, for order, and is withdrawn last, or the group would end.
        if (known != null) {
            known.leave();
        }
        admit(peer, filter, clientId, record, entry.created(), entry.revision());
        if (known != null) {
            withdraw(peer, known);
        }
    }

    private void admit(
            Peer peer,
            SubscriptionFilter filter,
            String clientId,
            WorkerRecord record,
            long joined,
            long since) {
        RemoteSession session = new RemoteSession(peer, clientId, joined, record);
        Worker added =
                routes.admit(
                        filter,
                        session,
                        grant(record),
                        KeyFilter.of(record.keys()),
                        worker -> {
                            session.worker(worker);
                            worker.joined(joined);
                            worker.onlineSince(since);
                            session.syncWindow();
                            worker.group().workers().admit(worker, Peers.position(peer, joined));
                        });
        peer.workers().put(Peer.key(added.group().toString(), clientId), session);
        dispatchBacklog(added.group());
    }

    /** The worker's node applies the other options. */
    static Grant grant(WorkerRecord record) {
        return Grant.of(record.qos(), false, false, 0, 0).withEnrollment(record.terms());
    }

    private void update(RemoteSession session, WorkerRecord record, long since) {
        Worker worker = session.worker();
        Group group = worker.group();
        WorkerRecord before = session.record();
        session.update(record);
        worker.onlineSince(since);
        if (before.qos() != record.qos()
                || !before.terms().equals(record.terms())
                || !before.keys().equals(record.keys())) {
            group.workers().resubscribe(worker, grant(record), KeyFilter.of(record.keys()));
        }
        group.workers().refresh(worker);
        workerAgeChanged(worker);
        dispatchBacklog(group);
    }

    /**
     * Re-elects the active worker of a failover or exclusive group after a worker's age changed.
     */
    public static void workerAgeChanged(Worker worker) {
        Group group = worker.group();
        StrategyName strategy = group.settings().choice().strategy();
        if (strategy == StrategyName.FAILOVER || strategy == StrategyName.EXCLUSIVE) {
            group.workers().refresh();
        }
    }

    void removeWorker(Peer peer, String group, String clientId) {
        RemoteSession session = peer.workers().get(Peer.key(group, clientId));
        if (session != null) {
            withdraw(peer, session);
        }
    }

    private void withdraw(Peer peer, RemoteSession session) {
        Worker worker = session.worker();
        Group group = worker.group();
        peer.workers().remove(Peer.key(group.toString(), session.clientId()), session);
        session.leave();
        if (routes.leave(worker)) {
            node.groupEnded(group);
        } else {
            dispatchBacklog(group);
        }
    }

    /** All workers of a peer count as offline while the link to it is down. */
    void setReachable(Peer peer, boolean now) {
        peer.reachable(now);
        for (RemoteSession session : peer.workers().values()) {
            session.syncWindow();
            Worker worker = session.worker();
            worker.group().workers().refresh(worker);
            dispatchBacklog(worker.group());
        }
        for (RemoteSession queues : peer.keyQueues().values()) {
            queues.syncWindow();
            dispatchBacklog(queues.worker().group());
        }
    }

    /**
     * Applies a peer's credit update. The join revision is not compared: the peer may know a worker
     * by an older one if its record was rewritten, and credit is only an estimate anyway.
     */
    public void updateCredit(Peer peer, List<Frame.CreditUpdate.Credit> workers, long sequence) {
        for (Frame.CreditUpdate.Credit free : workers) {
            RemoteSession session =
                    free.worker().equals(RemoteSession.KEY_QUEUES)
                            ? peer.keyQueues().get(free.group())
                            : peer.workers().get(Peer.key(free.group(), free.worker()));
            if (session != null) {
                boolean wasOnline = session.isOnline();
                applyEffect(session, session.updateCredit(free.free(), sequence), wasOnline);
            }
        }
    }

    /** Resumes the peer's paused workers. */
    public void resume(Peer peer) {
        for (RemoteSession session : peer.resumable()) {
            boolean wasOnline = session.isOnline();
            applyEffect(session, session.resume(), wasOnline);
        }
    }

    /** Probes workers that have had no credit for long, in case a credit update was lost. */
    public void probe(Peer peer) {
        peer.workers().values().forEach(this::probe);
        peer.keyQueues().values().forEach(this::probe);
    }

    private void probe(RemoteSession session) {
        if (session.window().free() == 0) {
            boolean wasOnline = session.isOnline();
            applyEffect(session, session.probe(), wasOnline);
        }
    }

    private void applyEffect(RemoteSession session, Effect effect, boolean wasOnline) {
        Worker worker = session.worker();
        if (wasOnline != session.isOnline() || worker.groupQueuesOffline()) {
            worker.group().workers().refresh(worker);
        }
        if (effect == Effect.CREDIT && worker.group().pending() > 0) {
            node.requestDispatch(worker);
        }
    }

    private void dispatchBacklog(Group group) {
        if (group.pending() > 0) {
            node.requestDispatch(group);
        }
    }
}
