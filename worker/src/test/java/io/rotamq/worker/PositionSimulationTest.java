package io.rotamq.worker;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.worker.event.Event;
import io.rotamq.worker.gate.Gate;
import io.rotamq.worker.store.Transaction;
import io.rotamq.worker.testkit.Fixtures;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/**
 * A gate by stream position behind the real dispatcher, on a partition with many records of a key
 * in flight. Connections end, the cursor is saved late, and handlers and the store fail.
 */
class PositionSimulationTest {
    private final Logger log = Logger.getLogger("io.rotamq.worker");

    @Test
    void everyRecordIsAppliedOnceAndInOrder() {
        log.setLevel(Level.OFF);
        try {
            for (long seed = 0; seed < (Fixtures.FULL ? 5000 : 200); seed++) {
                new Run(seed).check();
            }
        } finally {
            log.setLevel(null);
        }
    }

    private static final class Run implements Scheduler {
        private static final int FAULTY_STEPS = 1500;
        private static final int MAX_STEPS = 100_000;

        private final long seed;
        private final Random random;
        private final List<Event> partition;
        private final List<Event> committed = new ArrayList<>();
        private final FaultyStore database = new FaultyStore(this::fault, committed::add);
        private final List<Runnable> tasks = new ArrayList<>();
        private final Set<Long> settled = new HashSet<>();
        private final Dispatcher<Transaction> dispatcher;
        private int connection;
        private int cursor;
        private int step;

        Run(long seed) {
            this.seed = seed;
            random = new Random(seed * 0x9E3779B97F4A7C15L);
            partition =
                    LongStream.range(0, 80)
                            .mapToObj(i -> Event.of("d" + random.nextInt(3), i, "p"))
                            .toList();
            var gate =
                    Gate.streamPosition(database.store())
                            .build(
                                    this::orFail,
                                    (event, tx) -> database.uncommitted.add(orFail(event)));
            var settings =
                    new DispatchSettings(
                            1 + random.nextInt(3),
                            1 + random.nextInt(8),
                            Integer.MAX_VALUE,
                            FailurePolicy.STOP_WORKER,
                            FailurePolicy.STOP_WORKER);
            dispatcher =
                    new Dispatcher<>(
                            gate,
                            settings,
                            this,
                            failure -> {
                                throw new AssertionError(failure);
                            });
        }

        void check() {
            while (settled.size() < partition.size() || !tasks.isEmpty()) {
                assertThat(++step).as("seed %d stalled", seed).isLessThan(MAX_STEPS);
                if (fault() && random.nextInt(4) == 0) {
                    connection++;
                    cursor = 0;
                    settled.removeIf(offset -> random.nextInt(8) == 0);
                } else if (cursor < partition.size() && random.nextBoolean()) {
                    deliver(partition.get(cursor++));
                } else if (!tasks.isEmpty()) {
                    tasks.remove(random.nextInt(tasks.size())).run();
                }
            }
            var byDevice = Collectors.groupingBy(Event::device);
            assertThat(committed.stream().collect(byDevice))
                    .as("seed %d", seed)
                    .isEqualTo(partition.stream().collect(byDevice));
            assertThat(database.memory.deadLetters(1)).isEmpty();
        }

        private void deliver(Event event) {
            if (settled.contains(event.sequence())) {
                return;
            }
            int sentOn = connection;
            dispatcher.submit(
                    event,
                    new Acknowledger() {
                        @Override
                        public void done() {
                            if (!isRevoked()) {
                                assertThat(committed).as("seed %d", seed).contains(event);
                                settled.add(event.sequence());
                            }
                        }

                        @Override
                        public boolean isRevoked() {
                            return sentOn != connection;
                        }
                    });
        }

        private boolean fault() {
            return step < FAULTY_STEPS && random.nextInt(25) == 0;
        }

        private Event orFail(Event event) throws IOException {
            if (fault()) {
                throw new IOException("injected");
            }
            return event;
        }

        @Override
        public void prepare(Runnable task) {
            tasks.add(task);
        }

        @Override
        public void commit(Runnable task) {
            tasks.add(task);
        }

        @Override
        public void later(long millis, Runnable task) {
            tasks.add(task);
        }
    }
}
