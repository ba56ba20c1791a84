package io.rotamq.core.stream;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.port.DeliveryRate;
import io.rotamq.core.port.GroupOption;
import io.rotamq.core.port.GroupOptions;
import io.rotamq.core.port.KeyAffinity;
import io.rotamq.core.stream.StreamClient.Seen;
import io.rotamq.core.stream.model.GroupType;
import io.rotamq.core.worker.idle.IdleWorkers;
import io.rotamq.mqtt.UserProperty;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** When a group is advised to give up its affinity. In the cluster, each node leads a partition. */
@ParameterizedClass(name = "cluster: {0}")
@ValueSource(booleans = {false, true})
class IdleWorkersTest {
    private static final int PARTITIONS = 3;
    private static final GroupOptions HASH = StreamWorld.policy(0, 0);
    private static final String[] KEYS = StreamWorld.keys(24);

    private final StreamWorld world;

    IdleWorkersTest(boolean cluster) {
        world = cluster ? new StreamCluster() : new StreamWorld();
        declare(HASH);
    }

    @Test
    void adviceComesAfterTenSecondsAndOutlastsItsCauseByMinutes() {
        StreamClient slow = oneSlowWorker(1);
        world.pass(8_000);
        assertThat(idleSeconds()).isZero();
        world.pass(5_000);
        assertThat(idleSeconds()).isBetween(10, 13);

        slow.work();
        for (int i = 0; i < 28; i++) {
            world.pass(10_000);
            assertThat(idleSeconds()).isBetween(10, 14);
        }
        world.pass(20_000);
        assertThat(idleSeconds()).isZero();
    }

    @Test
    void aPrefetchedJobWaitsOnlyIfTheStatedConcurrencyIsUsedUp() {
        stateConcurrency(KEYS.length);
        StreamClient parallel = oneSlowWorker(32);
        world.pass(15_000);
        assertThat(idleSeconds()).isZero();

        parallel.kill();
        stateConcurrency(1);
        world.worker("slow", 32);
        world.publish(1, KEYS);
        world.pass(15_000);
        assertThat(idleSeconds()).isPositive();
    }

    @Test
    void theJobsOfOneKeyCouldNotRunElsewhere() {
        stateConcurrency(1);
        workers(3, 2);
        world.publish(50, "only");
        world.pass(20_000);

        assertThat(idleSeconds()).isZero();
    }

    @Test
    void aWorkerWhoseFiltersExcludeTheKeysIsNotIdleBesideThem() {
        world.worker("slow", 1);
        world.worker("other", 1, "key-filter", "elsewhere-*");
        world.publish(1, KEYS);
        world.pass(20_000);

        assertThat(idleSeconds()).isZero();
    }

    static List<GroupOptions> withoutAdvice() {
        return List.of(
                HASH.with(GroupOption.AFFINITY, KeyAffinity.NONE),
                HASH.with(GroupOption.MAX_RUNNING, 1),
                HASH.with(GroupOption.MAX_RATE, new DeliveryRate(1, 1_000)));
    }

    @ParameterizedTest
    @MethodSource("withoutAdvice")
    void itEndsWithTheAffinityOrAtALimitedPace(GroupOptions options) {
        oneSlowWorker(1);
        world.pass(15_000);
        assertThat(idleSeconds()).isPositive();

        declare(options);
        assertThat(idleSeconds()).isZero();
        world.pass(15_000);
        assertThat(idleSeconds()).isZero();
    }

    @Test
    void theTimeOfAPauseDoesNotCount() {
        oneSlowWorker(1);
        pause(true);
        world.pass(20_000);
        pause(false);
        world.pass(2_000);

        assertThat(idleSeconds()).isZero();
    }

    @Test
    void instantJobsCauseNoneEvenIfOneWorkerHasThemAll() {
        StreamClient only = oneSlowWorker(1);
        world.publish(300, KEYS);

        for (int i = 0; i < 2_400; i++) {
            only.answer(only.unanswered.getFirst(), true);
            world.tick(5);
            world.settle();
        }

        assertThat(idleSeconds()).isZero();
    }

    @ParameterizedTest
    @ValueSource(ints = {70, 300})
    void workersOfEqualSpeedAreIdleOnlyBelowSaturation(int loadPercent) {
        stateConcurrency(1);
        List<StreamClient> workers = workers(4, 2);
        long[] finishedAt = new long[workers.size()];
        String[] keys = StreamWorld.keys(200);
        Random random = new Random(1);

        for (int step = 0; step < 1_200; step++) {
            // Four workers finish one job in a step.
            for (int i = 0; i < 4; i++) {
                if (random.nextInt(400) < loadPercent) {
                    world.publish(1, keys[random.nextInt(keys.length)]);
                }
            }
            for (int i = 0; i < workers.size(); i++) {
                StreamClient worker = workers.get(i);
                Seen job = worker.unanswered.isEmpty() ? null : worker.unanswered.getFirst();
                if (job == null) {
                    finishedAt[i] = step;
                } else if (step - finishedAt[i] >= 4) {
                    worker.answer(job, true);
                    finishedAt[i] = step;
                }
            }
            world.pass(50);
        }

        assertThat(idleSeconds() > 0).isEqualTo(loadPercent < 100);
    }

    /** It answers nothing, while the other finishes its share of the keys at once. */
    private StreamClient oneSlowWorker(int window) {
        StreamClient slow = world.worker("slow", window);
        world.worker("quick");
        world.pass(500);
        world.publish(1, KEYS);
        world.await(() -> !slow.unanswered.isEmpty());
        return slow;
    }

    private List<StreamClient> workers(int count, int window) {
        return IntStream.range(0, count).mapToObj(i -> world.worker("w" + i, window)).toList();
    }

    private void stateConcurrency(int jobs) {
        world.connectProperties =
                List.of(new UserProperty("rotamq-concurrency", Integer.toString(jobs)));
    }

    private void declare(GroupOptions options) {
        world.declare(GroupType.KEY_SHARED, PARTITIONS, options);
    }

    private void pause(boolean paused) {
        world.change(catalog -> {
            var stream = catalog.get(StreamWorld.STREAM);
            return catalog.with(stream.with(stream.groups().getFirst().withPaused(paused)));
        });
    }

    private int idleSeconds() {
        return IdleWorkers.seconds(world.status().jobs().activity());
    }
}
