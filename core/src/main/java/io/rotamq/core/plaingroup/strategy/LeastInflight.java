package io.rotamq.core.plaingroup.strategy;

import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the worker with the most free credit; ties go round robin.
 *
 * <p>It does not compare all workers for each message. The next in the rotation is chosen if it has
 * as much credit as the winner of the latest comparison. Otherwise the next few are compared with
 * the best worker that was seen earlier but not chosen. With up to {@link #SAMPLE_SIZE} workers the
 * choice is exact, apart from acknowledgements within the current round. In a larger group a
 * lagging worker is not chosen, and one that has become free is found within one round.
 *
 * <p>Its state is one word, which all shards read and write without synchronisation: a stale value
 * gives a worse choice, never an invalid one.
 */
final class LeastInflight implements Strategy {
    /** The number of workers compared at once. */
    static final int SAMPLE_SIZE = 8;

    private static final int INDEX_BITS = 24;
    private static final int INDEX_MASK = (1 << INDEX_BITS) - 1;

    /** The largest possible Receive Maximum. */
    private static final int MAXIMUM_CREDIT = 0xFFFF;

    /**
     * Packs three fields, from the lowest bits up: the next rotation index, the index of the best
     * known worker, and the credit that others are compared with.
     */
    private final AtomicLong state = new AtomicLong(word(MAXIMUM_CREDIT, 0, 0));

    @Override
    public @Nullable Candidate choose(Roster roster, Message message, DispatchAttempt attempt) {
        int size = roster.rotationSize();
        if (size == 0) {
            return null;
        }
        long word = state.getOpaque();
        int cursor = (int) word & INDEX_MASK;
        int index = cursor < size ? cursor : 0;
        int credit = credit(roster, index);
        if (credit > 0 && credit >= word >>> 2 * INDEX_BITS) {
            state.setOpaque(word(credit, index, index + 1));
        } else {
            index = mostCredit(roster, index, credit, (int) (word >>> INDEX_BITS) & INDEX_MASK);
        }
        Candidate worker = roster.inRotation(index);
        return attempt.tryWorker(worker) ? worker : tryOthers(roster, index, attempt);
    }

    /**
     * The worker with the most credit among the next few from {@code start} and the remembered one.
     */
    private int mostCredit(Roster roster, int start, int creditAtStart, int remembered) {
        int size = roster.rotationSize();
        int chosen = start;
        int most = creditAtStart;
        int second = start;
        int runnerUp = -1;
        int at = start;
        for (int i = Math.min(size, SAMPLE_SIZE); i > 1; i--) {
            at = at + 1 < size ? at + 1 : 0;
            int credit = credit(roster, at);
            if (credit > most) {
                second = chosen;
                runnerUp = most;
                chosen = at;
                most = credit;
            } else if (credit > runnerUp) {
                second = at;
                runnerUp = credit;
            }
        }
        int cursor = chosen + 1;
        int credit = remembered < size ? credit(roster, remembered) : -1;
        if (credit > most) {
            runnerUp = most;
            second = chosen;
            chosen = remembered;
            most = credit;
            cursor = at + 1;
        }
        state.setOpaque(word(most, most > runnerUp ? chosen : second, cursor));
        return chosen;
    }

    private static long word(int credit, int best, int cursor) {
        return (long) credit << 2 * INDEX_BITS | (long) best << INDEX_BITS | cursor;
    }

    private static int credit(Roster roster, int index) {
        return Math.min(roster.inRotation(index).credit(), MAXIMUM_CREDIT);
    }

    /** Tries all other workers in rotation order. */
    private static @Nullable Candidate tryOthers(
            Roster roster, int tried, DispatchAttempt attempt) {
        int size = roster.rotationSize();
        for (int i = 1; i < size; i++) {
            Candidate worker = roster.inRotation((tried + i) % size);
            if (attempt.tryWorker(worker)) {
                return worker;
            }
        }
        return null;
    }

    @Override
    public void rosterChanges(Roster from, Roster to) {
        // The stored indexes are only hints.
    }

    @Override
    public Strategy forDryRun() {
        LeastInflight copy = new LeastInflight();
        copy.state.set(state.get());
        return copy;
    }
}
