package io.rotamq.runner;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.NavigableSet;
import java.util.Random;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** A runner and a broker that sends the lowest offset first, with any delay between them. */
class PartitionOrderTest {
    private static final class Simulation {
        final PartitionOrder order = new PartitionOrder();
        final NavigableSet<Long> unfinished =
                new TreeSet<>(LongStream.range(0, 60).boxed().toList());
        final NavigableSet<Long> available = new TreeSet<>(unfinished);
        final Deque<Long> toRunner = new ArrayDeque<>();
        final Deque<Long> held = new ArrayDeque<>();
        final Deque<Runnable> toBroker = new ArrayDeque<>();
        final Random random;
        final boolean checksArrivals;
        boolean overtaken;

        Simulation(long seed, boolean checksArrivals) {
            random = new Random(seed);
            this.checksArrivals = checksArrivals;
            for (int step = 0; step < 200_000 && !unfinished.isEmpty(); step++) {
                step();
            }
        }

        void step() {
            int choice = random.nextInt(4);
            if (choice == 0 && !available.isEmpty() && unfinished.size() - available.size() < 8) {
                toRunner.add(available.removeFirst());
            } else if (choice == 1 && !toBroker.isEmpty()) {
                toBroker.remove().run();
            } else if (choice == 2 && !toRunner.isEmpty()) {
                arrive(toRunner.remove());
            } else if (choice == 3 && !held.isEmpty()) {
                run(held.remove());
            }
        }

        void arrive(long offset) {
            if (order.admits(0, offset) || !checksArrivals) {
                held.add(offset);
            } else {
                giveBack(offset, false);
            }
        }

        void run(long offset) {
            overtaken |= unfinished.first() != offset;
            if (random.nextInt(5) > 0) {
                unfinished.remove(offset);
                return;
            }
            giveBack(offset, random.nextBoolean());
            while (!held.isEmpty()) {
                giveBack(held.remove(), random.nextInt(20) == 0);
            }
        }

        /** The broker may give the job up, or an operator skip it, without a word to the runner. */
        void giveBack(long offset, boolean givenUp) {
            order.returned(0, offset);
            toBroker.add(givenUp ? () -> unfinished.remove(offset) : () -> available.add(offset));
        }
    }

    @Test
    void noJobOvertakesAnUnfinishedOneAndAllEnd() {
        for (long seed = 0; seed < 500; seed++) {
            Simulation simulation = new Simulation(seed, true);

            assertThat(simulation.overtaken).as("seed %d", seed).isFalse();
            assertThat(simulation.unfinished).as("seed %d", seed).isEmpty();
        }
    }

    @Test
    void returningOnlyTheJobsThatAreHeldIsNotEnough() {
        assertThat(LongStream.range(0, 20)).anyMatch(seed -> new Simulation(seed, false).overtaken);
    }
}
