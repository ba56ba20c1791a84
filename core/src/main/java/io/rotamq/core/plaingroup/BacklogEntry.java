package io.rotamq.core.plaingroup;

import io.rotamq.core.job.retry.Failure;
import io.rotamq.core.plaingroup.strategy.Message;
import io.rotamq.core.store.MessageRef;
import org.jspecify.annotations.Nullable;

/**
 * A message in a group's backlog.
 *
 * @param offer set if an offline worker still has it unacknowledged
 * @param keyLock the key lock of its previous delivery, if any
 * @param ref its store reference, if any; with an offer, that of the offering worker
 * @param failure set if it keeps failing, and is to be delayed or dead-lettered
 */
public record BacklogEntry(
        Message message,
        @Nullable RedeliveryOffer offer,
        @Nullable KeyLock keyLock,
        @Nullable MessageRef ref,
        @Nullable Failure failure) {
    /** Estimated bytes per entry, including the queue and the key text that a unique key needs. */
    static final int ENTRY = 256;

    /** A message that may be delivered at once. */
    public BacklogEntry(
            Message message,
            @Nullable RedeliveryOffer offer,
            @Nullable KeyLock keyLock,
            @Nullable MessageRef ref) {
        this(message, offer, keyLock, ref, null);
    }

    public BacklogEntry withFailure(@Nullable Failure latest) {
        return new BacklogEntry(message, offer, keyLock, ref, latest);
    }

    /** The bytes charged for a message in a backlog, including the message itself. */
    public static long cost(Message message) {
        return message.size() + ENTRY;
    }

    /** An entry for a message that was never dispatched. */
    static BacklogEntry fresh(Message message, @Nullable MessageRef ref) {
        return new BacklogEntry(message, null, null, ref);
    }

    /** Whether it can still be dispatched; false once the offering worker has resumed it. */
    boolean isOpen() {
        return offer == null || offer.isOpen();
    }

    boolean take() {
        return offer == null || offer.take();
    }
}
