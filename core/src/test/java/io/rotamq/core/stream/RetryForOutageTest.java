package io.rotamq.core.stream;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.port.GroupOption;
import io.rotamq.core.port.GroupOptions;
import io.rotamq.core.stream.model.GroupCounter;
import io.rotamq.core.stream.model.GroupType;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/** {@code retry-for} gives a job up only while other jobs succeed. */
class RetryForOutageTest {
    private final StreamWorld world = new StreamWorld();
    private final List<String> done = new ArrayList<>();
    private StreamClient worker;

    private void start(GroupOptions options) {
        world.node.deadLetterStore().enable(1 << 20);
        world.declare(GroupType.KEY_SHARED, 1, options);
        worker = world.worker("w", 10);
    }

    /** Lets minutes pass, in which the worker rejects the jobs with such a payload. */
    private void work(long minutes, Predicate<String> fails) {
        for (long i = 0; i < minutes; i++) {
            world.tick(60_000);
            world.pass(100);
            while (!worker.unanswered.isEmpty()) {
                answer(fails);
            }
        }
    }

    private void answer(Predicate<String> fails) {
        StreamClient.Seen job = worker.unanswered.getFirst();
        if (fails.test(job.payload())) {
            worker.answer(job, false);
        } else {
            done.add(job.payload());
            worker.answer(job, true);
        }
        world.pass(50);
    }

    private long deadLetters() {
        return world.status().count(GroupCounter.DEAD_LETTERED);
    }

    @Test
    void anOutageOf25HoursKeepsEachKeysOrder() {
        start(GroupOptions.DURABLE);
        world.publish(1, "before");
        work(1, _ -> false);
        world.publish(3, "a", "b");

        work(Duration.ofHours(25).toMinutes(), _ -> true);
        work(2, _ -> false);

        assertThat(deadLetters()).isZero();
        assertThat(done)
                .filteredOn(job -> job.startsWith("a"))
                .containsExactly("a:0", "a:1", "a:2");
        assertThat(done)
                .filteredOn(job -> job.startsWith("b:"))
                .containsExactly("b:0", "b:1", "b:2");
    }

    @Test
    void aJobThatStillFailsOnceAnotherHasSucceededIsGivenUp() {
        start(GroupOptions.DURABLE.with(GroupOption.RETRY_FOR, 3_600_000L));
        world.publish(2, "a");
        work(70, "a:0"::equals);
        assertThat(deadLetters()).isZero();

        world.publish(1, "b");
        work(3, "a:0"::equals);

        assertThat(deadLetters()).isOne();
        assertThat(done).containsExactly("b:0", "a:1");
    }

    @Test
    void anAttemptThatBeganDuringTheOutageGivesNoJobUp() {
        start(GroupOptions.DURABLE.with(GroupOption.RETRY_FOR, 3_600_000L));
        world.publish(1, "a");
        work(70, _ -> true);
        world.pass(61_000);
        world.publish(1, "b");
        assertThat(worker.unanswered).hasSize(2);

        worker.answer(worker.unanswered.getLast(), true);
        world.pass(100);
        answer(_ -> true);
        work(2, _ -> false);

        assertThat(deadLetters()).isZero();
        assertThat(done).containsExactly("a:0");
    }

    @Test
    void maxAttemptsAloneGivesAJobUpAlthoughNoneSucceeds() {
        start(GroupOptions.DURABLE.with(GroupOption.RETRY_FOR, 0L));
        world.publish(1, "a");

        work(15, _ -> true);

        assertThat(deadLetters()).isOne();
    }
}
