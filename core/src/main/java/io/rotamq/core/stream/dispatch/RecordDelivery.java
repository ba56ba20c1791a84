package io.rotamq.core.stream.dispatch;

import io.rotamq.core.job.JobListener;
import io.rotamq.core.job.JobResult;
import io.rotamq.core.stream.failure.RedrivenJob;
import io.rotamq.core.stream.keys.KeyQueue;
import org.jspecify.annotations.Nullable;

/** One attempt to deliver a record. It ends with its first result. */
final class RecordDelivery implements JobListener {
    final PartitionDispatcher dispatcher;
    final long offset;
    final ConsumerState consumer;

    /** The key that it holds, with {@code key_shared}. */
    @Nullable KeyQueue key;

    final long sentAt;

    /** That of its group when it was sent: a success during the attempt says nothing about it. */
    long lastSuccess;

    /** The seconds that its message had left when it was sent; negative if it does not expire. */
    long expiry = -1;

    /** Set if it was redriven, since its id is then not that of its offset. */
    @Nullable RedrivenJob redriven;

    boolean ended;

    /** Set if the delay that followed it is stored. */
    StoredRetries.@Nullable Job delay;

    /** Neighbours in the order of sending. */
    @Nullable RecordDelivery previous;

    @Nullable RecordDelivery next;

    private final InFlight owner;

    RecordDelivery(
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
    }

    @Override
    public void ended(JobResult result) {
        owner.ended(this, result);
    }
}
