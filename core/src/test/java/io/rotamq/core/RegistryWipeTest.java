package io.rotamq.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.cluster.ClusterSettings;
import io.rotamq.core.port.GroupSettings.StrategyName;
import io.rotamq.mqtt.ReasonCode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/**
 * The registry loses its data at any step of a session's migration, or while all nodes are down.
 * Every second seed has one replica. It takes {@code -Dsim.first} and {@code -Dsim.seeds}.
 */
class RegistryWipeTest {
    private static final List<String> NODES = List.of("n1", "n2", "n3");
    private static final long FIRST = Long.getLong("sim.first", 0);
    private static final int SEEDS =
            Integer.getInteger("sim.seeds", Boolean.getBoolean("rotamq.full") ? 6_000 : 100);

    @Test
    void theSessionAndItsQueueSurvive() {
        assertThat(LongStream.range(FIRST, FIRST + SEEDS).mapToObj(RegistryWipeTest::run))
                .filteredOn(outcome -> !outcome.endsWith("present, [before, after]"))
                .isEmpty();
    }

    @Test
    void nothingIsLostWhenAllNodesRestartInAnyOrder() {
        assertThat(LongStream.range(FIRST, FIRST + SEEDS).mapToObj(RegistryWipeTest::restartAll))
                .filteredOn(outcome -> !outcome.endsWith("present, missing []"))
                .isEmpty();
    }

    /** With some number of other writes, n3's record gets the revision that n2's had before. */
    @Test
    void aFetchFromBeforeTheWipeDoesNotRollBackALaterMove() {
        for (int writes = 0; writes < 30; writes++) {
            ClusterWorld world = start(1);
            world.box("n1").client(0, "device");
            world.pass(100);
            write(world, 20);
            world.links.jam("n2", "n1");
            world.box("n2").client(0, "device");
            world.pass(100);
            // n2 misses the moment at which n1 has no registration, and so goes on fetching.
            world.box("n2").registry.partition();
            world.registries.wipe();
            world.pass(100);
            world.box("n2").registry.heal();
            world.pass(500);
            write(world, writes);
            ClusterClient device = world.box("n3").client(0, "device");
            world.pass(40_000);

            assertThat(isServed(device)).as("after %d writes", writes).isTrue();
            assertThat(device.connack.sessionPresent()).isTrue();
        }
    }

    private static void write(ClusterWorld world, int times) {
        for (int i = 0; i < times; i++) {
            world.box("n3").registry.put("other", "value" + i);
            world.settle();
        }
    }

    private static String restartAll(long seed) {
        Random random = new Random(seed * 7_919);
        ClusterWorld world = start(seed);
        ClusterClient first = world.box("n1").client(0, "device");
        ClusterClient publisher = world.box("n3").client(0, "publisher");
        world.pass(100);
        first.subscribe("t", 1);
        world.pass(100);
        first.drop();
        publisher.publish("t", 1, "before");
        world.pass(100);
        List<String> acknowledged = new ArrayList<>(List.of("before"));
        List<ClusterClient> connections =
                new ArrayList<>(List.of(world.box("n2").client(0, "device")));
        world.work(random.nextInt(40));
        List<ClusterWorld.Box> killed = new ArrayList<>(world.boxes());
        NODES.forEach(world::kill);
        world.registries.wipe();

        Collections.shuffle(killed, random);
        for (ClusterWorld.Box box : killed) {
            // The last one may never come back.
            boolean adopted =
                    world.cluster.replicated() && world.boxes().size() == 2 && random.nextBoolean();
            if (adopted) {
                world.adopt(box, killed.getFirst().name);
            } else {
                world.restart(box.name, box);
            }
            for (int turn = random.nextInt(12); turn > 0; turn--) {
                String node =
                        world.boxes().get(random.nextInt(adopted ? 2 : world.boxes().size())).name;
                ClusterClient sender = world.box(node).client(0, "sender" + connections.size());
                connections.add(world.box(node).client(1, "device"));
                world.pass(random.nextInt(4) == 0 ? 20_000 : 50);
                if (isServed(sender)) {
                    acknowledged.add("m" + connections.size());
                    sender.publish("t", 1, acknowledged.getLast());
                    world.settle();
                }
            }
        }
        world.pass(40_000);
        connections.add(world.box(killed.getFirst().name).client(0, "device"));
        world.pass(10_000);

        connections.forEach(each -> acknowledged.removeAll(each.received));
        boolean present =
                isServed(connections.getLast())
                        && connections.stream()
                                .filter(RegistryWipeTest::isAccepted)
                                .allMatch(each -> each.connack.sessionPresent());
        return "seed %d: %s, missing %s"
                .formatted(seed, present ? "present" : "lost", acknowledged);
    }

    private static String run(long seed) {
        Random random = new Random(seed * 7_919);
        ClusterWorld world = start(seed);
        ClusterClient publisher = world.box("n3").client(0, "publisher");
        ClusterClient first = world.box("n1").client(0, "device");
        world.pass(100);
        first.subscribe("t", 2);
        world.pass(100);
        first.drop();
        publisher.publish("t", 2, "before");
        world.pass(100);

        List<ClusterClient> connections = new ArrayList<>();
        connections.add(world.box("n2").client(0, "device"));
        world.work(random.nextInt(40));
        world.registries.wipe();
        reconnect(world, random, connections);
        world.pass(40_000);
        // An acquisition whose client was refused may still complete, and take the session over.
        reconnect(world, random, connections);
        publisher.publish("t", 2, "after");
        world.pass(1_000);

        return "seed %d: %s, %s"
                .formatted(
                        seed,
                        connections.stream()
                                        .filter(RegistryWipeTest::isAccepted)
                                        .allMatch(each -> each.connack.sessionPresent())
                                ? "present"
                                : "lost",
                        connections.stream().flatMap(each -> each.received.stream()).toList());
    }

    private static ClusterWorld start(long seed) {
        ClusterWorld world =
                new ClusterWorld(seed, 2, SharedWorld.settings(StrategyName.KEY_SHARED), true);
        world.cluster =
                new ClusterSettings(2_000, 1_000, 30_000, 2_000, 1_500, 100_000, seed % 2 == 0);
        world.statefulNodes = world.cluster.replicated() ? Set.copyOf(NODES) : null;
        NODES.forEach(world::start);
        world.pass(400);

        return world;
    }

    /** Tries random nodes, at once or after a pause, until one accepts the client. */
    private static void reconnect(
            ClusterWorld world, Random random, List<ClusterClient> connections) {
        for (int turn = 0; turn < 2_000 && !isServed(connections.getLast()); turn++) {
            if (connections.getLast().connack != null || connections.getLast().isClosed()) {
                connections.add(world.box(NODES.get(random.nextInt(3))).client(0, "device"));
            }
            if (random.nextInt(4) == 0) {
                world.pass(100);
            } else {
                world.work(1 + random.nextInt(4));
            }
        }
    }

    private static boolean isServed(ClusterClient client) {
        return isAccepted(client) && !client.isClosed();
    }

    private static boolean isAccepted(ClusterClient client) {
        return client.connack != null && client.connack.reasonCode() == ReasonCode.SUCCESS;
    }
}
