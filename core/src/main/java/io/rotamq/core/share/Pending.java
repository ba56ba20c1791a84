package io.rotamq.core.share;

import io.rotamq.core.durable.Keep;
import io.rotamq.core.retry.Failure;
import io.rotamq.core.strategy.Message;
import org.jspecify.annotations.Nullable;

/**
 * A message in a group's backlog.
 *
 * @param offer set if an offline member still has it unacknowledged
 * @param hold the key lock of its previous delivery, if any
 * @param keep its store reference, if any; with an offer, that of the offering member
 * @param failure set if it keeps failing, and is to be delayed or dead-lettered
 */
public record Pending(
        Message message,
        @Nullable Offer offer,
        @Nullable Hold hold,
        @Nullable Keep keep,
        @Nullable Failure failure) {
    /** Estimated bytes per entry, including the queue and the key text that a unique key needs. */
    static final int ENTRY = 256;

    /** A message that may be delivered at once. */
    public Pending(
            Message message, @Nullable Offer offer, @Nullable Hold hold, @Nullable Keep keep) {
        this(message, offer, hold, keep, null);
    }

    public Pending withFailure(@Nullable Failure latest) {
        return new Pending(message, offer, hold, keep, latest);
    }

    /** The bytes charged for a message in a backlog, including the message itself. */
    public static long cost(Message message) {
        return message.size() + ENTRY;
    }

    /** An entry for a message that was never dispatched. */
    static Pending fresh(Message message, @Nullable Keep keep) {
        return new Pending(message, null, null, keep);
    }

    /** Whether it can still be dispatched; false once the offering member has resumed it. */
    boolean isOpen() {
        return offer == null || offer.isOpen();
    }

    boolean take() {
        return offer == null || offer.take();
    }
}
