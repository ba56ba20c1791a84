package io.rotamq.core;

import io.rotamq.core.admin.ShardAdmin;
import io.rotamq.core.admin.explain.Explainer;
import io.rotamq.core.cluster.Cluster;
import io.rotamq.core.cluster.ClusterShard;
import io.rotamq.core.cluster.migration.MigrationRouter;
import io.rotamq.core.cluster.migration.SessionSnapshots;
import io.rotamq.core.connection.ConnectHandler;
import io.rotamq.core.connection.Connections;
import io.rotamq.core.connection.SubscribeHandler;
import io.rotamq.core.job.deadletter.DeadLetterPublisher;
import io.rotamq.core.job.retry.DeadLetterSink;
import io.rotamq.core.memory.ShardQueues;
import io.rotamq.core.memory.paging.Pager;
import io.rotamq.core.plaingroup.Dispatcher;
import io.rotamq.core.plaingroup.GroupOwner;
import io.rotamq.core.plaingroup.MessageStore;
import io.rotamq.core.plaingroup.strategy.Publisher;
import io.rotamq.core.port.Authorizer;
import io.rotamq.core.port.Clock;
import io.rotamq.core.port.Connection;
import io.rotamq.core.port.CoreSettings;
import io.rotamq.core.port.CoreSettings.Overlap;
import io.rotamq.core.port.Meter;
import io.rotamq.core.port.Ports;
import io.rotamq.core.port.Store;
import io.rotamq.core.port.loop.EventLoop;
import io.rotamq.core.port.loop.ShardStorage;
import io.rotamq.core.port.loop.Timers;
import io.rotamq.core.port.loop.Timers.Timer;
import io.rotamq.core.publish.DelayedPublisher;
import io.rotamq.core.publish.FanOut;
import io.rotamq.core.publish.MatchCache;
import io.rotamq.core.publish.MessageSequence;
import io.rotamq.core.publish.Persistence;
import io.rotamq.core.publish.PublishAdmission;
import io.rotamq.core.publish.PublishPipeline;
import io.rotamq.core.publish.SessionlessPublish;
import io.rotamq.core.publish.ThrottledPublishers;
import io.rotamq.core.publish.retained.RetainedWriter;
import io.rotamq.core.publish.route.Routes;
import io.rotamq.core.session.NonSharedSubscriptionIndex;
import io.rotamq.core.session.lifecycle.SessionAuthorization;
import io.rotamq.core.session.lifecycle.SessionFactory;
import io.rotamq.core.session.lifecycle.SessionLifecycle;
import io.rotamq.core.session.lifecycle.WaitingSessions;
import io.rotamq.core.session.lifecycle.WillScheduler;
import io.rotamq.core.store.Journal;
import io.rotamq.core.store.recovery.Recovery;
import io.rotamq.core.stream.StreamMatcher;
import io.rotamq.core.worker.ConnectionLease;
import io.rotamq.mqtt.Publish;
import io.rotamq.mqtt.ReasonCode;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Composes one event loop's part of the broker: its connections, its sessions and the backlogs of
 * the groups it owns. Everything but {@link #execute} and the reading of counters happens on that
 * loop; shards communicate through mailboxes.
 */
public final class Shard {
    private static final String SHUTTING_DOWN = "the broker is shutting down";

    private static final long MAINTENANCE_MILLIS = 1_000;

    private final Node node;
    private final SharedState shared;
    private final int index;
    private final Clock clock;
    private final Meter meter;
    private final Timers timers = new Timers();
    private final ThrottledPublishers throttled = new ThrottledPublishers();
    private final EventLoop loop = new Loop();
    private final Mailbox mailbox;
    private final WaitingSessions waiting = new WaitingSessions();
    private final TaskRunner tasks = new TaskRunner(this, throttled, waiting);
    private final ShardPort port;
    private final ShardPublishPort publishPort;
    private final ShardStorage storage;
    private final NonSharedSubscriptionIndex plain;
    private final GroupOwner groups;
    private final MessageSequence sequence;
    private final RetainedWriter retained;
    private final PublishPipeline pipeline;
    private final DeadLetterSink deadLetters;
    private final SessionLifecycle lifecycle;
    private final Connections connections;

    /** Null on a standalone node. */
    private final @Nullable ClusterShard clusterShard;

    private long nextMaintenance;
    private long batchTime = -1;

    Shard(Node node, int index, long seed) {
        this.shared = node.shared();
        Ports ports = shared.ports();
        Cluster cluster = node.cluster();
        Routes routes = shared.routes();
        this.node = node;
        this.index = index;
        this.clock = ports.clock();
        this.meter = new Meter(ports.events(), node.tracer());
        this.mailbox = new Mailbox(ports.waker(), index);
        this.port = new ShardPort(this, node, waiting);
        this.publishPort = new ShardPublishPort(this, node);
        this.storage = new ShardStorage(openMessageStore(ports.store(), seed));
        if (port.isReplicated()) {
            meter.awaitCommitsWith(count -> storage.afterCommit(Journal.Action.eitherWay(count)));
        }
        this.clusterShard = cluster == null ? null : cluster.attach(port);
        Overlap overlap = shared.settings().protocol().overlap();
        this.plain =
                new NonSharedSubscriptionIndex(routes, index, overlap, seed, ports.authorizer());
        Dispatcher dispatcher = new Dispatcher(port, meter, shared.memory(), seed + index);
        this.groups =
                new GroupOwner(port, dispatcher, meter, shared.memory(), storage.messageStore());
        this.sequence = new MessageSequence(index, node.messageIds(index));
        this.retained =
                new RetainedWriter(
                        loop, shared.retained(), cluster == null ? null : cluster.retained());
        this.pipeline = newPipeline(dispatcher);
        this.deadLetters = new DeadLetterPublisher(pipeline, node.deadLetterStore(), index, meter);
        SessionAuthorization authorization =
                new SessionAuthorization(
                        loop, ports.authenticator(), ports.authorizer(), node.streams()::isDurable);
        this.lifecycle =
                new SessionLifecycle(
                        loop,
                        shared.directory(),
                        new SessionFactory(port, routes, plain, shared.sessionMemory()),
                        new WillScheduler(loop, pipeline, authorization),
                        authorization);
        this.connections = newConnections(ports);
    }

    private @Nullable MessageStore openMessageStore(@Nullable Store store, long seed) {
        if (store == null) {
            return null;
        }
        Cluster cluster = node.cluster();
        long salt = cluster == null ? seed : seed + cluster.ports().node().hashCode();
        Journal journal = new Journal(store, new JournalHost(), meter.latencies());
        Pager.Context context =
                new Pager.Context(
                        index, clock, meter, this::execute, () -> sequence().nextIdentity(1), salt);
        Pager pager = new Pager(context, journal, store, shared.ids(), shared.pages());
        return new MessageStore(journal, shared.ids(), clock, pager, publishPort::committed);
    }

    private PublishPipeline newPipeline(Dispatcher dispatcher) {
        return new PublishPipeline(
                loop,
                sequence,
                new MatchCache(shared.routes()),
                new StreamMatcher(node.streams()),
                new PublishAdmission(dispatcher, shared.memory(), storage, publishPort),
                new Persistence(storage.messageStore(), publishPort, retained),
                new FanOut(loop, publishPort, plain, dispatcher, clusterShard));
    }

    private Connections newConnections(Ports ports) {
        Authorizer authorizer = ports.authorizer();
        return new Connections(
                loop,
                lifecycle,
                new ConnectHandler(
                        loop,
                        shared.directory(),
                        lifecycle,
                        ports.authenticator(),
                        authorizer,
                        shared.routes(),
                        () -> node.streams().allNodesHave(ConnectionLease.FEATURE_LEVEL)),
                new SubscribeHandler(
                        loop, shared.routes(), node.streams(), shared.retained(), node.cluster()),
                pipeline,
                throttled,
                authorizer);
    }

    public int index() {
        return index;
    }

    /** This shard's counters; any thread may read them. */
    public Meter meter() {
        return meter;
    }

    /** To be used on this shard's loop. */
    public Explainer explainer() {
        return new Explainer(
                shared.settings(),
                lifecycle,
                shared.routes(),
                plain,
                pipeline,
                shared.ports().authorizer());
    }

    /** Takes a new connection, which has a limited time for its CONNECT. */
    public Client accept(Connection connection) {
        return new Client(connections.accept(connection));
    }

    /** Runs a bounded batch of the mailbox, then submits the journal to the store. */
    public void run() {
        meter.latencies().observe(clock.millis());
        mailbox.run(tasks);
        storage.endTurn();
    }

    /**
     * Reads the clock once for all that is done until {@link #endBatch}, such as one socket read.
     */
    public void beginBatch() {
        batchTime = meter.latencies().observe(clock.millis());
    }

    public void endBatch() {
        batchTime = -1;
    }

    /** Submits everything written so far to the store. */
    public void flush() {
        storage.flush();
    }

    /** Runs the timers that are due. */
    public void tick() {
        long now = now();
        timers.run(now);
        if (clusterShard != null) {
            clusterShard.tick(now);
        }
        if (now >= nextMaintenance) {
            nextMaintenance = now + MAINTENANCE_MILLIS;
            groups.tick();
            waiting.purge(now);
            storage.tick();
            if (index == 0) {
                node.backlogRecovery().tick(now);
                node.reclaimer().tick();
                node.tracer().refresh();
                node.streams().delayed().refresh();
                retained.purge(now);
            }
        }
        if (index == 0) {
            node.sysTopics().tick(now);
        }
    }

    /** Whether the mailbox is so full that other shards should stop reading their sockets. */
    public boolean isCongested() {
        return mailbox.exceeds(shared.settings().limits().mailbox())
                || node.streams().isCongested(index);
    }

    /** Runs an action on this shard's loop; any thread. */
    public void execute(Runnable action) {
        post(new Task.Run(action));
    }

    /** At shutdown, while streams still store: handles the publishes that wait for a rate limit. */
    public void finishInput() {
        connections.finishInput();
    }

    /** Shutdown, step 1, on all shards before step 2: publishes the undelayed wills. */
    public void publishWills() {
        connections.publishWills();
    }

    /** As {@link #disconnectAll}, but for this broker's own bridges. */
    public void disconnectClients() {
        shared.routes().failures().stop();
        connections.disconnectClients(ReasonCode.SERVER_SHUTTING_DOWN, SHUTTING_DOWN);
    }

    /** Shutdown, step 2. */
    public void disconnectAll() {
        shared.routes().failures().stop();
        connections.disconnectAll(ReasonCode.SERVER_SHUTTING_DOWN, SHUTTING_DOWN);
        groups.endRetryDelays();
    }

    /**
     * Shutdown, step 3, in a cluster: moves sessions and backlogs to other nodes.
     *
     * @return whether that is complete; call again until it is
     */
    public boolean handOver() {
        MigrationRouter migration = node.migration();
        if (migration == null || clusterShard == null) {
            return true;
        }
        boolean sessionsMoved = migration.shard(index).handOver();
        return clusterShard.retire(clusterShard.leave() && sessionsMoved);
    }

    /** The number of connections, including those that have sent no CONNECT. */
    public int connections() {
        return connections.size();
    }

    public int sessions() {
        return lifecycle.size();
    }

    /** The number of pending timers. */
    public int timers() {
        return timers.size();
    }

    /** The number of publishers under back-pressure. */
    public int slowedClients() {
        return throttled.size();
    }

    void post(Object entry) {
        mailbox.post(entry);
    }

    /** Flushes first, so that the target cannot commit an effect before its cause. */
    void send(int target, Object entry) {
        flush();
        node.shard(target).post(entry);
    }

    /** As {@link #send}, for a task that only reports free credit or a free key. */
    void signal(int target, Task task) {
        if (target == index) {
            mailbox.signal(task);
        } else {
            send(target, task);
        }
    }

    boolean hasMail() {
        return mailbox.hasOrderedEntries();
    }

    long now() {
        return batchTime >= 0 ? batchTime : meter.latencies().observe(clock.millis());
    }

    EventLoop loop() {
        return loop;
    }

    ShardStorage storage() {
        return storage;
    }

    NonSharedSubscriptionIndex plain() {
        return plain;
    }

    @Nullable ClusterShard clusterShard() {
        return clusterShard;
    }

    MessageSequence sequence() {
        return sequence;
    }

    RetainedWriter retained() {
        return retained;
    }

    PublishPipeline pipeline() {
        return pipeline;
    }

    DeadLetterSink deadLetters() {
        return deadLetters;
    }

    DelayedPublisher newDelayedSink() {
        Cluster cluster = node.cluster();
        return new DelayedPublisher(
                pipeline,
                loop,
                () -> cluster == null || cluster.replicated().admissionObstacle() == null,
                clusterShard == null ? _ -> () -> false : clusterShard::isForwarding);
    }

    GroupOwner groupOwner() {
        return groups;
    }

    SessionLifecycle lifecycle() {
        return lifecycle;
    }

    SessionSnapshots snapshots() {
        return new SessionSnapshots(lifecycle, clock, port::nextArrival, node::highWaterMarks);
    }

    ShardAdmin admin() {
        return new ShardAdmin(loop, lifecycle, groups, retained);
    }

    ShardQueues queues() {
        return new ShardQueues(loop, groups, lifecycle);
    }

    Recovery.Target recoveryTarget() {
        return new Recovery.Target(loop, lifecycle, sequence);
    }

    MigrationRouter.Participant migrationParticipant() {
        return new MigrationRouter.Participant(
                loop, lifecycle, snapshots(), Objects.requireNonNull(clusterShard));
    }

    void submit(Publish publish, Publisher publisher, SessionlessPublish.Callback callback) {
        new SessionlessPublish(pipeline, throttled, meter, callback).publish(publish, publisher);
    }

    private final class JournalHost implements Journal.Host {
        @Override
        public void wake() {
            mailbox.wake();
        }

        @Override
        public void completed(Journal.SubmittedBatch batch) {
            mailbox.post(new Task.BatchCompleted(batch));
        }
    }

    private final class Loop implements EventLoop {
        @Override
        public int index() {
            return index;
        }

        @Override
        public Clock clock() {
            return clock;
        }

        @Override
        public long now() {
            return Shard.this.now();
        }

        @Override
        public CoreSettings settings() {
            return shared.settings();
        }

        @Override
        public Meter meter() {
            return meter;
        }

        @Override
        public ShardStorage storage() {
            return storage;
        }

        @Override
        public Timer schedule(long at, Runnable action) {
            return timers.schedule(at, action);
        }

        @Override
        public void execute(Runnable action) {
            Shard.this.execute(action);
        }

        @Override
        public boolean hasMail() {
            return !mailbox.isEmpty();
        }

        @Override
        public void catchUp() {
            mailbox.catchUp(tasks);
        }
    }
}
