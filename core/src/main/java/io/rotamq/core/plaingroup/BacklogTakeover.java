package io.rotamq.core.plaingroup;

import io.rotamq.core.memory.paging.QueueSegment;
import io.rotamq.core.memory.paging.SegmentOrder;
import io.rotamq.core.store.StoredMessage;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Pages the backlog that another node hands over, at its place among the local messages. Owned by
 * the group's owner shard.
 */
final class BacklogTakeover {
    private final BacklogPages pages;
    private final Backlog backlog;
    private final SegmentOrder order;

    /** The arrival number that the segment for handed-over messages precedes. */
    private long limit;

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
        return backlog.handOver != HandOverStage.NONE && isActive();
    }

    /**
     * Pages a message behind all with arrival numbers below {@code before}, and ahead of the rest.
     */
    void add(BacklogEntry entry, long before) {
        pages.loader.followPolicy();
        QueueSegment segment = order.handedOver();
        if (segment == null || before != limit) {
            pageWindowFrom(before);
            segment = order.beginHandOver(before);
            limit = before;
        }
        pages.writeAll(List.of(entry), segment);
        pages.updateLimit(entry.message().size());
    }

    /**
     * Moves the undispatched messages from that arrival number on out of the window. Each
     * generation gets a segment of its own, since another node may have one that belongs between
     * them.
     */
    void pageWindowFrom(long arrival) {
        Map<Long, List<BacklogEntry>> lastToFirst = new TreeMap<>();
        List<BacklogEntry> uncommitted = new ArrayList<>();
        // QoS 0 needs no commit, but must not pass an earlier message of its publisher that does.
        Set<String> waiting = new HashSet<>();
        for (BacklogEntry entry :
                backlog.removeUndispatched(each -> each.message().arrival() >= arrival)) {
            long generation = Generations.of(entry.message().arrival());
            String publisher = entry.message().publisher().clientId();
            if (!isCommitted(entry)
                    || (entry.ref() == null
                            && entry.message().arrival() >= 0
                            && waiting.contains(publisher))) {
                waiting.add(publisher);
                uncommitted.add(entry);
            } else {
                lastToFirst.computeIfAbsent(generation, _ -> new ArrayList<>()).add(entry);
            }
        }
        lastToFirst.values().forEach(part -> pages.writeAll(part, order.createBefore(arrival)));
        uncommitted.reversed().forEach(pages::addFirst);
        pages.closeWindow();
    }

    /** A handed-over message was stored by this shard, so its page cannot be committed first. */
    private boolean isCommitted(BacklogEntry entry) {
        StoredMessage stored = pages.stored(entry);
        return stored == null
                || stored.isConfirmed()
                || stored.wasPaged()
                || entry.message().arrival() < 0;
    }
}
