package io.rotamq.core.stream.dispatch;

import io.rotamq.core.source.DeliveryListener;
import org.jspecify.annotations.Nullable;

/** One attempt to deliver a record. It ends once, by an outcome or by its timeout. */
final class Delivery implements DeliveryListener {
    final PartitionDispatcher dispatcher;
    final long offset;
    final ConsumerState consumer;

    /** The key that it holds, with {@code key_shared}. */
    final @Nullable KeyQueue key;

    final long sentAt;

    /** The consumer's count of answers when it was sent. */
    final long answersBefore;

    boolean ended;

    /** Neighbours in the order of sending. */
    @Nullable Delivery previous;

    @Nullable Delivery next;

    private final InFlight owner;

    Delivery(
            InFlight owner,
            PartitionDispatcher dispatcher,
            long offset,
            ConsumerState consumer,
            @Nullable KeyQueue key,
            long sentAt) {
        this.owner = owner;
        this.dispatcher = dispatcher;
        this.offset = offset;
        this.consumer = consumer;
        this.key = key;
        this.sentAt = sentAt;
        this.answersBefore = consumer.answers;
    }

    @Override
    public void settled(DeliveryListener.Outcome outcome) {
        owner.settled(this, outcome);
    }
}
