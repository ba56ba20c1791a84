package io.rotamq.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.cluster.Cluster;
import io.rotamq.core.cluster.ClusterPorts;
import io.rotamq.core.cluster.ClusterSettings;
import io.rotamq.core.cluster.SimRegistries;
import io.rotamq.core.cluster.SimRegistry;
import io.rotamq.core.cluster.adoption.Fencing;
import io.rotamq.core.cluster.adoption.StoreRemoval;
import io.rotamq.core.cluster.rule.Rule;
import io.rotamq.core.cluster.rule.RuleStore;
import io.rotamq.core.port.Authenticator;
import io.rotamq.core.port.Authorizer;
import io.rotamq.core.port.Clock;
import io.rotamq.core.port.CoreSettings;
import io.rotamq.core.port.Counter;
import io.rotamq.core.port.DropReason;
import io.rotamq.core.port.GroupSettings;
import io.rotamq.core.port.GroupSettings.StrategyName;
import io.rotamq.core.port.MemoryStore;
import io.rotamq.core.port.Ports;
import io.rotamq.core.port.SharingSettings;
import io.rotamq.core.port.Store;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Several nodes under one clock, with a registry and streams between them that work in steps. A
 * test lets everything settle, or lets time pass; nothing happens otherwise. One thread.
 */
public final class ClusterWorld {
    public static final ClusterSettings SETTINGS = ClusterSettings.DEFAULTS;

    private static final int TICK = 50;

    public final SimRegistries registries;
    public final ClusterLinks links = new ClusterLinks();
    private final Map<String, Box> boxes = new LinkedHashMap<>();
    private final GroupSettings groups;
    private final int shards;

    /** Rules that nodes have before they hear the registry. */
    public final Map<String, List<Rule>> earlierRules = new HashMap<>();

    /** For the nodes that start from now on. */
    public Authenticator authenticator = Authenticator.ACCEPT_ALL;

    /** For the nodes that start from now on. */
    public Authorizer authorizer = Authorizer.ALLOW_ALL;

    /** For the nodes that start from now on. */
    public ClusterSettings cluster;

    /** For nodes that start from now on. */
    public CoreSettings.Paging paging = CoreSettings.Paging.OFF;

    public CoreSettings.Limits limits = CoreSettings.Limits.DEFAULTS;
    public CoreSettings.Sessions sessions = CoreSettings.Sessions.DEFAULTS;

    /** What the Raft groups say, for the nodes that start from now on; null if they name none. */
    public Set<String> statefulNodes;

    private long now = 1;

    /** Above the incarnations of recorded stores. */
    private long processes = 100;

    public ClusterWorld(int shards, String... nodes) {
        this(1, shards, GroupSettings.DEFAULTS, true, nodes);
    }

    /**
     * @param seed of the registry's steps
     * @param replicated whether the nodes have three replicas, and not one
     */
    public ClusterWorld(
            long seed, int shards, GroupSettings groups, boolean replicated, String... nodes) {
        this.registries = new SimRegistries(seed);
        this.groups = groups;
        this.shards = shards;
        this.cluster = replicated ? SETTINGS.withReplication() : SETTINGS;
        for (String node : nodes) {
            start(node);
        }
        settle();
    }

    /** One process of a node. */
    public final class Box implements Clock {
        public final String name;
        public final Node node;
        public final SimRegistry registry;
        public final MemoryStore store;

        /** The rules that its groups obey, the oldest first. */
        public List<Rule> rules;

        /** Whether its store commits what it is handed. */
        public boolean storing = true;

        /** Milliseconds by which its wall clock is ahead. */
        public long skew;

        private final BitSet awake = new BitSet();
        private boolean paused;

        private Box(String name, MemoryStore store, String adopter) {
            this.name = name;
            this.store = store;
            long incarnation = ++processes;
            registry = registries.join(name);
            Fencing fencing = cluster.replicated() ? new Fencing(store, registry) : null;
            Ports ports =
                    new Ports(
                            this,
                            awake::set,
                            authenticator,
                            authorizer,
                            fencing == null ? store : fencing.store());
            CoreSettings defaults = CoreSettings.defaults(shards);
            CoreSettings settings =
                    new CoreSettings(
                                    shards,
                                    defaults.protocol(),
                                    limits,
                                    sessions,
                                    SharingSettings.of(groups))
                            .with(paging);
            ClusterPorts others =
                    new ClusterPorts(
                            name,
                            incarnation,
                            name + ":1",
                            "test",
                            registry,
                            links.join(name, incarnation),
                            cluster);
            node =
                    new Node(
                            settings,
                            ports,
                            1,
                            fencing == null
                                    ? others
                                    : others.replicated(fencing.registry(), adopter));
            node.recover(Store.Progress.NONE);
            rules = earlierRules.getOrDefault(name, List.of());
            ruleStore().begin(rules, this::obey);
            if (statefulNodes != null) {
                cluster().replicated().completeness().expect(() -> statefulNodes);
            }
            node.joinCluster();
        }

        public RuleStore ruleStore() {
            return Objects.requireNonNull(node.ruleStore());
        }

        /** The groups obey the rules of the cluster: the strategy of the latest that matches. */
        public void obey() {
            List<Rule> agreed = ruleStore().rules();
            if (agreed != null) {
                rules = agreed;
                node.regroup((share, filter) -> settings(share));
            }
        }

        private GroupSettings settings(String share) {
            return rules.reversed().stream()
                    .filter(rule -> rule.share().equals("*") || rule.share().equals(share))
                    .map(rule -> StrategyName.valueOf(rule.texts().get("strategy")))
                    .map(SharedWorld::settings)
                    .findFirst()
                    .orElse(groups);
        }

        @Override
        public long millis() {
            return now;
        }

        @Override
        public long wallMillis() {
            return now + skew;
        }

        public Shard shard(int index) {
            return node.shard(index);
        }

        public Cluster cluster() {
            return Objects.requireNonNull(node.cluster());
        }

        public long total(Counter counter) {
            return node.total(counter);
        }

        public long dropped(DropReason reason) {
            return node.dropped(reason);
        }

        /** Messages that are sent to other nodes and not answered. */
        public int open() {
            int open = 0;
            for (int i = 0; i < shards; i++) {
                open += Objects.requireNonNull(node.shard(i).clusterShard()).inFlight();
            }
            return open;
        }

        /** A client of the shard; its session outlives the connection. */
        public ClusterClient client(int shard, String id) {
            return new ClusterClient(node, shard, id).connect(100, 3_600);
        }

        private boolean run() {
            boolean ran = false;
            for (int i = awake.nextSetBit(0); i >= 0 && !paused; i = awake.nextSetBit(i + 1)) {
                awake.clear(i);
                node.shard(i).run();
                ran = true;
            }
            return ran;
        }
    }

    public Box start(String name) {
        return start(name, new MemoryStore(10));
    }

    public Box start(String name, MemoryStore store) {
        Box box = new Box(name, store, "");
        boxes.put(name, box);
        return box;
    }

    public Box box(String name) {
        return Objects.requireNonNull(boxes.get(name));
    }

    /** The process ends without a word. */
    public void kill(String name) {
        Box box = Objects.requireNonNull(boxes.remove(name));
        box.registry.kill();
        links.kill(name);
    }

    /** The process hands over what it has and ends; its clients are told to go. */
    public void stop(String name) {
        for (int ticks = 0; !goesOnStopping(name); ticks++) {
            if (ticks > 100) {
                throw new AssertionError(name + " does not hand over");
            }
            pass(TICK);
        }
        settle();
    }

    /** One look of a process that is being stopped; true if it has ended by that. */
    public boolean goesOnStopping(String name) {
        Box box = box(name);
        boolean done = true;
        for (int i = 0; i < shards; i++) {
            box.shard(i).disconnectAll();
            done &= box.shard(i).handOver();
        }
        if (done) {
            for (int i = 0; i < shards; i++) {
                box.shard(i).flush();
            }
            box.store.run();
            box.registry.close();
            kill(name);
        }
        return done;
    }

    /** The process stands still. */
    public void pause(String name) {
        box(name).paused = true;
        box(name).registry.pause();
    }

    public void resume(String name) {
        box(name).paused = false;
        box(name).registry.unpause();
    }

    /** A process that was killed starts anew from what it stored. */
    public Box restart(String name, Box killed) {
        return start(name, killed.store.crash());
    }

    /** Another node recovers a killed one; {@link #stop} hands it over. */
    public Box adopt(Box killed, String adopter) {
        Box box = new Box(killed.name, killed.store.crash(), adopter);
        boxes.put(killed.name, box);
        return box;
    }

    /** An operator gives a dead node up, through one that runs. */
    public void remove(String name) {
        Box other =
                boxes().stream().filter(box -> !box.name.equals(name)).findFirst().orElseThrow();
        StoreRemoval.run(other.registry, name, recorded -> assertThat(recorded).isTrue());
        settle();
    }

    /** A paused process goes on after it was adopted and handed over. Its store commits nothing. */
    public void resumeFenced(Box paused) {
        paused.store.fail("fenced");
        boxes.put(paused.name, paused);
        resume(paused.name);
    }

    /** Everything that can happen without time passing happens. */
    public void settle() {
        for (int i = 0; i < 1_000_000; i++) {
            if (!step()) {
                return;
            }
        }
        throw new AssertionError("it never settles");
    }

    /** A few of the things that can happen without time passing happen. */
    public void work(int steps) {
        for (int i = 0; i < steps; i++) {
            step();
        }
    }

    private boolean step() {
        boolean stepped = false;
        for (Box box : new ArrayList<>(boxes.values())) {
            stepped |= box.run();
            stepped |= box.storing && box.store.run() > 0;
        }
        boolean arrived = links.step();
        boolean agreed = registries.step();
        return stepped || arrived || agreed;
    }

    /** Time passes, in small pieces, and what is due happens. */
    public void pass(long millis) {
        for (long left = millis; left > 0; left -= TICK) {
            long piece = Math.min(left, TICK);
            now += piece;
            registries.advance(piece);
            for (Box box : new ArrayList<>(boxes.values())) {
                for (int i = 0; i < shards && !box.paused; i++) {
                    box.node.shard(i).tick();
                }
            }
            settle();
        }
    }

    /** Over all nodes. */
    public long total(Counter counter) {
        return boxes().stream().mapToLong(box -> box.total(counter)).sum();
    }

    /** Over all nodes and reasons. */
    public long dropped() {
        return boxes().stream()
                .mapToLong(box -> Arrays.stream(DropReason.values()).mapToLong(box::dropped).sum())
                .sum();
    }

    /** Time passes in which nothing happens, as if all had slept. */
    public void skip(long millis) {
        now += millis;
    }

    public List<Box> boxes() {
        return List.copyOf(boxes.values());
    }
}
