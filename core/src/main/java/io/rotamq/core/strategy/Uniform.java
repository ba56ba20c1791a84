package io.rotamq.core.strategy;

import org.jspecify.annotations.Nullable;

/**
 * Chooses a member uniformly at random; a skipped member's share is spread evenly over the others.
 * With the {@code local} strategy, members on other nodes are tried only if no local one can take
 * the message.
 */
final class Uniform implements Strategy {
    private final boolean localFirst;

    Uniform(boolean localFirst) {
        this.localFirst = localFirst;
    }

    @Override
    public @Nullable Candidate choose(Roster roster, Message message, Claim claim) {
        int turns = roster.turns();
        int locals = localFirst ? roster.locals() : turns;
        Candidate member = among(roster, 0, locals, claim);
        return member == null && locals < turns ? among(roster, locals, turns, claim) : member;
    }

    private static @Nullable Candidate among(Roster roster, int from, int to, Claim claim) {
        int size = to - from;
        if (size == 0) {
            return null;
        }
        int first = claim.chance().below(size);
        Candidate member = roster.turn(from + first);
        if (claim.asks(member)) {
            return member;
        }
        return size == 1 ? null : others(roster, from, size, first, claim);
    }

    /**
     * Visits the others with a random coprime step, so that no neighbour inherits a skipped
     * member's share.
     */
    private static @Nullable Candidate others(
            Roster roster, int from, int size, int first, Claim claim) {
        int step = step(size, claim.chance());
        int turn = first;
        for (int i = 1; i < size; i++) {
            turn = (turn + step) % size;
            Candidate member = roster.turn(from + turn);
            if (claim.asks(member)) {
                return member;
            }
        }
        return null;
    }

    private static int step(int size, Chance chance) {
        while (true) {
            int step = 1 + chance.below(size - 1);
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
