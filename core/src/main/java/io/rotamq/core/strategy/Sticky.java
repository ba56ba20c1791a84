package io.rotamq.core.strategy;

import io.rotamq.core.port.GroupSettings.InitialPick;
import io.rotamq.core.strategy.Claim.Answer;
import org.jspecify.annotations.Nullable;

/**
 * Each publisher stays with its first member for as long as that is in the rotation, and its
 * messages wait while the member is full. A message that is too large for the member, or cannot be
 * queued while it is offline, goes to another without changing the assignment.
 */
final class Sticky extends PerPublisher {
    private final InitialPick pick;

    Sticky(InitialPick pick) {
        this.pick = pick;
    }

    @Override
    public @Nullable Candidate choose(Roster roster, Message message, Claim claim) {
        if (roster.turns() == 0) {
            return null;
        }
        Bookmark bookmark = message.publisher().bookmark(this);
        long before = bookmark.read();
        int own = before == 0 ? -1 : bookmark.turn(before, roster);
        if (own < 0) {
            return pick(roster, message, claim, bookmark, before, -1);
        }
        Candidate member = roster.turn(own);
        Answer answer = claim.asksOwner(member);
        if (answer == Answer.CANNOT) {
            return pick(roster, message, claim, bookmark, before, own);
        }
        return answer == Answer.TAKES ? member : null;
    }

    /** Messages of one client keep their order, also those of its next connection. */
    @Override
    public Object line(Message message) {
        return message.publisher().clientId();
    }

    /** Tries all members except {@code asked}, in the order that the initial pick defines. */
    private @Nullable Candidate pick(
            Roster roster,
            Message message,
            Claim claim,
            Bookmark bookmark,
            long before,
            int asked) {
        boolean stays = asked >= 0 && !claim.hasLost(roster.turn(asked));
        Order order = order(roster, message, claim);
        for (int i = 0; i < roster.turns(); i++) {
            int turn = order.turn(i);
            Candidate member = roster.turn(turn);
            if (turn != asked && claim.asks(member)) {
                if (!stays && !claim.isDryRun()) {
                    bookmark.move(before, member, turn);
                }
                return member;
            }
        }
        return null;
    }

    private interface Order {
        int turn(int index);
    }

    private Order order(Roster roster, Message message, Claim claim) {
        return switch (pick) {
            case RANDOM -> inTurn(0, roster.turns(), claim);
            case LOCAL -> {
                int locals = roster.locals();
                Order here = inTurn(0, locals, claim);
                Order elsewhere = inTurn(locals, roster.turns(), claim);
                yield i -> i < locals ? here.turn(i) : elsewhere.turn(i - locals);
            }
            case HASH_CLIENTID -> heaviestFirst(roster, message.publisher().hash());
            case HASH_TOPIC -> heaviestFirst(roster, Rendezvous.hash(message.topic()));
        };
    }

    private static Order inTurn(int from, int to, Claim claim) {
        int size = to - from;
        int start = size == 0 ? 0 : claim.chance().below(size);
        return i -> from + (start + i) % size;
    }

    private static Order heaviestFirst(Roster roster, long hash) {
        int[] turns = Rendezvous.heaviestFirst(roster, hash);
        return i -> turns[i];
    }

    @Override
    public boolean hasAffinity() {
        return true;
    }
}
