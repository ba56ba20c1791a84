package io.rotamq.core.memory;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.memory.budget.MemoryBudget;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import java.util.function.LongConsumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MemoryReclaimerTest {
    private final MemoryBudget memory = new MemoryBudget(100_000);
    private final Deque<Runnable> tasks = new ArrayDeque<>();
    private final OneQueue small = new OneQueue();
    private final OneQueue large = new OneQueue();
    private final MemoryReclaimer reclaimer = new MemoryReclaimer(memory, List.of(large, small));

    @Test
    void recoveredMessagesStayUntilAPublishIsRefused() {
        large.add(120_000);
        reclaimer.tick();
        assertThat(tasks).isEmpty();

        reclaimer.refused();
        reclaimer.tick();
        run(100);

        assertThat(large.held).isBetween(63_000L, 66_000L);
        assertThat(tasks).isEmpty();
    }

    @Test
    void memoryOutsideTheQueuesEvictsNothingFromASmallerQueue() {
        small.add(10_000);
        memory.charge(90_000);

        small.add(10_000);
        run(100);

        assertThat(small.held).isEqualTo(20_000);
    }

    @Test
    void aQueueThatGrowsDuringAPassEvictsNothingFromASmallerOne() {
        Random random = new Random(1);
        small.add(30_000);

        for (int i = 0; i < 10_000; i++) {
            large.add(random.nextInt(30_000));
            run(random.nextInt(4));
        }
        run(100);
        large.add(2_000);
        run(100);

        assertThat(small.held).isEqualTo(30_000);
        assertThat(large.held).isBetween(40_000L, 44_000L);
    }

    @ParameterizedTest(name = "after {0} tasks")
    @ValueSource(ints = {0, 1, 2, 3, 4, 5, 6})
    void aBurstThatEndsDuringAPassIsTrimmedWithoutAnotherMessage(int done) {
        small.add(30_000);
        large.add(50_000);
        run(done);
        for (int i = 0; i < 10; i++) {
            large.add(5_000);
        }

        reclaimer.tick();
        run(100);
        reclaimer.tick();
        run(100);

        assertThat(small.held).isEqualTo(30_000);
        assertThat(large.held).isBetween(40_000L, 44_000L);
        reclaimer.tick();
        assertThat(tasks).isEmpty();
    }

    private void run(int most) {
        for (int i = 0; i < most && !tasks.isEmpty(); i++) {
            tasks.remove().run();
        }
    }

    private final class OneQueue implements MemoryReclaimer.Queues {
        private long held;

        void add(long bytes) {
            held += bytes;
            memory.charge(bytes);
            reclaimer.queued();
        }

        @Override
        public void execute(Runnable task) {
            tasks.add(task);
        }

        @Override
        public void measure(LongConsumer sizes) {
            sizes.accept(held);
        }

        @Override
        public void trim(long share) {
            memory.release(Math.max(0, held - share));
            held = Math.min(held, share);
        }
    }
}
