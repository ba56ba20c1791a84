package io.rotamq.core.plaingroup.strategy;

import io.rotamq.core.plaingroup.strategy.DispatchAttempt.Answer;
import io.rotamq.core.port.GroupSettings.InitialPick;
import org.jspecify.annotations.Nullable;

/**
 * Each publisher stays with its first worker for as long as that is in the rotation, and its
 * messages wait while the worker is full. A message that is too large for the worker, or cannot be
 * queued while it is offline, goes to another without changing the assignment.
 */
final class Sticky extends PerPublisherStrategy {
    private final InitialPick pick;

    Sticky(InitialPick pick) {
        this.pick = pick;
    }

    @Override
    public @Nullable Candidate choose(Roster roster, Message message, DispatchAttempt attempt) {
        if (roster.rotationSize() == 0) {
            return null;
        }
        PublisherCursor cursor = message.publisher().cursor(this);
        long before = cursor.read();
        int own = before == 0 ? -1 : cursor.rotationIndex(before, roster);
        if (own < 0) {
            return pick(roster, message, attempt, cursor, before, -1);
        }
        Candidate worker = roster.inRotation(own);
        Answer answer = attempt.tryOwner(worker);
        if (answer == Answer.UNAVAILABLE) {
            return pick(roster, message, attempt, cursor, before, own);
        }
        return answer == Answer.ACCEPTED ? worker : null;
    }

    /** Messages of one client keep their order, also those of its next connection. */
    @Override
    public Object queueKey(Message message) {
        return message.publisher().clientId();
    }

    /** Tries all workers except {@code tried}, in the order that the initial pick defines. */
    private @Nullable Candidate pick(
            Roster roster,
            Message message,
            DispatchAttempt attempt,
            PublisherCursor cursor,
            long before,
            int tried) {
        boolean stays = tried >= 0 && !attempt.isGone(roster.inRotation(tried));
        Order order = order(roster, message, attempt);
        for (int i = 0; i < roster.rotationSize(); i++) {
            int index = order.indexAt(i);
            Candidate worker = roster.inRotation(index);
            if (index != tried && attempt.tryWorker(worker)) {
                if (!stays && !attempt.isDryRun()) {
                    cursor.move(before, worker, index);
                }
                return worker;
            }
        }
        return null;
    }

    private interface Order {
        int indexAt(int attempt);
    }

    private Order order(Roster roster, Message message, DispatchAttempt attempt) {
        return switch (pick) {
            case RANDOM -> fromRandomStart(0, roster.rotationSize(), attempt);
            case LOCAL -> {
                int locals = roster.localRotationSize();
                Order local = fromRandomStart(0, locals, attempt);
                Order remote = fromRandomStart(locals, roster.rotationSize(), attempt);
                yield i -> i < locals ? local.indexAt(i) : remote.indexAt(i - locals);
            }
            case HASH_CLIENTID -> heaviestFirst(roster, message.publisher().hash());
            case HASH_TOPIC -> heaviestFirst(roster, Rendezvous.hash(message.topic()));
        };
    }

    private static Order fromRandomStart(int from, int to, DispatchAttempt attempt) {
        int size = to - from;
        int start = size == 0 ? 0 : attempt.random().nextInt(size);
        return i -> from + (start + i) % size;
    }

    private static Order heaviestFirst(Roster roster, long hash) {
        int[] indexes = Rendezvous.heaviestFirst(roster, hash);
        return i -> indexes[i];
    }

    @Override
    public boolean hasAffinity() {
        return true;
    }
}
