package io.rotamq.core.memory.paging;

import io.rotamq.core.port.EventType;
import io.rotamq.core.port.LogSubject;
import io.rotamq.core.port.Store;
import io.rotamq.core.port.StoreException;
import io.rotamq.core.store.PageRecord;
import io.rotamq.core.store.SegmentRecord;
import java.util.ArrayList;
import java.util.List;

/**
 * One read of the first messages of a segment. Those that are missing or damaged are reported,
 * counted and skipped, so that the rest is delivered. Runs on the queue's shard, except for the
 * store's callbacks.
 */
final class PageRead implements Pager.Read {
    private static final EventType UNREADABLE = EventType.warning("page_unreadable");

    private final PagedQueue<?> queue;
    private final QueueSegment segment;
    private final Pager pager;
    private long end;

    PageRead(PagedQueue<?> queue, QueueSegment segment) {
        this.queue = queue;
        this.segment = segment;
        this.pager = queue.pager;
    }

    @Override
    public boolean start() {
        long wanted =
                segment.removed || segment.isEmpty() || queue.host.isFrozen()
                        ? 0
                        : queue.host.wanted(segment);
        if (wanted <= 0) {
            segment.requestedAgain = false;
            queue.released(segment);
            return false;
        }
        long span = segment.failure == null ? wanted : Math.min(wanted, segment.failure.span());
        boolean seeks = segment.inHole && segment.failure == null;
        end = seeks ? segment.endOffset : Math.min(segment.endOffset, segment.firstOffset + span);
        pager.readCommitted(
                segment,
                segment.firstOffset,
                end,
                seeks ? 1 : pager.budget().residentMessages(),
                this);
        return true;
    }

    @Override
    public void read(List<Store.Entry> entries, boolean more) {
        finish(() -> accept(entries));
    }

    @Override
    public void failed(Store.Failure failure) {
        finish(() -> fail(failure));
    }

    private void finish(Runnable outcome) {
        pager.execute(() -> {
            // It still counts as reading, so that no read begins where this one did.
            if (!segment.removed && !queue.host.isFrozen()) {
                outcome.run();
                queue.schedule();
            }
            queue.released(segment);
            pager.readFinished();
        });
    }

    private void accept(List<Store.Entry> entries) {
        if (pager.journal().hasFailed()) {
            fail(new Store.Failure(Store.Failure.Cause.CLOSED, "the store has failed"));
            return;
        }
        segment.failure = null;
        segment.inHole = entries.isEmpty() && segment.holeBytes > 0 && end < segment.endOffset;
        if (segment.inHole) {
            queue.skip(segment, end, segment.firstOrdinal);
            segment.requestedAgain = true;
            return;
        }
        if (entries.isEmpty()) {
            skipUnread("its messages are missing");
            return;
        }
        List<PageRecord> page = new ArrayList<>(entries.size());
        for (Store.Entry entry : entries) {
            if (!add(page, entry)) {
                break;
            }
        }
        if (!page.isEmpty()) {
            queue.host.read(segment, page);
        }
    }

    /** False at a fault that follows readable messages: the next read begins with it. */
    private boolean add(List<PageRecord> page, Store.Entry entry) {
        PageRecord.Position at = PageRecord.Position.read(entry.key());
        long gap = at.ordinal() - segment.firstOrdinal - page.size();
        if (gap > segment.holeMessages) {
            if (!page.isEmpty()) {
                return false;
            }
            report("its messages are missing");
            queue.skip(segment, at.offset(), at.ordinal());
        }
        try {
            return page.add(PageRecord.read(at, entry.value()));
        } catch (StoreException e) {
            if (page.isEmpty()) {
                report("a message is damaged");
                queue.skip(segment, at.end(), at.ordinal() + 1);
            }
            return page.isEmpty();
        }
    }

    private void fail(Store.Failure cause) {
        ReadFailure failure = segment.failure == null ? new ReadFailure() : segment.failure;
        segment.failure = failure;
        if (cause.cause() != Store.Failure.Cause.UNKNOWN || pager.journal().hasFailed()) {
            // The store is at fault, not the page, which a restart may find whole.
            failure.pause();
        } else if (failure.failed(end - segment.firstOffset, segment.averageSize())) {
            skipUnread(cause.message());
        } else if (failure.isWaiting()) {
            report(cause.message() + "; trying again");
        }
    }

    /** How many messages that loses shows at the next one that is read, or at the segment's end. */
    private void skipUnread(String why) {
        report(why);
        queue.skip(
                segment, end, end == segment.endOffset ? segment.endOrdinal : segment.firstOrdinal);
    }

    private void report(String why) {
        SegmentRecord.Owner owner = queue.owner();
        String field = owner.type() == SegmentRecord.Type.GROUP ? "group" : "client";
        pager.meter().event(UNREADABLE, LogSubject.of(field, owner.name()), why);
    }
}
