package io.rotamq.core.stream;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.rotamq.core.port.GroupOption;
import io.rotamq.core.port.GroupOptions;
import io.rotamq.core.port.GroupSettings.OnReject;
import io.rotamq.core.port.Log;
import io.rotamq.core.port.OptionType;
import io.rotamq.core.stream.StreamClient.Answer;
import io.rotamq.core.stream.StreamClient.Seen;
import io.rotamq.core.stream.log.RowTable;
import io.rotamq.core.stream.model.GroupType;
import io.rotamq.core.stream.model.Position;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A durable group gives a job up when it has used its attempts, and has been failing for a time
 * while others succeed.
 */
@ParameterizedClass(name = "cluster: {0}")
@ValueSource(booleans = {false, true})
class RetryForTest {
    private static final long RETRY_FOR = 20_000;

    /** The key whose jobs never fail. */
    private static final String GOOD = "good";

    /** With a back-off of at most two seconds. */
    private static final GroupOptions PATIENT =
            StreamWorld.policy(0, 3).with(GroupOption.RETRY_FOR, RETRY_FOR);

    private final StreamWorld world;

    RetryForTest(boolean cluster) {
        world = cluster ? new StreamCluster() : new StreamWorld();
    }

    @ParameterizedTest
    @EnumSource
    void anOutageCostsNoJobAndNoOrder(GroupType type) {
        world.declare(type, 2, PATIENT);
        StreamClient worker = failing("w");
        world.publish(5, "a", "b", "c");
        world.pass(RETRY_FOR - 3_000);
        assertThat(worker.seen).anyMatch(job -> job.attempt() > 3);

        worker.seen.clear();
        worker.work();
        world.pass(2_500);

        assertThat(worker.seen).hasSize(15);
        for (String key : List.of("a", "b", "c")) {
            List<Integer> done =
                    worker.seen.stream()
                            .filter(job -> job.key().equals(key))
                            .map(Seen::sequence)
                            .toList();
            assertThat(type == GroupType.SHARED ? done.stream().sorted().toList() : done)
                    .containsExactly(0, 1, 2, 3, 4);
        }
        assertThat(world.deadLetters()).isEmpty();
        assertThat(world.status().lag()).isZero();
        assertThat(rows()).isZero();
    }

    @ParameterizedTest
    @EnumSource(names = {"SHARED", "KEY_SHARED"})
    void theTimeCountsFromTheFirstFailureThroughCrashesAndElections(GroupType type) {
        world.declare(type, 1, PATIENT);
        world.publish(1, "k");
        world.pass(5_000);
        StreamClient worker = failing("w");
        world.await(() -> !worker.seen.isEmpty());
        long first = world.now;

        world.pass(6_000);
        world.crash(); // during a delay
        StreamClient holder = world.worker("w", 1);
        world.pass(3_000);
        assertThat(holder.unanswered).hasSize(1);
        world.crash(); // during an attempt
        failing("w");
        if (world instanceof StreamCluster cluster) {
            cluster.electEverywhere("n3");
        }

        assertGivenUpAt(first + RETRY_FOR);
    }

    @ParameterizedTest
    @EnumSource
    void noJobIsGivenUpWhileNoneSucceeds(GroupType type) {
        world.declare(type, 1, PATIENT);
        failing("w");
        world.publish(2, "a", "b");

        world.pass(RETRY_FOR + 10_000);

        assertThat(world.deadLetters()).isEmpty();
        assertThat(world.status().lag()).isEqualTo(4);
    }

    @Test
    void theAttemptsMustBeUsedToo() {
        world.declare(
                GroupType.KEY_SHARED,
                1,
                PATIENT.with(GroupOption.RETRY_FOR, 1_000L).with(GroupOption.MAX_ATTEMPTS, 8));
        StreamClient worker = failing("w");
        world.publish(1, "k");

        passWhileOthersSucceed(10_000);

        assertThat(worker.payloads()).filteredOn("k:0"::equals).hasSize(8);
        assertThat(world.deadLetters()).hasSize(1);
    }

    @Test
    void foreverAndUnlimitedAttemptsNeverGiveUpAndAChangeAppliesToTheNextFailure() {
        world.declare(
                GroupType.KEY_SHARED, 1, PATIENT.with(GroupOption.RETRY_FOR, OptionType.FOREVER));
        StreamClient worker = failing("w");
        world.publish(2, "k");
        world.pass(RETRY_FOR + 3_000);
        world.declare(GroupType.KEY_SHARED, 1, PATIENT.with(GroupOption.MAX_ATTEMPTS, 0));
        world.pass(5_000);
        assertThat(worker.payloads()).containsOnly("k:0");

        world.declare(GroupType.KEY_SHARED, 1, PATIENT);
        passWhileOthersSucceed(2_500);

        assertThat(world.deadLetters()).map(StreamWorld::payload).containsExactly("k:0");
    }

    @Test
    void aDeadJobAndOnRejectDeadLetterDoNotWait() {
        world.declare(
                GroupType.KEY_SHARED, 1, PATIENT.with(GroupOption.ON_REJECT, OnReject.DEAD_LETTER));
        StreamClient worker = world.worker("w", 2);
        world.publish(1, "a", "b");
        world.await(() -> worker.seen.size() == 2);

        worker.reject(worker.seen.get(0), "dead");
        worker.answer(worker.seen.get(1), false);
        world.pass(500);

        assertThat(world.deadLetters()).map(StreamWorld::payload).containsExactly("a:0", "b:0");
    }

    @Test
    void timeoutsFollowTheSameRule() {
        world.declare(GroupType.SHARED, 1, PATIENT.with(GroupOption.ACK_TIMEOUT, 200L));
        StreamClient worker = world.worker("w", 100).work(forBadJobs(Answer.NONE));
        world.publish(1, "k");
        world.await(() -> !worker.seen.isEmpty());

        assertGivenUpAt(world.now + 200 + RETRY_FOR);
    }

    @Test
    void aSeekLetsAJobBeginAnew() {
        world.declare(GroupType.KEY_SHARED, 1, PATIENT);
        failing("w");
        world.publish(1, "k");
        world.pass(10_000);

        world.seek(Position.EARLIEST);

        assertGivenUpAt(world.now + RETRY_FOR);
    }

    @Test
    void settingTheClockForwardGivesNoJobUp() {
        assumeFalse(world instanceof StreamCluster, "the rule is the same");
        world.declare(GroupType.KEY_SHARED, 1, PATIENT);
        failing("w");
        world.publish(1, "k");
        long first = world.now;
        world.pass(5_000);

        world.skip(3_600_000);

        assertGivenUpAt(first + RETRY_FOR);
    }

    @ParameterizedTest
    @EnumSource(names = {"SHARED", "KEY_SHARED"})
    void aJobThatEndsConnectionsBacksOffToTenMinutes(GroupType type) {
        assumeFalse(world instanceof StreamCluster, "the rule is the same");
        long hour = 3_600_000;
        world.declare(type, 1, PATIENT.with(GroupOption.RETRY_FOR, hour));
        world.publish(1, "k");

        List<Long> tries = new ArrayList<>();
        while (world.deadLetters().isEmpty() && tries.size() < 100) {
            StreamClient worker = world.worker("w", 1).work(forBadJobs(Answer.NONE));
            world.publish(1, GOOD);
            for (int i = 0; i < 700 && !worker.keys().contains("k"); i++) {
                world.tick(1_000);
                world.settle();
            }
            tries.add(world.now);
            worker.kill();
        }

        assertThat(tries).hasSizeBetween(15, 20);
        long beforeLast = tries.get(tries.size() - 2);
        assertThat(tries.getLast() - beforeLast).isBetween(600_000L, 602_000L);
        assertThat(hour)
                .isBetween(beforeLast - tries.getFirst(), tries.getLast() - tries.getFirst());
    }

    @Test
    void oneLostConnectionInAnOutageDoesNotLengthenTheBackOff() {
        world.declare(
                GroupType.KEY_SHARED, 1, PATIENT.with(GroupOption.RETRY_FOR, OptionType.FOREVER));
        StreamClient worker = failing("w");
        world.publish(1, "k");
        world.pass(RETRY_FOR);
        worker.work(_ -> Answer.NONE);
        world.pass(2_500);
        assertThat(worker.unanswered).hasSize(1);

        worker.kill();
        StreamClient next = world.worker("next");
        world.pass(2_500);

        assertThat(next.payloads()).containsExactly("k:0");
    }

    @Test
    void aFailingJobStillExpiresAsItsPublisherHasAsked() {
        world.declare(GroupType.KEY_SHARED, 1, PATIENT);
        StreamClient worker =
                world.worker("w", 1).work(job -> job.sequence() == 0 ? Answer.REJECT : Answer.ACK);
        world.connect("device", 1, 0).publish("orders/k", world.next("k"), 1, 5);
        world.pass(500);
        world.publish(1, "k");

        world.pass(6_000);

        assertThat(worker.payloads()).endsWith("k:0", "k:1");
        assertThat(world.status().lag()).isZero();
        assertThat(rows()).isZero();
    }

    @Test
    void aJobThatWasFailingUnderAnEarlierReleaseCountsFromItsLatestFailure() {
        assumeFalse(world instanceof StreamCluster, "its logs are not at hand");
        world.declare(GroupType.KEY_SHARED, 1, PATIENT);
        StreamClient worker = world.worker("w", 1);
        world.publish(1, "k");
        long failed = world.now;
        worker.reject(worker.seen.getFirst(), "retry 10s");
        world.pass(500);
        Log.Row delay =
                world.logs.values().stream()
                        .flatMap(log -> log.rows(RowTable.JOB_DELAY.all()).stream())
                        .findFirst()
                        .orElseThrow();
        List<Log.RowChange> released =
                List.of(
                        new Log.Row(delay.key(), Arrays.copyOf(delay.value(), 2 * Long.BYTES)),
                        new Log.RowChange.DeleteRange(RowTable.FAILING_JOB.all()));
        Streams streams = world.node.streams();
        world.<Long>call(then ->
                streams.backend()
                        .owned(streams.catalog().get(StreamWorld.STREAM))
                        .partitions()
                        .getFirst()
                        .log()
                        .changeRows(released, then));

        world.crash();
        StreamClient next = failing("next");

        assertGivenUpAt(failed + RETRY_FOR);
        assertThat(next.seen.getFirst().attempt()).isEqualTo(2);
        assertThat(next.seen.getFirst().time() - failed).isBetween(10_000L, 10_300L);
    }

    private StreamClient failing(String id) {
        return world.worker(id, 1).work(forBadJobs(Answer.REJECT));
    }

    private static Function<Seen, Answer> forBadJobs(Answer answer) {
        return job -> job.key().equals(GOOD) ? Answer.ACK : answer;
    }

    private void passWhileOthersSucceed(long millis) {
        for (long end = world.now + millis; world.now < end; ) {
            world.publish(1, GOOD);
            world.pass(250);
        }
    }

    /** At the first failure from that time on. */
    private void assertGivenUpAt(long time) {
        world.pass(time - 4_000 - world.now);
        passWhileOthersSucceed(3_750);
        assertThat(world.deadLetters()).isEmpty();
        passWhileOthersSucceed(3_000);
        assertThat(world.deadLetters()).hasSize(1);
        assertThat(world.status().lag()).isZero();
    }

    private long rows() {
        return world.logs.values().stream()
                .mapToLong(log -> log.rows(RowTable.FAILING_JOB.all()).size())
                .sum();
    }
}
