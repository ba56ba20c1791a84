package io.rotamq.core.plaingroup.strategy;

import org.jspecify.annotations.Nullable;

/**
 * Chooses a worker uniformly at random; a skipped worker's share is spread evenly over the others.
 * With the {@code local} strategy, workers on other nodes are tried only if no local one can take
 * the message.
 */
final class RandomChoice implements Strategy {
    private final boolean localFirst;

    RandomChoice(boolean localFirst) {
        this.localFirst = localFirst;
    }

    @Override
    public @Nullable Candidate choose(Roster roster, Message message, DispatchAttempt attempt) {
        int total = roster.rotationSize();
        int locals = localFirst ? roster.localRotationSize() : total;
        Candidate worker = among(roster, 0, locals, attempt);
        return worker == null && locals < total ? among(roster, locals, total, attempt) : worker;
    }

    private static @Nullable Candidate among(
            Roster roster, int from, int to, DispatchAttempt attempt) {
        int size = to - from;
        if (size == 0) {
            return null;
        }
        int first = attempt.random().nextInt(size);
        Candidate worker = roster.inRotation(from + first);
        if (attempt.tryWorker(worker)) {
            return worker;
        }
        return size == 1 ? null : others(roster, from, size, first, attempt);
    }

    /**
     * Visits the others with a random coprime step, so that no neighbour inherits a skipped
     * worker's share.
     */
    private static @Nullable Candidate others(
            Roster roster, int from, int size, int first, DispatchAttempt attempt) {
        int step = step(size, attempt.random());
        int index = first;
        for (int i = 1; i < size; i++) {
            index = (index + step) % size;
            Candidate worker = roster.inRotation(from + index);
            if (attempt.tryWorker(worker)) {
                return worker;
            }
        }
        return null;
    }

    private static int step(int size, SeededRandom random) {
        while (true) {
            int step = 1 + random.nextInt(size - 1);
            if (isCoprime(step, size)) {
                return step;
            }
        }
    }

    private static boolean isCoprime(int a, int b) {
        int larger = b;
        int smaller = a;
        while (smaller != 0) {
            int rest = larger % smaller;
            larger = smaller;
            smaller = rest;
        }
        return larger == 1;
    }

    @Override
    public void rosterChanges(Roster from, Roster to) {
        // Random choice has no state.
    }
}
