package io.rotamq.core.cluster.migration;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.ClusterClient;
import io.rotamq.core.ClusterWorld;
import io.rotamq.core.memory.paging.TinyPages;
import io.rotamq.core.port.GroupOptions;
import io.rotamq.core.port.GroupSettings;
import io.rotamq.core.port.GroupSettings.Choice;
import io.rotamq.core.port.GroupSettings.OfflineWorkers;
import io.rotamq.core.port.RetryPolicy;
import io.rotamq.mqtt.ReasonCode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Nodes are killed at any step of a session's transfer, and come back in any order. Every third
 * seed has one replica. It takes {@code -Dsim.first} and {@code -Dsim.seeds}.
 */
class InterruptedTransferTest {
    private static final int FIRST = Integer.getInteger("sim.first", 0);
    private static final int SEEDS =
            Integer.getInteger("sim.seeds", Boolean.getBoolean("rotamq.full") ? 600 : 24);
    private static final List<String> NODES = List.of("n1", "n2", "n3");
    private static final List<String> PLAIN = numbered("m", 30);
    private static final List<String> JOBS = numbered("j", 3);

    private final List<ClusterClient> connections = new ArrayList<>();
    private ClusterWorld world;
    private Random random;

    enum Fault {
        ALL_NODES,
        ALL_NODES_AND_REGISTRY,
        ALL_BUT_THE_SOURCE,
        SOURCE
    }

    private static List<String> numbered(String prefix, int count) {
        return IntStream.range(0, count).mapToObj(i -> prefix + i).toList();
    }

    /** An offline session on n1 has plain messages, paged on even seeds, and jobs of a group. */
    private void start(int seed, OfflineWorkers offline) {
        random = new Random(seed * 0x9E37_79B9_7F4A_7C15L);
        connections.clear();
        world =
                new ClusterWorld(
                        seed,
                        2,
                        new GroupSettings(
                                "test",
                                Choice.DEFAULT,
                                offline,
                                GroupSettings.DEFAULTS.backlog(),
                                100,
                                GroupOptions.DEFAULTS.with(RetryPolicy.IMMEDIATE)),
                        seed % 3 != 2);
        world.statefulNodes = world.cluster.replicated() ? Set.copyOf(NODES) : null;
        world.paging = TinyPages.of(seed);
        NODES.forEach(world::start);
        world.pass(1_100);
        ClusterClient device = world.box("n1").client(seed % 2, "device");
        ClusterClient publisher =
                new ClusterClient(world.box("n3").node, 0, "publisher").connect(100, 0);
        world.settle();
        device.subscribe("t", 2).subscribe("$share/g/jobs", 2);
        world.settle();
        device.drop();
        world.settle();
        JOBS.forEach(job -> publisher.publish("jobs", 2, job));
        PLAIN.forEach(text -> publisher.publish("t", 2, text));
        world.pass(100);
    }

    private ClusterClient connect(String node) {
        connections.add(world.box(node).client(random.nextInt(2), "device"));
        return connections.getLast();
    }

    private List<ClusterWorld.Box> kill(List<String> nodes) {
        List<ClusterWorld.Box> killed = new ArrayList<>(nodes.stream().map(world::box).toList());
        nodes.forEach(world::kill);
        return killed;
    }

    private void inject(Fault fault) {
        List<ClusterWorld.Box> killed =
                kill(
                        switch (fault) {
                            case ALL_NODES, ALL_NODES_AND_REGISTRY -> NODES;
                            case ALL_BUT_THE_SOURCE -> List.of("n2", "n3");
                            case SOURCE -> List.of("n1");
                        });
        if (fault == Fault.ALL_NODES_AND_REGISTRY) {
            world.registries.wipe();
        }
        Collections.shuffle(killed, random);
        for (ClusterWorld.Box box : killed) {
            world.pass(List.of(0, 500, 4_000, 40_000).get(random.nextInt(4)));
            world.restart(box.name, box);
        }
        // A session is found from the moment when the links are up, unless the registry is empty.
        world.pass(
                fault == Fault.ALL_NODES_AND_REGISTRY
                                || fault == Fault.SOURCE
                                || random.nextBoolean()
                        ? 10_000
                        : 50);
    }

    private void assertNothingIsLost() {
        ClusterClient last = connect(NODES.get(random.nextInt(3)));
        world.pass(20_000);
        assertThat(last.connack.reasonCode()).isEqualTo(ReasonCode.SUCCESS);
        assertThat(connections)
                .filteredOn(each ->
                        each.connack != null && each.connack.reasonCode() == ReasonCode.SUCCESS)
                .allMatch(each -> each.connack.sessionPresent(), "session present");
        List<String> all = connections.stream().flatMap(each -> each.received.stream()).toList();
        assertThat(all).filteredOn(text -> !text.endsWith("!")).doesNotHaveDuplicates();
        List<String> first = all.stream().map(text -> text.replace("!", "")).distinct().toList();
        assertThat(first).filteredOn(PLAIN::contains).isEqualTo(PLAIN);
        assertThat(first).filteredOn(JOBS::contains).containsExactlyInAnyOrderElementsOf(JOBS);
        assertThat(world.dropped()).as("drops").isZero();
    }

    private void forEachSeed(Runnable scenario) {
        List<String> failures = new ArrayList<>();
        for (int seed = FIRST; seed < FIRST + SEEDS; seed++) {
            start(seed, OfflineWorkers.KEEP);
            try {
                scenario.run();
                assertNothingIsLost();
            } catch (AssertionError e) {
                failures.add(
                        "seed "
                                + seed
                                + ": "
                                + String.valueOf(e.getMessage()).replaceAll("[\\s\"]+", " "));
            }
        }
        assertThat(failures).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void aSessionThatItsClientFetchesLosesNothing(Fault fault) {
        forEachSeed(() -> {
            connect("n2");
            world.work(random.nextInt(24));
            inject(fault);
        });
    }

    @ParameterizedTest
    @EnumSource
    void aSessionThatAStoppingNodeOffersLosesNothing(Fault fault) {
        forEachSeed(() -> {
            for (int shard = 0; shard < 2; shard++) {
                world.box("n1").shard(shard).handOver();
            }
            world.work(random.nextInt(24));
            inject(fault);
            if (fault == Fault.ALL_BUT_THE_SOURCE) {
                ClusterWorld.Box stopped = world.box("n1");
                world.stop("n1");
                world.restart("n1", stopped);
                world.pass(100);
            }
        });
    }

    @Test
    void aBacklogWaitsForTheNodeOfItsWorkerWhenTheRegistryIsEmpty() {
        start(5, OfflineWorkers.SKIP);
        List<ClusterWorld.Box> killed = kill(NODES);
        world.registries.wipe();

        for (ClusterWorld.Box box : killed.reversed()) {
            world.restart(box.name, box);
            world.pass(3 * world.cluster.peerWait());
        }

        assertNothingIsLost();
    }

    @Test
    void aBacklogWaitsForAWorkerWhoseNewOwnerDiedBeforeItHadTheSession() {
        start(5, OfflineWorkers.SKIP);
        world.links.jam("n2", "n1");
        connect("n2");
        world.settle();
        List<ClusterWorld.Box> killed = kill(List.of("n2", "n1"));
        world.links.release("n2", "n1");

        for (ClusterWorld.Box box : killed) {
            world.pass(3 * world.cluster.peerWait());
            world.restart(box.name, box);
        }
        world.pass(10_000);

        assertNothingIsLost();
    }

    @Test
    void aBacklogWaitsForADeadNodeWhoseRecordsTheRegistryLoses() {
        start(5, OfflineWorkers.SKIP);
        ClusterWorld.Box killed = kill(List.of("n1")).getFirst();
        world.pass(5_000);
        world.registries.wipe();

        world.pass(3 * world.cluster.peerWait());
        world.restart("n1", killed);
        world.pass(5_000);

        assertNothingIsLost();
    }
}
