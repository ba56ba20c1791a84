package io.rotamq.core.share;

import io.rotamq.core.durable.StoredMessage;
import io.rotamq.core.paging.QueueSegment;
import io.rotamq.core.paging.SegmentOrder;
import java.util.List;

/**
 * Pages the backlog that another node hands over, ahead of the messages that were published here.
 * Owned by the group's owner shard.
 */
final class BacklogTakeover {
    private final BacklogPages pages;
    private final Backlog backlog;
    private final SegmentOrder order;

    BacklogTakeover(BacklogPages pages, Backlog backlog) {
        this.pages = pages;
        this.backlog = backlog;
        this.order = pages.loader.order;
    }

    /** Whether handed-over messages are being paged, so that later ones must follow them. */
    boolean isActive() {
        return order.handedOver() != null;
    }

    /** Whether more will be handed over, so that messages published here stay on disk. */
    boolean awaitsMore() {
        return backlog.awaitsHandOver && isActive();
    }

    /**
     * Pages a returned message behind those that are being handed over, if it was published here
     * and the previous owner did not accept it; otherwise false.
     */
    boolean deferRefused(BacklogEntry entry) {
        boolean defers = awaitsMore() && wasRefused(entry);
        if (defers) {
            pages.writeAll(List.of(entry), order.afterHandedOver());
        }
        return defers;
    }

    private boolean wasRefused(BacklogEntry entry) {
        return entry.message().arrival() >= 0
                && entry.keyLock() == null
                && entry.offer() == null
                && isCommitted(entry);
    }

    /** Pages a message that another node hands over, ahead of all that were published here. */
    void add(BacklogEntry entry) {
        pages.loader.followPolicy();
        QueueSegment segment = order.handedOver();
        if (segment == null) {
            List<BacklogEntry> local = backlog.removeFresh(each -> each.message().arrival() >= 0);
            List<BacklogEntry> committed = local.stream().takeWhile(this::isCommitted).toList();
            if (!committed.isEmpty()) {
                pages.writeAll(committed, order.createFirst());
            }
            local.subList(committed.size(), local.size()).reversed().forEach(pages::addFirst);
            segment = order.createHandedOver();
            if (backlog.awaitsHandOver) {
                backlog.removeReturned(this::wasRefused).forEach(this::deferRefused);
            }
        }
        pages.writeAll(List.of(entry), segment);
        pages.updateLimit(entry.message().size());
    }

    private boolean isCommitted(BacklogEntry entry) {
        StoredMessage stored = pages.stored(entry);
        return stored == null || stored.isConfirmed() || stored.wasPaged();
    }
}
