package io.rotamq.core;

import io.rotamq.core.admin.NodeAdmin;
import io.rotamq.core.admin.latency.Histogram;
import io.rotamq.core.admin.latency.Latency;
import io.rotamq.core.admin.latency.LatencyRecorder;
import io.rotamq.core.admin.loss.RecentLosses;
import io.rotamq.core.admin.trace.Tracer;
import io.rotamq.core.cluster.Cluster;
import io.rotamq.core.cluster.ClusterPorts;
import io.rotamq.core.cluster.link.MessageIds;
import io.rotamq.core.cluster.migration.MigrationRouter;
import io.rotamq.core.cluster.rule.RuleStore;
import io.rotamq.core.job.deadletter.DeadLetterStore;
import io.rotamq.core.memory.MemoryReclaimer;
import io.rotamq.core.memory.paging.PageBudget;
import io.rotamq.core.plaingroup.Group;
import io.rotamq.core.port.CoreSettings;
import io.rotamq.core.port.Counter;
import io.rotamq.core.port.DropReason;
import io.rotamq.core.port.GroupSettings.StrategyName;
import io.rotamq.core.port.Meter;
import io.rotamq.core.port.Operation;
import io.rotamq.core.port.Ports;
import io.rotamq.core.port.SharingSettings.GroupRules;
import io.rotamq.core.port.Store;
import io.rotamq.core.publish.SysTopics;
import io.rotamq.core.session.presence.PresenceDirectory;
import io.rotamq.core.session.presence.PresenceSweeper;
import io.rotamq.core.session.presence.ShardPresence;
import io.rotamq.core.store.recovery.BacklogRecovery;
import io.rotamq.core.store.recovery.Recovery;
import io.rotamq.core.stream.Streams;
import io.rotamq.mqtt.ReasonCode;
import io.rotamq.mqtt.topic.TopicFilter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.ToIntFunction;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One broker: composes the shards, their {@link SharedState} and the node-wide components, and
 * reports totals over all shards. All work except access to the shared state happens on the shards.
 */
public final class Node {
    /** A route stores its shards as the bits of a {@code long}. */
    public static final int MAXIMUM_SHARDS = 64;

    private final SharedState shared;
    private final NodePort port;
    private final MemoryReclaimer reclaimer;

    private final @Nullable Cluster cluster;
    private final BacklogRecovery backlogRecovery;
    private final SysTopics sysTopics;
    private final @Nullable MigrationRouter migration;
    private final @Nullable RuleStore ruleStore;
    private final Shard[] shards;
    private final Submissions submissions;
    private final Streams streams;
    private final DeadLetterStore deadLetterStore;
    private final Tracer tracer;
    private final List<RecentLosses> losses;

    /**
     * @param seed of the hash tables; secret, so that clients cannot choose colliding topics
     */
    public Node(CoreSettings settings, Ports ports, long seed) {
        this(settings, ports, seed, null);
    }

    /**
     * @param seed of the hash tables; secret, so that clients cannot choose colliding topics
     * @param clusterPorts how to reach the other nodes; null for a standalone node
     */
    public Node(
            CoreSettings settings, Ports ports, long seed, @Nullable ClusterPorts clusterPorts) {

        this.tracer = new Tracer(ports.clock()::millis, ports.clock()::wallMillis);
        this.shared =
                SharedState.create(
                        settings, ports, seed, clusterPorts == null ? null : clusterPorts.node());
        this.shards = new Shard[settings.shards()];
        this.port = new NodePort(shared, shards);
        this.cluster = clusterPorts == null ? null : new Cluster(clusterPorts, port);
        if (cluster != null) {
            shared.routes().announceTo(cluster.announcer());
        }
        this.streams = new Streams(port, seed);
        this.deadLetterStore = new DeadLetterStore(streams);
        this.losses =
                Stream.generate(() -> new RecentLosses(ports.clock()))
                        .limit(shards.length)
                        .toList();
        for (int i = 0; i < shards.length; i++) {
            shards[i] = new Shard(this, i, seed);
            shards[i].meter().reportLossesTo(losses.get(i));
        }
        this.reclaimer =
                new MemoryReclaimer(
                        shared.memory(), Arrays.stream(shards).map(Shard::queues).toList());
        shared.memory().listen(reclaimer);
        this.submissions = new Submissions(this);
        this.backlogRecovery =
                new BacklogRecovery(
                        shards[0].loop(), shared.routes(), shared.memory(), port, cluster);
        this.sysTopics =
                new SysTopics(
                        shards[0].pipeline(),
                        sink -> SysStatistics.report(this, sink),
                        clusterPorts == null || clusterPorts.adopter().isEmpty()
                                ? settings.limits().sysInterval()
                                : 0);
        this.migration =
                cluster == null
                        ? null
                        : new MigrationRouter(
                                cluster,
                                shared.directory(),
                                Arrays.stream(shards).map(Shard::migrationParticipant).toList());
        this.ruleStore =
                cluster == null || clusterPorts == null ? null : ruleStore(cluster, clusterPorts);
    }

    private static RuleStore ruleStore(Cluster cluster, ClusterPorts clusterPorts) {
        RuleStore ruleStore = new RuleStore(clusterPorts.node(), clusterPorts.registry());
        cluster.ruleListener(ruleStore);
        return ruleStore;
    }

    /**
     * Restores the node from its store, if it has one, before the shards run. Timers that fell due
     * meanwhile fire in each shard's first turn. Throws {@code StoreException} if the store is
     * unusable.
     */
    public void recover(Store.Progress progress) {
        Store store = shared.ports().store();
        if (store == null) {
            return;
        }
        List<Recovery.Target> targets = Arrays.stream(shards).map(Shard::recoveryTarget).toList();
        new Recovery(
                        store,
                        shared.ids(),
                        shared.routes(),
                        shared.retained(),
                        backlogRecovery,
                        targets)
                .run(progress);
    }

    /**
     * Switches presence events on, before the shards run.
     *
     * @param ports the port of a listener, by its name
     */
    public PresenceSweeper enablePresence(ToIntFunction<String> ports) {
        PresenceDirectory directory =
                cluster == null
                        ? PresenceDirectory.standalone(
                                shared.ports().store(), shared.ports().clock(), ports)
                        : PresenceDirectory.of(cluster, shared.ports().store(), ports);
        for (Shard shard : shards) {
            shard.lifecycle()
                    .presence(new ShardPresence(shard.loop(), shard.pipeline(), directory));
        }
        return new PresenceSweeper(Objects.requireNonNull(shards[0].lifecycle().presence()));
    }

    /** Joins the cluster, if configured; after {@link #recover}, once the shards run. */
    public void joinCluster() {
        if (cluster != null) {
            cluster.start();
        }
    }

    /** The generator of a shard's message ids; null on a standalone node. */
    @Nullable MessageIds messageIds(int shard) {
        return cluster == null
                ? null
                : MessageIds.of(cluster.ports().node(), cluster.ports().incarnation(), shard);
    }

    /** The latest identity of each message series seen by this node's non-shared subscribers. */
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

    /**
     * Whether a client of this identifier is a worker of a group, or was one lately. Any thread.
     */
    public boolean isRecentWorker(String clientId) {
        return shared.routes().isRecentWorker(clientId);
    }

    /** Why a CONNECT of this client would have to wait for another node; null if it would not. */
    public @Nullable String connectBlocker(String clientId) {
        return migration == null ? null : migration.connectBlocker(clientId);
    }

    /** The cluster-wide rules of groups; null for a standalone node. */
    public @Nullable RuleStore ruleStore() {
        return ruleStore;
    }

    /** The cluster components; null for a standalone node. */
    public @Nullable Cluster cluster() {
        return cluster;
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

    public DeadLetterStore deadLetterStore() {
        return deadLetterStore;
    }

    /** Publishes messages for callers without an MQTT session. */
    public Submissions submissions() {
        return submissions;
    }

    public NodeAdmin admin() {
        return new NodeAdmin(
                shared.directory(),
                shared.routes(),
                shared.retained(),
                shared.ports().clock(),
                i -> shards[i].admin());
    }

    /** Ends the session of a client and closes its connection; false if there is none. */
    public boolean kick(String clientId) {
        int shard = shared.directory().shardOf(clientId);
        if (shard < 0) {
            return false;
        }
        shards[shard].post(new Task.Kick(clientId));
        return true;
    }

    /** Checks all sessions against the current users and rules; any thread. */
    public void reauthorize() {
        reauthorize(() -> {});
    }

    /** The same; {@code then} runs on a shard once every session is checked. */
    public void reauthorize(Runnable then) {
        AtomicInteger left = new AtomicInteger(shards());
        Runnable countDown =
                () -> {
                    if (left.decrementAndGet() == 0) {
                        then.run();
                    }
                };
        for (Shard shard : shards) {
            shard.execute(() -> shard.lifecycle().reauthorize(countDown));
        }
    }

    /** Sum over all shards. */
    public long total(Counter counter) {
        return sum(meter -> meter.value(counter));
    }

    /** Messages that this strategy chose a worker for, over all shards. */
    public long dispatched(StrategyName strategy) {
        return sum(meter -> meter.value(strategy));
    }

    /** Messages discarded for a reason, over all shards. */
    public long dropped(DropReason reason) {
        return sum(meter -> meter.dropped(reason));
    }

    /** The recent losses of each shard. */
    public List<RecentLosses> losses() {
        return losses;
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
        return shared.memory().problem();
    }

    public int sessions() {
        return shared.directory().size();
    }

    public int groups() {
        return shared.routes().groups();
    }

    /** The number of retained messages, without those under {@code $SYS}. */
    public int retained() {
        return shared.retained().sizeWithoutSys();
    }

    /** The part of their nearer limit that the retained messages use. */
    public double retainedUsage() {
        return shared.retained().usage();
    }

    /** Bytes of the retained messages. */
    public long retainedBytes() {
        return shared.retained().bytes();
    }

    /** Bytes of the messages in queues and backlogs. */
    public long memoryUsed() {
        return shared.memory().used();
    }

    /** The disk space of queues and backlogs. */
    public PageBudget pageBudget() {
        return shared.pages();
    }

    /** Bytes of all sessions, excluding their messages. */
    public long sessionMemoryUsed() {
        return shared.sessionMemory().used();
    }

    /** The group with this share name and filter; null if it has no worker. */
    public @Nullable Group group(String shareName, TopicFilter filter) {
        return shared.routes().group(shareName, filter);
    }

    public void forEachGroup(Consumer<Group> sink) {
        shared.routes().forEachGroup(sink);
    }

    /**
     * Replaces the rules of all groups; any thread. They apply to the next publish and to backlogs.
     * Deliveries in flight finish unchanged.
     */
    public synchronized void regroup(GroupRules rules) {
        shared.routes().reconfigure(rules, port::regrouped);
    }

    BacklogRecovery backlogRecovery() {
        return backlogRecovery;
    }

    SharedState shared() {
        return shared;
    }

    SysTopics sysTopics() {
        return sysTopics;
    }

    /** Null on a standalone node. */
    @Nullable MigrationRouter migration() {
        return migration;
    }

    MemoryReclaimer reclaimer() {
        return reclaimer;
    }

    private long sum(ToLongFunction<Meter> value) {
        return Arrays.stream(shards).map(Shard::meter).mapToLong(value).sum();
    }
}
