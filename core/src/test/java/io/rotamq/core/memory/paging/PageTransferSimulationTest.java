package io.rotamq.core.memory.paging;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.ClusterClient;
import io.rotamq.core.ClusterWorld;
import io.rotamq.core.cluster.migration.snapshot.Deduplicator;
import io.rotamq.core.port.Counter;
import io.rotamq.core.port.GroupSettings.StrategyName;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

/**
 * A subscriber with a long queue moves between nodes, and either end of the transfer crashes or
 * stalls while its pages follow. Every message must arrive once and in order. It takes {@code
 * -Dsim.first} and {@code -Dsim.seeds}.
 *
 * <p>It has found a planted fault by which a page is repeated between nodes.
 */
class PageTransferSimulationTest {
    private static final int FIRST = Integer.getInteger("sim.first", 1);
    private static final int SEEDS =
            Integer.getInteger("sim.seeds", Boolean.getBoolean("rotamq.full") ? 500 : 15);
    private static final int MOVES = 4;
    private static final List<String> NODES = List.of("n1", "n2", "n3");

    @Test
    void everyMessageArrivesOnceAndInOrder() {
        int interrupted = 0;
        for (int seed = FIRST; seed < FIRST + SEEDS; seed++) {
            try {
                interrupted += new Run(seed).run();
            } catch (AssertionError e) {
                throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
            }
        }
        assertThat(interrupted).as("transfers that a fault interrupted").isGreaterThan(SEEDS);
    }

    private static final class Run {
        private final Random random;
        private final ClusterWorld world;
        private final List<String> received = new ArrayList<>();
        private String owner = "n1";
        private ClusterClient subscriber;
        private int published;

        Run(int seed) {
            random = new Random(seed * 0x9E37_79B9_7F4A_7C15L);
            world = new ClusterWorld(seed, 2, PagingRig.group(StrategyName.RANDOM, Set.of()), true);
            world.paging = TinyPages.of(2L * seed);
            NODES.forEach(world::start);
            world.pass(1_100);
            subscriber = connect();
            world.settle();
            subscriber.subscribe("t", 2);
            world.pass(100);
        }

        /** Returns how many faults began while the previous owner still had pages. */
        int run() {
            int interrupted = 0;
            for (int move = 0; move < MOVES; move++) {
                publish(30 + random.nextInt(30));
                String previous = owner;
                move();
                interrupted += paged(previous) > 0 ? 1 : 0;
                injectFault(previous);
            }
            subscriber.unstuck();
            world.pass(3_000);
            received.addAll(subscriber.news());
            if (!received.contains(String.valueOf(published))) {
                // If a crash lost the old owner's notice of its end, newer messages wait this long.
                world.pass(Deduplicator.MEMORY);
                received.addAll(subscriber.news());
            }
            check();
            return interrupted;
        }

        private ClusterClient connect() {
            return new ClusterClient(world.box(owner).node, 0, "subscriber")
                    .stuck()
                    .connect(1 + random.nextInt(3), 3_600);
        }

        private void reconnect() {
            received.addAll(subscriber.news());
            subscriber = connect();
        }

        private void publish(int count) {
            ClusterClient publisher =
                    new ClusterClient(world.box(owner).node, 1, "publisher" + published)
                            .connect(100, 0);
            world.settle();
            assertThat(publisher.connack).isNotNull();
            for (int i = 0; i < count; i++) {
                publisher.publish("t", 2, String.valueOf(++published));
                world.settle();
            }
            publisher.drop();
        }

        /** Returns at some step after the first page has arrived. */
        private void move() {
            owner = NODES.get((NODES.indexOf(owner) + 1 + random.nextInt(2)) % NODES.size());
            long before = world.box(owner).total(Counter.PAGED_OUT);
            reconnect();
            for (int i = 0; i < 1_000 && world.box(owner).total(Counter.PAGED_OUT) == before; i++) {
                world.work(1);
            }
            for (int steps = random.nextInt(40); steps > 0; steps--) {
                if (!subscriber.unacknowledged().isEmpty() && random.nextInt(4) == 0) {
                    subscriber.acknowledgeOne();
                }
                world.work(1);
            }
        }

        /** Outages are too short for the session to stop waiting, which would break the order. */
        private void injectFault(String previous) {
            switch (random.nextInt(4)) {
                case 0, 1 -> crash(previous);
                case 2 -> {
                    crash(owner);
                    reconnect();
                }
                default -> {
                    world.pause(previous);
                    world.pass(random.nextInt(2_000));
                    world.resume(previous);
                }
            }
            world.pass(2_000);
        }

        private void crash(String node) {
            ClusterWorld.Box before = world.box(node);
            world.kill(node);
            world.pass(4_000);
            world.restart(node, before);
            world.pass(1_000);
        }

        private long paged(String node) {
            return world.box(node).node.pageBudget().messages();
        }

        private void check() {
            assertThat(received.stream().filter(text -> !text.endsWith("!")))
                    .as("deliveries without DUP")
                    .doesNotHaveDuplicates();
            assertThat(
                            received.stream()
                                    .map(text -> Integer.valueOf(text.replace("!", "")))
                                    .distinct())
                    .containsExactlyElementsOf(PagingRig.range(1, published));
            assertThat(NODES).allMatch(node -> paged(node) == 0);
        }
    }
}
