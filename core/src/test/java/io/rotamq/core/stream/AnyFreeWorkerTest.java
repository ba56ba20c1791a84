package io.rotamq.core.stream;

import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.rotamq.core.durablegroup.memory.DispatchBudget;
import io.rotamq.core.durablegroup.parking.ParkingPolicy;
import io.rotamq.core.port.GroupOption;
import io.rotamq.core.port.GroupOptions;
import io.rotamq.core.port.KeyAffinity;
import io.rotamq.core.port.MemoryLog;
import io.rotamq.core.stream.StreamClient.Answer;
import io.rotamq.core.stream.StreamClient.Seen;
import io.rotamq.core.stream.model.GroupType;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A {@code key_shared} group under the affinity {@code none}. */
@ParameterizedClass(name = "cluster: {0}")
@ValueSource(booleans = {false, true})
class AnyFreeWorkerTest {
    private static final GroupOptions PATIENT = StreamWorld.policy(0, 0);

    private final StreamWorld world;
    private final List<StreamClient> workers = new ArrayList<>();

    /** All deliveries, in their order. */
    private final List<Seen> started = new ArrayList<>();

    AnyFreeWorkerTest(boolean cluster) {
        world = cluster ? new StreamCluster() : new StreamWorld();
    }

    @Test
    void noJobWaitsForALongOneOfAnotherKey() {
        declare(PATIENT);
        connect(4, 1);
        workers.forEach(
                each -> each.work(job -> job.key().equals("long") ? Answer.NONE : Answer.ACK));

        world.publish(1, "long");
        world.publish(1, StreamWorld.keys(40));

        assertThat(world.status().lag()).isEqualTo(1);
    }

    @Test
    void threeKeysKeepThreeWorkersBusy() {
        declare(PATIENT);
        world.publish(10, "a", "b", "c");
        connect(3, 1);

        for (int i = 0; i < 27; i++) {
            assertThat(workers).allMatch(each -> each.unanswered.size() == 1);
            finishOneOf(workers.get(i % 3));
        }
    }

    @Test
    void aJobGoesToTheWorkerWithTheFewestRunningAndIdleOnesTakeTurns() {
        declare(PATIENT);
        connect(3, 8);
        world.publish(1, StreamWorld.keys(9));
        assertThat(workers).allMatch(each -> each.seen.size() == 3);

        finishOneOf(workers.get(1));
        finishOneOf(workers.get(1));
        world.publish(1, "x", "y");
        assertThat(workers.get(1).keys()).contains("x", "y");

        workers.forEach(StreamClient::work);
        workers.forEach(each -> each.seen.clear());
        IntStream.range(0, 6).forEach(_ -> world.publish(1, "z"));
        assertThat(workers).allMatch(each -> each.seen.size() == 2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aQuietKeyWaitsOneTurnBehindBacklogs(boolean interleaved) {
        assumeFalse(world instanceof StreamCluster && interleaved, "the dispatcher is the same");
        declare(PATIENT);
        publishBacklog(8, 5_000, interleaved);
        world.publish(1, "quiet");
        connect(4, 1);

        finishInTurn(8);

        assertThat(started).extracting(Seen::payload).hasSize(12).contains("quiet:0");
    }

    @Test
    void keysWithDeferredRecordsGetEqualShares() {
        assumeFalse(world instanceof StreamCluster, "the dispatcher is the same");
        world.node.streams().parking().budget(new DispatchBudget(1 << 20));
        declare(PATIENT);
        publishBacklog(10, 2_000, false);
        connect(2, 1);

        finishInTurn(1_000);

        assertThat(started.stream().collect(groupingBy(Seen::key, counting())).values())
                .hasSize(10)
                .allMatch(jobs -> jobs >= 90 && jobs <= 110);
    }

    @Test
    void theSearchForFurtherKeysTakesItsTimeButNoIdleWorkerWaitsForIt() {
        assumeFalse(world instanceof StreamCluster, "the dispatcher is the same");
        declare(PATIENT);
        world.publish(1, "first", "second");
        world.publish(150_000, "noisy");
        world.publish(1, "quiet");
        world.worker("w", 1);
        assertThat(world.status().jobs().runnable()).isEqualTo(3);

        world.pass(1_000);
        assertThat(world.status().jobs().runnable()).isEqualTo(4);

        world.crash();
        assertThat(world.worker("w", 4).keys()).contains("quiet");
    }

    @Test
    void theColdTierIsReadForAnIdleWorkerButNotSearched() {
        assumeFalse(world instanceof StreamCluster, "the dispatcher is the same");
        declare(PATIENT);
        world.publish(2_500, "a", "b");
        world.publish(1, "quiet");
        world.logs.values().forEach(MemoryLog::offload);
        connect(1, 1);

        finishInTurn(10);
        assertThat(started).extracting(Seen::key).containsOnly("a", "b");

        connect(2, 1);
        assertThat(started).extracting(Seen::key).contains("quiet");
    }

    @Test
    void aJobThatWasReturnedKeepsItsTurn() {
        declare(PATIENT);
        world.publish(2, "a", "b", "c");
        StreamClient worker = connect(1, 1);

        worker.reject(worker.unanswered.getFirst(), "return");
        finishInTurn(3);

        assertThat(worker.payloads()).startsWith("a:0", "a:0", "b:0", "c:0");
    }

    @Test
    void aWorkerThatReturnsAJobAndReconnectsLeavesItToAnIdleOne() {
        declare(PATIENT);
        StreamClient healthy = world.worker("healthy", 1).work();
        world.publish(1, "a");
        StreamClient paused = world.worker("paused", 1);
        world.publish(3, "a");

        paused.reject(paused.unanswered.getFirst(), "return 1s");
        paused.kill();
        StreamClient resumed = world.worker("paused", 1);
        world.pass(2_000);

        assertThat(resumed.payloads()).doesNotContain(paused.payloads().getFirst());
        assertThat(healthy.payloads()).contains(paused.payloads().getFirst());
    }

    @Test
    void noJobFailsTwiceBesideABrokenWorker() {
        declare(PATIENT);
        connect(4, 1);
        StreamClient broken = workers.removeLast().work(_ -> Answer.REJECT);
        world.publish(3, StreamWorld.keys(60));

        finishAll();

        assertThat(broken.payloads()).isNotEmpty().doesNotHaveDuplicates();
        assertThat(started).allMatch(job -> job.attempt() <= 2);
    }

    @Test
    void twoBrokenWorkersDoNotPassARetryBetweenThemWhileAnotherIsFree() {
        declare(PATIENT);
        connect(3, 4);
        workers.get(0).work(_ -> Answer.REJECT);
        workers.get(1).work(_ -> Answer.REJECT);
        workers.get(2).work(job -> job.key().equals("long") ? Answer.NONE : Answer.ACK);

        world.publish(1, "a", "b", "long");
        world.pass(1_000);

        assertThat(world.status().lag()).isEqualTo(1);
        assertThat(started).allMatch(job -> job.attempt() <= 2);
    }

    @Test
    void aRetryWaitsForAnotherWorkerOnlyWhileThereIsOne() {
        declare(PATIENT);
        connect(2, 1);
        world.publish(1, "a", "b");
        StreamClient failing = holderOf("a");
        StreamClient busy = holderOf("b");

        failing.answer(failing.unanswered.getFirst(), false);
        failing.work();
        world.pass(1_000);
        world.publish(1, "c");
        assertThat(failing.payloads()).containsExactly("a:0", "c:0");

        busy.kill();
        world.pass(3_000);
        assertThat(failing.payloads()).containsExactlyInAnyOrder("a:0", "c:0", "a:0", "b:0");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aJobThatTimedOutGoesBackToItsWorker(boolean evicted) {
        StreamClient slow = timeOutOneJob(evicted);

        world.pass(2_000);

        assertThat(slow.payloads()).containsExactly("slow:0", "quick:0", "slow:0");
        assertThat(workers.getLast().seen).isEmpty();
    }

    @Test
    void aJobThatIsRefusedAfterItsTimeoutGoesToAnotherWorker() {
        StreamClient slow = timeOutOneJob(false);

        slow.answer(slow.unanswered.getFirst(), false);
        world.pass(2_000);

        assertThat(workers.getLast().payloads()).containsExactly("slow:0");
    }

    @Test
    void aLateAcknowledgementEndsTheJobOfAnEvictedKeyAndItsNextOnesRunOnce() {
        StreamClient slow = timeOutOneJob(true);

        workers.forEach(StreamClient::work);
        world.pass(3_000);

        assertThat(slow.unanswered).isEmpty();
        assertThat(started)
                .extracting(Seen::payload)
                .containsExactly("slow:0", "quick:0", "slow:1", "slow:2");
        assertThat(world.status().lag()).isZero();
    }

    /** The job's retry is due in under two seconds, and a second worker is idle. */
    private StreamClient timeOutOneJob(boolean evicted) {
        if (evicted) {
            world.limitParking(new ParkingPolicy.Limits(10_000, 2 << 20, 0, 1_000_000));
        }
        declare(StreamWorld.policy(5_000, 0).with(GroupOption.RETRY_DELAY, 2_000L));
        StreamClient slow = connect(1, 4);
        world.publish(3, "slow");
        world.publish(1, "quick");
        slow.answer(slow.unanswered.getLast(), true);
        connect(1, 4);
        world.pass(5_300);
        return slow;
    }

    @Test
    void aKeyThatTwoFiltersMatchGoesToAFreeWorkerOfEither() {
        declare(PATIENT);
        StreamClient europe = world.worker("europe", 2, "key-filter", "eu-*");
        StreamClient pumps = world.worker("pumps", 2, "key-filter", "*-pump?");
        world.pass(200);

        world.publish(1, "eu-pump1", "eu-pump2", "eu-pump3", "eu-pump4", "eu-valve");
        assertThat(europe.seen).hasSize(2);
        assertThat(pumps.seen).hasSize(2);

        pumps.work();
        assertThat(pumps.seen).hasSize(2);
        europe.work();
        assertThat(europe.keys()).contains("eu-valve");
    }

    @Test
    void aSwitchOfTheAffinityDeliversNoRunningJobAgain() {
        world.declare(GroupType.KEY_SHARED, 1, PATIENT);
        connect(4, 1);
        world.publish(1, StreamWorld.keys(20));
        world.publish(5, "a", "b");

        for (int i = 0; i < 3; i++) {
            declare(PATIENT);
            finishInTurn(3);
            world.switchAffinity();
            finishInTurn(3);
            assertThat(world.status().definition().usesAnyFreeWorker()).isFalse();
        }
        finishAll();

        assertThat(started).extracting(Seen::payload).hasSize(30).doesNotHaveDuplicates();
    }

    private void declare(GroupOptions options) {
        world.declare(
                GroupType.KEY_SHARED, 1, options.with(GroupOption.AFFINITY, KeyAffinity.NONE));
    }

    /** Returns the last of them. */
    private StreamClient connect(int count, int slots) {
        for (int i = 0; i < count; i++) {
            StreamClient worker = world.connect("w" + workers.size(), slots, 0);
            worker.observer = started::add;
            worker.subscribe(StreamWorld.GROUP, 1);
            workers.add(worker);
        }
        world.pass(200);
        return workers.getLast();
    }

    private void publishBacklog(int keys, int jobs, boolean interleaved) {
        world.publish(
                1,
                IntStream.range(0, keys * jobs)
                        .mapToObj(i -> "k" + (interleaved ? i % keys : i / jobs))
                        .toArray(String[]::new));
    }

    private StreamClient holderOf(String key) {
        return workers.stream().filter(each -> each.keys().contains(key)).findAny().orElseThrow();
    }

    private void finishOneOf(StreamClient worker) {
        if (!worker.unanswered.isEmpty()) {
            worker.answer(worker.unanswered.getFirst(), true);
        }
        world.pass(50);
    }

    private void finishInTurn(int jobs) {
        IntStream.range(0, jobs).forEach(i -> finishOneOf(workers.get(i % workers.size())));
    }

    private void finishAll() {
        for (int i = 0; i < 200 && world.status().lag() > 0; i++) {
            finishInTurn(workers.size());
        }
        assertThat(world.status().lag()).isZero();
    }
}
