package io.rotamq.core.cluster;

import io.rotamq.core.adoption.PersistentRoutes;
import io.rotamq.core.link.Channels;
import io.rotamq.core.link.Frame;
import io.rotamq.core.registry.Registry;
import io.rotamq.core.registry.Registry.Change;
import io.rotamq.core.registry.Registry.Entry;
import io.rotamq.core.registry.RegistryAnnouncer;
import io.rotamq.core.registry.RegistryKey;
import io.rotamq.core.registry.RendezvousHash;
import io.rotamq.core.retained.RetainedReplication;
import io.rotamq.core.route.Routes.Announcer;
import io.rotamq.core.share.Group;
import io.rotamq.core.share.Member;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A node's part in its cluster: hears the registry and the link, and tells the shards. The
 * registry's thread changes the index and with it routes and groups, which are made for that; the
 * link's threads post what they bring to the shard that it concerns.
 */
public final class Cluster {
    /** Other nodes that one can have messages for plain subscribers go to. */
    public static final int MOST_PEERS = Peers.SLOTS;

    private final ClusterPorts ports;
    private final Channels channels;
    private final LocalNode node;
    private final Peers peers = new Peers();
    private final RemoteRoutes remoteRoutes;
    private final MembershipIndex index;
    private final ReplicatedNodes replicated;
    final PersistentRoutes persistentRoutes;
    private final RegistryAnnouncer announcements;
    private final RetainedReplication retained;
    private @Nullable SessionListener sessionListener;
    private @Nullable OwnerListener ownerListener;
    private RecordListener ruleListener = RecordListener.NONE;
    private RecordListener streamListener = RecordListener.NONE;

    /** Of the first shard. */
    private long nextProbe;

    /** Whether the registry told of the others yet. */
    private volatile boolean heard;

    private volatile @Nullable String outdated = "nothing was heard yet";

    /** Of the registry, as far as routes and groups obey it. */
    private volatile long appliedRevision;

    /** Whether the node is being stopped. */
    private volatile boolean leaving;

    public Cluster(ClusterPorts ports, LocalNode node) {
        this.ports = ports;
        this.channels = new Channels(ports.link());
        this.node = node;
        this.leaving = !ports.adopter().isEmpty();
        this.persistentRoutes = new PersistentRoutes(ports.incarnation());
        this.remoteRoutes =
                new RemoteRoutes(node, peers, ports.link(), persistentRoutes, this::peerLost);
        this.index =
                new MembershipIndex(
                        ports,
                        peers,
                        remoteRoutes,
                        new PlaceholderMembers(node, ports, this::sessionExists));
        this.announcements =
                new RegistryAnnouncer(
                        ports.node(), ports.registry(), ports.settings().replicated());
        this.replicated = new ReplicatedNodes(this, node, peers, announcements);
        node.routes().keyOwnerResolver(this::attend);
        this.retained = new RetainedReplication(node.retained(), ports.link(), new RetainedHost());
    }

    /** Who takes frames about sessions; before {@link #start}. */
    public void sessionListener(SessionListener listener) {
        sessionListener = listener;
    }

    /** Who hears of owners of sessions; before {@link #start}. */
    public void ownerListener(OwnerListener listener) {
        ownerListener = listener;
    }

    /** Who hears of rules of groups; before {@link #start}. */
    public void ruleListener(RecordListener listener) {
        ruleListener = listener;
    }

    /** Gives streams every entry and change of the registry; before {@link #start}. */
    public void streamListener(RecordListener listener) {
        streamListener = listener;
    }

    /**
     * Who is told, on the registry's thread, of a node that is one too many; before {@link #start}.
     */
    public void beyond(Consumer<String> listener) {
        remoteRoutes.onSlotsExhausted(listener);
    }

    /** Listens to the others, and tells them that this node is there. */
    public void start() {
        ports.link().listen(new FrameDispatcher(this, node, index, remoteRoutes, sessionListener));
        ports.registry().watch(new Watching());
        announcements.start(ports.record());
    }

    public ClusterPorts ports() {
        return ports;
    }

    public ReplicatedNodes replicated() {
        return replicated;
    }

    public ClusterSettings settings() {
        return ports.settings();
    }

    /** Whom to tell of subscriptions; any shard. */
    public Announcer announcer() {
        return announcements;
    }

    /**
     * Runs an action, on a thread of the registry, once other nodes can know of these subscriptions
     * of a client; false if they can already, and it is not run.
     */
    public boolean await(
            String clientId, Collection<SubscriptionFilter> subscriptions, Runnable action) {
        return announcements.await(clientId, subscriptions, action);
    }

    /** Why the registry refuses to record a subscription; null if it has, or may yet. */
    public @Nullable String refusal(String clientId, SubscriptionFilter filter) {
        return announcements.refusal(clientId, filter);
    }

    private boolean sessionExists(RegistryKey.OfMember member) {
        return replicated.contains(member.node())
                || (ownerListener != null
                        && member.node().equals(ownerListener.ownerNode(member.clientId())));
    }

    /** Whether there is another process of that name that registered itself. */
    public boolean isLive(String name) {
        Peer peer = peers.find(name);
        return peer != null && peer.isLive();
    }

    /** Whether there is a stream to it. */
    public boolean isReachable(String name) {
        Peer peer = peers.find(name);
        return peer != null && peer.isReachable();
    }

    /** Whether there was no stream yet to that process, or nothing is known of any. */
    public boolean isExpected(String name) {
        Peer peer = peers.find(name);
        return peer == null ? !heard : peer.isExpected();
    }

    /** The process of it that a stream led to last; 0 if none did. */
    public long process(String name) {
        Peer peer = peers.find(name);
        return peer == null ? 0 : peer.incarnation();
    }

    /** A number that changes whenever the stream to a node comes or goes. */
    public long stream(String name) {
        Peer peer = peers.find(name);
        return peer == null ? 0 : peer.stream.get();
    }

    /** The other nodes that are registered, by name. */
    public List<String> liveNodes() {
        return peers.all().stream().filter(Peer::isLive).map(Peer::name).sorted().toList();
    }

    /** The revision by which the registry has all that this node is known to have announced. */
    public long announcedRevision() {
        return announcements.revision();
    }

    /** Whether routes and groups obey that revision of the registry. */
    public boolean hasApplied(long revision) {
        return appliedRevision >= revision;
    }

    /** The latest revision that routes and groups reflect. */
    public long revision() {
        return appliedRevision;
    }

    /**
     * Tells the identity of the latest message for plain subscribers of each series of each peer.
     */
    public void forEachLatest(LongConsumer sink) {
        peers.all().forEach(peer -> peer.received.forEachLatest(sink));
    }

    /** The other nodes that can take over what this one has, by name. */
    public List<String> successors() {
        return stayingNodes().stream().filter(this::isReachable).toList();
    }

    /** Whether the registry has told of the others yet. */
    public boolean hasHeard() {
        return heard;
    }

    /** Whether what is known of the others may be old. */
    public boolean isOutdated() {
        return outdated != null;
    }

    /** How it is now; any thread. */
    public ClusterSnapshot snapshot() {
        return new ClusterSnapshot(
                ports.node(),
                ports.incarnation(),
                peers.snapshot(),
                index.size(),
                announcements.size(),
                announcements.unconfirmed(),
                announcements.writes(),
                outdated);
    }

    /** This node and the others, by name, but for those that are being stopped. */
    List<String> stayingNodes() {
        List<String> names = new ArrayList<>();
        for (Peer peer : peers.all()) {
            if (peer.isStaying()) {
                names.add(peer.name());
            }
        }
        if (!leaving) {
            names.add(ports.node());
        }
        Collections.sort(names);
        return names;
    }

    /** The node that is to keep the lanes of a group; null if it is not known yet. */
    @Nullable String keeper(String group) {
        if (!heard) {
            return null;
        }
        List<String> candidates = stayingNodes();
        return candidates.isEmpty() ? ports.node() : RendezvousHash.owner(group, candidates);
    }

    Peer known(String node) {
        return peers.get(node);
    }

    /** The other nodes that are registered. */
    List<Peer> live() {
        return peers.all().stream().filter(Peer::isLive).toList();
    }

    /** The node is being stopped: others see to what it saw to. */
    void leave() {
        if (!leaving) {
            leaving = true;
            tellLeaving();
            onEveryShard(crossing -> crossing.keyQueues().reassignAll(false));
        }
    }

    /** Whether no other node is there to stay, reachable just now or not. */
    public boolean isLast() {
        return peers.all().stream().noneMatch(Peer::isStaying);
    }

    boolean isLeaving() {
        return leaving;
    }

    /** Again and again, for nobody answers it. */
    private void tellLeaving() {
        Frame word = new Frame.Leaving(ports.incarnation());
        live().forEach(peer -> ports.link().send(peer.name(), word));
    }

    /** Does something on a shard after all that was under way on any shard when this was called. */
    void afterAll(int shard, Runnable action) {
        AtomicInteger left = new AtomicInteger(node.shards());
        onEveryShard(
                crossing -> {
                    if (left.decrementAndGet() == 0) {
                        node.execute(shard, action);
                    }
                });
    }

    /** The node with that bit in routes. */
    @Nullable Peer peer(int slot) {
        return peers.slot(slot);
    }

    public RetainedReplication retained() {
        return retained;
    }

    /** On the first shard, from time to time. */
    void tick(long now) {
        if (leaving) {
            tellLeaving();
        }
        announcements.tick(now);
        index.tick(now, !heard || isOutdated());
        ruleListener.tick(now);
        peers.all().forEach(peer -> peer.retryAnswers(ports.link()));
        peers.all().forEach(remoteRoutes::resume);
        if (now >= nextProbe) {
            nextProbe = now + ports.settings().answerTimeout();
            peers.all().forEach(remoteRoutes::probe);
        }
    }

    void onEveryShard(Consumer<ClusterShard> action) {
        for (int i = 0; i < node.shards(); i++) {
            ClusterShard crossing = node.crossing(i);
            node.execute(i, () -> action.accept(crossing));
        }
    }

    /** Any thread. */
    private void attend(Group group) {
        ClusterShard crossing = node.crossing(group.owner());
        node.execute(group.owner(), () -> crossing.keyQueues().manage(group));
    }

    private void peerLost(Peer peer) {
        onEveryShard(crossing -> crossing.peerLost(peer));
        if (sessionListener != null) {
            sessionListener.peerLost(peer.name());
        }
    }

    private final class RetainedHost implements RetainedReplication.Host {
        @Override
        public void forEachLivePeer(Consumer<String> action) {
            live().forEach(peer -> action.accept(peer.name()));
        }

        @Override
        public void execute(Runnable action) {
            node.execute(0, action);
        }

        @Override
        public void afterAllShards(Runnable action) {
            afterAll(0, action);
        }
    }

    /** Hears the registry, on its thread. */
    private final class Watching implements Registry.Watcher {
        @Override
        public void snapshot(List<Entry> entries, long revision) {
            outdated = null;
            index.snapshot(entries, revision < appliedRevision);
            if (revision < appliedRevision) {
                onEveryShard(ClusterShard::registryWiped);
            }
            streamListener.snapshot(entries, revision);
            appliedRevision = revision;

            List<Entry> own = new ArrayList<>();
            List<Entry> owners = new ArrayList<>();
            List<Entry> rules = new ArrayList<>();
            for (Entry entry : entries) {
                RegistryKey key = RegistryKey.parse(entry.key());
                if (key instanceof RegistryKey.OfOwner) {
                    owners.add(entry);
                } else if (isOfRules(key)) {
                    rules.add(entry);
                } else if (ports.node().equals(MembershipIndex.node(key))) {
                    own.add(entry);
                }
            }
            announcements.snapshot(own, revision).forEach(RemoteRoutes::memberAgeChanged);
            if (ownerListener != null) {
                ownerListener.snapshot(owners, revision);
            }
            ruleListener.snapshot(rules, revision);
            heard = true;
            onEveryShard(crossing -> crossing.keyQueues().reassignAll(false));
        }

        private static boolean isOfRules(@Nullable RegistryKey key) {
            return key instanceof RegistryKey.OfRule || key instanceof RegistryKey.OfRules;
        }

        @Override
        public void changed(List<Change> changes, long revision) {
            index.changed(changes);
            streamListener.changed(changes, revision);
            appliedRevision = revision;
            List<Change> rules = new ArrayList<>(0);
            for (Change change : changes) {
                RegistryKey key = RegistryKey.parse(change.key());
                if (key instanceof RegistryKey.OfOwner && ownerListener != null) {
                    ownerListener.changed(change, revision);
                } else if (isOfRules(key)) {
                    rules.add(change);
                } else if (change instanceof Change.Removed
                        && ports.node().equals(MembershipIndex.node(key))) {
                    announcements.removed(change.key(), revision);
                } else if (change instanceof Change.Written(Entry entry)
                        && ports.node().equals(MembershipIndex.node(key))) {
                    Member member = announcements.observed(entry);
                    if (member != null) {
                        RemoteRoutes.memberAgeChanged(member);
                    }
                }
            }
            if (!rules.isEmpty()) {
                ruleListener.changed(rules, revision);
            }
        }

        @Override
        public void outdated(String reason) {
            outdated = reason;
        }

        @Override
        public void leaseLost() {
            announcements.leaseLost();
            // Others may have taken over meanwhile.
            onEveryShard(crossing -> crossing.keyQueues().reassignAll(true));
        }
    }

    /**
     * Takes part in the moves of sessions between nodes. Called by the threads of the link, one at
     * a time for each peer; must not wait.
     */
    public interface SessionListener {
        /** A frame that is about the session of a client. */
        void received(String from, Frame frame);

        /** The node is not there any more: what was asked of it is never answered. */
        void peerLost(String node);
    }

    /** Hears what the registry says of the owners of sessions; on the registry's thread. */
    public interface OwnerListener {
        /** All there are; replaces all that was told before. */
        void snapshot(List<Registry.Entry> owners, long revision);

        void changed(Registry.Change change, long revision);

        /** The node that owns a client's session; null if none does. Any thread. */
        default @Nullable String ownerNode(String clientId) {
            return null;
        }
    }

    /** Hears what the registry says of rules of share groups; on the registry's thread. */
    public interface RecordListener {
        RecordListener NONE = new RecordListener() {};

        /** All there are; replaces all that was told before. */
        default void snapshot(List<Registry.Entry> rules, long revision) {}

        default void changed(List<Registry.Change> changes, long revision) {}

        /** On the first shard, from time to time. */
        default void tick(long now) {}
    }

    public Channels channels() {
        return channels;
    }
}
