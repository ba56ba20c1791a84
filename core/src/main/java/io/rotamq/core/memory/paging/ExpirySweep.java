package io.rotamq.core.memory.paging;

import io.rotamq.core.memory.paging.ExpiryIndex.Block;
import io.rotamq.core.plaingroup.strategy.Message;
import io.rotamq.core.port.Store;
import io.rotamq.core.port.StoreException;
import io.rotamq.core.store.PageRecord;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Deletes the expired messages of a paged queue wherever they are, so that no live one is dropped
 * to make room beside them. They are deleted in place, which leaves holes in their segment and
 * changes no order. Nothing is known of recovered segments, so the first sweep reads them whole.
 * Runs on the queue's shard, except for the store's callbacks.
 *
 * <p>Rewriting the survivors instead would cost as much as the queue is long.
 */
public final class ExpirySweep implements Pager.Read {
    /** How long expired messages may stay in a queue that has room. */
    private static final long IDLE_MILLIS = 60_000;

    /** How long a part that could not be read is left alone. */
    private static final long RETRY_MILLIS = 10_000;

    private final PagedQueue<?> queue;
    private final Pager pager;

    /** No indexed message expires earlier. */
    private long nextExpiry = Long.MAX_VALUE;

    /** Whether some segment has messages that are in no index. */
    private boolean unindexed;

    /** Whether the queue has been too full ever since the latest sweep, which then did not help. */
    private boolean exhausted;

    /** The segments that remain; null between sweeps. */
    private @Nullable Deque<QueueSegment> left;

    /** Whether the first of them is being read for its queue. */
    private boolean waiting;

    /** What remains of the block that is being read. */
    private long from;

    private long to;

    /** Where the current read ends. */
    private long end;

    /** Whether the latest read found nothing, so that the next seeks the end of that hole. */
    private boolean inHole;

    ExpirySweep(PagedQueue<?> queue, Pager pager) {
        this.queue = queue;
        this.pager = pager;
    }

    /** The queue has got a segment with messages that were written earlier. */
    void recovered() {
        unindexed = true;
    }

    /** Notes a message that is in the segment. */
    void index(QueueSegment segment, PageRecord.Position at, Message message) {
        if (message.expires()) {
            index(segment, new Block(at.offset(), at.end(), message.deadline()));
        }
    }

    private void index(QueueSegment segment, Block range) {
        segment.expiries().add(range, pager.budget().settings.pageBytes());
        nextExpiry = Math.min(nextExpiry, range.deadline());
    }

    /**
     * Whether a queue that is too full must wait for {@link PagedQueue.Host#swept} before it drops
     * live messages. It cannot wait once it has neither disk nor memory for what arrives meanwhile.
     */
    public boolean delaysDrops() {
        return !exhausted
                && (isRunning() || (isDue(pager.clock().millis()) && begin()))
                && (queue.canSpill() || !pager.budget().memory.isUnderPressure());
    }

    boolean isRunning() {
        return left != null;
    }

    private boolean isDue(long now) {
        return unindexed || now >= nextExpiry;
    }

    /** The queue has changed. */
    void update() {
        exhausted = exhausted && queue.host.isOverfull();
    }

    void tick() {
        long now = pager.clock().millis();
        if (!isRunning()
                && isDue(now)
                && (now - IDLE_MILLIS >= nextExpiry || queue.host.isNearlyFull())) {
            begin();
        }
    }

    private boolean begin() {
        if (queue.messages() == 0 || !mayDelete()) {
            return false;
        }
        for (QueueSegment segment : queue.segments()) {
            if (segment.unindexedEnd > segment.firstOffset) {
                index(
                        segment,
                        new Block(segment.firstOffset, segment.unindexedEnd, Long.MIN_VALUE));
            }
            segment.unindexedEnd = 0;
        }
        unindexed = false;
        nextExpiry = Long.MAX_VALUE;
        left = new ArrayDeque<>(queue.segments());
        pager.execute(this::next);
        return true;
    }

    private boolean mayDelete() {
        return !queue.host.isFrozen();
    }

    /** Reads the next part that may have expired messages, or ends the sweep. */
    private void next() {
        Deque<QueueSegment> segments = Objects.requireNonNull(left);
        for (; !segments.isEmpty(); segments.removeFirst()) {
            QueueSegment segment = segments.getFirst();
            if (!segment.removed && mayDelete() && findDue(segment)) {
                // An ordinary read must not return messages that this one deletes.
                waiting = segment.reading;
                if (!waiting) {
                    segment.reading = true;
                    pager.read(this);
                }
                return;
            }
            leave(segment);
        }
        left = null;
        exhausted = true;
        if (!queue.isClosed() && !queue.host.isFrozen()) {
            queue.host.swept();
            queue.schedule();
        }
    }

    private boolean findDue(QueueSegment segment) {
        from = Math.max(from, segment.firstOffset);
        while (from >= to) {
            Block due = segment.expiries().takeDue(to, pager.clock().millis());
            if (due == null) {
                return false;
            }
            from = Math.max(due.from(), segment.firstOffset);
            to = due.to();
        }
        return true;
    }

    private void leave(QueueSegment segment) {
        if (!segment.removed) {
            if (from < to) {
                index(segment, new Block(from, to, pager.clock().millis()));
            }
            nextExpiry = Math.min(nextExpiry, segment.earliestExpiry());
        }
        from = 0;
        to = 0;
        inHole = false;
    }

    /** An ordinary read of the segment has ended. */
    void released(QueueSegment segment) {
        if (waiting && segment.equals(current())) {
            waiting = false;
            next();
        }
    }

    private QueueSegment current() {
        return Objects.requireNonNull(left).getFirst();
    }

    @Override
    public boolean start() {
        end = inHole ? to : Math.min(to, from + pager.budget().pageBytes());
        pager.readCommitted(
                current(), from, end, inHole ? 1 : pager.budget().residentMessages(), this);
        return true;
    }

    @Override
    public void read(List<Store.Entry> entries, boolean more) {
        finish(() -> sweep(entries, more));
    }

    @Override
    public void failed(Store.Failure failure) {
        finish(this::postpone);
    }

    private void finish(Runnable outcome) {
        pager.execute(() -> {
            QueueSegment segment = current();
            if (pager.journal().hasFailed()) {
                postpone();
            } else if (!segment.removed && mayDelete()) {
                outcome.run();
            }
            queue.released(segment);
            next();
            pager.readFinished();
        });
    }

    /** Damage is reported and counted by the ordinary read that reaches it. */
    private void postpone() {
        index(current(), new Block(from, end, pager.clock().millis() + RETRY_MILLIS));
        from = end;
        inHole = false;
    }

    private void sweep(List<Store.Entry> entries, boolean more) {
        QueueSegment segment = current();
        long now = pager.clock().millis();
        List<PageRecord.Position> expired = new ArrayList<>();
        for (Store.Entry entry : entries) {
            PageRecord.Position at = PageRecord.Position.read(entry.key());
            Message message = message(at, entry.value());
            if (message != null && message.isExpired(now)) {
                queue.host.expired(message);
                expired.add(at);
            } else if (message != null) {
                index(segment, at, message);
            }
            from = at.end();
        }
        from = more ? from : Math.max(from, end);
        inHole = entries.isEmpty();
        queue.removeInPlace(segment, expired);
    }

    /** Null if it is damaged. */
    private @Nullable Message message(PageRecord.Position at, byte[] value) {
        try {
            return pager.message(PageRecord.read(at, value));
        } catch (StoreException _) {
            return null;
        }
    }
}
