package io.rotamq.core.plaingroup.strategy;

import org.jspecify.annotations.Nullable;

/**
 * Round robin with one cursor per publisher, which starts at a random worker. The cursor moves past
 * the worker that took the last message, and is discarded with the publisher's connection.
 */
final class RoundRobin extends PerPublisherStrategy {
    @Override
    public @Nullable Candidate choose(Roster roster, Message message, DispatchAttempt attempt) {
        int size = roster.rotationSize();
        if (size == 0) {
            return null;
        }
        PublisherCursor cursor = message.publisher().cursor(this);
        long before = cursor.read();
        int start = before == 0 ? attempt.random().nextInt(size) : after(cursor, before, roster);
        for (int i = 0; i < size; i++) {
            int index = start + i < size ? start + i : start + i - size;
            Candidate worker = roster.inRotation(index);
            if (attempt.tryWorker(worker)) {
                if (!attempt.isDryRun()) {
                    cursor.move(before, worker, index);
                }
                return worker;
            }
        }
        return null;
    }

    private static int after(PublisherCursor cursor, long word, Roster roster) {
        int last = cursor.rotationIndex(word, roster);
        int next = last >= 0 ? last + 1 : -1 - last;
        return next < roster.rotationSize() ? next : 0;
    }
}
