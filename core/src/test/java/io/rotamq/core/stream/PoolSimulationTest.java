package io.rotamq.core.stream;

import static io.rotamq.core.stream.JobOrderChecker.require;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rotamq.core.durablegroup.memory.DispatchBudget;
import io.rotamq.core.plaingroup.strategy.KeyFilter;
import io.rotamq.core.port.GroupOption;
import io.rotamq.core.port.GroupSettings.UnmatchedKeys;
import io.rotamq.core.port.KeyAffinity;
import io.rotamq.core.stream.StreamClient.Seen;
import io.rotamq.core.stream.model.GroupType;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Seeded runs of a pool with overlapping key filters, failures, a backlog that is mostly deferred,
 * and switches of the affinity. Under {@code none}, once all is quiet, no worker has a free slot
 * while a key that it accepts is available. Repeat one run with {@code -Dstream.seed=N}.
 */
class PoolSimulationTest {
    private static final int SEEDS =
            Integer.getInteger("stream.seeds", Boolean.getBoolean("rotamq.full") ? 300 : 12);

    private static final List<String> FILTERS = List.of("*", "*", "k1*", "k2*", "*3", "k?");

    /** Longer than any back-off, and than a recall of credit between nodes. */
    private static final long QUIET_MILLIS = 3_000;

    /** How long a retry waits for another worker than the one that has failed it. */
    private static final long AVOID_MILLIS = 5_000;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void noWorkerIsIdleWhileAJobCouldRun(boolean cluster) {
        Integer only = Integer.getInteger("stream.seed");
        for (int seed : only == null ? IntStream.range(0, SEEDS).toArray() : new int[] {only}) {
            try {
                new Run(cluster, seed, KeyAffinity.NONE).play();
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
            }
        }
    }

    @Test
    void findsTheIdleWorkersOfAHash() {
        assertThatThrownBy(
                        () -> {
                            for (int seed = 0; seed < 10; seed++) {
                                new Run(false, seed, KeyAffinity.HASH).play();
                            }
                        })
                .hasMessageMatching("(is idle|got its own failure again): .*");
    }

    private record Worker(StreamClient client, KeyFilter keys, int slots) {
        boolean isFree() {
            return client.unanswered.size() < slots;
        }
    }

    private static final class Run {
        private final Random random;
        private final StreamWorld world;
        private final int partitions;
        private final int keys;

        /** What the group gets when the checks take it to have no affinity. */
        private final KeyAffinity tested;

        private final List<Worker> workers = new ArrayList<>();
        private final Map<String, Integer> published = new TreeMap<>();
        private final Map<String, Integer> done = new HashMap<>();
        private final Map<String, Worker> running = new HashMap<>();
        private final Map<String, Worker> failedBy = new HashMap<>();
        private final Map<String, Long> failedAt = new HashMap<>();
        private boolean anyWorker;

        /** The workers or the affinity are changing, which the leaders learn a moment later. */
        private boolean changing;

        private int joined;

        Run(boolean cluster, int seed, KeyAffinity tested) {
            this.tested = tested;
            random = new Random(seed * 0x9E3779B97F4A7C15L);
            world =
                    cluster
                            ? new StreamCluster(random)
                            : new StreamWorld(2, random.nextBoolean() ? 0 : 1 << 20);
            partitions = 1 + random.nextInt(3);
            keys = 3 + random.nextInt(38);
            if (!cluster) {
                world.node.streams().parking().budget(new DispatchBudget(256 << 10));
            }
        }

        void play() {
            switchAffinity();
            for (int i = 0; i < 120; i++) {
                act(random.nextInt(100));
            }
            join("*");
            for (int i = 0; i < 50_000 && !done.equals(published); i++) {
                if (running.isEmpty()) {
                    world.pass(200);
                }
                workers.forEach(each -> List.copyOf(each.client.unanswered).forEach(this::finish));
                world.settle();
            }
            assertThat(done).isEqualTo(published);
        }

        private void act(int lot) {
            if (lot < 15) {
                publish();
            } else if (lot < 65) {
                IntStream.range(0, random.nextInt(60)).forEach(_ -> answerOne());
            } else if (lot < 73 && workers.size() < 6) {
                join(FILTERS.get(random.nextInt(FILTERS.size())));
            } else if (lot < 77 && !workers.isEmpty()) {
                leave(workers.get(random.nextInt(workers.size())));
            } else if (lot < (anyWorker ? 80 : 90)) {
                switchAffinity();
            } else if (anyWorker) {
                world.pass(QUIET_MILLIS);
                checkNoneIsIdle();
            }
        }

        /** Either one device's burst, or a mix in which the first keys are the busiest. */
        private void publish() {
            int device = random.nextBoolean() ? random.nextInt(keys) : -1;
            String[] batch =
                    new String[1 + random.nextInt(world instanceof StreamCluster ? 40 : 400)];
            for (int i = 0; i < batch.length; i++) {
                batch[i] = "k" + (device < 0 ? random.nextInt(1 + random.nextInt(keys)) : device);
                published.merge(batch[i], 1, Integer::sum);
            }
            world.publish(1, batch);
        }

        private void switchAffinity() {
            anyWorker = !anyWorker;
            change(() ->
                    world.declare(
                            GroupType.KEY_SHARED,
                            partitions,
                            StreamWorld.policy(0, 0)
                                    .with(GroupOption.UNMATCHED_KEYS, UnmatchedKeys.HOLD)
                                    .with(
                                            GroupOption.AFFINITY,
                                            anyWorker ? tested : KeyAffinity.HASH)));
        }

        private void join(String filter) {
            int slots = 1 + random.nextInt(4);
            StreamClient client = world.connect("w" + joined++, slots, 0);
            Worker worker = new Worker(client, KeyFilter.of(List.of(filter)), slots);
            client.observer = job -> started(worker, job);
            workers.add(worker);
            change(() -> client.subscribe(StreamWorld.GROUP, 1, "key-filter", filter));
        }

        /** It unsubscribes first, so that none of its jobs becomes a suspect that runs alone. */
        private void leave(Worker worker) {
            change(() -> {
                worker.client.unsubscribe();
                world.pass(200);
                workers.remove(worker);
                running.values().removeIf(worker::equals);
                worker.client.kill();
            });
        }

        private void change(Runnable action) {
            changing = true;
            action.run();
            world.pass(400);
            changing = false;
        }

        private void started(Worker worker, Seen job) {
            require(worker.keys.matches(job.key()), "is not for this worker", job.payload());
            require(job.sequence() == done.getOrDefault(job.key(), 0), "out of order", job);
            require(running.put(job.key(), worker) == null, "runs twice at once", job.payload());
            boolean waited = world.now - failedAt.getOrDefault(job.key(), 0L) >= AVOID_MILLIS;
            require(
                    !anyWorker || changing || waited || !avoids(job.key(), worker),
                    "got its own failure again",
                    job.payload());
        }

        private boolean avoids(String key, Worker worker) {
            return worker.equals(failedBy.get(key))
                    && workers.stream().filter(each -> each.keys.matches(key)).count() > 1;
        }

        private void answerOne() {
            Worker worker = workers.isEmpty() ? null : workers.get(random.nextInt(workers.size()));
            if (worker == null || worker.client.unanswered.isEmpty()) {
                return;
            }
            Seen job =
                    worker.client.unanswered.get(random.nextInt(worker.client.unanswered.size()));
            if (random.nextInt(10) > 0) {
                finish(job);
            } else {
                failedBy.put(job.key(), running.remove(job.key()));
                failedAt.put(job.key(), world.now);
                worker.client.answer(job, false);
            }
            if (random.nextInt(3) > 0) {
                world.settle();
            }
        }

        private void finish(Seen job) {
            done.merge(job.key(), 1, Integer::sum);
            failedBy.remove(job.key());
            running.remove(job.key()).client.answer(job, true);
        }

        private void checkNoneIsIdle() {
            published.forEach((key, jobs) -> {
                boolean available = done.getOrDefault(key, 0) < jobs && !running.containsKey(key);
                for (Worker worker : available ? workers : List.<Worker>of()) {
                    require(
                            !worker.isFree() || !worker.keys.matches(key) || avoids(key, worker),
                            "is idle",
                            worker.client.id + " beside " + key);
                }
            });
        }
    }
}
