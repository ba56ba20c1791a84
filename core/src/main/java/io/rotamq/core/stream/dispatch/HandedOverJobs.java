package io.rotamq.core.stream.dispatch;

import io.rotamq.core.job.JobResult;
import io.rotamq.core.port.DropReason;
import io.rotamq.core.port.GroupOption;
import io.rotamq.core.retry.FailedAttempt;
import io.rotamq.core.retry.Failure;
import io.rotamq.core.retry.FailureReason;
import io.rotamq.core.stream.failure.FailureRun;
import io.rotamq.core.stream.model.SubscriptionCounter;
import io.rotamq.core.stream.model.SubscriptionType;
import io.rotamq.core.stream.peer.PeerMessage.Attempt;
import io.rotamq.core.stream.peer.PeerMessage.AttemptResult;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The jobs that workers had when their partition's leader resigned. That leader names them in its
 * last cursor. The next one withholds them, and takes their results from the workers' nodes.
 *
 * <p>Any other result of an earlier leader's delivery is ignored. After a crash the cursor may lack
 * earlier jobs of the same key, which must not be repeated without the later ones.
 */
final class HandedOverJobs {
    private final SubscriptionContext context;
    private final InFlight deliveries;
    private final DeadLetters deadLetters;

    HandedOverJobs(SubscriptionContext context, InFlight deliveries, DeadLetters deadLetters) {
        this.context = context;
        this.deliveries = deliveries;
        this.deadLetters = deadLetters;
    }

    /** Null stands for a partition that is not open here. */
    void handOver(@Nullable PartitionDispatcher dispatcher) {
        deliveries.stream()
                .filter(each -> each.dispatcher.equals(dispatcher))
                .forEach(each -> each.dispatcher.reader.cursor.handOver(each.offset));
    }

    /** Offers the jobs again that no reachable worker has. */
    void releaseAbandoned(PartitionDispatcher dispatcher) {
        Cursor cursor = dispatcher.reader.cursor;
        if (cursor.handedOver().isEmpty()
                || !context.group.mayDispatch(dispatcher.reader.partition.index())) {
            return;
        }
        for (long offset : List.copyOf(cursor.handedOver())) {
            if (!context.group.isRunning(attemptAt(dispatcher, offset))) {
                cursor.endHandOver(offset);
                release(dispatcher, offset, 0);
            }
        }
    }

    /** The counterpart of {@link InFlight#ended}. */
    void ended(@Nullable PartitionDispatcher dispatcher, AttemptResult ended) {
        long offset = ended.attempt().offset();
        if (dispatcher == null
                || !dispatcher.reader.cursor.handedOver().contains(offset)
                || !ended.attempt().equals(attemptAt(dispatcher, offset))) {
            return;
        }
        dispatcher.reader.cursor.endHandOver(offset);
        JobResult result = ended.result();
        switch (result.kind()) {
            case ACKNOWLEDGED -> acknowledged(dispatcher, ended);
            case REJECTED -> rejected(dispatcher, ended);
            case RETRY, DEAD -> {
                context.count(SubscriptionCounter.REJECTED);
                fail(
                        dispatcher,
                        ended,
                        FailureReason.REJECTED,
                        result.kind() == JobResult.Kind.DEAD);
            }
            case TIMED_OUT, UNRESPONSIVE -> {
                context.count(SubscriptionCounter.TIMED_OUT);
                fail(dispatcher, ended, FailureReason.ACK_TIMEOUT, false);
            }
            // A lost connection is not charged, since the suspects were the earlier leader's.
            case LOST, RETURNED, EVICTED, STALLED -> {
                dispatcher.reader.cursor.endAttempt(offset, false);
                release(dispatcher, offset, 0);
            }
            case UNSENT, TOO_LARGE -> release(dispatcher, offset, result.delay());
        }
    }

    private static Attempt attemptAt(PartitionDispatcher dispatcher, long offset) {
        PartitionReader reader = dispatcher.reader;
        return new Attempt(
                reader.partition.index(), offset, reader.cursor.attempts(offset).deliveries() + 1);
    }

    private void acknowledged(PartitionDispatcher dispatcher, AttemptResult ended) {
        context.succeeded();
        boolean byKey = context.definition().type() == SubscriptionType.KEY_SHARED;
        dispatcher.reader.progress.done(
                ended.attempt().offset(), byKey ? ended.key() : "", ended.checkpointName());
        finish(dispatcher, ended);
    }

    private void rejected(PartitionDispatcher dispatcher, AttemptResult ended) {
        context.count(SubscriptionCounter.REJECTED);
        switch (context.options().get(GroupOption.ON_REJECT)) {
            case DISCARD -> {
                context.drop(
                        SubscriptionCounter.DISCARDED,
                        DropReason.NEGATIVE_ACK,
                        event ->
                                DispatchTrace.describe(event, dispatcher, ended.attempt().offset())
                                        .client(ended.worker()));
                finish(dispatcher, ended);
            }
            case REDELIVER -> fail(dispatcher, ended, FailureReason.REJECTED, false);
            case DEAD_LETTER -> fail(dispatcher, ended, FailureReason.REJECTED, true);
        }
    }

    private void fail(
            PartitionDispatcher dispatcher,
            AttemptResult ended,
            FailureReason reason,
            boolean dead) {
        long offset = ended.attempt().offset();
        if (!dispatcher.isRetained(offset)) {
            finish(dispatcher, ended);
            return;
        }
        Cursor.Attempts attempts = dispatcher.reader.cursor.endAttempt(offset, true);
        FailedAttempt last = deliveries.attempt(ended.worker(), attempts, reason, ended.result());
        int failures = attempts.failures();
        // The attempt began before any success that this leader knows of.
        if (dead || deliveries.givesUp(dispatcher.reader, offset, failures, 0)) {
            Failure failure = new Failure(failures, reason, ended.worker(), true, last.error());
            deadLetters.giveUp(dispatcher, offset, failure, last, () -> finish(dispatcher, ended));
            return;
        }
        FailureRun run = dispatcher.reader.failing.add(offset, last, failures, last.time());
        long delay = ended.result().delay();
        release(
                dispatcher,
                offset,
                delay == JobResult.BACK_OFF ? deliveries.backOff(failures, run) : delay);
    }

    private static void finish(PartitionDispatcher dispatcher, AttemptResult ended) {
        dispatcher.finishWithheld(ended.key(), ended.attempt().offset());
    }

    private void release(PartitionDispatcher dispatcher, long offset, long millis) {
        dispatcher.reader.cursor.release(offset);
        if (!dispatcher.isRetained(offset)) {
            dispatcher.reader.cursor.acknowledge(offset);
        } else if (millis > 0) {
            dispatcher.reader.delays.add(offset, millis);
            return;
        }
        dispatcher.delayEnded(offset);
        context.wake.run();
    }
}
