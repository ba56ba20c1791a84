package io.rotamq.core.stream;

import static java.util.stream.Collectors.groupingBy;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.rotamq.core.durablegroup.memory.DispatchBudget;
import io.rotamq.core.port.DeliveryRate;
import io.rotamq.core.port.GroupOption;
import io.rotamq.core.port.GroupOptions;
import io.rotamq.core.stream.StreamClient.Answer;
import io.rotamq.core.stream.StreamClient.Seen;
import io.rotamq.core.stream.model.GroupType;
import io.rotamq.mqtt.UserProperty;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code max-rate} and {@code max-running}. In the cluster, each node leads two partitions. */
@ParameterizedClass(name = "cluster: {0}")
@ValueSource(booleans = {false, true})
class PaceTest {
    private static final int PARTITIONS = 6;
    private static final GroupOptions PATIENT = StreamWorld.policy(0, 0);

    private final StreamWorld world;
    private List<StreamClient> workers = List.of();

    PaceTest(boolean cluster) {
        world = cluster ? new StreamCluster() : new StreamWorld();
    }

    @ParameterizedTest
    @EnumSource
    void theRateHoldsOverAllWorkersAndPartitions(GroupType type) {
        world.declare(type, PARTITIONS, rate(20));
        connect(type == GroupType.EXCLUSIVE ? 1 : 3);
        world.pass(2_000); // An idle group saves up no burst.
        workers.forEach(StreamClient::work);
        world.publish(5, StreamWorld.keys(60));
        world.pass(5_000);

        assertThat(seen()).hasSizeBetween(98, 105).allMatch(job -> job.attempt() == 1);
        assertThat(mostInOneSecond()).isLessThanOrEqualTo(24);
        assertThat(seen().stream().map(Seen::partition).distinct()).hasSize(PARTITIONS);
        assertThat(workers).allMatch(each -> each.seen.size() >= 20);
    }

    @Test
    void oneBusyPartitionGetsTheWholeRate() {
        world.declare(GroupType.KEY_SHARED, PARTITIONS, rate(20));
        connect(1).forEach(StreamClient::work);
        world.publish(200, "only");
        world.pass(5_000);

        assertThat(seen()).hasSizeBetween(98, 105);
    }

    @Test
    void aRateBelowOneASecondSpreadsItsDeliveries() {
        world.declare(
                GroupType.SHARED,
                PARTITIONS,
                PATIENT.with(GroupOption.MAX_RATE, new DeliveryRate(2, 5_000)));
        connect(2).forEach(StreamClient::work);
        world.publish(1, StreamWorld.keys(60));
        world.pass(30_200);

        assertThat(seen()).hasSize(12);
        assertThat(workers).allMatch(each -> each.seen.size() == 6);
    }

    @Test
    void aKeyWithABacklogDoesNotStarveANewOne() {
        world.declare(GroupType.KEY_SHARED, 1, rate(5));
        connect(1).forEach(StreamClient::work);
        world.publish(200, "hot");
        world.publish(1, "cold");
        world.pass(1_000);

        assertThat(seen()).extracting(Seen::payload).contains("cold:0");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void backlogsBeyondTheReadAheadDoNotStarveANewKey(boolean interleaved) {
        assumeTrue(!(world instanceof StreamCluster), "the dispatcher is the same");
        world.node.streams().parking().budget(new DispatchBudget(1 << 20));
        world.declare(GroupType.KEY_SHARED, 1, rate(20));
        connect(1).forEach(StreamClient::work);
        world.publish(
                1,
                IntStream.range(0, 15_000)
                        .mapToObj(i -> "k" + (interleaved ? i % 30 : i / 500))
                        .toArray(String[]::new));
        world.publish(1, "new");
        world.pass(2_000);
        assertThat(seen()).extracting(Seen::payload).contains("new:0");

        world.pass(45_000);

        assertThat(
                        seen().stream()
                                .filter(job -> !job.key().equals("new"))
                                .collect(groupingBy(Seen::key)))
                .hasSize(30)
                .allSatisfy((_, jobs) ->
                        assertThat(jobs)
                                .hasSizeBetween(29, 33)
                                .allMatch(job -> job.sequence() == jobs.indexOf(job)));
    }

    @Test
    void keysKeepTheirTurnsWhileWorkersComeAndGo() {
        world.declare(GroupType.KEY_SHARED, 1, rate(10));
        connect(1).forEach(StreamClient::work);
        world.publish(10, StreamWorld.keys(20));
        for (int i = 0; i < 8; i++) {
            world.worker("visitor" + i, 1, "key-filter", "none").kill();
            world.pass(300);
        }

        assertThat(workers.getFirst().keys()).hasSize(20);
    }

    @ParameterizedTest
    @EnumSource(names = {"SHARED", "KEY_SHARED"})
    void retriesCountButLeaveOtherJobsHalf(GroupType type) {
        world.declare(type, 1, rate(10));
        connect(1).getFirst().work(job -> job.key().equals("good") ? Answer.ACK : Answer.REJECT);
        world.publish(1, StreamWorld.keys(40));
        world.pass(12_000);
        world.publish(20, "good");
        world.pass(4_500);

        assertThat(mostInOneSecond()).isLessThanOrEqualTo(12);
        assertThat(seen().stream().filter(job -> job.key().equals("good"))).hasSize(20);
        assertThat(seen().stream().filter(job -> job.attempt() == 3)).hasSize(40);
    }

    @Test
    void theBucketStartsEmptyAfterACrashOrAnElection() {
        world.declare(GroupType.SHARED, PARTITIONS, rate(1));
        world.publish(1, StreamWorld.keys(20));
        world.pass(5_000);
        long before = world.now;
        if (world instanceof StreamCluster cluster) {
            cluster.electEverywhere("n2");
        } else {
            world.crash();
        }
        connect(1).forEach(StreamClient::work);
        world.pass(2_000);

        assertThat(seen().getFirst().time() - before).isBetween(1_000L, 1_500L);
    }

    @ParameterizedTest
    @EnumSource(names = {"SHARED", "KEY_SHARED", "FAILOVER"})
    void oneRunningJobGoesRoundTheWorkersAndPartitions(GroupType type) {
        world.declare(type, PARTITIONS, running(1));
        connect(3);
        world.publish(2, StreamWorld.keys(90));

        for (int i = 0; i < 36; i++) {
            world.pass(50);
            assertThat(unanswered()).isEqualTo(1);
            workers.forEach(
                    each -> List.copyOf(each.unanswered).forEach(job -> each.answer(job, true)));
        }

        assertThat(seen().stream().map(Seen::partition).distinct()).hasSize(PARTITIONS);
        assertThat(workers).allMatch(each -> each.seen.size() >= 8);
    }

    @ParameterizedTest
    @EnumSource(names = {"SHARED", "KEY_SHARED"})
    void noPlaceGoesToAJobThatItsWorkerCouldNotStart(GroupType type) {
        world.declare(type, PARTITIONS, running(2));
        world.connectProperties = List.of(new UserProperty("rotamq-concurrency", "1"));
        connect(3);
        for (String key : StreamWorld.keys(12)) {
            world.publish(10, key);
        }

        for (int i = 0; i < 12; i++) {
            world.pass(1_000);
            assertThat(workers)
                    .map(each -> each.unanswered.size())
                    .containsExactlyInAnyOrder(1, 1, 0);
            StreamClient quick =
                    workers.reversed().stream()
                            .filter(each -> !each.unanswered.isEmpty())
                            .findFirst()
                            .orElseThrow();
            quick.answer(quick.unanswered.getFirst(), true);
        }

        world.declare(type, PARTITIONS, PATIENT);
        world.pass(1_000);
        assertThat(unanswered()).isGreaterThan(3);
    }

    @Test
    void aJobInBackOffDoesNotCountAsRunning() {
        world.declare(GroupType.KEY_SHARED, PARTITIONS, running(1));
        StreamClient worker = connect(1).getFirst();
        world.publish(1, "bad");
        world.pass(200);
        worker.reject(worker.seen.getFirst(), "retry 1h");
        worker.work();
        world.publish(1, StreamWorld.keys(10));
        world.pass(200);

        assertThat(worker.seen).hasSize(11);
    }

    @Test
    void aChangeOfTheLimitCountsTheJobsThatRun() {
        world.declare(GroupType.SHARED, PARTITIONS, PATIENT);
        connect(3);
        world.publish(1, StreamWorld.keys(3));
        world.declare(GroupType.SHARED, PARTITIONS, running(5));
        world.publish(1, StreamWorld.keys(20));
        world.pass(500);
        assertThat(unanswered()).isEqualTo(5);

        world.declare(GroupType.SHARED, PARTITIONS, PATIENT);
        world.pass(500);

        assertThat(unanswered()).isEqualTo(23);
    }

    @ParameterizedTest
    @EnumSource(names = {"SHARED", "KEY_SHARED"})
    void theJobsOfALeaderThatDiedStillCount(GroupType type) {
        assumeTrue(world instanceof StreamCluster);
        StreamCluster cluster = (StreamCluster) world;
        world.declare(type, PARTITIONS, running(6));
        for (String node : StreamCluster.NAMES) {
            String other = node.equals("n1") ? "n2" : "n1";
            cluster.at(other);
            StreamClient worker = connect(1).getFirst();
            cluster.at(other);
            world.publish(1, StreamWorld.keys(30));
            world.pass(1_000);
            assertThat(unanswered()).isEqualTo(6);

            cluster.kill(node);
            cluster.electEverywhere(other);
            world.pass(3_000);
            assertThat(unanswered()).isEqualTo(6);

            worker.work();
            cluster.start(node);
            world.await(() -> world.status().lag() == 0);
            worker.kill();
            world.pass(1_000);
            cluster.slots.elect(StreamCluster.NAMES.indexOf(node), node);
            world.pass(1_000);
        }
    }

    private static GroupOptions rate(int perSecond) {
        return PATIENT.with(GroupOption.MAX_RATE, new DeliveryRate(perSecond, 1_000));
    }

    private static GroupOptions running(int jobs) {
        return PATIENT.with(GroupOption.MAX_RUNNING, jobs);
    }

    private List<StreamClient> connect(int count) {
        workers = IntStream.range(0, count).mapToObj(i -> world.worker("w" + i, 32)).toList();
        return workers;
    }

    private int unanswered() {
        return workers.stream().mapToInt(each -> each.unanswered.size()).sum();
    }

    private List<Seen> seen() {
        return workers.stream()
                .flatMap(each -> each.seen.stream())
                .sorted(Comparator.comparingLong(Seen::time))
                .toList();
    }

    private long mostInOneSecond() {
        List<Seen> all = seen();
        return all.stream()
                .mapToLong(first ->
                        all.stream()
                                .filter(each -> each.time() >= first.time())
                                .filter(each -> each.time() < first.time() + 1_000)
                                .count())
                .max()
                .orElseThrow();
    }
}
