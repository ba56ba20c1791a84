package io.rotamq.core.stream;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.Node;
import io.rotamq.core.cluster.ClusterPorts;
import io.rotamq.core.cluster.ClusterSettings;
import io.rotamq.core.cluster.SimNetwork;
import io.rotamq.core.cluster.SimRegistries;
import io.rotamq.core.cluster.SimRegistry;
import io.rotamq.core.cluster.replica.MemorySlots;
import io.rotamq.core.durablegroup.parking.ParkingPolicy;
import io.rotamq.core.port.Authenticator;
import io.rotamq.core.port.Authorizer;
import io.rotamq.core.port.MemoryStore;
import io.rotamq.core.port.Ports;
import io.rotamq.core.port.Store;
import io.rotamq.core.session.presence.PresenceSweeper;
import io.rotamq.core.stream.cluster.ClusterStreams;
import io.rotamq.core.stream.model.Callback;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/**
 * Three simulated nodes with a slot each. Clients connect to the nodes in turn, unless {@link #at}
 * names one.
 */
class StreamCluster extends StreamWorld {
    static final List<String> NAMES = List.of("n1", "n2", "n3");
    private static final int SHARDS = 2;

    final SimNetwork network;
    final SimRegistries etcd;
    final MemorySlots slots;
    final Map<String, Instance> instances = new TreeMap<>();
    private final Map<String, MemoryStore> disks = new HashMap<>();
    private long incarnations;
    private int turn;

    /** One process of a node. */
    final class Instance {
        final boolean[] woken = new boolean[SHARDS];
        final MemoryStore disk;
        final SimRegistry registry;
        final Node core;
        final ClusterStreams streams;
        boolean ready;
        String refusal = "";

        Instance(String name) {
            disk = disks.computeIfAbsent(name, _ -> new MemoryStore());
            registry = etcd.join(name);
            long incarnation = ++incarnations;
            core =
                    new Node(
                            settings(SHARDS),
                            new Ports(
                                    clock(),
                                    shard -> woken[shard] = true,
                                    Authenticator.ACCEPT_ALL,
                                    Authorizer.ALLOW_ALL,
                                    disk),
                            1,
                            new ClusterPorts(
                                    name,
                                    incarnation,
                                    name + ":1",
                                    "test",
                                    registry,
                                    network.join(name, incarnation),
                                    ClusterSettings.DEFAULTS));
            if (rules != null) {
                core.regroup(rules);
            }
            if (parking != null) {
                core.streams().parking().limit(parking);
            }
            streams =
                    ClusterStreams.open(
                            core.streams(),
                            core.cluster(),
                            disk,
                            slots.join(name),
                            Runnable::run,
                            1 << 20);
            core.recover(Store.Progress.NONE);
            PresenceSweeper presence = hasPresence() ? core.enablePresence(_ -> 1883) : null;
            core.joinCluster();
            streams.join(
                    Callback.of(
                            _ -> {
                                ready = true;
                                if (presence != null) {
                                    presence.start();
                                }
                            },
                            problem -> refusal = problem.getMessage()));
        }

        boolean run(int shard) {
            boolean due = woken[shard];
            woken[shard] = false;
            if (due) {
                core.shard(shard).run();
            }
            return disk.run() > 0 || due;
        }
    }

    StreamCluster(Random random) {
        super(SHARDS);
        network = new SimNetwork(random, 64);
        etcd = new SimRegistries(random.nextLong());
        slots = new MemorySlots(NAMES.size(), random);
        NAMES.forEach(this::start);
        pass(700);
        at("n1");
    }

    StreamCluster() {
        this(new Random(1));
    }

    /** The next client, and the operations until then, use this node. */
    StreamCluster at(String name) {
        node = instances.get(name).core;
        turn = List.copyOf(instances.keySet()).indexOf(name);
        return this;
    }

    @Override
    void limitParking(ParkingPolicy.Limits limits) {
        parking = limits;
        instances.values().forEach(each -> each.core.streams().parking().limit(limits));
    }

    void start(String name) {
        instances.put(name, new Instance(name));
    }

    /** Its slots have no leader until one is elected or it is back. */
    void kill(String name) {
        Instance dead = instances.remove(name);
        clients.stream().filter(each -> each.node == dead.core).forEach(StreamClient::close);
        disks.put(name, dead.disk.crash());
        dead.registry.kill();
        network.crash(name);
        slots.crash(name);
        instances.keySet().stream().findFirst().ifPresent(this::at);
    }

    void isolate(String name) {
        NAMES.forEach(other -> {
            network.cut(name, other);
            network.cut(other, name);
        });
    }

    void heal() {
        NAMES.forEach(from -> NAMES.forEach(to -> network.heal(from, to)));
    }

    /** Without warning the previous leaders. */
    void electEverywhere(String name) {
        for (int slot = 0; slot < NAMES.size(); slot++) {
            slots.elect(slot, name);
        }
    }

    /** Sends CONNECT, and leaves the rest to the caller's steps. */
    StreamClient open(String id, int window, long expiry) {
        node = List.copyOf(instances.values()).get(turn++ % instances.size()).core;
        return super.connect(id, window, expiry);
    }

    @Override
    StreamClient connect(String id, int window, long expiry) {
        StreamClient client = open(id, window, expiry);
        await(() -> client.connected);
        return client;
    }

    @Override
    void await(BooleanSupplier condition) {
        settle();
        for (int i = 0; i < 600 && !condition.getAsBoolean(); i++) {
            pass(50);
        }
        assertThat(condition.getAsBoolean()).as("the condition, after 30 s").isTrue();
    }

    @Override
    void settle() {
        for (int round = 0; round < 100_000; round++) {
            fillVacancies();
            boolean busy = network.run() > 0;
            while (slots.step() || etcd.step()) {
                busy = true;
            }
            for (Instance each : instances.values()) {
                busy |= each.run(0);
                busy |= each.run(1);
            }
            for (StreamClient client : clients) {
                busy |= client.answer();
            }
            if (!busy) {
                return;
            }
        }
        throw new AssertionError("the cluster does not come to rest");
    }

    @Override
    void step(Random random, String lagging) {
        int lot = random.nextInt(10);
        if (lot < 4) {
            String name = NAMES.get(random.nextInt(NAMES.size()));
            instances.get(name).run(name.equals(lagging) ? 1 : random.nextInt(2));
        } else if (lot < 8) {
            network.step();
        } else {
            fillVacancies();
            slots.step();
            etcd.step();
        }
    }

    void fillVacancies() {
        for (int slot = 0; slot < NAMES.size(); slot++) {
            if (slots.leader(slot) == null && slots.hasStarted(NAMES.get(slot))) {
                slots.elect(slot, NAMES.get(slot));
            }
        }
    }

    @Override
    void tick(long millis) {
        now += millis;
        etcd.advance(millis);
        instances
                .values()
                .forEach(each ->
                        IntStream.range(0, SHARDS).forEach(shard -> each.core.shard(shard).tick()));
    }

    @Override
    void crash() {
        NAMES.forEach(this::kill);
        NAMES.forEach(this::start);
        pass(700);
        at("n1");
    }
}
