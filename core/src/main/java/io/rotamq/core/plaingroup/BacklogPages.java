package io.rotamq.core.plaingroup;

import io.rotamq.core.memory.paging.PageBudget;
import io.rotamq.core.memory.paging.PagedQueue;
import io.rotamq.core.memory.paging.Pager;
import io.rotamq.core.memory.paging.QueueSegment;
import io.rotamq.core.memory.paging.SpillPolicy;
import io.rotamq.core.plaingroup.strategy.Message;
import io.rotamq.core.port.DropReason;
import io.rotamq.core.port.GroupSettings;
import io.rotamq.core.publish.index.IndexedHeap;
import io.rotamq.core.store.MessageRef;
import io.rotamq.core.store.PageRecord;
import io.rotamq.core.store.SegmentRecord;
import io.rotamq.core.store.StoredMessage;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Pages a group's {@link Backlog}, which then holds only a window of the oldest messages. This
 * class writes; {@link BacklogLoader} reads. Owned by the group's owner shard.
 */
final class BacklogPages implements PagedQueue.Host<BacklogEntry> {
    final PagedQueue<BacklogEntry> paged;
    final BacklogLoader loader;
    final BacklogTakeover takeover;

    private final GroupOwner owner;
    private final Group group;
    private final Backlog backlog;
    private final MessageStore store;
    private final Pager pager;
    private final PageBudget budget;
    private long tailCost;

    /** Whether a message has gone behind the window although its store id does not say so. */
    private boolean hadUnordered;

    /** Continues with stored segments, or begins to page if there are none. */
    BacklogPages(GroupOwner owner, Group group, MessageStore store, List<SegmentRecord> stored) {
        this.owner = owner;
        this.group = group;
        this.backlog = group.backlog;
        this.store = store;
        this.pager = store.pager();
        this.budget = pager.budget();
        this.paged =
                stored.isEmpty()
                        ? PagedQueue.begin(
                                pager,
                                this,
                                new SegmentRecord.Owner(
                                        SegmentRecord.Type.GROUP, group.toString(), 0),
                                store.ids().next())
                        : PagedQueue.restore(pager, this, stored);
        this.loader = new BacklogLoader(this, owner, group, store);
        this.takeover = new BacklogTakeover(this, backlog);
        updateLimit(0);
    }

    /** Whether the group's stored messages may begin to page. */
    static boolean canPage(Group group, @Nullable MessageStore store) {
        return store != null
                && group.quota.obstacle(store.pager().budget(), true) == null
                && store.pager().canWrite();
    }

    /** Whether so many times what it holds in memory would be too much to stay there. */
    static boolean exceedsMemory(Group group, PageBudget budget, int factor) {
        BacklogPages pages = group.backlog.pages;
        long size = (long) group.backlog.size() + (pages == null ? 0 : pages.paged.tail().size());
        return factor * size >= budget.residentMessages()
                || SpillPolicy.exceedsMemory(
                        budget, factor * group.quota.held(), group.isConsuming());
    }

    /** Whether a stored entry follows the pages. This must also hold for a recovered one. */
    private static boolean isBehind(BacklogEntry entry, long boundary) {
        MessageRef ref = entry.ref();
        return ref != null && isNew(entry) && ref.stored().id() > boundary;
    }

    /** Whether it was neither handed over nor loaded from a page. */
    private static boolean isNew(BacklogEntry entry) {
        MessageRef ref = entry.ref();
        return entry.message().arrival() >= 0 && (ref == null || !ref.stored().wasPaged());
    }

    /** Whether it was loaded from the segments with that boundary, or from later ones. */
    static boolean wasLoadedAfter(BacklogEntry entry, long boundary) {
        MessageRef ref = entry.ref();
        return ref != null && ref.stored().wasLoadedAfter(boundary);
    }

    /** Tests whether an entry follows recovered segments. No new one precedes a hand-over. */
    static Predicate<BacklogEntry> follows(List<SegmentRecord> segments) {
        long boundary = segments.stream().mapToLong(SegmentRecord::boundary).max().orElseThrow();
        boolean handedOver =
                segments.stream()
                        .map(SegmentRecord::extent)
                        .anyMatch(extent -> extent.messages() > 0 && extent.lastArrival() < 0);
        return handedOver ? BacklogPages::isNew : entry -> isBehind(entry, boundary);
    }

    /** Appends a new message to the tail; false if it belongs in the window. */
    boolean add(BacklogEntry entry) {
        if (backlog.policy().usesQos0Queue(entry.message())) {
            return false;
        }
        if (entry.ref() == null && size() == 0 && !takeover.awaitsMore()) {
            // Its successors may be stored already, and would be recovered ahead of its page.
            return false;
        }
        boolean behind = isBehind(entry, paged.boundary());
        hadUnordered |= entry.ref() == null || (!behind && takeover.awaitsMore());
        if (!hadUnordered && !behind) {
            return false;
        }
        addLast(entry);
        return true;
    }

    /** Messages have left the window, and one that is still on its way must not pass them. */
    void closeWindow() {
        hadUnordered = true;
    }

    void addLast(BacklogEntry entry) {
        paged.tail().add(entry);
        tailCost += BacklogEntry.cost(entry.message());
        backlog.expiries.add(entry.message());
        updateLimit(entry.message().size());
    }

    /** Puts a message back at the start of the tail. */
    void addFirst(BacklogEntry entry) {
        paged.tail().addFirst(entry);
        tailCost += BacklogEntry.cost(entry.message());
        backlog.expiries.add(entry.message());
    }

    /** Drops the expired messages that wait to be written. */
    void purgeTail(long now) {
        List<BacklogEntry> dead = new ArrayList<>(0);
        paged.tail()
                .removeIf(entry ->
                        backlog.expiries.isExpired(entry.message(), now) && dead.add(entry));
        for (BacklogEntry entry : dead) {
            tailCost -= BacklogEntry.cost(entry.message());
            owner.accounting().discard(group, entry, DropReason.EXPIRED);
        }
    }

    /** The bytes that the window holds. */
    long windowBytes() {
        return group.quota.held() - tailCost;
    }

    void updateLimit(long added) {
        group.quota.diskLimit = paged.byteLimit(group.pendingBytes() - added);
    }

    /** The messages behind the window. */
    long size() {
        return paged.messages() + paged.tail().size();
    }

    boolean hasOlder(long arrival) {
        return paged.hasOlder(arrival)
                || paged.tail().stream().anyMatch(entry -> entry.message().arrival() < arrival);
    }

    /** The window has changed. */
    void schedule() {
        paged.schedule();
    }

    @Override
    public void spill(BacklogEntry entry, QueueSegment segment) {
        tailCost -= BacklogEntry.cost(entry.message());
        write(entry, segment);
    }

    private void write(BacklogEntry entry, QueueSegment segment) {
        paged.append(segment, entry.message(), null);
        loader.notePublisher(entry);
        MessageRef ref = entry.ref();
        if (ref != null) {
            store.dropPaged(ref);
        }
        owner.accounting().dequeued(group, entry);
    }

    @Override
    public @Nullable StoredMessage stored(BacklogEntry entry) {
        MessageRef ref = entry.ref();
        return ref == null ? null : ref.stored();
    }

    @Override
    public long quota() {
        return group.quota.diskQuota(budget);
    }

    /** Other workers get past a slow one's messages only if those can be moved to disk. */
    @Override
    public boolean needsOverdraft() {
        return true;
    }

    @Override
    public void resized(long messages, long bytes) {
        group.pending.addPaged(messages, bytes);
        group.quota.addPaged(messages, bytes);
    }

    @Override
    public void dropped(DropReason reason, long messages) {
        group.drops().drop(reason, messages, pager.meter());
    }

    @Override
    public boolean isOverfull() {
        return BacklogLimiter.isOverfull(group);
    }

    /** Publishers are slowed and refused before it is overfull. */
    @Override
    public boolean isNearlyFull() {
        GroupSettings.BacklogLimits limits = group.settings().backlog();
        return group.pending() >= group.quota.maximumMessages(limits) / 2
                || group.pendingBytes() >= group.quota.maximumBytes(limits) / 2;
    }

    @Override
    public void expired(Message message) {
        group.drops()
                .dropMessage(DropReason.EXPIRED, pager.meter(), message, null, message.topic());
    }

    @Override
    public void swept() {
        List.copyOf(paged.segments()).forEach(loader.order::removeIfDrained);
        owner.afterGrowth(group);
    }

    @Override
    public void refill() {
        loader.followPolicy();
        if (paged.messages() == 0
                && !takeover.awaitsMore()
                && (!paged.canSpill() || !exceedsMemory(group, budget, 2))) {
            paged.close();
            IndexedHeap<BacklogQueue> ready = new IndexedHeap<>(BacklogQueue.Index.READY);
            detach().forEach(entry -> loader.admit(entry, ready));
            owner.dispatchLoaded(group, ready);
        } else {
            loader.refill();
        }
    }

    private Deque<BacklogEntry> detach() {
        backlog.pages = null;
        group.quota.diskLimit = 0;
        return paged.tail();
    }

    /** Drops everything behind the window. */
    void discard(DropReason reason) {
        paged.close(reason);
        detach().forEach(entry -> owner.accounting().discard(group, entry, reason));
    }

    @Override
    public long wanted(QueueSegment segment) {
        return loader.wanted(segment);
    }

    @Override
    public void read(QueueSegment segment, List<PageRecord> page) {
        loader.read(segment, page);
    }

    @Override
    public boolean tick() {
        updateLimit(0);
        loader.refillKeys();
        return true;
    }

    void writeAll(List<BacklogEntry> entries, QueueSegment segment) {
        entries.forEach(entry -> write(entry, segment));
        paged.saveChanges(segment);
    }

    /** Adds recovered segments, and the entries that follow them, ahead of everything on disk. */
    void addOlder(List<SegmentRecord> stored, List<BacklogEntry> tail) {
        writeAll(tail, loader.order.addOlder(stored));
        paged.grantAll();
        updateLimit(0);
    }
}
