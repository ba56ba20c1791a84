package io.rotamq.core.plaingroup;

import io.rotamq.core.job.retry.DeadLetter;
import io.rotamq.core.job.retry.DeadLetterSink;
import io.rotamq.core.job.retry.Failure;
import io.rotamq.core.job.retry.FailureReason;
import io.rotamq.core.job.retry.RetryDelays;
import io.rotamq.core.plaingroup.BacklogDispatcher.Outcome;
import io.rotamq.core.plaingroup.strategy.Message;
import io.rotamq.core.port.Counter;
import io.rotamq.core.port.DropReason;
import io.rotamq.core.port.GroupOption;
import io.rotamq.core.port.GroupSettings;
import io.rotamq.core.port.GroupSettings.OnReject;
import io.rotamq.core.port.Meter;
import io.rotamq.core.store.MessageRef;
import io.rotamq.mqtt.topic.TopicName;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Delays the messages that keep failing, and dead-letters or drops them when their attempts are
 * exhausted. Until then a message keeps its store record and its key lock, so a crash can duplicate
 * a dead letter but not lose it. A long delay is written to that record, and follows the message
 * through {@link RetryDelays}. Runs on the groups' owner shard.
 */
final class RetryScheduler {
    /** A failed message, until its next attempt or until its dead letter is committed. */
    static final class Retry {
        final BacklogEntry entry;

        /** The queue that waits for it, if order requires that. */
        @Nullable BacklogQueue blocked;

        private final Failure failure;
        private final long failedAt;
        private boolean publishing;
        private boolean ended;

        private Retry(BacklogEntry entry, Failure failure, long failedAt) {
            this.entry = entry;
            this.failure = failure;
            this.failedAt = failedAt;
        }
    }

    /** Longer delays are left to the tick, so that no timer keeps a message that was purged. */
    private static final long TIMER_LIMIT = 10_000;

    private final GroupPort port;
    private final BacklogAccounting accounting;
    private final Meter meter;
    private final Consumer<Group> drain;
    private final Consumer<Group> listed;
    private boolean stopping;

    /**
     * @param drain dispatches a group's backlog after one of its retries has ended
     * @param listed makes sure that a group is ticked
     */
    RetryScheduler(
            GroupPort port,
            BacklogAccounting accounting,
            Meter meter,
            Consumer<Group> drain,
            Consumer<Group> listed) {
        this.listed = listed;
        this.port = port;
        this.accounting = accounting;
        this.meter = meter;
        this.drain = drain;
    }

    void schedule(Group group, BacklogEntry entry, Failure failure) {
        long delay = isGivenUp(group.settings(), failure) ? 0 : delay(group.settings(), failure);
        if (delay > 0) {
            meter.count(Counter.SHARED_RETRIES_DELAYED);
        }
        Retry retry = add(group, entry, failure, delay);
        passToOwner(group, retry);
        if (retry.ended) {
            port.schedule(port.now(), () -> drain.accept(group));
        }
    }

    /** The key queues have moved to another node. The caller must then dispatch the backlog. */
    void passToOwner(Group group) {
        group.backlog.retries().forEach(retry -> passToOwner(group, retry));
    }

    /**
     * A long delay is served where the key's queue is. Here it would hold its key only while this
     * node lives.
     */
    private void passToOwner(Group group, Retry retry) {
        if (group.backlog.policy().keyOwner() != null
                && !retry.publishing
                && !isGivenUp(group.settings(), retry.failure)
                && keepRest(group, retry)) {
            requeue(group, retry);
        }
    }

    /** Notes what remains of a long delay, for a message that returns to the backlog early. */
    private boolean keepRest(Group group, Retry retry) {
        long rest = rest(group, retry);
        RetryDelays delays = port.retryDelays();
        if (delays == null || rest < RetryDelays.STORED_FROM_MILLIS) {
            return false;
        }
        delays.put(group.toString(), retry.entry.message(), port.wallMillis() + rest);
        return true;
    }

    private long rest(Group group, Retry retry) {
        return retry.failedAt + delay(group.settings(), retry.failure) - port.now();
    }

    /**
     * Decides about a message at the head of its queue that may have a delay from before a restart,
     * or from another node.
     *
     * @return null if it may be dispatched
     */
    @Nullable Outcome resumeDelay(Group group, BacklogEntry entry) {
        RetryDelays delays = port.retryDelays();
        if (delays == null || delays.isEmpty() || entry.offer() != null) {
            return null;
        }
        Message message = entry.message();
        long due = delays.take(group.toString(), message);
        long delay = due - port.wallMillis();
        if (due == RetryDelays.NONE || delay <= 0) {
            return null;
        }
        Worker keyOwner = group.backlog.policy().keyOwner();
        if (keyOwner == null && !stopping) {
            Failure.Request rest = new Failure.Request.Retry(delay);
            add(group, entry, new Failure(0, FailureReason.REJECTED, "", false, "", rest), delay);
            return Outcome.REMOVED;
        }
        // It stays known here, since the other node may refuse the message.
        delays.put(group.toString(), message, due);
        if (keyOwner == null) {
            return Outcome.AWAITS_ANY_MEMBER; // until the backlog is handed over
        }
        delays.announce(
                Objects.requireNonNull(keyOwner.recipient().node()),
                group.toString(),
                message,
                due);
        return null;
    }

    private Retry add(Group group, BacklogEntry entry, Failure failure, long delay) {
        Retry retry = new Retry(entry.withFailure(null), failure, port.now());
        group.backlog.addRetry(retry);
        listed.accept(group);
        MessageRef ref = entry.ref();
        if (delay >= RetryDelays.STORED_FROM_MILLIS && ref != null && ref.isBacklog()) {
            port.storeDelay(ref, entry.message(), port.wallMillis() + delay);
        }
        if (delay < TIMER_LIMIT) {
            port.schedule(
                    retry.failedAt + delay,
                    () -> {
                        if (advance(group, retry)) {
                            drain.accept(group);
                        }
                    });
        }
        return retry;
    }

    private static boolean isGivenUp(GroupSettings settings, Failure failure) {
        boolean refused =
                switch (failure.request()) {
                    case Failure.Request.None() ->
                            failure.reason() == FailureReason.REJECTED
                                    && settings.get(GroupOption.ON_REJECT) == OnReject.DEAD_LETTER;
                    case Failure.Request.Retry _ -> false;
                    case Failure.Request.Dead() -> true;
                };
        return failure.charged() && (refused || settings.retry().isExhausted(failure.attempts()));
    }

    private static long delay(GroupSettings settings, Failure failure) {
        if (failure.request() instanceof Failure.Request.Retry(long delay) && delay >= 0) {
            return delay;
        }
        return failure.reason() == FailureReason.REJECTED
                ? settings.options().backOff(failure.attempts())
                : settings.retry().delayAfter(failure.attempts());
    }

    /** Drops the delayed messages; one that is being dead-lettered completes. */
    void discard(Group group) {
        for (Retry retry : group.backlog.retries()) {
            if (!retry.publishing) {
                group.drops().drop(DropReason.PURGED, meter, retry.entry.message().topic());
                remove(group, retry);
            }
        }
    }

    /** From now on every retry returns to its backlog at once, with the rest of its delay. */
    void stop() {
        stopping = true;
    }

    /** Forgets the delays of messages that have not come here, or not in time. */
    void forgetEndedDelays() {
        RetryDelays delays = port.retryDelays();
        if (delays != null && !delays.isEmpty()) {
            delays.removeDue(port.wallMillis());
        }
    }

    /** Does what is due by the group's current policy, so that a changed rule applies at once. */
    void tick(Group group) {
        boolean requeued = false;
        for (Retry retry : group.backlog.retries()) {
            requeued |= advance(group, retry);
        }
        if (requeued) {
            drain.accept(group);
        }
    }

    /** Gives the message up, or requeues it if that is due; true if it was requeued. */
    private boolean advance(Group group, Retry retry) {
        if (retry.publishing || retry.ended) {
            return false;
        }
        GroupSettings settings = group.settings();
        if (isGivenUp(settings, retry.failure)) {
            giveUp(group, retry, settings.retry().deadLetterTopic());
            return false;
        }
        if (stopping) {
            keepRest(group, retry);
        }
        boolean due = stopping || group.hasEnded() || rest(group, retry) <= 0;
        if (due) {
            requeue(group, retry);
        }
        return due;
    }

    /**
     * Where order allows, it goes to the tail, so that a single worker processes the others first.
     */
    private static void requeue(Group group, Retry retry) {
        Backlog backlog = group.backlog;
        BacklogEntry entry = retry.entry;
        retry.ended = true;
        backlog.removeRetry(retry);
        backlog.returned(entry);
        BacklogQueue queue = backlog.queueOf(entry.message());
        if (group.hasAffinity() || entry.keyLock() != null) {
            backlog.addReturned(queue, entry);
        } else {
            backlog.add(queue, entry);
        }
    }

    private void giveUp(Group group, Retry retry, @Nullable TopicName topic) {
        Message message = retry.entry.message();
        DeadLetter letter =
                new DeadLetter(
                        message.publish(),
                        message.publisher().clientId(),
                        group.toString(),
                        retry.failure);
        retry.publishing = true;
        // Publishing a dead letter again could loop.
        port.deadLetters()
                .publish(
                        letter,
                        letter.isRepeated() ? null : topic,
                        outcome -> published(group, retry, letter, topic, outcome));
    }

    private void published(
            Group group,
            Retry retry,
            DeadLetter letter,
            @Nullable TopicName topic,
            DeadLetterSink.Outcome outcome) {
        switch (outcome) {
            case PUBLISHED -> {
                if (meter.tracer().isOn()) {
                    letter.trace(meter.tracer()).message(retry.entry.message()).record();
                }
                remove(group, retry);
            }
            case UNMATCHED -> drop(group, retry, whyUnmatched(letter, topic));
            case REFUSED -> retry.publishing = false;
        }
    }

    private static String whyUnmatched(DeadLetter letter, @Nullable TopicName topic) {
        if (letter.isRepeated()) {
            return "it is a dead letter already";
        }
        return (topic == null ? "no dead-letter-topic is set" : "nobody subscribes to " + topic)
                + ", and storage is off";
    }

    private void drop(Group group, Retry retry, String why) {
        group.drops()
                .dropMessage(
                        DropReason.MAX_ATTEMPTS,
                        meter,
                        retry.entry.message(),
                        null,
                        why + "; topic " + retry.entry.message().topic());
        remove(group, retry);
    }

    private void remove(Group group, Retry retry) {
        BacklogEntry entry = retry.entry;
        retry.ended = true;
        group.backlog.removeRetry(retry);
        group.backlog.returned(entry);
        port.drop(entry.ref());
        accounting.endPreviousDelivery(entry);
        accounting.dequeued(group, entry);
        drain.accept(group);
    }
}
