package io.rotamq.core.stream;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.rotamq.core.durablegroup.parking.ParkingPolicy.Limits;
import io.rotamq.core.port.GroupOption;
import io.rotamq.core.port.GroupOptions;
import io.rotamq.core.port.RetryPolicy;
import io.rotamq.core.stream.StreamClient.Answer;
import io.rotamq.core.stream.StreamClient.Seen;
import io.rotamq.core.stream.log.RowTable;
import io.rotamq.core.stream.model.GroupCounter;
import io.rotamq.core.stream.model.GroupType;
import io.rotamq.core.stream.model.Position;
import io.rotamq.core.stream.model.Retention;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A failing job holds nothing but its own key. */
@ParameterizedClass(name = "cluster: {0}")
@ValueSource(booleans = {false, true})
class ParkedJobsTest {
    private static final Retention UNTIL_ACKNOWLEDGED = new Retention(0, 0, 0, true);
    private static final GroupOptions PATIENT = StreamWorld.policy(0, 0);
    private static final Limits SMALL = new Limits(20, 2 << 20, 100_000, 1_000_000);

    private final StreamWorld world;
    private final List<String> done = new ArrayList<>();
    private Predicate<Seen> fails = job -> job.key().startsWith("bad");

    ParkedJobsTest(boolean cluster) {
        world = cluster ? new StreamCluster() : new StreamWorld();
        world.limitParking(SMALL);
    }

    @Test
    void theLogIsReleasedOnceTenThousandFinishedRecordsLieBehindAFailingJob() {
        assumeFalse(world instanceof StreamCluster, "the threshold is the same");
        world.limitParking(Limits.DEFAULTS);
        declare(GroupType.KEY_SHARED, UNTIL_ACKNOWLEDGED, PATIENT);
        worker();
        world.publish(2, "bad");
        world.publish(9_999, "good");
        world.pass(3_000);
        assertThat(retained()).isEqualTo(10_001);

        world.publish(1, "good");
        world.pass(3_000);

        assertThat(retained()).isZero();
        assertThat(world.status().lag()).isEqualTo(2);
    }

    @Test
    void nothingIsCopiedInAFullOutage() {
        declare(GroupType.KEY_SHARED, UNTIL_ACKNOWLEDGED, PATIENT);
        fails = _ -> true;
        worker();
        world.publish(20, StreamWorld.keys(5));
        world.pass(15_000);

        assertThat(retained()).isEqualTo(100);
        assertThat(rows()).isZero();
    }

    @ParameterizedTest
    @EnumSource(names = {"SHARED", "KEY_SHARED"})
    void parkedJobsSurviveCrashesAndCountInTheStatus(GroupType type) {
        park(type);
        world.crash();
        world.crash();
        world.pass(1_000);
        world.status(); // The age is read for the next one.
        assertThat(world.status().lag()).isEqualTo(3);
        assertThat(world.status().partitions().getFirst().position()).isZero();
        assertThat(world.status().oldestAge()).isGreaterThan(4_000);

        world.publish(1, "bad");
        recover();

        assertThat(done).containsExactlyInAnyOrder("bad:0", "bad:1", "bad:2", "bad:3");
        assertThat(type == GroupType.SHARED || isSorted(done)).isTrue();
        assertThat(rows()).isZero();
    }

    @ParameterizedTest
    @EnumSource(names = {"FAILOVER", "EXCLUSIVE", "KEY_SHARED"})
    void jobsParkedUnderOneTypeRunInOrderUnderAnother(GroupType type) {
        park(GroupType.SHARED);
        declare(type, UNTIL_ACKNOWLEDGED, PATIENT);
        world.publish(1, "bad");

        recover();

        assertThat(done).containsExactly("bad:0", "bad:1", "bad:2", "bad:3");
    }

    @Test
    void theLimitsOfRetentionRemoveNoParkedJob() {
        park(GroupType.KEY_SHARED);
        declare(GroupType.KEY_SHARED, new Retention(1_000, 0, 1, false), PATIENT);
        world.pass(3_000);

        recover();

        assertThat(done).containsExactly("bad:0", "bad:1", "bad:2");
        assertThat(world.status().count(GroupCounter.REMOVED)).isZero();
    }

    @Test
    void aSeekKeepsTheParkedJobsFromItsPositionOn() {
        long second = park(GroupType.KEY_SHARED);
        world.seek(Position.EARLIEST);
        assertThat(world.status().lag()).isEqualTo(3);

        world.seek(new Position.Time(second));
        world.crash();
        recover();

        assertThat(done).containsExactly("bad:1", "bad:2");
        assertThat(rows()).isZero();
    }

    @Test
    void aSeekToTheEndDropsThem() {
        park(GroupType.KEY_SHARED);

        world.seek(Position.LATEST);
        world.crash();
        recover();

        assertThat(done).isEmpty();
        assertThat(rows()).isZero();
    }

    @Test
    void theyGoWithTheirGroup() {
        park(GroupType.KEY_SHARED);
        assertThat(rows()).isEqualTo(world instanceof StreamCluster ? 0 : 6);

        world.change(catalog ->
                catalog.with(catalog.get(StreamWorld.STREAM).without(StreamWorld.group())));

        assertThat(rows()).isZero();
    }

    @Test
    void aParkedJobBecomesADeadLetterWhenTheGroupLosesPatience() {
        park(GroupType.KEY_SHARED);

        declare(GroupType.KEY_SHARED, UNTIL_ACKNOWLEDGED, StreamWorld.policy(0, 1));
        world.pass(4_000);

        assertThat(world.deadLetters().stream().map(StreamWorld::payload))
                .containsExactly("bad:0", "bad:1", "bad:2");
        assertThat(world.status().lag()).isZero();
        assertThat(rows()).isZero();
    }

    @Test
    void aParkedJobExpires() {
        declare(GroupType.KEY_SHARED, UNTIL_ACKNOWLEDGED, PATIENT);
        worker();
        world.publish(1, "good");
        world.publisher.publish("orders/bad", world.next("bad"), 1, 8);
        world.publish(50, "good");
        world.pass(4_000);
        assertThat(retained()).isZero();

        world.pass(6_000);

        assertThat(world.status().count(GroupCounter.EXPIRED)).isEqualTo(1);
        assertThat(world.status().lag()).isZero();
        assertThat(rows()).isZero();
    }

    @Test
    void aBlockedKeyWhoseQueueOutgrowsTheCursorHoldsUpNoOther() {
        world.limitParking(new Limits(10_000, 128, 100_000, 1_000_000));
        declare(GroupType.KEY_SHARED, UNTIL_ACKNOWLEDGED, PATIENT);
        world.publish(1_200, "bad");
        world.publish(1, "good");
        worker();
        world.pass(5_000);
        assertThat(done).containsExactly("good:0");

        done.clear();
        recover();

        assertThat(done).isEqualTo(IntStream.range(0, 1_200).mapToObj(i -> "bad:" + i).toList());
    }

    @Test
    void keysThatMemoryHasNoRoomForKeepTheirOrder() {
        world.limitParking(new Limits(20, 2 << 20, 2, 1_000_000));
        declare(GroupType.KEY_SHARED, UNTIL_ACKNOWLEDGED, slowly());
        String[] bad = IntStream.range(0, 30).mapToObj(i -> "bad" + i).toArray(String[]::new);
        worker();
        world.publish(2, bad);
        world.pass(1_000);
        assertThat(world.status().blockedKeys()).isEqualTo(30);
        assertThat(world.status().partitions().getFirst().blocked().oldest()).hasSize(2);
        world.publish(1, bad);
        world.publish(1, "good");
        world.pass(500);
        assertThat(done).containsExactly("good:0");

        recover();

        for (String key : bad) {
            assertThat(done.stream().filter(job -> job.startsWith(key + ":")))
                    .containsExactly(key + ":0", key + ":1", key + ":2");
        }
        assertThat(rows()).isZero();
    }

    @Test
    void anEvictedKeyGoesOnWhenRetentionRemovesItsFailingJob() {
        world.limitParking(new Limits(10_000, 2 << 20, 0, 1_000_000));
        declare(GroupType.KEY_SHARED, Retention.FOREVER, slowly());
        fails = job -> job.sequence() == 0;
        worker();
        world.publish(3, "k");
        world.pass(500);

        declare(GroupType.KEY_SHARED, new Retention(0, 0, 2, false), slowly());
        world.pass(2_000);

        assertThat(done).containsExactly("k:1", "k:2");
    }

    /** Each key has a burst of jobs, which are read before its first one fails. */
    @Tag("full")
    @Test
    void moreFailingKeysThanAnyWindowHoldsHoldUpNoOther() {
        assumeFalse(world instanceof StreamCluster, "the dispatcher is the same");
        int keys = 160_000;
        world.limitParking(Limits.DEFAULTS);
        declare(
                GroupType.KEY_SHARED,
                UNTIL_ACKNOWLEDGED,
                GroupOptions.DURABLE
                        .with(GroupOption.RETRY_DELAY, 30_000L)
                        .with(GroupOption.ON_REJECT, PATIENT.get(GroupOption.ON_REJECT)));
        world.publish(
                1,
                IntStream.range(0, 3 * keys).mapToObj(i -> "bad" + i / 3).toArray(String[]::new));
        world.publish(1, "good");
        worker();
        world.pass(2_000);
        assertThat(done).containsExactly("good:0");

        fails = _ -> false;
        world.pass(60_000);

        assertThat(done).hasSize(3 * keys + 1).doesNotHaveDuplicates();
        assertThat(world.status().lag()).isZero();
    }

    @Tag("full")
    @ParameterizedTest
    @EnumSource(names = {"SHARED", "KEY_SHARED"})
    void manyJobsInAShortBackOffHoldUpNoOther(GroupType type) {
        assumeFalse(world instanceof StreamCluster, "the dispatcher is the same");
        world.limitParking(Limits.DEFAULTS);
        declare(
                type,
                UNTIL_ACKNOWLEDGED,
                PATIENT.with(new RetryPolicy(0, 0, 500, null)).with(GroupOption.RETRY_DELAY, 500L));
        world.publish(
                1, IntStream.range(0, 55_000).mapToObj(i -> "bad" + i).toArray(String[]::new));
        world.publish(1, "good");
        worker();
        world.pass(2_000);

        assertThat(done).containsExactly("good:0");
    }

    /** Parks three jobs of the key {@code bad}; returns the time of the second. */
    private long park(GroupType type) {
        declare(type, UNTIL_ACKNOWLEDGED, PATIENT);
        worker();
        world.publish(1, "bad");
        world.pass(200);
        long second = world.wall();
        world.publish(2, "bad");
        world.publish(50, "good");
        world.pass(4_000);
        assertThat(retained()).isZero();
        assertThat(done).hasSize(50);
        done.clear();
        return second;
    }

    private void recover() {
        fails = _ -> false;
        worker();
        world.pass(7_000);
        assertThat(world.status().lag()).isZero();
    }

    private void worker() {
        world.worker("worker", 32)
                .work(job -> {
                    if (fails.test(job)) {
                        return Answer.REJECT;
                    }
                    done.add(job.payload());
                    return Answer.ACK;
                });
    }

    private static GroupOptions slowly() {
        return PATIENT.with(new RetryPolicy(0, 0, 5_000, null))
                .with(GroupOption.RETRY_DELAY, 5_000L);
    }

    private void declare(GroupType type, Retention retention, GroupOptions options) {
        world.declare(
                StreamWorld.stream(1, retention, StreamWorld.group("billing", type, options)));
    }

    private static boolean isSorted(List<String> jobs) {
        return jobs.equals(jobs.stream().sorted().toList());
    }

    private long retained() {
        var partition = world.streamStatus().partitions().getFirst();
        return partition.end() - partition.start();
    }

    /** Of a standalone node. */
    private long rows() {
        return Stream.of(RowTable.PARKED_RECORD, RowTable.PARKED_OFFSET, RowTable.EVICTED_KEY)
                .flatMap(table -> world.logs.values().stream().map(log -> log.rows(table.all())))
                .mapToLong(List::size)
                .sum();
    }
}
