package io.rotamq.core.share;

import io.rotamq.core.port.Counter;
import io.rotamq.core.port.DropReason;
import io.rotamq.core.port.Meter;
import io.rotamq.core.port.RetryPolicy;
import io.rotamq.core.retry.DeadLetter;
import io.rotamq.core.retry.DeadLetterSink;
import io.rotamq.core.retry.Failure;
import io.rotamq.core.strategy.Message;
import io.rotamq.mqtt.topic.TopicName;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Delays the messages that keep failing, and dead-letters or drops them when their attempts are
 * exhausted. Until then a message keeps its store record and its key lock, so a crash can duplicate
 * a dead letter but not lose it. Runs on the tick of the groups' owner shard.
 */
final class RetryScheduler {
    /** A failed message, until its next attempt or until its dead letter is committed. */
    static final class Retry {
        final Pending pending;

        /** The queue that waits for it, if order requires that. */
        @Nullable Line blocked;

        private final Failure failure;
        private final long failedAt;
        private boolean publishing;

        private Retry(Pending pending, Failure failure, long failedAt) {
            this.pending = pending;
            this.failure = failure;
            this.failedAt = failedAt;
        }
    }

    private final GroupPort port;
    private final Accounts accounts;
    private final Meter meter;
    private final Consumer<Group> drain;
    private boolean stopping;

    /**
     * @param drain dispatches a group's backlog after one of its retries has ended
     */
    RetryScheduler(GroupPort port, Accounts accounts, Meter meter, Consumer<Group> drain) {
        this.port = port;
        this.accounts = accounts;
        this.meter = meter;
        this.drain = drain;
    }

    void schedule(Group group, Pending pending, Failure failure) {
        if (!group.settings().retry().isExhausted(failure.attempts())) {
            meter.count(Counter.SHARED_RETRIES_DELAYED);
        }
        group.backlog.addRetry(new Retry(pending.withFailure(null), failure, port.now()));
    }

    /** Drops the delayed messages; one that is being dead-lettered completes. */
    void discard(Group group) {
        for (Retry retry : group.backlog.retries()) {
            if (!retry.publishing) {
                group.drop(DropReason.PURGED, meter, retry.pending.message().topic());
                remove(group, retry);
            }
        }
    }

    /** Makes every retry due from now on. */
    void stop() {
        stopping = true;
    }

    /** Does what is due by the group's current policy, so that a changed rule applies at once. */
    void tick(Group group) {
        RetryPolicy policy = group.settings().retry();
        boolean requeued = false;
        for (Retry retry : group.backlog.retries()) {
            if (retry.publishing) {
                continue;
            }
            int attempts = retry.failure.attempts();
            if (policy.isExhausted(attempts)) {
                giveUp(group, retry, policy.deadLetterTopic());
            } else if (stopping
                    || group.hasEnded()
                    || port.now() - retry.failedAt >= policy.delayAfter(attempts)) {
                requeue(group, retry);
                requeued = true;
            }
        }
        if (requeued) {
            drain.accept(group);
        }
    }

    /**
     * Where order allows, it goes to the tail, so that a single worker processes the others first.
     */
    private static void requeue(Group group, Retry retry) {
        Backlog backlog = group.backlog;
        Pending pending = retry.pending;
        backlog.removeRetry(retry);
        backlog.returned(pending);
        Line line = backlog.lineOf(pending.message());
        if (group.hasAffinity() || pending.hold() != null) {
            backlog.addReturned(line, pending);
        } else {
            backlog.add(line, pending);
        }
    }

    private void giveUp(Group group, Retry retry, @Nullable TopicName topic) {
        Message message = retry.pending.message();
        DeadLetter letter =
                new DeadLetter(
                        message.publish(),
                        message.publisher().clientId(),
                        group.toString(),
                        retry.failure);
        if (topic == null) {
            drop(group, retry, "no dead-letter-topic is set");
        } else if (letter.isRepeated()) {
            drop(group, retry, "it is a dead letter already");
        } else {
            retry.publishing = true;
            port.deadLetters()
                    .publish(letter, topic, outcome -> published(group, retry, topic, outcome));
        }
    }

    private void published(
            Group group, Retry retry, TopicName topic, DeadLetterSink.Outcome outcome) {
        switch (outcome) {
            case PUBLISHED -> remove(group, retry);
            case UNMATCHED -> drop(group, retry, "nobody subscribes to " + topic);
            case REFUSED -> retry.publishing = false;
        }
    }

    private void drop(Group group, Retry retry, String why) {
        group.dropMessage(
                DropReason.MAX_ATTEMPTS,
                meter,
                retry.pending.message(),
                null,
                why + "; topic " + retry.pending.message().topic());
        remove(group, retry);
    }

    private void remove(Group group, Retry retry) {
        Pending pending = retry.pending;
        group.backlog.removeRetry(retry);
        group.backlog.returned(pending);
        port.drop(pending.keep());
        accounts.taken(pending);
        accounts.left(group, pending);
        drain.accept(group);
    }
}
