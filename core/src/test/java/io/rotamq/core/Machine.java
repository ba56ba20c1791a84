package io.rotamq.core;

import io.rotamq.core.Simulation.Frame;
import io.rotamq.core.memory.paging.TinyPages;
import io.rotamq.core.port.Authenticator;
import io.rotamq.core.port.Authorizer;
import io.rotamq.core.port.Clock;
import io.rotamq.core.port.CoreSettings;
import io.rotamq.core.port.DropReason;
import io.rotamq.core.port.MemoryStore;
import io.rotamq.core.port.Ports;
import io.rotamq.core.port.SharingSettings;
import io.rotamq.core.port.Store;
import java.util.BitSet;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A machine of the simulated world: a broker's process, and its disk, which outlives it. What the
 * process hands to the disk is done when the simulation says so.
 */
final class Machine {
    /** Some day in the 21st century. */
    private static final long WALL = 1_800_000_000_000L;

    private final Simulation simulation;
    private final Authorizer authorizer;
    private final BitSet runnable = new BitSet();
    private final BitSet ticking = new BitSet();

    /** Shards that have not had a turn since the process began. */
    private final BitSet fresh = new BitSet();

    /** Null for a broker that stores nothing. */
    private @Nullable MemoryStore store;

    Node node;

    /** When the process began. */
    private long origin = 1;

    /** How many processes there were before. */
    int crashes;

    /** Messages that found no room, in processes before. */
    private long overflown;

    /** Sessions with which the process began. */
    int restored;

    Machine(Simulation simulation, boolean stores, Authorizer authorizer) {
        this.simulation = simulation;
        this.authorizer = authorizer;
        this.store = stores ? new MemoryStore() : null;
        this.node = start();
    }

    private Node start() {
        CoreSettings settings = simulation.scenario.core();
        // Only roomy scenarios page: the model predicts overflow for queues in memory.
        CoreSettings present =
                new CoreSettings(
                                settings.shards(),
                                settings.protocol(),
                                settings.limits(),
                                settings.sessions(),
                                new SharingSettings(true, simulation.regimes.rules()))
                        .with(
                                settings.sessions().maximumQueued() < 1_000
                                        ? CoreSettings.Paging.OFF
                                        : TinyPages.of(simulation.seed));
        Ports ports =
                new Ports(new Time(), this::wake, Authenticator.ACCEPT_ALL, authorizer, store);
        return new Node(present, ports, simulation.seed);
    }

    /** The clock of the process begins anew with it, that on the wall does not. */
    private final class Time implements Clock {
        @Override
        public long millis() {
            simulation.asked();
            return simulation.now - origin + 1;
        }

        @Override
        public long wallMillis() {
            return simulation.now + WALL;
        }
    }

    private void wake(int shard) {
        runnable.set(shard);
        simulation.interleave();
    }

    boolean hasStore() {
        return store != null;
    }

    MemoryStore store() {
        return Objects.requireNonNull(store);
    }

    /** The disk does what it was handed first; false if there is nothing. */
    boolean writes() {
        return store != null && store.step();
    }

    /**
     * The process ends. What the disk holds then is in the store; {@link #restart} makes a process
     * of it.
     *
     * @param untold how much of what was handed over is on the disk though nobody was told
     */
    void crash(int untold) {
        overflown = overflown();
        store = store().crash(untold);
        crashes++;
    }

    /** Messages that found no room. */
    long overflown() {
        return overflown
                + node.dropped(DropReason.QUEUE_FULL)
                + node.dropped(DropReason.MEMORY)
                + node.dropped(DropReason.BACKLOG_REJECTED);
    }

    void restart() {
        runnable.clear();
        ticking.clear();
        origin = simulation.now;
        node = start();
        node.recover(Store.Progress.NONE);
        restored = node.sessions();
        fresh.set(0, node.shards());
    }

    /** A shard is about to accept a connection: its first turn came before. */
    void boots(int shard) {
        if (fresh.get(shard)) {
            run(shard);
        }
    }

    /** The mailbox of some shard is emptied, if there is any to be emptied. */
    boolean runSome(boolean mayLag) {
        int shard = pick(runnable);
        if (shard < 0 || (mayLag && simulation.random.nextInt(100) < simulation.scenario.lag())) {
            return false;
        }
        run(shard);
        return true;
    }

    private void run(int shard) {
        runnable.clear(shard);
        fresh.clear(shard);
        simulation.on(new Frame(shard, null, null), node.shard(shard)::run);
    }

    boolean tickSome() {
        int shard = pick(ticking);
        if (shard < 0) {
            return false;
        }
        ticking.clear(shard);
        simulation.on(new Frame(shard, null, null), node.shard(shard)::tick);
        return true;
    }

    private int pick(BitSet from) {
        int[] idle = from.stream().filter(simulation::isIdle).toArray();
        return idle.length == 0 ? -1 : idle[simulation.random.nextInt(idle.length)];
    }

    /** Time has passed: every shard is to look what is due. */
    void timePasses() {
        ticking.set(0, node.shards());
    }
}
