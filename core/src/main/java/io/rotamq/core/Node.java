package io.rotamq.core;

import io.rotamq.core.admin.NodeAdmin;
import io.rotamq.core.cluster.Cluster;
import io.rotamq.core.cluster.ClusterPorts;
import io.rotamq.core.cluster.ClusterShard;
import io.rotamq.core.cluster.LocalNode;
import io.rotamq.core.durable.IdGenerator;
import io.rotamq.core.latency.Histogram;
import io.rotamq.core.latency.Latency;
import io.rotamq.core.latency.LatencyRecorder;
import io.rotamq.core.lifecycle.SessionDirectory;
import io.rotamq.core.link.MessageIds;
import io.rotamq.core.loop.EventLoop;
import io.rotamq.core.memory.MemoryReclaimer;
import io.rotamq.core.migration.MigrationRouter;
import io.rotamq.core.port.CoreSettings;
import io.rotamq.core.port.Counter;
import io.rotamq.core.port.DropReason;
import io.rotamq.core.port.GroupSettings;
import io.rotamq.core.port.GroupSettings.OfflineMembers;
import io.rotamq.core.port.GroupSettings.StrategyName;
import io.rotamq.core.port.MemoryBudget;
import io.rotamq.core.port.Meter;
import io.rotamq.core.port.Operation;
import io.rotamq.core.port.Ports;
import io.rotamq.core.port.SharingSettings.GroupRules;
import io.rotamq.core.port.Store;
import io.rotamq.core.publish.SysTopics;
import io.rotamq.core.recovery.BacklogRecovery;
import io.rotamq.core.recovery.Recovery;
import io.rotamq.core.retained.RetainedStore;
import io.rotamq.core.retained.RetainedVersions;
import io.rotamq.core.retry.DeadLetterSink;
import io.rotamq.core.route.Routes;
import io.rotamq.core.rule.Rulebook;
import io.rotamq.core.share.BacklogEntry;
import io.rotamq.core.share.Group;
import io.rotamq.core.share.Member;
import io.rotamq.core.strategy.Roster;
import io.rotamq.core.stream.StreamHost;
import io.rotamq.core.stream.Streams;
import io.rotamq.core.trace.Tracer;
import io.rotamq.mqtt.ReasonCode;
import io.rotamq.mqtt.topic.TopicFilter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * One broker: its shards and what they share – the routes, the retained messages, the directory
 * that says which shard owns which session, the memory budget. Built once; everything but the
 * shared structures happens on the shards.
 */
public final class Node {
    /** The shards of a route are the bits of a word. */
    public static final int MAXIMUM_SHARDS = 64;

    private final CoreSettings settings;
    private final Ports ports;
    private final Routes routes;
    private final RetainedStore retained;
    private final MemoryReclaimer reclaimer;
    private final MemoryBudget memory;
    private final MemoryBudget sessionMemory;
    private final SessionDirectory directory;
    private final IdGenerator numbers = new IdGenerator();
    private final AtomicLong durableShards = new AtomicLong();

    private final @Nullable Cluster cluster;
    private final BacklogRecovery backlogRecovery;
    private final SysTopics sysTopics;
    private final @Nullable MigrationRouter migration;
    private final @Nullable Rulebook rulebook;
    private final Shard[] shards;
    private final Submissions submissions;
    private final Streams streams;
    private final Tracer tracer;

    /**
     * @param seed of the indexes; kept from clients, so that none can choose topics that collide
     */
    public Node(CoreSettings settings, Ports ports, long seed) {
        this(settings, ports, seed, null);
    }

    /**
     * @param seed of the indexes; kept from clients, so that none can choose topics that collide
     * @param others how to reach the other nodes; null for a standalone node
     */
    public Node(CoreSettings settings, Ports ports, long seed, @Nullable ClusterPorts others) {
        this.settings = settings;
        this.ports = ports;
        this.tracer = new Tracer(ports.clock()::millis, ports.clock()::wallMillis);
        this.routes = new Routes(settings.sharing(), settings.shards(), seed);
        RetainedVersions versions =
                others == null ? null : new RetainedVersions(others.node(), ports.clock());
        this.retained = new RetainedStore(settings.limits(), seed, versions);
        this.memory = new MemoryBudget(settings.limits().memory());
        this.sessionMemory = new MemoryBudget(settings.sessions().memory());
        this.directory = new SessionDirectory(seed);
        this.cluster = others == null ? null : new Cluster(others, new Side());
        if (cluster != null) {
            routes.announceTo(cluster.announcer());
        }
        this.streams = new Streams(new StreamShards(), seed);
        this.shards = new Shard[settings.shards()];
        for (int i = 0; i < shards.length; i++) {
            shards[i] = new Shard(this, i, seed);
        }
        this.reclaimer =
                new MemoryReclaimer(memory, Arrays.stream(shards).map(Shard::queues).toList());
        memory.listen(reclaimer);
        this.submissions = new Submissions(this);
        this.backlogRecovery =
                new BacklogRecovery(shards[0].loop(), routes, memory, new Mailboxes(), cluster);
        this.sysTopics =
                new SysTopics(
                        shards[0].pipeline(),
                        this::statistics,
                        others == null || others.adopter().isEmpty()
                                ? settings.limits().sysInterval()
                                : 0);
        this.migration =
                cluster == null
                        ? null
                        : new MigrationRouter(
                                cluster,
                                directory,
                                Arrays.stream(shards).map(Shard::migrationParticipant).toList());
        this.rulebook = cluster == null || others == null ? null : rulebook(cluster, others);
    }

    private static Rulebook rulebook(Cluster joined, ClusterPorts others) {
        Rulebook agreed = new Rulebook(others.node(), others.registry());
        joined.ruleListener(agreed);
        return agreed;
    }

    /**
     * Restores the node from its store, if it has one, before the shards run. Timers that fell due
     * meanwhile fire in each shard's first turn. Throws {@code StoreException} if the store is
     * unusable.
     */
    public void recover(Store.Progress progress) {
        Store store = ports.store();
        if (store == null) {
            return;
        }
        List<Recovery.Target> targets = Arrays.stream(shards).map(Shard::recoveryTarget).toList();
        new Recovery(store, numbers, routes, retained, backlogRecovery, targets).run(progress);
    }

    /** Joins the cluster, if configured; after {@link #recover}, once the shards run. */
    public void joinCluster() {
        if (cluster != null) {
            cluster.start();
        }
    }

    /** For the messages of a shard; null on a standalone node. */
    @Nullable MessageIds identities(int shard) {
        return cluster == null
                ? null
                : MessageIds.of(cluster.ports().node(), cluster.ports().incarnation(), shard);
    }

    /** The latest identity of each message series seen by this node's plain subscribers. */
    List<Long> highWaterMarks() {
        List<Long> latest = new ArrayList<>();
        for (Shard shard : shards) {
            shard.sequence().forEachLatest(latest::add);
        }
        if (cluster != null) {
            cluster.forEachLatest(latest::add);
        }
        return latest;
    }

    /** The number of sessions in the cluster whose owner is known. */
    public int knownOwners() {
        return migration == null ? 0 : migration.knownOwners();
    }

    /** The rules of groups that hold in the whole cluster; null for a standalone node. */
    public @Nullable Rulebook rulebook() {
        return rulebook;
    }

    /** Its part in a cluster; null for a standalone node. */
    public @Nullable Cluster cluster() {
        return cluster;
    }

    /** The node as its part in the cluster sees it. */
    private final class Side implements LocalNode {
        @Override
        public int shards() {
            return settings.shards();
        }

        @Override
        public void execute(int shard, Runnable action) {
            shards[shard].execute(action);
        }

        @Override
        public Routes routes() {
            return routes;
        }

        @Override
        public void wantsWork(Group group) {
            if (group.requestDrain()) {
                shards[group.owner()].post(new Task.Drain(group));
            }
        }

        @Override
        public void wantsWork(Member member) {
            if (!member.group().hasAffinity()) {
                wantsWork(member.group());
            } else if (member.requestDrain()) {
                shards[member.group().owner()].post(new Task.Serve(member));
            }
        }

        @Override
        public void ended(Group group) {
            shards[group.owner()].post(new Task.Drain(group));
        }

        @Override
        public RetainedStore retained() {
            return retained;
        }

        @Override
        public int shardOf(String clientId) {
            return directory.shardOf(clientId);
        }

        @Override
        public ClusterShard crossing(int shard) {
            return Objects.requireNonNull(shards[shard].clusterShard());
        }
    }

    private final class Mailboxes implements BacklogRecovery.GroupMailboxes {
        @Override
        public void enqueue(Group group, BacklogEntry next) {
            shards[group.owner()].post(new Task.Enqueue(group, next.message(), next.ref()));
        }

        @Override
        public void requeue(Group group, List<BacklogEntry> messages) {
            shards[group.owner()].post(new Task.TakeBack(group, messages));
        }
    }

    private void statistics(ObjLongConsumer<String> sink) {
        sink.accept(
                "clients/connected",
                total(Counter.CONNECTIONS_OPENED) - total(Counter.CONNECTIONS_CLOSED));
        sink.accept("sessions/count", sessions());
        sink.accept("groups/count", groups());
        sink.accept("retained/count", retained());
        sink.accept("messages/received", total(Counter.PUBLISHES_RECEIVED));
        sink.accept("messages/sent", total(Counter.PUBLISHES_SENT));
        sink.accept(
                "messages/dropped",
                Arrays.stream(DropReason.values()).mapToLong(this::dropped).sum());
        sink.accept("bytes/waiting", memoryUsed());
    }

    public int shards() {
        return shards.length;
    }

    public Shard shard(int index) {
        return shards[index];
    }

    /** Disabled until they are {@linkplain Streams#open opened}. */
    public Streams streams() {
        return streams;
    }

    /** To publish without being a client. */
    public Submissions submissions() {
        return submissions;
    }

    public NodeAdmin admin() {
        return new NodeAdmin(directory, routes, retained, ports.clock(), i -> shards[i].admin());
    }

    /** Ends the session of a client and closes its connection; false if there is none. */
    public boolean kick(String clientId) {
        int home = directory.shardOf(clientId);
        if (home < 0) {
            return false;
        }
        shards[home].post(new Task.Kick(clientId));
        return true;
    }

    /** Checks all sessions against the current users and rules; any thread. */
    public void reauthorize() {
        for (Shard shard : shards) {
            shard.execute(shard.lifecycle()::reauthorize);
        }
    }

    /** Sum over all shards. */
    public long total(Counter counter) {
        return sum(meter -> meter.value(counter));
    }

    /** Messages that this strategy chose a member for, over all shards. */
    public long dispatched(StrategyName strategy) {
        return sum(meter -> meter.value(strategy));
    }

    /** Messages discarded for a reason, over all shards. */
    public long dropped(DropReason reason) {
        return sum(meter -> meter.dropped(reason));
    }

    /** Refusals of an operation with a reason code, over all shards. */
    public long refused(Operation operation, ReasonCode code) {
        return sum(meter -> meter.refused(operation, code));
    }

    public Histogram latency(Latency kind) {
        return LatencyRecorder.total(
                kind, Arrays.stream(shards).map(each -> each.meter().latencies()).toList());
    }

    public Tracer tracer() {
        return tracer;
    }

    /** Why message memory degrades health; empty if it does not. */
    public String memoryProblem() {
        return memory.problem();
    }

    public int sessions() {
        return directory.size();
    }

    public int groups() {
        return routes.groups();
    }

    public int retained() {
        return retained.size();
    }

    /** Bytes of the retained messages. */
    public long retainedBytes() {
        return retained.bytes();
    }

    /** Bytes of messages that wait in queues and backlogs. */
    public long memoryUsed() {
        return memory.used();
    }

    /** Bytes of all sessions, their messages aside. */
    public long sessionMemoryUsed() {
        return sessionMemory.used();
    }

    /** The group of that identity, if it has a session. */
    public @Nullable Group group(String shareName, TopicFilter filter) {
        return routes.group(shareName, filter);
    }

    public void forEachGroup(Consumer<Group> sink) {
        routes.forEachGroup(sink);
    }

    /**
     * Replaces the rules of all groups; any thread. They apply to the next publish and to backlogs.
     * Deliveries in flight finish unchanged.
     */
    public synchronized void regroup(GroupRules rules) {
        routes.reconfigure(rules, this::regrouped);
    }

    private void regrouped(Group group, GroupSettings before) {
        if (group.pending() > 0) {
            shards[group.owner()].post(new Task.Drain(group));
        }
        if (before.offlineMembers() == OfflineMembers.KEEP
                && group.settings().offlineMembers() == OfflineMembers.SKIP) {
            Roster roster = group.roster();
            for (int i = 0; i < roster.size(); i++) {
                Member member = Member.of(roster.member(i));
                if (member.recipient().isLocal()) {
                    shards[member.recipient().shard()].post(new Task.RulesChanged(member));
                }
            }
        }
    }

    BacklogRecovery backlogRecovery() {
        return backlogRecovery;
    }

    SysTopics sysTopics() {
        return sysTopics;
    }

    SessionDirectory directory() {
        return directory;
    }

    /** Null on a standalone node. */
    @Nullable MigrationRouter migration() {
        return migration;
    }

    CoreSettings settings() {
        return settings;
    }

    Ports ports() {
        return ports;
    }

    Routes routes() {
        return routes;
    }

    RetainedStore retainedStore() {
        return retained;
    }

    MemoryBudget memory() {
        return memory;
    }

    MemoryReclaimer reclaimer() {
        return reclaimer;
    }

    MemoryBudget sessionMemory() {
        return sessionMemory;
    }

    /** Numbers for what is stored. */
    IdGenerator numbers() {
        return numbers;
    }

    /** Bit set of the shards that have durable sessions. */
    AtomicLong durableShards() {
        return durableShards;
    }

    private long sum(ToLongFunction<Meter> value) {
        return Arrays.stream(shards).map(Shard::meter).mapToLong(value).sum();
    }

    private final class StreamShards implements StreamHost {
        @Override
        public int shards() {
            return shards.length;
        }

        @Override
        public EventLoop loop(int shard) {
            return shards[shard].loop();
        }

        @Override
        public DeadLetterSink deadLetters(int shard) {
            return shards[shard].deadLetters();
        }

        @Override
        public Routes routes() {
            return routes;
        }
    }
}
