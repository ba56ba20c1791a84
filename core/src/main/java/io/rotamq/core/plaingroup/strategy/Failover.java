package io.rotamq.core.plaingroup.strategy;

import io.rotamq.core.plaingroup.strategy.DispatchAttempt.Answer;
import java.util.Comparator;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * One worker is active: the one that has been online longest, until it disconnects. A worker that
 * reconnects does not take the work back, since that would break the order. While the active worker
 * is full, messages wait for it.
 *
 * <p>In a cluster, seniority is the registry revision at which a worker came online, on which all
 * nodes agree. So two workers that join an {@code exclusive} group on different nodes at the same
 * moment do not both get messages.
 *
 * <p>{@code exclusive} is this strategy with a limit of one worker.
 */
final class Failover implements Strategy {
    /** The join position of the active worker; 0 if there is none. Written by all shards. */
    private final AtomicLong active = new AtomicLong();

    @Override
    public @Nullable Candidate choose(Roster roster, Message message, DispatchAttempt attempt) {
        if (roster.rotationSize() == 0) {
            return null;
        }
        long position = active.get();
        int index = Math.max(0, roster.find(position, 0));
        Candidate worker = roster.inRotation(index);
        Answer answer = attempt.tryOwner(worker);
        if (answer == Answer.UNAVAILABLE) {
            return next(roster, index, attempt);
        }
        return answer == Answer.ACCEPTED ? worker : null;
    }

    /**
     * The most senior other worker that can take the message. It becomes active only if the active
     * worker is gone, not if the message was merely too large for that one.
     */
    private @Nullable Candidate next(Roster roster, int tried, DispatchAttempt attempt) {
        boolean lost = attempt.isGone(roster.inRotation(tried));
        long position = roster.inRotation(tried).position();
        for (int index : bySeniority(roster)) {
            Candidate worker = roster.inRotation(index);
            if (index == tried) {
                continue;
            }
            Answer answer = attempt.tryOwner(worker);
            if (answer == Answer.ACCEPTED && lost && !attempt.isDryRun()) {
                active.compareAndSet(position, worker.position());
            }
            if (answer != Answer.UNAVAILABLE) {
                return answer == Answer.ACCEPTED ? worker : null;
            }
        }
        return null;
    }

    private static int[] bySeniority(Roster roster) {
        IntStream indexes = IntStream.range(0, roster.rotationSize());
        if (!spansNodes(roster)) {
            return indexes.toArray();
        }
        return indexes.boxed()
                .sorted(Comparator.comparing(roster::inRotation, Failover::compareSeniority))
                .mapToInt(Integer::intValue)
                .toArray();
    }

    /** Ties are broken by client identifier, so that all nodes agree. */
    private static int compareSeniority(Candidate a, Candidate b) {
        int earlier = Long.compare(a.onlineSince(), b.onlineSince());
        return earlier != 0
                ? earlier
                : a.recipient().clientId().compareTo(b.recipient().clientId());
    }

    /** Whether other nodes have workers, and so must agree on the active one. */
    private static boolean spansNodes(Roster roster) {
        return roster.localRotationSize() < roster.rotationSize();
    }

    @Override
    public @Nullable Candidate next(Roster roster) {
        int index = roster.find(active.get(), 0);
        return index < 0 ? null : roster.inRotation(index);
    }

    @Override
    public void rosterChanges(Roster from, Roster to) {
        if (spansNodes(to)) {
            active.set(to.inRotation(bySeniority(to)[0]).position());
        } else if (to.find(active.get(), 0) < 0) {
            active.set(to.rotationSize() == 0 ? 0 : to.inRotation(0).position());
        }
    }

    @Override
    public boolean hasAffinity() {
        return true;
    }
}
