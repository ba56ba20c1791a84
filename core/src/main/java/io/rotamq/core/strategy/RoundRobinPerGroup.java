package io.rotamq.core.strategy;

import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Round robin with one cursor per group on each node, whoever publishes. Members that cannot take a
 * message are skipped, and the cursor moves past the member that took it, so that none gets a
 * double share.
 *
 * <p>The cursor is a rotation index that all shards move by compare-and-set, so two shards that
 * choose at once start at different members.
 */
final class RoundRobinPerGroup implements Strategy {
    /** The cursor before the first choice, which starts at whichever member is first by then. */
    private static final int UNUSED = -1;

    private final AtomicInteger cursor = new AtomicInteger(UNUSED);

    @Override
    public @Nullable Candidate choose(Roster roster, Message message, Claim claim) {
        int size = roster.turns();
        if (size == 0) {
            return null;
        }
        int start = take(size);
        for (int i = 0; i < size; i++) {
            int turn = (start + i) % size;
            Candidate member = roster.turn(turn);
            if (claim.asks(member)) {
                if (i > 0) {
                    cursor.compareAndSet(next(start, size), next(turn, size));
                }
                return member;
            }
        }
        cursor.compareAndSet(next(start, size), start);
        return null;
    }

    @Override
    public @Nullable Candidate next(Roster roster) {
        int size = roster.turns();
        return size == 0 ? null : roster.turn((int) cursor() % size);
    }

    @Override
    public long cursor() {
        return Math.max(0, cursor.get());
    }

    /** Keeps the cursor on the same member or, if that has left, on its successor. */
    @Override
    public void rosterChanges(Roster from, Roster to) {
        int size = from.turns();
        if (size == 0 || to.turns() == 0) {
            cursor.set(UNUSED);
            return;
        }
        int used = cursor.get();
        if (used == UNUSED) {
            return;
        }
        int at = used % size;
        int found = to.find(from.turn(at).place(), at);
        int turn = found >= 0 ? found : -1 - found;
        cursor.set(turn < to.turns() ? turn : 0);
    }

    private int take(int size) {
        while (true) {
            int at = cursor.get();
            int turn = at >= 0 && at < size ? at : 0;
            if (cursor.compareAndSet(at, next(turn, size))) {
                return turn;
            }
        }
    }

    private static int next(int turn, int size) {
        return turn + 1 < size ? turn + 1 : 0;
    }

    @Override
    public Strategy forDryRun() {
        RoundRobinPerGroup copy = new RoundRobinPerGroup();
        copy.cursor.set(cursor.get());
        return copy;
    }
}
