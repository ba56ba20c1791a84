package io.rotamq.core.stream;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.rotamq.core.port.Counter;
import io.rotamq.core.port.GroupOption;
import io.rotamq.core.port.GroupOptions;
import io.rotamq.core.port.GroupSettings;
import io.rotamq.core.port.GroupSettings.StrategyName;
import io.rotamq.core.port.RoutingKey;
import io.rotamq.core.stream.StreamClient.Seen;
import io.rotamq.core.stream.model.DefaultDeadLetters;
import io.rotamq.core.stream.model.GroupType;
import io.rotamq.core.stream.model.StreamRecord;
import io.rotamq.mqtt.UserProperties;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The rules of {@code ack-timeout} on the simulated clock, for every strategy of a plain group and
 * every type of a durable one. {@code GroupContractIT} tries one of each over sockets.
 */
class AckTimeoutTest {
    private static final long TIMEOUT = 2_000;
    private static final int JOBS = 20;
    private static final String BAD = "k3:0";

    private final StreamWorld world = new StreamWorld();

    static Stream<Arguments> groups() {
        return Stream.concat(
                Stream.of(StrategyName.values()).map(each -> arguments("plain", each)),
                Stream.of(GroupType.values()).map(each -> arguments("durable", each)));
    }

    @ParameterizedTest(name = "{0} {1}")
    @MethodSource("groups")
    void timeBehindEarlierJobsDoesNotCount(String kind, Enum<?> type) {
        declare(type, options(1));
        StreamClient worker = connect();
        world.publish(1, StreamWorld.keys(JOBS));

        for (int i = 0; i < JOBS; i++) {
            world.pass(TIMEOUT - 100);
            worker.answer(worker.unanswered.getFirst(), true);
        }
        world.pass(2 * TIMEOUT);

        assertThat(worker.isClosed()).isFalse();
        assertThat(worker.payloads()).hasSize(JOBS).doesNotHaveDuplicates();
        assertThat(world.node.total(Counter.ACK_TIMEOUTS)).isZero();
        assertThat(world.node.total(Counter.DEAD_LETTERS)).isZero();
    }

    @ParameterizedTest(name = "{0} {1}")
    @MethodSource("groups")
    void onlyTheJobThatHangsItsWorkerIsCharged(String kind, Enum<?> type) {
        assertOnlyTheBadJobIsGivenUp(type, true);
    }

    @ParameterizedTest(name = "{0} {1}")
    @MethodSource("groups")
    void onlyTheJobThatAConcurrentWorkerNeverFinishesIsCharged(String kind, Enum<?> type) {
        assertOnlyTheBadJobIsGivenUp(type, false);
    }

    /** The other types take the job back at once, and send it again under a new identifier. */
    static Stream<Enum<?>> groupsThatAwaitALateAnswer() {
        return Stream.concat(
                Stream.of(StrategyName.values()).filter(each -> each != StrategyName.KEY_SHARED),
                Stream.of(GroupType.SHARED));
    }

    @ParameterizedTest
    @MethodSource("groupsThatAwaitALateAnswer")
    void aLateAcknowledgementCompletesAJobThatNoOtherWorkerHasTaken(Enum<?> type) {
        declare(type, options(2).with(GroupOption.RETRY_DELAY, 30 * TIMEOUT));
        StreamClient worker = connect();
        world.publish(1, "k");
        Seen job = worker.unanswered.getFirst();
        world.pass(2 * TIMEOUT);
        assertThat(worker.isClosed()).isEqualTo(type instanceof StrategyName);

        worker = worker.isClosed() ? connect() : worker;
        worker.answer(job, true);
        int seen = worker.payloads().size();
        world.pass(100 * TIMEOUT);

        assertThat(worker.payloads()).hasSize(seen);
        assertThat(worker.isClosed()).isFalse();
        assertThat(world.node.total(Counter.DEAD_LETTERS)).isZero();
    }

    static Stream<Enum<?>> groupsInWhichOtherKeysOvertake() {
        return Stream.of(
                StrategyName.ROUND_ROBIN,
                StrategyName.ROUND_ROBIN_PER_GROUP,
                StrategyName.RANDOM,
                StrategyName.LOCAL,
                StrategyName.LEAST_INFLIGHT,
                StrategyName.KEY_SHARED,
                GroupType.SHARED,
                GroupType.KEY_SHARED);
    }

    @ParameterizedTest(name = "{index} {0}")
    @MethodSource("groupsInWhichOtherKeysOvertake")
    void unansweredJobsCannotHoldTheWindowForGood(Enum<?> type) {
        declare(type, options(10).with(GroupOption.MAX_INFLIGHT, JOBS / 2));
        StreamClient worker = connect();
        world.publish(1, StreamWorld.keys(JOBS));
        world.publish(1, "good");

        boolean done = false;
        for (long passed = 0; !done && passed < 30 * TIMEOUT; passed += 100) {
            worker = worker.isClosed() ? connect() : worker;
            done = worker.payloads().contains("good:0");
            world.pass(100);
        }

        assertThat(done).isTrue();
    }

    /** A worker that hangs answers nothing after the bad job, until it has reconnected. */
    private void assertOnlyTheBadJobIsGivenUp(Enum<?> type, boolean hangs) {
        declare(type, options(2));
        StreamClient worker = connect();
        world.publish(1, StreamWorld.keys(JOBS));

        Set<String> done = new HashSet<>();
        for (long passed = 0; passed < 30 * TIMEOUT; passed += 100) {
            worker = worker.isClosed() ? connect() : worker;
            for (Seen job : List.copyOf(worker.unanswered)) {
                if (!job.payload().equals(BAD)) {
                    worker.answer(job, true);
                    done.add(job.payload());
                } else if (hangs) {
                    break;
                }
            }
            world.pass(100);
        }

        assertThat(done).hasSize(JOBS - 1);
        assertThat(deadLetters()).extracting(StreamWorld::payload).containsExactly(BAD);
        assertThat(UserProperties.decode(deadLetters().getFirst().properties()))
                .extracting(each -> each.name() + "=" + each.value())
                .contains("dead-letter-reason=ack_timeout", "dead-letter-attempts=2");
    }

    private static GroupOptions options(int attempts) {
        return GroupOptions.DEFAULTS
                .with(GroupOption.ACK_TIMEOUT, TIMEOUT)
                .with(GroupOption.MAX_ATTEMPTS, attempts);
    }

    private void declare(Enum<?> type, GroupOptions options) {
        world.node.deadLetterStore().enable(1 << 20);
        if (type instanceof StrategyName strategy) {
            GroupOptions plain =
                    options.with(GroupOption.STRATEGY, strategy)
                            .with(GroupOption.KEY, RoutingKey.BY_TOPIC);
            world.node.regroup((_, _) -> GroupSettings.of("test", plain, Set.of()));
        } else {
            world.declare((GroupType) type, 1, options);
        }
    }

    private StreamClient connect() {
        StreamClient worker = world.connect("worker", JOBS, 3_600);
        world.settle();
        worker.subscribe(StreamWorld.GROUP, 1);
        world.settle();
        return worker;
    }

    private List<StreamRecord> deadLetters() {
        return world.read(DefaultDeadLetters.NAME, 0);
    }
}
