package io.rotamq.core.memory.paging;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.ClusterClient;
import io.rotamq.core.ClusterWorld;
import io.rotamq.core.cluster.ClusterSettings;
import io.rotamq.core.cluster.membership.RemoteSession;
import io.rotamq.core.cluster.registry.RendezvousHash;
import io.rotamq.core.port.GroupSettings.StrategyName;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The paged backlog of a {@code key_shared} group moves to a new owner over a slow link, while
 * publishers on the other nodes go on. It takes {@code -Dsim.seeds}.
 */
class PagedHandOverTest {
    private static final int SEEDS =
            Integer.getInteger("sim.seeds", Boolean.getBoolean("rotamq.full") ? 10 : 1);
    private static final String GROUP = "$share/g/#";
    private static final List<String> NODES = List.of("n1", "n2", "n3");
    private static final int BACKLOG = 4_000;

    /** Of the backlog's publisher; each of the others has the key of its node's number. */
    private static final int KEYS = 40;

    @ParameterizedTest(name = "adopted: {0}")
    @ValueSource(booleans = {false, true})
    void theNewOwnerDeliversInOrderWhileTheBacklogArrives(boolean adopted) {
        for (int seed = 1; seed <= SEEDS; seed++) {
            try {
                new Run(seed, adopted).run();
            } catch (AssertionError e) {
                throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
            }
        }
    }

    private static final class Run {
        private final Random random;
        private final boolean adopted;
        private final ClusterWorld world;
        private final String owner = RendezvousHash.owner(GROUP, NODES);
        private final List<String> others =
                NODES.stream().filter(each -> !each.equals(owner)).toList();
        private final List<ClusterClient> workers = new ArrayList<>();
        private final List<ClusterClient> publishers = new ArrayList<>();

        /** By message number. */
        private final List<Integer> keys = new ArrayList<>();

        private final List<Integer> received = new ArrayList<>();

        Run(int seed, boolean adopted) {
            this.adopted = adopted;
            random = new Random(seed);
            world =
                    new ClusterWorld(
                            seed, 2, PagingRig.group(StrategyName.KEY_SHARED, Set.of()), true);
            world.paging = PagingRig.PAGING;
            world.cluster =
                    new ClusterSettings(2_000, 1_000, 30_000, 2_000, 1_500, 100_000, adopted);
            NODES.forEach(world::start);
            world.pass(1_100);
            for (String node : others) {
                workers.add(connect(node, "worker-" + node, 3_600).subscribe(GROUP, 1).stuck());
                publishers.add(connect(node, "publisher-" + node, 0));
            }
            world.pass(1_000);
        }

        private ClusterClient connect(String node, String id, long expiry) {
            ClusterClient client =
                    new ClusterClient(world.box(node).node, random.nextInt(2), id)
                            .connect(2, expiry);
            world.settle();
            return client;
        }

        private void publish(ClusterClient publisher, int key) {
            publisher.publish("key" + key, 1, String.valueOf(keys.size()));
            keys.add(key);
        }

        void run() {
            ClusterClient first = connect(owner, "publisher", 0);
            for (int i = 0; i < BACKLOG; i++) {
                publish(first, random.nextInt(KEYS));
                if (i % 8 == 0) {
                    world.settle();
                }
                if (i == BACKLOG / 20) {
                    // The other worker's messages move to a run of their own.
                    workers.getFirst().unstuck();
                    world.pass(100);
                    workers.getFirst().stuck();
                }
            }
            world.pass(100);
            collect();
            int before = received.size();
            if (adopted) {
                adopt();
            }
            boolean moving = true;
            long leftAtFirstDelivery = 0;
            for (int turn = 0; moving; turn++) {
                assertThat(turn).as("turns of the hand-over").isLessThan(3_000);
                moving = !world.goesOnStopping(owner);
                turn(turn);
                if (moving && leftAtFirstDelivery == 0 && received.size() > before) {
                    leftAtFirstDelivery = world.box(owner).node.pageBudget().messages();
                }
            }
            workers.forEach(ClusterClient::unstuck);
            world.pass(3_000);
            collect();

            assertThat(received.size()).as("deliveries").isEqualTo(keys.size());
            assertThat(received).doesNotHaveDuplicates();
            received.stream()
                    .collect(Collectors.groupingBy(keys::get))
                    .forEach((key, ofKey) -> assertThat(ofKey).as("key %s", key).isSorted());
            // Each of the two queries waits behind one window of messages.
            assertThat(BACKLOG - leftAtFirstDelivery)
                    .as("messages moved before the first delivery")
                    .isLessThan(7 * RemoteSession.KEY_QUEUE_WINDOW / 2);
        }

        private void adopt() {
            ClusterWorld.Box killed = world.box(owner);
            world.kill(owner);
            world.pass(4_000);
            world.adopt(killed, world.boxes().getFirst().name);
        }

        /** Time passes faster than frames travel. */
        private void turn(int turn) {
            if (turn < 80) {
                int publisher = random.nextInt(publishers.size());
                publish(publishers.get(publisher), publisher);
            }
            world.skip(10);
            world.registries.advance(10);
            for (ClusterWorld.Box box : world.boxes()) {
                box.shard(0).tick();
                box.shard(1).tick();
            }
            world.work(20 + random.nextInt(60));
            // The simulated link serves one stream at a time, so the busy pair must let others by.
            String successor = RendezvousHash.owner(GROUP, others);
            world.links.hold(owner, successor);
            world.links.hold(successor, owner);
            world.work(4);
            world.links.release(owner, successor);
            world.links.release(successor, owner);
            if (turn > 3) {
                work();
            }
        }

        private void collect() {
            workers.forEach(
                    worker -> worker.news().forEach(each -> received.add(Integer.valueOf(each))));
        }

        /** Each worker finishes a job. */
        private void work() {
            collect();
            workers.stream()
                    .filter(worker -> !worker.unacknowledged().isEmpty())
                    .forEach(ClusterClient::acknowledgeOne);
        }
    }
}
