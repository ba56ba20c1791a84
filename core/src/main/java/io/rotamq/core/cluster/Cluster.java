package io.rotamq.core.cluster;

import io.rotamq.core.cluster.ClusterSnapshot.PeerSnapshot;
import io.rotamq.core.cluster.adoption.PersistentRoutes;
import io.rotamq.core.cluster.forward.LocalShard;
import io.rotamq.core.cluster.link.Channels;
import io.rotamq.core.cluster.link.Frame;
import io.rotamq.core.cluster.membership.LocalNode;
import io.rotamq.core.cluster.membership.Membership;
import io.rotamq.core.cluster.membership.MembershipIndex;
import io.rotamq.core.cluster.membership.Peer;
import io.rotamq.core.cluster.membership.Peers;
import io.rotamq.core.cluster.membership.PlaceholderWorkers;
import io.rotamq.core.cluster.membership.RemoteRoutes;
import io.rotamq.core.cluster.ownership.KeyQueueOwnership;
import io.rotamq.core.cluster.registry.NodeRecord;
import io.rotamq.core.cluster.registry.Registry;
import io.rotamq.core.cluster.registry.RegistryAnnouncer;
import io.rotamq.core.cluster.registry.RegistryKey;
import io.rotamq.core.cluster.transfer.KnownNodes;
import io.rotamq.core.cluster.transfer.TransferRecords;
import io.rotamq.core.plaingroup.Group;
import io.rotamq.core.publish.retained.RetainedReplication;
import io.rotamq.core.publish.route.Routes.Announcer;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Composes a node's cluster components and connects them to the registry and the link. Registry
 * changes update routes and groups directly, on the registry's thread. Frames are posted from the
 * link's threads to the {@link ClusterShard} that handles them.
 */
public final class Cluster {
    /** The most peers whose non-shared subscribers a node can forward to. */
    public static final int MAXIMUM_PEERS = Peers.SLOTS;

    private final ClusterPorts ports;
    private final Channels channels;
    private final LocalNode node;
    private final ClusterShard[] shards;
    private final Peers peers = new Peers();
    private final Membership membership;
    private final PersistentRoutes persistentRoutes;
    private final RemoteRoutes remoteRoutes;
    private final MembershipIndex index;
    private final RegistryAnnouncer announcer;
    private final RevisionBarrier barrier;
    private final RegistryWatcher watcher;
    private final ReplicatedNodes replicated;
    private final RetainedReplication retained;
    private final TransferRecords transfers = new TransferRecords();
    private final KnownNodes knownNodes = new KnownNodes();
    private @Nullable SessionListener sessionListener;

    /** Confined to the first shard. */
    private long nextProbe;

    public Cluster(ClusterPorts ports, LocalNode node) {
        this.ports = ports;
        this.channels = new Channels(ports.link());
        this.node = node;
        this.shards = new ClusterShard[node.shards()];
        this.membership = new Membership(ports.node(), !ports.adopter().isEmpty(), peers);
        this.persistentRoutes = new PersistentRoutes(ports.incarnation());
        this.remoteRoutes =
                new RemoteRoutes(node, peers, ports.link(), persistentRoutes, this::peerLost);
        long grace = ports.settings().peerWait();
        PlaceholderWorkers placeholders =
                new PlaceholderWorkers(node, ports.registry(), grace, this::sessionExists);
        this.index =
                new MembershipIndex(
                        ports.node(),
                        grace,
                        peers,
                        remoteRoutes,
                        placeholders,
                        new LostRoutes(ports.registry()));
        this.announcer = new RegistryAnnouncer(ports.node(), ports.registry());

        this.barrier = new RevisionBarrier(node, membership, channels);
        this.watcher = new RegistryWatcher(this, index, announcer);
        this.replicated = new ReplicatedNodes(this, node, peers, announcer);
        node.routes().keyOwnerResolver(this::manageKeyQueues);
        AttemptAnnouncer.connect(channels, peers, node.routes().failures());
        this.retained = new RetainedReplication(node.retained(), ports.link(), new RetainedHost());
    }

    /** Creates the cluster part of a shard. Called once for each shard, before any of them runs. */
    public ClusterShard attach(LocalShard shard) {
        ClusterShard attached = new ClusterShard(shard, node, this);
        shards[shard.index()] = attached;
        return attached;
    }

    /** Sets the listener for session migration frames; before {@link #start}. */
    public void sessionListener(SessionListener listener) {
        sessionListener = listener;
    }

    /** Sets the listener for the sessions' owner records; before {@link #start}. */
    public void ownerListener(OwnerListener listener) {
        watcher.ownerListener = listener;
    }

    /** Sets the listener for the records of group rules; before {@link #start}. */
    public void ruleListener(RecordListener listener) {
        watcher.ruleListener = listener;
    }

    /** Gives the access records every entry and change of the registry; before {@link #start}. */
    public void accessListener(RecordListener listener) {
        watcher.accessListener = listener;
    }

    /** Gives presence the snapshots (without access records) and changes; before {@link #start}. */
    public void presenceWatcher(Registry.Watcher presence) {
        watcher.presence = presence;
    }

    /** Gives streams the snapshots (without access records) and changes; before {@link #start}. */
    public void streamListener(RecordListener listener) {
        watcher.streamListener = listener;
    }

    /**
     * Sets the listener for peers that exceed {@link #MAXIMUM_PEERS}; before {@link #start}. It is
     * called on the registry's thread.
     */
    public void onSlotsExhausted(Consumer<String> listener) {
        remoteRoutes.onSlotsExhausted(listener);
    }

    /** Starts listening to the link and the registry, and registers this node. */
    public void start() {
        ports.link().listen(new FrameDispatcher(this, node, index, remoteRoutes, sessionListener));
        ports.registry().watch(watcher);
        announcer.start(ports.record());
    }

    public ClusterPorts ports() {
        return ports;
    }

    public ClusterSettings settings() {
        return ports.settings();
    }

    public Channels channels() {
        return channels;
    }

    public Membership membership() {
        return membership;
    }

    /** A test, for the first shard, of whether the routes, workers and streams are registered. */
    public BooleanSupplier confirmation() {
        BooleanSupplier announced = announcer.confirmation();
        return () -> announced.getAsBoolean() && watcher.streamListener.isRestored();
    }

    public ReplicatedNodes replicated() {
        return replicated;
    }

    public TransferRecords transfers() {
        return transfers;
    }

    public KnownNodes knownNodes() {
        return knownNodes;
    }

    public RetainedReplication retained() {
        return retained;
    }

    /** Writes this node's subscriptions to the registry; any shard. */
    public Announcer announcer() {
        return announcer;
    }

    /**
     * Runs an action on the registry's thread once the registry has confirmed these subscriptions
     * of a client. Returns false, without running it, if it already has.
     */
    public boolean await(
            String clientId, Collection<SubscriptionFilter> subscriptions, Runnable action) {
        return announcer.await(clientId, subscriptions, action);
    }

    /** The revision from which a node knows the confirmed state of these subscriptions. */
    public long revisionOf(String clientId, Collection<SubscriptionFilter> subscriptions) {
        return announcer.revision(clientId, subscriptions);
    }

    public RevisionBarrier barrier() {
        return barrier;
    }

    /** Why the registry refuses to record a subscription; null if it is recorded or pending. */
    public @Nullable String refusal(String clientId, SubscriptionFilter filter) {
        return announcer.refusal(clientId, filter);
    }

    /** The registry revision that includes all of this node's confirmed records. */
    public long announcedRevision() {
        return announcer.revision();
    }

    /** As {@link Membership#isLive}. */
    public boolean isLive(String name) {
        return membership.isLive(name);
    }

    /**
     * The registered peers below that {@linkplain NodeRecord#featureLevel feature level}, by name;
     * any thread.
     */
    public List<String> nodesBelow(int featureLevel) {
        List<String> names = new ArrayList<>(0);
        for (Peer peer : peers.all()) {
            NodeRecord record = peer.record();
            if (record != null && record.featureLevel() < featureLevel) {
                names.add(peer.name());
            }
        }
        names.sort(null);
        return names;
    }

    /** See {@link Membership#isComplete}. */
    public boolean isViewComplete() {
        return membership.isComplete();
    }

    /** As {@link Membership#isOutdated}. */
    public boolean isOutdated() {
        return membership.isOutdated();
    }

    /**
     * Passes the id of the latest non-shared message of each series that was received from a peer.
     */
    public void forEachLatest(LongConsumer sink) {
        peers.all().forEach(peer -> peer.received().forEachLatest(sink));
    }

    /** The current state, for operators; any thread. */
    public ClusterSnapshot snapshot() {
        return new ClusterSnapshot(
                ports.node(),
                ports.incarnation(),
                peerSnapshots(),
                index.size(),
                announcer.size(),
                announcer.unconfirmed(),
                announcer.writes(),
                membership.outdated());
    }

    /** The registered peers, sorted by name. */
    private List<PeerSnapshot> peerSnapshots() {
        List<PeerSnapshot> others = new ArrayList<>();
        for (Peer peer : peers.all()) {
            NodeRecord record = peer.record();
            if (record != null) {
                others.add(
                        new PeerSnapshot(
                                peer.name(),
                                record,
                                peer.isReachable(),
                                peer.isSilent(),
                                peer.lacksSlot(),
                                peer.workers().size()));
            }
        }
        others.sort(Comparator.comparing(PeerSnapshot::node));
        return others;
    }

    ClusterShard shard(int shard) {
        return shards[shard];
    }

    Peers peers() {
        return peers;
    }

    PersistentRoutes persistentRoutes() {
        return persistentRoutes;
    }

    /** Announces a graceful shutdown, so that other nodes take over this node's key queues. */
    void leave() {
        if (!membership.isLeaving()) {
            membership.markLeaving();
            sendLeaving();
            reassignKeyQueues(false);
        }
    }

    /** Repeated on every tick, because the frame is not answered. */
    private void sendLeaving() {
        Frame leaving = new Frame.Leaving(ports.incarnation());
        membership.live().forEach(peer -> ports.link().send(peer.name(), leaving));
    }

    /** Periodic work, on the first shard. */
    void tick(long now) {
        if (membership.isLeaving()) {
            sendLeaving();
        }
        watcher.tick();
        announcer.tick(now);
        barrier.tick(now);
        index.tick(now, !membership.isComplete() || isOutdated());
        watcher.ruleListener.tick(now);
        peers.all().forEach(peer -> peer.retryAnswers(ports.link()));
        peers.all().forEach(remoteRoutes::resume);
        if (now >= nextProbe) {
            nextProbe = now + ports.settings().answerTimeout();
            peers.all().forEach(remoteRoutes::probe);
        }
    }

    void onEveryShard(Consumer<ClusterShard> action) {
        for (int i = 0; i < shards.length; i++) {
            ClusterShard shard = shards[i];
            node.execute(i, () -> action.accept(shard));
        }
    }

    /** As {@link KeyQueueOwnership#reassignAll}, on every shard. */
    void reassignKeyQueues(boolean reacquire) {
        onEveryShard(shard -> shard.keyQueues().reassignAll(reacquire));
    }

    /** Any thread. */
    private void manageKeyQueues(Group group) {
        ClusterShard shard = shards[group.owner()];
        node.execute(group.owner(), () -> shard.keyQueues().manage(group));
    }

    private boolean sessionExists(RegistryKey.OfWorker worker) {
        OwnerListener owners = watcher.ownerListener;
        return replicated.contains(worker.node())
                || (owners != null && worker.node().equals(owners.ownerNode(worker.clientId())));
    }

    /** Nothing waits for that node any more, if it is dead. */
    void storeRemoved(String name) {
        if (!membership.isLive(name)) {
            reassignKeyQueues(false);
            if (sessionListener != null) {
                sessionListener.peerLost(name);
            }
        }
    }

    private void peerLost(Peer peer) {
        onEveryShard(shard -> shard.peerLost(peer));
        if (sessionListener != null) {
            sessionListener.peerLost(peer.name());
        }
    }

    private final class RetainedHost implements RetainedReplication.Host {
        @Override
        public void forEachLivePeer(Consumer<String> action) {
            membership.live().forEach(peer -> action.accept(peer.name()));
        }

        @Override
        public void execute(Runnable action) {
            node.execute(0, action);
        }

        @Override
        public void afterAllShards(Runnable action) {
            node.afterAllShards(0, action);
        }
    }

    /**
     * Receives the frames of session migration. Called on one link thread at a time for each peer;
     * must not block.
     */
    public interface SessionListener {
        void received(String from, Frame frame);

        /** The node has lost its registration, and will not answer pending requests. */
        void peerLost(String node);
    }

    /** Receives the owner records of sessions, on the registry's thread. */
    public interface OwnerListener {
        /** Replaces all records that were reported before. */
        void snapshot(List<Registry.Entry> owners, long revision, boolean wiped);

        void changed(Registry.Change change, long revision);

        /** The node that owns a client's session; null if none does. Any thread. */
        default @Nullable String ownerNode(String clientId) {
            return null;
        }
    }

    /** Receives registry records, on the registry's thread. */
    public interface RecordListener {
        RecordListener NONE = new RecordListener() {};

        /** Replaces all records that were reported before. */
        default void snapshot(List<Registry.Entry> records, long revision) {}

        default void changed(List<Registry.Change> changes, long revision) {}

        /** Whether the registry has all that this node must write back; on the first shard. */
        default boolean isRestored() {
            return true;
        }

        /** Periodic work, on the first shard; called for the rule listener only. */
        default void tick(long now) {}
    }
}
