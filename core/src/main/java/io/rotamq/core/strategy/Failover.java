package io.rotamq.core.strategy;

import io.rotamq.core.strategy.Claim.Answer;
import java.util.Comparator;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * One member is active: the one that has been online longest, until it disconnects. A member that
 * reconnects does not take the work back, since that would break the order. While the active member
 * is full, messages wait for it.
 *
 * <p>In a cluster, seniority is the registry revision at which a member came online, on which all
 * nodes agree. So two members that join an {@code exclusive} group on different nodes at the same
 * moment do not both get messages.
 *
 * <p>{@code exclusive} is this strategy with a limit of one member.
 */
final class Failover implements Strategy {
    /** The join position of the active member; 0 if there is none. Written by all shards. */
    private final AtomicLong active = new AtomicLong();

    @Override
    public @Nullable Candidate choose(Roster roster, Message message, Claim claim) {
        if (roster.turns() == 0) {
            return null;
        }
        long place = active.get();
        int turn = Math.max(0, roster.find(place, 0));
        Candidate member = roster.turn(turn);
        Answer answer = claim.asksOwner(member);
        if (answer == Answer.CANNOT) {
            return next(roster, turn, claim);
        }
        return answer == Answer.TAKES ? member : null;
    }

    /**
     * The most senior other member that can take the message. It becomes active only if the active
     * member is gone, not if the message was merely too large for that one.
     */
    private @Nullable Candidate next(Roster roster, int asked, Claim claim) {
        boolean lost = claim.hasLost(roster.turn(asked));
        long place = roster.turn(asked).place();
        for (int turn : eldestFirst(roster)) {
            Candidate member = roster.turn(turn);
            if (turn == asked) {
                continue;
            }
            Answer answer = claim.asksOwner(member);
            if (answer == Answer.TAKES && lost && !claim.isDryRun()) {
                active.compareAndSet(place, member.place());
            }
            if (answer != Answer.CANNOT) {
                return answer == Answer.TAKES ? member : null;
            }
        }
        return null;
    }

    private static int[] eldestFirst(Roster roster) {
        IntStream turns = IntStream.range(0, roster.turns());
        if (!isSpread(roster)) {
            return turns.toArray();
        }
        return turns.boxed()
                .sorted(Comparator.comparing(roster::turn, Failover::byAge))
                .mapToInt(Integer::intValue)
                .toArray();
    }

    /** Ties are broken by client identifier, so that all nodes agree. */
    private static int byAge(Candidate a, Candidate b) {
        int earlier = Long.compare(a.since(), b.since());
        return earlier != 0
                ? earlier
                : a.recipient().clientId().compareTo(b.recipient().clientId());
    }

    /** Whether other nodes have members, and so must agree on the active one. */
    private static boolean isSpread(Roster roster) {
        return roster.locals() < roster.turns();
    }

    @Override
    public @Nullable Candidate next(Roster roster) {
        int turn = roster.find(active.get(), 0);
        return turn < 0 ? null : roster.turn(turn);
    }

    @Override
    public void rosterChanges(Roster from, Roster to) {
        if (isSpread(to)) {
            active.set(to.turn(eldestFirst(to)[0]).place());
        } else if (to.find(active.get(), 0) < 0) {
            active.set(to.turns() == 0 ? 0 : to.turn(0).place());
        }
    }

    @Override
    public boolean hasAffinity() {
        return true;
    }
}
