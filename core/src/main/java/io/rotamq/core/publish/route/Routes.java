package io.rotamq.core.publish.route;

import io.rotamq.core.durablegroup.source.BacklogSink;
import io.rotamq.core.durablegroup.source.GroupSources;
import io.rotamq.core.job.retry.FailureCounts;
import io.rotamq.core.plaingroup.Group;
import io.rotamq.core.plaingroup.GroupPort.KeyOwnerResolver;
import io.rotamq.core.plaingroup.GroupWorkers;
import io.rotamq.core.plaingroup.Worker;
import io.rotamq.core.plaingroup.choice.OperatorRules;
import io.rotamq.core.plaingroup.strategy.Grant;
import io.rotamq.core.plaingroup.strategy.KeyFilter;
import io.rotamq.core.plaingroup.strategy.Recipient;
import io.rotamq.core.plaingroup.strategy.Roster;
import io.rotamq.core.port.GroupSettings;
import io.rotamq.core.port.SharingPermission;
import io.rotamq.core.port.SharingSettings;
import io.rotamq.core.port.SharingSettings.GroupRules;
import io.rotamq.core.publish.index.TopicTrie;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import io.rotamq.mqtt.topic.TopicFilter;
import io.rotamq.mqtt.topic.TopicName;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The node's routing table: for each topic filter, the groups, and the shards and other nodes with
 * non-shared subscribers. All shards read it without a lock, and any may write it. A change is
 * visible to every later match once the call returns, so the SUBACK can then be sent.
 */
public final class Routes {
    /** Held from the check of a group's worker limit until the new worker has joined. */
    private final Object admission = new Object();

    private final RecentWorkers workers = new RecentWorkers();

    private final TopicTrie<FilterRoute> trie;
    private final AtomicLong generations = new AtomicLong();

    /**
     * Keyed by share name and filter. Written under the trie's lock, so that a group and its route
     * agree.
     */
    private final ConcurrentMap<String, FilterRoute.Entry> groups = new ConcurrentHashMap<>();

    private final int shards;
    private final GroupSources sources = new GroupSources();
    private final FailureCounts failures = new FailureCounts();
    private volatile GroupRules rules;
    private volatile SharingPermission permission;

    /** Set before the shards start. */
    private Announcer announcer = Announcer.NONE;

    private @Nullable KeyOwnerResolver keyOwnerResolver;

    public Routes(SharingSettings sharing, int shards, long seed) {
        this.trie = new TopicTrie<>(seed);
        this.rules = sharing.groups();
        this.permission = SharingPermission.forAll(sharing.enabled());
        this.shards = shards;
    }

    /**
     * Sets the listener that publishes local subscriptions to other nodes; call before the shards
     * start.
     */
    public void announceTo(Announcer listener) {
        announcer = listener;
    }

    /** Sets who decides which node owns a group's key queues; call before the shards start. */
    public void keyOwnerResolver(KeyOwnerResolver resolver) {
        keyOwnerResolver = resolver;
    }

    /** The counts of failed deliveries, for all groups of the node. */
    public FailureCounts failures() {
        return failures;
    }

    /** Returns a subscription generation that was never used on this node. */
    public long nextGeneration() {
        return generations.incrementAndGet();
    }

    /** Makes all later generations greater than {@code after}. */
    public void startGenerations(long after) {
        generations.set(after);
    }

    /**
     * Increases with every change. A cached match is valid while the epoch read before it is
     * current.
     */
    public long epoch() {
        return trie.epoch();
    }

    /** The durable groups. */
    public GroupSources sources() {
        return sources;
    }

    public int groups() {
        return groups.size();
    }

    /** Everything that a topic matches now. */
    public Match match(TopicName topic) {
        Collector collector = new Collector();
        trie.match(topic, collector);
        return new Match(collector.shards, collector.peers, collector.groups);
    }

    /** The group with that share name and filter; null if it has no worker. */
    public @Nullable Group group(String shareName, TopicFilter filter) {
        FilterRoute.Entry entry = groups.get(identity(shareName, filter));
        return entry == null ? null : entry.group();
    }

    public @Nullable Group group(SubscriptionFilter filter) {
        return group(String.valueOf(filter.shareName()), filter.filter());
    }

    /** The shard that owns the group, whenever it exists. */
    public int ownerOf(SubscriptionFilter filter) {
        return Math.floorMod(filter.hashCode() * 0x9E37_79B9 >>> 7, shards);
    }

    /** Sends the backlog of a group, present or future, to a sink; null for its workers again. */
    public void divert(SubscriptionFilter filter, @Nullable BacklogSink sink, boolean queues) {
        sources.divert(filter.toString(), sink, queues);
        Group group = group(filter);
        if (group != null) {
            group.takeSinkFrom(sources);
        }
    }

    /** Calls {@code sink} with every group. */
    public void forEachGroup(Consumer<Group> sink) {
        groups.values().forEach(entry -> sink.accept(entry.group()));
    }

    /** A share name contains no slash, so the key is unambiguous. */
    private static String identity(String shareName, TopicFilter filter) {
        return shareName + '/' + filter;
    }

    private static String identity(SubscriptionFilter filter) {
        return identity(String.valueOf(filter.shareName()), filter.filter());
    }

    public void addShard(TopicFilter filter, int shard) {
        trie.update(filter, route -> (route == null ? FilterRoute.NONE : route).withShard(shard));
        announcer.plain(filter, shard, true);
    }

    /**
     * Announces a change in the number of a filter's non-shared subscriptions whose messages are
     * stored.
     */
    public void countPersistent(TopicFilter filter, int change) {
        announcer.persistent(filter, change);
    }

    public void removeShard(TopicFilter filter, int shard) {
        trie.update(filter, route -> route == null ? null : route.withoutShard(shard));
        announcer.plain(filter, shard, false);
    }

    /** Adds the node in that peer slot to those with non-shared subscribers for the filter. */
    public void addPeer(TopicFilter filter, int slot) {
        trie.update(filter, route -> (route == null ? FilterRoute.NONE : route).withPeer(slot));
    }

    public void removePeer(TopicFilter filter, int slot) {
        trie.update(filter, route -> route == null ? null : route.withoutPeer(slot));
    }

    /** Checks a group's worker limit and joins it, without another shard's join in between. */
    public <T> T withAdmissionLock(Supplier<T> checkAndJoin) {
        synchronized (admission) {
            return checkAndJoin.get();
        }
    }

    /** Adds a local session to a group, which is created if necessary. */
    public Worker join(SubscriptionFilter filter, Recipient session, Grant grant, KeyFilter keys) {
        Worker worker =
                admit(
                        filter,
                        session,
                        grant,
                        keys,
                        created -> created.group().workers().join(created));
        announcer.present(worker);
        sources.workersChanged(worker.group().toString());
        return worker;
    }

    /**
     * Adds a session of any node to a group, which is created if necessary.
     *
     * @param admits must {@linkplain GroupWorkers#admit admit} the new worker to its group
     */
    public Worker admit(
            SubscriptionFilter filter,
            Recipient session,
            Grant grant,
            KeyFilter keys,
            Consumer<Worker> admits) {
        workers.add(session.clientId());
        return addWorker(filter, group -> worker(group, session, grant, keys), admits);
    }

    /** Whether a client of this identifier is a worker of a group, or was one lately. */
    public boolean isRecentWorker(String clientId) {
        return workers.contains(clientId);
    }

    /**
     * Keeps a group, which is created if necessary, from ending until the result {@linkplain #leave
     * leaves}.
     *
     * @param stored whether the backlog is stored even if no worker has a persistent session
     */
    public Worker admitPlaceholder(SubscriptionFilter filter, boolean stored) {
        return admit(
                filter,
                new Recipient.Placeholder(null, "", stored),
                Grant.of(1, false, false, 0, 0),
                KeyFilter.of(List.of()),
                added -> added.group().workers().admit(added, Roster.ELSEWHERE));
    }

    private static Worker worker(Group group, Recipient session, Grant grant, KeyFilter keys) {
        Worker created = new Worker(group, session, grant);
        created.keys(keys);
        return created;
    }

    /** Announces that a worker has connected, disconnected or subscribed again. */
    public void workerChanged(Worker worker) {
        announcer.present(worker);
        sources.workersChanged(worker.group().toString());
    }

    /** The settings that the group has, or would have if it existed. */
    public GroupSettings settingsOf(SubscriptionFilter filter) {
        Group group = group(filter);
        return rulesOf(filter).settings(group == null ? null : group.workers().choice());
    }

    public OperatorRules rulesOf(SubscriptionFilter filter) {
        return new OperatorRules(
                rules, String.valueOf(filter.shareName()), filter.filter().toString());
    }

    public SharingPermission permission() {
        return permission;
    }

    public void permit(SharingPermission next) {
        permission = next;
    }

    /**
     * Replaces the group rules. Calls {@code sink} with each changed group and its previous
     * settings.
     */
    public void reconfigure(GroupRules next, BiConsumer<Group, GroupSettings> sink) {
        rules = next;
        forEachGroup(group -> {
            GroupSettings before = group.settings();
            if (group.workers().applyRules()) {
                sink.accept(group, before);
            }
        });
    }

    private Worker addWorker(
            SubscriptionFilter filter, Function<Group, Worker> worker, Consumer<Worker> joins) {
        Worker[] created = new Worker[1];
        trie.update(
                filter.filter(),
                before -> {
                    FilterRoute route = before == null ? FilterRoute.NONE : before;
                    FilterRoute.Entry entry = groups.get(identity(filter));
                    boolean isNew = entry == null;
                    FilterRoute.Entry of = entry == null ? createGroup(filter) : entry;
                    created[0] = worker.apply(of.group());
                    joins.accept(created[0]);
                    // An existing group leaves the route, and so the epoch, unchanged.
                    return isNew ? route.with(of) : route;
                });
        return created[0];
    }

    private FilterRoute.Entry createGroup(SubscriptionFilter filter) {
        int owner = ownerOf(filter);
        String shareName = String.valueOf(filter.shareName());
        Group group =
                Group.create(
                        shareName, filter.filter(), owner, settingsOf(filter), keyOwnerResolver);
        FilterRoute.Entry entry = new FilterRoute.Entry(nextGeneration(), group);
        groups.put(identity(filter), entry);
        // The rules may have changed before the group became visible to other threads.
        group.workers().follow(() -> rulesOf(filter));
        group.takeSinkFrom(sources);
        return entry;
    }

    /** Removes the worker from its group; true if it was the last, which ends the group. */
    public boolean leave(Worker worker) {
        workers.add(worker.recipient().clientId());
        Group group = worker.group();
        boolean[] last = new boolean[1];
        trie.update(
                group.filter(),
                route -> {
                    last[0] = group.workers().leave(worker);
                    if (!last[0]) {
                        return route;
                    }
                    FilterRoute.Entry entry =
                            groups.remove(identity(group.shareName(), group.filter()));
                    return route == null || entry == null ? route : route.without(entry);
                });
        if (worker.recipient().isLocal()) {
            announcer.left(worker);
            sources.workersChanged(group.toString());
        }
        return last[0];
    }

    /**
     * The destinations of a topic.
     *
     * @param shards bit set of the shards with non-shared subscribers
     * @param peers bit set of the slots of other nodes with non-shared subscribers
     */
    public record Match(long shards, long peers, Group[] groups) {
        /** This match without the given group, named as {@code $share/name/filter}. */
        public Match without(String group) {
            return new Match(
                    shards,
                    peers,
                    Arrays.stream(groups)
                            .filter(each -> !each.toString().equals(group))
                            .toArray(Group[]::new));
        }

        public boolean isEmpty() {
            return shards == 0 && peers == 0 && groups.length == 0;
        }
    }

    private static final class Collector implements Consumer<FilterRoute> {
        private static final Group[] NONE = {};
        private long shards;
        private long peers;
        private Group[] groups = NONE;

        @Override
        public void accept(FilterRoute route) {
            shards |= route.shards();
            peers |= route.peers();
            if (groups.length == 0) {
                groups = route.groups();
            } else if (route.groups().length > 0) {
                int at = groups.length;
                groups = Arrays.copyOf(groups, at + route.groups().length);
                System.arraycopy(route.groups(), 0, groups, at, route.groups().length);
            }
        }
    }

    /**
     * Receives the changes of local subscriptions that other nodes must learn. Called on the
     * session's shard, after the change.
     */
    public interface Announcer {
        /** For a standalone node. */
        Announcer NONE =
                new Announcer() {
                    @Override
                    public void plain(TopicFilter filter, int shard, boolean subscribed) {}

                    @Override
                    public void present(Worker worker) {}

                    @Override
                    public void left(Worker worker) {}
                };

        /** A shard has gained its first non-shared subscriber for a filter, or lost its last. */
        void plain(TopicFilter filter, int shard, boolean subscribed);

        /**
         * The number of a filter's non-shared subscriptions whose messages are stored has changed.
         */
        default void persistent(TopicFilter filter, int change) {}

        /** A worker has joined, or its options or connection status have changed. */
        void present(Worker worker);

        /** A worker has left its group. */
        void left(Worker worker);
    }
}
