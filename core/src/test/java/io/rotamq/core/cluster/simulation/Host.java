package io.rotamq.core.cluster.simulation;

import io.rotamq.core.Node;
import io.rotamq.core.NodeInternals;
import io.rotamq.core.cluster.ClusterPorts;
import io.rotamq.core.cluster.ClusterSettings;
import io.rotamq.core.cluster.SimRegistry;
import io.rotamq.core.cluster.adoption.Fencing;
import io.rotamq.core.memory.paging.TinyPages;
import io.rotamq.core.port.Authenticator;
import io.rotamq.core.port.Authorizer;
import io.rotamq.core.port.Clock;
import io.rotamq.core.port.CoreSettings;
import io.rotamq.core.port.Counter;
import io.rotamq.core.port.DropReason;
import io.rotamq.core.port.MemoryStore;
import io.rotamq.core.port.Ports;
import io.rotamq.core.port.SharingSettings;
import io.rotamq.core.port.Store;
import java.util.BitSet;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A machine: its disk, and one process of the node after another. */
final class Host {
    private static final long EPOCH = 1_700_000_000_000L;

    final String name;

    /** By how much its clock is ahead. */
    final long skew;

    private final World world;
    private MemoryStore disk = new MemoryStore(10);
    private @Nullable Run process;
    private boolean paused;
    private long diskSteps;

    /** Whether its disk commits nothing. */
    boolean stalled;

    /** Whether its latest process has stopped gracefully. */
    boolean hasLeft;

    /** The machine that runs this node in place of its own; null if none does. */
    @Nullable Host adopter;

    /** What the processes that are gone had counted. */
    private final Map<DropReason, Long> dropped = new EnumMap<>(DropReason.class);

    private final Map<Counter, Long> counted = new EnumMap<>(Counter.class);

    /** One process. */
    private final class Run implements Clock {
        final long incarnation;
        final long born = world.now();
        final SimRegistry registry;
        final Node node;
        final List<NodeInternals.PendingCount> pendingCounts;
        final BitSet awake = new BitSet();

        Run(long incarnation) {
            this.incarnation = incarnation;
            Plan plan = world.plan;
            registry = world.registries.join(name);
            CoreSettings defaults = CoreSettings.defaults(plan.shards());
            CoreSettings.Limits limits = defaults.limits();
            CoreSettings settings =
                    new CoreSettings(
                                    plan.shards(),
                                    defaults.protocol(),
                                    new CoreSettings.Limits(
                                            limits.memory(),
                                            limits.mailbox(),
                                            limits.connectTimeout(),
                                            limits.maximumSubscriptions(),
                                            limits.maximumClientIdLength(),
                                            limits.retainedMessages(),
                                            limits.retainedBytes(),
                                            0),
                                    defaults.sessions(),
                                    SharingSettings.of(plan.group()))
                            .with(TinyPages.of(plan.seed()));
            Fencing fencing = plan.replicated() ? new Fencing(disk, registry) : null;
            Ports ports =
                    new Ports(
                            this,
                            awake::set,
                            Authenticator.ACCEPT_ALL,
                            Authorizer.ALLOW_ALL,
                            fencing == null ? disk : fencing.store());
            ClusterPorts others =
                    new ClusterPorts(
                            name,
                            incarnation,
                            name + ":1",
                            "test",
                            registry,
                            new TracedLink(world, name, world.network.join(name, incarnation)),
                            ClusterSettings.DEFAULTS);
            node =
                    new Node(
                            settings,
                            ports,
                            plan.seed(),
                            fencing == null
                                    ? others
                                    : others.replicated(
                                            fencing.registry(),
                                            adopter == null ? "" : adopter.name));
            pendingCounts =
                    plan.replicated()
                            ? NodeInternals.watchPendingCounts(
                                    node, () -> diskSteps + disk.queued())
                            : List.of();
        }

        @Override
        public long millis() {
            return 1 + world.now() - born;
        }

        @Override
        public long wallMillis() {
            return EPOCH + skew + world.now();
        }
    }

    Host(World world, String name, long skew) {
        this.world = world;
        this.name = name;
        this.skew = skew;
    }

    void start(long incarnation) {
        Run started = new Run(incarnation);
        process = started;
        hasLeft = false;
        paused = false;
        started.node.recover(Store.Progress.NONE);
        started.node.joinCluster();
    }

    private Run process() {
        return Objects.requireNonNull(process, name);
    }

    boolean isRunning() {
        return process != null;
    }

    boolean isWorking() {
        return process != null && !paused;
    }

    boolean isPaused() {
        return paused;
    }

    long incarnation() {
        Run running = process;
        return running == null ? 0 : running.incarnation;
    }

    Node node() {
        return process().node;
    }

    SimRegistry registry() {
        return process().registry;
    }

    /** The process ends without a word; some of what it wanted to store is stored. */
    void kill(int stored) {
        process().registry.kill();
        // No process can count a deletion in the instant of its commit. One that the disk has not
        // got to does not happen, and excuses nothing.
        process().pendingCounts.stream()
                .filter(each -> each.position() <= diskSteps + stored)
                .forEach(each -> each.count().run());
        end();
        disk = disk.crash(stored);
    }

    /** The process ends after all was handed over and stored. */
    void exit() {
        hasLeft = true;
        Node node = node();
        for (int i = 0; i < node.shards(); i++) {
            node.shard(i).flush();
        }
        disk.run();
        process().registry.close();
        end();
        disk = disk.crash();
    }

    private void end() {
        world.observers.forEach(each -> each.beforeExit(this));
        for (DropReason reason : DropReason.values()) {
            dropped.merge(reason, node().dropped(reason), Long::sum);
        }
        for (Counter counter : Counter.values()) {
            counted.merge(counter, node().total(counter), Long::sum);
        }
        world.network.crash(name);
        process = null;
        adopter = null;
        stalled = false;
        paused = false;
    }

    /** Replaces the machine: nothing that is left in its store ever comes back. */
    void wipe() {
        disk = new MemoryStore(10);
    }

    int queued() {
        return disk.queued();
    }

    long dropped(DropReason reason) {
        return dropped.getOrDefault(reason, 0L) + (isRunning() ? node().dropped(reason) : 0);
    }

    long total(Counter counter) {
        return counted.getOrDefault(counter, 0L) + (isRunning() ? node().total(counter) : 0);
    }

    void pause() {
        paused = true;
        registry().pause();
        world.network.pause(name);
    }

    void resume() {
        paused = false;
        registry().unpause();
        world.network.resume(name);
    }

    /** One of the shards that have something to do works; false if there is none. */
    boolean runShard() {
        if (!isWorking()) {
            return false;
        }
        BitSet awake = process().awake;
        int count = awake.cardinality();
        if (count == 0) {
            return false;
        }
        int shard = awake.nextSetBit(0);
        for (int skip = count == 1 ? 0 : world.random.nextInt(count); skip > 0; skip--) {
            shard = awake.nextSetBit(shard + 1);
        }
        awake.clear(shard);
        node().shard(shard).run();
        return true;
    }

    boolean store() {
        boolean stepped = isWorking() && !stalled && disk.step();
        diskSteps += stepped ? 1 : 0;
        return stepped;
    }

    void tick() {
        for (int i = 0; isWorking() && i < node().shards(); i++) {
            node().shard(i).tick();
        }
    }

    @Override
    public String toString() {
        return name;
    }

    /** Entries of sessions and messages on its disk. */
    int stored() {
        int[] entries = new int[1];
        for (Store.Kind kind :
                List.of(
                        Store.Kind.SESSION,
                        Store.Kind.SUBSCRIPTION,
                        Store.Kind.INBOUND,
                        Store.Kind.DELIVERY,
                        Store.Kind.BACKLOG,
                        Store.Kind.LOG,
                        Store.Kind.MESSAGE)) {
            disk.forEach(kind, (_, _) -> entries[0]++);
        }
        return entries[0];
    }
}
