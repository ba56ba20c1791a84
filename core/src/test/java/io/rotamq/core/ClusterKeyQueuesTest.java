package io.rotamq.core;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Groups that keep order by key, with workers and publishers on several nodes. */
class ClusterKeyQueuesTest {
    @Test
    void ofEachKeyOneMessageIsOutInTheWholeCluster() {
        KeyQueueCluster pool = new KeyQueueCluster(1, "n1", "n2", "n3");
        for (String node : List.of("n1", "n2", "n3")) {
            pool.worker(node, "a-" + node);
            pool.worker(node, "b-" + node);
        }
        for (int key = 0; key < 12; key++) {
            pool.publish("n" + (1 + key % 3), "key" + key, 5);
        }
        pool.settle();
        assertThat(pool.received).hasSize(12).allSatisfy((key, all) -> assertThat(all).hasSize(2));
        pool.finish();
        pool.allArrived();
        assertThat(pool.repeats).isZero();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aDrainedOwnerTakesMoreMessagesWithoutWaitingForATick(boolean workerOnOwner) {
        KeyQueueCluster pool = new KeyQueueCluster(1, "n1", "n2", "n3");
        pool.worker("n1", "worker");
        String owner = pool.keeper();
        assertThat(owner).isNotEqualTo("n1");
        if (workerOnOwner) {
            pool.workers.remove("worker").unsubscribe(KeyQueueCluster.GROUP);
            pool.worker(owner, "local");
        }
        // More keys than the worker has room for: an idle worker would keep the credit open.
        for (int key = 0; key < 300; key++) {
            pool.publish("n1", "key" + key, 5);
            pool.settle();
        }
        assertThat(pool.pendingOn("n1")).as("held back by the owner").isPositive();

        pool.finish();

        pool.allArrived();
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16, 17, 18, 19, 20})
    void eachKeyKeepsItsOrderWhileWorkersAndNodesComeAndGo(long seed) {
        new Turmoil(seed).run();
    }

    @Test
    void aMessageInTransitSurvivesTheStopOfAnOwnerWithEmptyQueues() {
        for (int before = 0; before < 6; before++) {
            for (int after = 0; after < 6; after++) {
                stopOwnerAround(before, after);
            }
        }
    }

    /** A stopping node's shards and link still run for a moment after its hand-over. */
    private static void stopOwnerAround(int stepsBeforeStop, int stepsAfterHandOver) {
        KeyQueueCluster pool = new KeyQueueCluster(1, "n1", "n2", "n3");
        pool.worker("n1", "worker");
        String owner = pool.keeper();
        assertThat(owner).isNotEqualTo("n1");
        pool.publish("n1", "key", 1);
        pool.settle();

        pool.publish("n1", "key", 1);
        pool.work(stepsBeforeStop);
        ClusterWorld.Box box = pool.world.box(owner);
        for (int polls = 0;
                !List.of(box.shard(0).handOver(), box.shard(1).handOver())
                        .equals(List.of(true, true));
                polls++) {
            assertThat(polls).isLessThan(100);
            pool.pass(20);
        }
        pool.work(stepsAfterHandOver);
        pool.world.kill(owner);

        pool.pass(20_000);
        pool.finish();
        pool.allArrived();
    }

    /** Nodes come and go in good order, and workers with them. */
    private static final class Turmoil {
        private final Random random;
        private final KeyQueueCluster pool;
        private final List<String> nodes = new ArrayList<>(List.of("n1", "n2", "n3"));
        private int names = 3;
        private int ids;

        Turmoil(long seed) {
            random = new Random(seed);
            pool = new KeyQueueCluster(seed, "n1", "n2", "n3");
        }

        void run() {
            nodes.forEach(this::join);
            for (int i = 0; i < 400; i++) {
                act();
                pool.work(random.nextInt(6));
            }
            pool.pass(10_000);
            pool.finish();
            pool.pass(10_000);
            pool.finish();
            pool.allArrived();
            pool.keeper();
        }

        private void join(String node) {
            pool.worker(node, "member-" + ids++);
        }

        private String node() {
            return nodes.get(random.nextInt(nodes.size()));
        }

        private void act() {
            switch (random.nextInt(60)) {
                case 0 -> join(node());
                case 1 -> {
                    String node = "n" + ++names;
                    pool.world.start(node);
                    nodes.add(node);
                }
                case 2 -> stop();
                case 3, 4 -> pool.pass(random.nextInt(500));
                default -> {
                    if (random.nextBoolean()) {
                        acknowledge();
                    } else {
                        String node = "n" + (1 + random.nextInt(3));
                        pool.publish(node, node + "-" + random.nextInt(4), 1 + random.nextInt(2));
                    }
                }
            }
        }

        private void acknowledge() {
            List<ClusterClient> busy =
                    pool.workers.values().stream()
                            .filter(worker -> !worker.unacknowledged().isEmpty())
                            .toList();
            if (!busy.isEmpty()) {
                busy.get(random.nextInt(busy.size())).acknowledgeOne();
            }
        }

        /** One node goes in good order, not that of a publisher; its clients go elsewhere. */
        private void stop() {
            if (nodes.size() == 3) {
                return;
            }
            String node = nodes.remove(3 + random.nextInt(nodes.size() - 3));
            pool.stop(node, this::node);
        }
    }
}
