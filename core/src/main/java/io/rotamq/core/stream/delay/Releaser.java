package io.rotamq.core.stream.delay;

import io.rotamq.core.admin.trace.TraceEvent.Step;
import io.rotamq.core.admin.trace.Tracer;
import io.rotamq.core.port.Counter;
import io.rotamq.core.port.loop.EventLoop;
import io.rotamq.core.stream.delay.DelayedSink.Outcome;
import io.rotamq.core.stream.model.Callback;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Publishes due messages at a bounded rate, and deletes each only after its publish is committed.
 * One scan follows the clock. What it cannot publish stays on disk for a second scan, so that a
 * full group holds back only its own publishers. Owned by the stream's shard.
 *
 * <p>A message is published only once a later time of the queue is committed. That time therefore
 * tells every successor which messages may have been published, even by a leader that has yet to
 * learn that it was replaced.
 */
final class Releaser {
    /** Clients need this long to reconnect after a restart, or after the loss of their node. */
    static final long RECONNECT_MILLIS = 10_000;

    private static final long RETRY_MILLIS = 1_000;
    private static final long BURST_MILLIS = 250;

    /** Bounds how long one round holds up appends. */
    private static final int MAX_RETRIED_PAGES = 8;

    private static final long MAX_UNDELETED_BYTES = 16 << 20;
    private static final int MESSAGE_OVERHEAD = 256;

    /** With so many, other messages wait, since forgetting one would repeat it. */
    private static final int MAX_STREAM_ONLY = 100_000;

    private final DelayedRows rows;
    private final DelayedQueue.Host host;
    private final DelayedSink sink;
    private final EventLoop loop;

    /** Lower sequences were stored under an earlier leader. */
    private final long inheritedBefore;

    /** The sequences of messages that are published, and whose rows still exist. */
    private final Set<Long> undeleted = new HashSet<>();

    /** The sequences of messages that every receiver has but their stream. */
    private final Set<Long> streamOnly = new HashSet<>();

    private final List<DelayedMessage> deletable = new ArrayList<>();
    private final Runnable onDeletable;
    private final AtomicLong undeletedBytes = new AtomicLong();

    private Scan due = new Scan(DelayedId.FIRST);

    /** Null between two retries. */
    private @Nullable Scan retry;

    private long retryAt;
    private double allowance;
    private long refilledAt;
    private long reconnectedAt = -1;
    private boolean behind;
    private boolean stopped;

    /** Messages due until then may have been published by an earlier leader or a failed attempt. */
    private long uncertainUntil;

    /** Every message before its position is released or deferred. */
    private static final class Scan {
        DeferredMessages deferred = new DeferredMessages();
        DelayedId position;

        Scan(DelayedId position) {
            this.position = position;
        }
    }

    Releaser(DelayedRows rows, DelayedQueue.Host host, EventLoop loop, Runnable onDeletable) {
        this.rows = rows;
        this.host = host;
        this.sink = host.sink(loop.index());
        this.loop = loop;
        this.onDeletable = onDeletable;
        this.inheritedBefore = rows.state().sequence();
        this.refilledAt = loop.now();
        this.uncertainUntil = rows.inheritedTime();
    }

    /** Releases what is due, as far as the rate allows. */
    void round(Callback<Boolean> then) {
        long now = loop.now();
        reconnectedAt = reconnectedAt < 0 ? now + RECONNECT_MILLIS : reconnectedAt;
        double perMilli = host.limits().releaseRate() / 1_000.0;
        allowance =
                Math.min(
                        allowance + perMilli * (now - refilledAt),
                        Math.max(1, perMilli * BURST_MILLIS));
        refilledAt = now;
        DelayedId end = new DelayedId(rows.clock().now() + 1, 0);
        if (rows.state().messages() == 0) {
            due = new Scan(end);
            retry = null;
            behind = false;
            then.done(true);
            return;
        }
        int pages = MAX_RETRIED_PAGES + (int) allowance / DelayedRows.PAGE_ROWS;
        advance(
                due,
                end,
                pages,
                then.after(complete -> {
                    behind = !complete;
                    retry(then);
                }));
    }

    private void retry(Callback<Boolean> then) {
        DelayedId first = due.deferred.first();
        if (retry == null && first != null && loop.now() >= retryAt) {
            retry = new Scan(first);
        }
        Scan again = retry;
        if (again == null) {
            then.done(true);
            return;
        }
        advance(
                again,
                due.position,
                MAX_RETRIED_PAGES,
                then.after(complete -> {
                    if (complete) {
                        due.deferred = again.deferred;
                        retry = null;
                        retryAt = loop.now() + RETRY_MILLIS;
                    }
                    then.done(true);
                }));
    }

    /** The result is whether the scan has reached the end. */
    private void advance(Scan scan, DelayedId end, int pages, Callback<Boolean> then) {
        scanDue(
                scan.position,
                end,
                then.after(page -> {
                    for (DelayedMessage message : page.messages()) {
                        scan.position = message.id();
                        if (!mayRelease()) {
                            then.done(false);
                            return;
                        }
                        offer(message, scan.deferred);
                    }
                    scan.position = Objects.requireNonNullElse(page.next(), end);
                    if (page.next() == null || pages == 1) {
                        then.done(page.next() == null);
                    } else {
                        advance(scan, end, pages - 1, then);
                    }
                }));
    }

    private void scanDue(DelayedId from, DelayedId end, Callback<DelayedRows.Page> then) {
        rows.scan(
                from,
                end,
                then.after(page -> {
                    List<DelayedMessage> found = page.messages();
                    if (found.isEmpty() || found.getLast().id().due() <= rows.state().time()) {
                        then.done(page);
                    } else {
                        rows.commitTime(then.after(_ -> then.done(page)));
                    }
                }));
    }

    /** Publishes nothing more; what is published is still deleted. */
    void stop() {
        stopped = true;
    }

    private boolean mayRelease() {
        return !stopped
                && allowance >= 1
                && undeletedBytes.get() < MAX_UNDELETED_BYTES
                && host.isReleasing()
                && !rows.isClosed();
    }

    private void offer(DelayedMessage message, DeferredMessages deferred) {
        if (isReleased(message)) {
            return;
        }
        boolean needsSubscriber =
                message.id().sequence() < inheritedBefore && loop.now() < reconnectedAt;
        boolean onlyToStream = streamOnly.contains(message.id().sequence());
        if (deferred.holdsBack(message)
                || (!onlyToStream && streamOnly.size() >= MAX_STREAM_ONLY)
                || !sink.isReady(message, needsSubscriber)) {
            deferred.add(message);
            return;
        }
        allowance--;
        undeleted.add(message.id().sequence());
        undeletedBytes.addAndGet(cost(message));
        Tracer tracer = loop.meter().tracer();
        if (tracer.isOn()) {
            long late = rows.clock().now() - message.id().due();
            message.trace(tracer, Step.RELEASE, late + " ms after it was due");
        }
        sink.publish(message, onlyToStream, outcome -> settled(message, outcome));
    }

    private void settled(DelayedMessage message, Outcome outcome) {
        if (outcome == Outcome.COMMITTED) {
            streamOnly.remove(message.id().sequence());
            loop.meter().count(Counter.DELAYED_RELEASED);
            deletable.add(message);
            onDeletable.run();
            return;
        }
        if (outcome == Outcome.STREAM_FAILED) {
            streamOnly.add(message.id().sequence());
        } else {
            uncertainUntil = Math.max(uncertainUntil, message.id().due());
        }
        forget(message);
        due.deferred.add(message);
        if (retry != null) {
            retry.deferred.add(message);
        }
    }

    /** Deletes the rows of committed publishes; after a failure they are still to be deleted. */
    void delete(Callback<Long> then) {
        List<DelayedMessage> batch = List.copyOf(deletable);
        rows.remove(
                batch,
                then.after(end -> {
                    deletable.subList(0, batch.size()).clear();
                    batch.forEach(this::forget);
                    then.done(end);
                }));
    }

    void cancelled(DelayedMessage message) {
        streamOnly.remove(message.id().sequence());
    }

    private void forget(DelayedMessage message) {
        undeleted.remove(message.id().sequence());
        undeletedBytes.addAndGet(-cost(message));
    }

    private static long cost(DelayedMessage message) {
        return (long) message.record().size() + MESSAGE_OVERHEAD;
    }

    boolean hasDeletable() {
        return !deletable.isEmpty();
    }

    /** Whether a crash now would release a message twice. Any thread. */
    boolean hasUndeleted() {
        return undeletedBytes.get() > 0;
    }

    boolean isReleased(DelayedMessage message) {
        return undeleted.contains(message.id().sequence());
    }

    /** Whether some receiver may have a message that is still to be released. */
    boolean mayBeDelivered(DelayedMessage message) {
        return message.id().due() <= uncertainUntil || streamOnly.contains(message.id().sequence());
    }

    /** No unreleased message precedes it. */
    DelayedId first() {
        return Objects.requireNonNullElse(due.deferred.first(), due.position);
    }

    /** How long the oldest due message has waited. */
    long overdueMillis() {
        return behind || due.deferred.first() != null
                ? Math.max(0, rows.clock().now() - first().due())
                : 0;
    }
}
