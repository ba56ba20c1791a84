package io.rotamq.core.stream;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.job.deadletter.DeadLetterStore;
import io.rotamq.core.job.deadletter.queue.DeadLetterReply;
import io.rotamq.core.job.deadletter.queue.DeadLetterRequest;
import io.rotamq.core.job.retry.DeadLetter;
import io.rotamq.core.job.retry.Failure;
import io.rotamq.core.job.retry.FailureReason;
import io.rotamq.core.port.DropReason;
import io.rotamq.core.port.GroupOption;
import io.rotamq.core.port.GroupOptions;
import io.rotamq.core.stream.model.DefaultDeadLetters;
import io.rotamq.core.stream.model.GateOptions;
import io.rotamq.core.stream.model.GroupType;
import io.rotamq.core.stream.model.Retention;
import io.rotamq.core.stream.model.SlotMap;
import io.rotamq.core.stream.model.StreamDefinition;
import io.rotamq.mqtt.Publish;
import io.rotamq.mqtt.ReasonCode;
import io.rotamq.mqtt.topic.TopicName;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The stream that keeps dead letters without any setup, and its bounds. */
class DeadLetterStoreTest {
    private static final long DAY = Duration.ofDays(1).toMillis();

    private final StreamWorld world = new StreamWorld();

    private StreamClient worker(long maxBytes) {
        world.node.deadLetterStore().enable(maxBytes);
        world.declare(GroupType.SHARED, 1, GroupOptions.DEFAULTS.with(GroupOption.MAX_ATTEMPTS, 3));
        StreamClient worker = world.connect("w", 10, 0);
        worker.explicit = true;
        worker.subscribe(StreamWorld.GROUP, 1);
        return worker;
    }

    private void giveUp(StreamClient worker) {
        world.publish(1, "k");
        worker.settle(worker.unanswered.removeFirst(), "dead");
        world.pass(1_100);
    }

    private DeadLetterReply letters() {
        return world.call(then ->
                world.node
                        .streams()
                        .deadLetters(DefaultDeadLetters.NAME, 0, DeadLetterRequest.COUNT, then));
    }

    private void passDays(int days) {
        world.tick(days * DAY);
        world.pass(2_500);
    }

    @Test
    void keepsALetterUntilSomebodyDecidesOnIt() {
        giveUp(worker(1 << 20));

        passDays(400);

        assertThat(letters().count(StreamWorld.GROUP)).isOne();
        assertThat(letters().expiring()).isEmpty();
        assertThat(world.node.dropped(DropReason.RETENTION)).isZero();
    }

    @Test
    void warnsForDaysBeforeAnAgeThatAnOperatorHasSetRemovesALetter() {
        giveUp(worker(1 << 20));
        world.change(catalog -> {
            StreamDefinition store = catalog.get(DefaultDeadLetters.NAME);
            return catalog.with(
                    new StreamDefinition(
                            store.id(),
                            store.name(),
                            store.topics(),
                            1,
                            store.key(),
                            new Retention(14 * DAY, 0, 0, false),
                            false,
                            List.of(),
                            GateOptions.NONE,
                            SlotMap.NONE));
        });
        world.crash();

        passDays(10);
        assertThat(letters().expiring()).isEmpty();
        passDays(1);
        assertThat(letters().expiring()).containsExactly(StreamWorld.GROUP);
        passDays(2);
        assertThat(letters().count(StreamWorld.GROUP)).isOne();
        passDays(2);

        assertThat(world.node.dropped(DropReason.RETENTION)).isOne();
        assertThat(letters().counts()).isEmpty();
        assertThat(letters().expiring()).isEmpty();
    }

    @Test
    void aJobStaysInItsGroupUntilItsLetterIsCommitted() {
        StreamClient worker = worker(1 << 20);
        world.publish(1, "k");

        worker.settle(worker.unanswered.removeFirst(), "dead");
        for (int round = 0; round < 20; round++) {
            world.store.run();
            world.run(0);
            world.run(1);
            world.logs.forEach((name, log) -> {
                if (!name.startsWith(DefaultDeadLetters.NAME)) {
                    log.run();
                }
            });
            world.tick(100);
        }
        world.crash();

        assertThat(world.read(DefaultDeadLetters.NAME, 0)).isEmpty();
        assertThat(world.worker("next").payloads()).containsExactly("k:0");
    }

    @Test
    void aPlainGroupThatEndsStoresItsDeadJobOnANearlyFullDisk() {
        world.node.deadLetterStore().enable(1 << 20);
        StreamClient worker = world.worker("w", 10);
        world.publish(1, "k");
        world.store.setFreeBytes(0);

        worker.reject(worker.unanswered.getFirst(), "dead");
        worker.kill();
        world.pass(3_000);

        assertThat(letters().count(StreamWorld.GROUP)).isOne();
        assertThat(world.node.memoryUsed()).isZero();
    }

    @Test
    void aPlainGroupThatEndsKeepsItsDeadJobUntilTheStreamTakesIt() {
        world.node.deadLetterStore().enable(1 << 20);
        world.change(DefaultDeadLetters::addTo);
        StreamClient worker = world.worker("w", 10);
        world.publish(1, "k");
        world.logs.values().forEach(log -> log.fail("no space"));

        worker.reject(worker.unanswered.getFirst(), "dead");
        worker.kill();
        world.pass(3_000);
        world.logs.values().forEach(log -> log.recover());
        world.pass(3_000);

        assertThat(letters().count(StreamWorld.GROUP)).isOne();
        assertThat(world.node.memoryUsed()).isZero();
    }

    @Test
    void lettersKeepTheirOrderWhileTheStreamIsCreated() {
        DeadLetterStore store = world.node.deadLetterStore();
        store.enable(1 << 20);
        List<Runnable> steps =
                List.of(() -> world.run(0), () -> world.run(1), () -> world.store.run());

        for (int number = 0; number < 30; number++) {
            store.append(letter(number), 1, _ -> {});
            steps.get(number % steps.size()).run();
        }
        world.pass(1_000);

        assertThat(world.read(DefaultDeadLetters.NAME, 0))
                .map(record -> (int) record.payload()[0])
                .hasSize(30)
                .isSorted();
    }

    private static DeadLetter letter(int number) {
        byte[] payload = {(byte) number};
        return new DeadLetter(
                new Publish(
                        TopicName.of("t"), payload, 1, false, false, 0, -1, Publish.NO_PROPERTIES),
                "device",
                StreamWorld.GROUP,
                new Failure(1, FailureReason.REJECTED, "w", true));
    }

    @Test
    void aResultThatIsNotUnderstoodIsARetry() {
        StreamClient worker = world.worker("w", 10);
        world.publish(1, "k");

        for (String result : List.of("deda", "done", "retry soon")) {
            worker.reject(worker.unanswered.getFirst(), result);
            world.pass(1_000);
        }

        assertThat(worker.seen).hasSize(4);
    }

    @Test
    void noSubscriberSeesItsLettersAndItDeclaresNothingElse() {
        world.node.deadLetterStore().enable(1 << 20);
        world.change(DefaultDeadLetters::addTo);
        StreamClient other = world.connect("other", 10, 0);
        other.subscribe("$share/x/y", 1, "start", "mine");
        other.subscribe("$SYS/dead-letters", 1);

        giveUp(worker(1 << 20));

        assertThat(other.subacks)
                .allMatch(each -> each.reasonCodes().equals(List.of(ReasonCode.GRANTED_QOS_1)));
        assertThat(other.seen).isEmpty();
        assertThat(letters().count(StreamWorld.GROUP)).isOne();
    }
}
