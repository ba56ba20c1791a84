package io.rotamq.core.memory.paging;

import static io.rotamq.core.memory.paging.PagingRig.range;
import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.ClusterClient;
import io.rotamq.core.DurableBroker;
import io.rotamq.core.port.CoreSettings;
import io.rotamq.core.port.GroupOption;
import io.rotamq.core.port.GroupOptions;
import io.rotamq.core.port.GroupSettings;
import io.rotamq.core.port.GroupSettings.OnReject;
import io.rotamq.core.port.GroupSettings.StrategyName;
import io.rotamq.core.port.RetryPolicy;
import io.rotamq.mqtt.topic.TopicName;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.IntPredicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Attempts, back-off and dead letters of messages that were on disk. */
class RetryPagingTest {
    private static final String GROUP = "$share/g/jobs/#";
    private static final int POISON = 100;

    private PagingRig rig;
    private ClusterClient worker;

    private static GroupSettings rule(StrategyName strategy, OnReject onReject, int attempts) {
        return PagingRig.group(strategy, Set.of())
                .withOptions(
                        GroupOptions.DEFAULTS
                                .with(new RetryPolicy(0, attempts, 60_000, TopicName.of("dead")))
                                .with(GroupOption.MAX_INFLIGHT, 1)
                                .with(GroupOption.ON_REJECT, onReject)
                                .with(GroupOption.RETRY_DELAY, 1_000L));
    }

    /** The worker and the reader of dead letters are offline. */
    private void start(GroupSettings rule) {
        rig = new PagingRig(PagingRig.PAGING, rule);
        rig.subscribe("worker", GROUP, 1).drop();
        rig.subscribe("inspector", "dead", 1).drop();
    }

    private void connectWorker() {
        assertThat(rig.broker.node().pageBudget().messages()).isPositive();
        worker = new ClusterClient(rig.broker.node(), 1, "worker").connect(1, 3_600).stuck();
    }

    /** Answers jobs until no more come, and returns their numbers. */
    private List<Integer> work(IntPredicate rejected) {
        List<Integer> numbers = new ArrayList<>();
        for (rig.broker.settle(); !worker.unacknowledged().isEmpty(); rig.broker.settle()) {
            numbers.add(Integer.valueOf(worker.unacknowledged().getFirst().replace("!", "")));
            if (rejected.test(numbers.getLast())) {
                worker.rejectOne();
            } else {
                worker.acknowledgeOne();
            }
            rig.broker.settle();
            rig.broker.pass(0); // runs the timers that are due
        }
        return numbers;
    }

    private List<Integer> workAfter(int seconds) {
        rig.passSeconds(seconds);
        return work(number -> number == POISON);
    }

    private List<Integer> deadLetters() {
        return rig.drain(rig.connect("inspector"));
    }

    @ParameterizedTest
    @EnumSource(names = {"KEY_SHARED", "HASH_TOPIC"})
    void aFailingMessageHoldsBackOnlyItsKeyUntilItIsADeadLetter(StrategyName strategy) {
        start(rule(strategy, OnReject.REDELIVER, 3));
        rig.publish("jobs/a", 1, 1, 200);
        rig.publish("jobs/b", 1, 1_001, 1_100);
        connectWorker();

        List<Integer> first = workAfter(0);

        assertThat(first).filteredOn(number -> number < 1_000).isEqualTo(range(1, POISON));
        assertThat(first).filteredOn(number -> number > 1_000).isEqualTo(range(1_001, 1_100));
        assertThat(workAfter(1)).containsExactly(POISON);
        assertThat(workAfter(1)).as("the back-off has doubled").isEmpty();
        assertThat(workAfter(1)).isEqualTo(range(POISON, 200));
        assertThat(deadLetters()).containsExactly(POISON);
        rig.assertEmpty();
    }

    @Test
    void withoutOrderAllOthersPassAFailingMessage() {
        start(rule(StrategyName.RANDOM, OnReject.REDELIVER, 2));
        rig.publish("jobs/a", 1, 1, 200);
        connectWorker();

        assertThat(workAfter(0)).isEqualTo(range(1, 200));
        assertThat(workAfter(1)).containsExactly(POISON);
        assertThat(deadLetters()).containsExactly(POISON);
        rig.assertEmpty();
    }

    @ParameterizedTest
    @EnumSource(names = {"KEY_SHARED", "HASH_TOPIC", "FAILOVER"})
    void aDelayedMessageStaysAheadOfThePagesThroughACrash(StrategyName strategy) {
        start(rule(strategy, OnReject.REDELIVER, 0));
        rig.publish("jobs/a", 1, 1, 200);
        connectWorker();
        assertThat(workAfter(0)).isEqualTo(range(1, POISON));

        rig.broker.crash();
        connectWorker();

        assertThat(work(_ -> false)).as("before its delay has passed").isEmpty();
        rig.passSeconds(1);
        assertThat(work(_ -> false)).isEqualTo(range(POISON, 200));
        rig.assertEmpty();
    }

    @Test
    void lostConnectionsAreChargedOnlyToTheMessageThatCausedThem() {
        start(rule(StrategyName.KEY_SHARED, OnReject.DISCARD, 3));
        rig.publish("jobs/a", 1, 1, 200);
        List<Integer> done = new ArrayList<>();

        for (int attempt = 1; attempt <= 3; attempt++) {
            DurableBroker.Peer crashing = rig.connect("worker");
            done.addAll(rig.drain(crashing, number -> number != POISON));
            assertThat(done).isEqualTo(range(1, POISON - 1));
            crashing.drop();
            rig.broker.settle();
            rig.passSeconds(1);
        }

        assertThat(rig.drain(rig.connect("worker"))).isEqualTo(range(POISON + 1, 200));
        assertThat(deadLetters()).containsExactly(POISON);
        rig.assertEmpty();
    }

    @Test
    void aRejectedBacklogBecomesDeadLettersInOrder() {
        start(rule(StrategyName.KEY_SHARED, OnReject.DEAD_LETTER, 0));
        rig.publish("jobs/a", 1, 1, 200);
        DurableBroker.Peer inspector = rig.connect("inspector");
        connectWorker();

        assertThat(work(_ -> true)).isEqualTo(range(1, 200));
        assertThat(rig.drain(inspector)).isEqualTo(range(1, 200));
        rig.assertEmpty();
    }

    @ParameterizedTest
    @EnumSource(names = {"KEY_SHARED", "RANDOM"})
    void aWorkerThatRejectsEverythingDoesNotLoadTheWholeBacklog(StrategyName strategy) {
        int memory = 200_000;
        int count = 600;
        GroupSettings rule = rule(strategy, OnReject.REDELIVER, 0);
        start(rule);
        CoreSettings usual = PagingRig.settings(PagingRig.PAGING, rule);
        rig.broker.crash(
                new CoreSettings(
                                2,
                                usual.protocol(),
                                new CoreSettings.Limits(
                                        memory, 65_536, 10_000, 100, 100, 100, 1 << 20, 0),
                                usual.sessions(),
                                usual.sharing())
                        .with(PagingRig.PAGING));
        for (int number = 1; number <= count; number++) {
            rig.publish("jobs/" + number, 1, number, number);
        }
        connectWorker();

        work(_ -> true);

        assertThat(rig.broker.node().memoryUsed()).isLessThan(memory / 3);
        rig.passSeconds(1);
        assertThat(work(_ -> false)).containsExactlyInAnyOrderElementsOf(range(1, count));
        rig.assertEmpty();
    }
}
