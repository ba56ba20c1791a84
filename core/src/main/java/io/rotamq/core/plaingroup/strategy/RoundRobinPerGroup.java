package io.rotamq.core.plaingroup.strategy;

import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Round robin with one cursor per group on each node, whoever publishes. Workers that cannot take a
 * message are skipped, and the cursor moves past the worker that took it, so that none gets a
 * double share.
 *
 * <p>The cursor is a rotation index that all shards move by compare-and-set, so two shards that
 * choose at once start at different workers.
 */
final class RoundRobinPerGroup implements Strategy {
    /** The cursor before the first choice, which starts at whichever worker is first by then. */
    private static final int UNUSED = -1;

    private final AtomicInteger cursor = new AtomicInteger(UNUSED);

    @Override
    public @Nullable Candidate choose(Roster roster, Message message, DispatchAttempt attempt) {
        int size = roster.rotationSize();
        if (size == 0) {
            return null;
        }
        int start = take(size);
        for (int i = 0; i < size; i++) {
            int index = (start + i) % size;
            Candidate worker = roster.inRotation(index);
            if (attempt.tryWorker(worker)) {
                if (i > 0) {
                    cursor.compareAndSet(next(start, size), next(index, size));
                }
                return worker;
            }
        }
        cursor.compareAndSet(next(start, size), start);
        return null;
    }

    @Override
    public @Nullable Candidate next(Roster roster) {
        int size = roster.rotationSize();
        return size == 0 ? null : roster.inRotation((int) cursor() % size);
    }

    @Override
    public long cursor() {
        return Math.max(0, cursor.get());
    }

    /** Keeps the cursor on the same worker or, if that has left, on its successor. */
    @Override
    public void rosterChanges(Roster from, Roster to) {
        int size = from.rotationSize();
        if (size == 0 || to.rotationSize() == 0) {
            cursor.set(UNUSED);
            return;
        }
        int used = cursor.get();
        if (used == UNUSED) {
            return;
        }
        int at = used % size;
        int found = to.find(from.inRotation(at).position(), at);
        int index = found >= 0 ? found : -1 - found;
        cursor.set(index < to.rotationSize() ? index : 0);
    }

    private int take(int size) {
        while (true) {
            int at = cursor.get();
            int index = at >= 0 && at < size ? at : 0;
            if (cursor.compareAndSet(at, next(index, size))) {
                return index;
            }
        }
    }

    private static int next(int index, int size) {
        return index + 1 < size ? index + 1 : 0;
    }

    @Override
    public Strategy forDryRun() {
        RoundRobinPerGroup copy = new RoundRobinPerGroup();
        copy.cursor.set(cursor.get());
        return copy;
    }
}
