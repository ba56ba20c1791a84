package io.rotamq.core.plaingroup;

import io.rotamq.core.memory.paging.PageBudget;
import io.rotamq.core.memory.paging.PagedPublishers;
import io.rotamq.core.memory.paging.PagedQueue;
import io.rotamq.core.memory.paging.Pager;
import io.rotamq.core.memory.paging.QueueSegment;
import io.rotamq.core.memory.paging.SegmentOrder;
import io.rotamq.core.memory.paging.SpillPolicy;
import io.rotamq.core.plaingroup.strategy.Candidate;
import io.rotamq.core.plaingroup.strategy.Message;
import io.rotamq.core.plaingroup.strategy.Roster;
import io.rotamq.core.port.GroupSettings;
import io.rotamq.core.port.GroupSettings.StrategyName;
import io.rotamq.core.publish.index.IndexedHeap;
import io.rotamq.core.store.PageRecord;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Refills the window of a paged backlog. If hot keys or slow workers fill that window, reading
 * continues and moves their messages to {@linkplain SegmentOrder segments of their own}. Owned by
 * the group's owner shard.
 */
final class BacklogLoader {
    /** A full window with no more queues than this is filled by hot keys. */
    private static final int FEW_KEYS = 16;

    /** In a full window, a key keeps one part in this many. */
    private static final int KEY_SHARE = 1_024;

    final SegmentOrder order;

    private final BacklogPages pages;
    private final GroupOwner owner;
    private final Group group;
    private final Backlog backlog;
    private final MessageStore store;
    private final Pager pager;
    private final PageBudget budget;
    private final PagedQueue<BacklogEntry> paged;
    private final PagedPublishers publishers;
    private GroupPolicy policy;
    private HandOverStage stage;

    /** The roster by which the segments of workers were last checked. */
    private @Nullable Roster roster;

    BacklogLoader(BacklogPages pages, GroupOwner owner, Group group, MessageStore store) {
        this.pages = pages;
        this.owner = owner;
        this.group = group;
        this.backlog = group.backlog;
        this.store = store;
        this.pager = store.pager();
        this.budget = pager.budget();
        this.paged = pages.paged;
        this.policy = backlog.policy();
        this.stage = backlog.handOver;
        this.publishers = new PagedPublishers(budget.memoryLimit());
        publishers.follow(policy.settings().choice().strategy());
        this.order = new SegmentOrder(paged, keyRule());
    }

    private long keyRule() {
        GroupSettings.Choice choice = policy.settings().choice();
        boolean oneQueue =
                choice.strategy() == StrategyName.FAILOVER
                        || choice.strategy() == StrategyName.EXCLUSIVE;
        if (oneQueue
                || !policy.strategy().hasAffinity()
                || policy.keyOwner() != null
                || stage == HandOverStage.MERGING) {
            return 0;
        }
        return 1L << Integer.SIZE
                | Integer.toUnsignedLong((choice.strategy().name() + choice.key()).hashCode());
    }

    @SuppressWarnings("ReferenceEquality") // the same instance means no change
    void followPolicy() {
        Roster workers = group.roster();
        if (policy != owner.currentBacklog(group).policy()
                || roster != workers
                || stage != backlog.handOver) {
            stage = backlog.handOver;
            policy = backlog.policy();
            roster = workers;
            publishers.follow(policy.settings().choice().strategy());
            order.follow(keyRule(), policy.strategy().owners(workers));
        }
    }

    /** Lets paged messages continue where those of this entry's connection stand. */
    void notePublisher(BacklogEntry entry) {
        publishers.add(entry.message());
    }

    /** Requests the next messages of mixed keys, if the window wants them. */
    void refill() {
        List.copyOf(order.ofOwners()).forEach(this::request);
        request(order.next(pages.takeover.awaitsMore()));
    }

    /** The same for the keys that have segments of their own. */
    void refillKeys() {
        List.copyOf(order.ofKeys()).forEach(this::request);
    }

    /** A message has left that queue. */
    void dequeued(BacklogQueue queue) {
        QueueSegment segment = order.find(queue.key());
        if (segment != null) {
            request(segment);
        }
    }

    long wanted(QueueSegment segment) {
        Object key = segment.key();
        boolean manyKeys = key == null || key instanceof SegmentOrder.Owner;
        if (manyKeys && backlog.retrying() > 0 && holdsTooMuch()) {
            // Delayed messages leave the window, and would draw the whole backlog into memory.
            return 0;
        }
        if (key == null) {
            boolean refills =
                    hasRoom(2) && order.ofOwners().stream().allMatch(QueueSegment::isEmpty);
            return refills || (canPass() && (hasFewKeys() || hasIdleWorkerWithoutSegment()))
                    ? budget.pageBytes()
                    : 0;
        }
        if (key instanceof SegmentOrder.Owner(Candidate worker)) {
            long share = Math.max(1, window(segment) / (4L * order.ofOwners().size()));
            return hasRoom(2) || (canPass() && (hasFewKeys() || isIdle(worker)))
                    ? Math.min(budget.pageBytes(), share * segment.averageSize())
                    : 0;
        }
        long share = Math.max(1, window(segment) / (4L * order.ofKeys().size()));
        return backlog.size(key) <= share / 2
                ? Math.min(budget.pageBytes(), share * segment.averageSize())
                : 0;
    }

    /** How many messages like those of the segment fit the window. */
    private long window(QueueSegment segment) {
        return Math.min(budget.residentMessages(), budget.residentBytes() / segment.averageSize());
    }

    /** Whether the window is less than one part in so many full. */
    private boolean hasRoom(double parts) {
        long bytes = (long) (parts * pages.windowBytes());
        // QoS 0 that waits in queues of its own must not keep the rest on disk.
        int size = backlog.size() - (group.ordersByKey() ? 0 : group.pending.messages(0));
        return size <= 0
                || (parts * size < budget.residentMessages()
                        && !SpillPolicy.exceedsMemory(budget, bytes, group.isConsuming()));
    }

    /**
     * Whether reading may continue although the window is full. Only messages for idle workers are
     * then loaded; they can pile up if they are too large for their owner.
     */
    private boolean canPass() {
        if (!order.hasKeys() || !group.isConsuming() || group.isPaused() || !paged.canSpill()) {
            return false;
        }
        return hasFewKeys() || hasRoom(0.5) || (order.hasOwners() && !holdsTooMuch());
    }

    private boolean holdsTooMuch() {
        return budget.isMemoryShort() && pages.windowBytes() > 2 * budget.residentBytes();
    }

    private boolean hasFewKeys() {
        return backlog.queues() <= FEW_KEYS;
    }

    /** Whether nothing in the window is ready for it. */
    private static boolean isIdle(@Nullable Candidate worker) {
        return worker != null && Worker.of(worker).waitingQueues() == 0;
    }

    /** Such a worker's next message can only be in a shared segment. */
    private boolean hasIdleWorkerWithoutSegment() {
        Roster workers = group.roster();
        for (int i = 0; i < workers.rotationSize(); i++) {
            Candidate worker = workers.inRotation(i);
            if (isIdle(worker) && (worker.grant().qos() > 0 || !policy.ordersByKey())) {
                QueueSegment own = order.ofOwner(new SegmentOrder.Owner(worker));
                if (own == null || own.isEmpty()) {
                    return true;
                }
            }
        }
        return false;
    }

    void read(QueueSegment segment, List<PageRecord> page) {
        followPolicy();
        order.firstKey(segment, policy.queueKey(pager.message(page.getFirst())));
        if (segment.key() == null && !segment.equals(order.next(pages.takeover.awaitsMore()))) {
            return;
        }
        boolean full = !hasRoom(2);
        long now = pager.clock().millis();
        IndexedHeap<BacklogQueue> ready = new IndexedHeap<>(BacklogQueue.Index.READY);
        Set<QueueSegment> written = new LinkedHashSet<>();
        for (PageRecord record : page) {
            Message message = pager.message(record);
            if (message.isExpired(now)) {
                pages.expired(message);
                continue;
            }
            QueueSegment own = nextSegment(segment, message, full);
            if (own == null) {
                admit(load(publishers.restore(message)), ready);
            } else {
                paged.append(own, message, null);
                written.add(own);
            }
        }
        paged.remove(segment, page);
        written.forEach(paged::saveChanges);
        order.removeIfDrained(segment);
        owner.dispatchLoaded(group, ready);

        written.add(segment);
        written.stream().filter(each -> each.key() != null).forEach(this::request);
    }

    /**
     * The segment that a message which was read moves to; null if it is loaded. A full window takes
     * nothing for a worker that has work there, nor for a key that has its share.
     */
    private @Nullable QueueSegment nextSegment(QueueSegment from, Message message, boolean full) {
        boolean shared = from.key() == null;
        if (!order.hasKeys() || !(shared || from.key() instanceof SegmentOrder.Owner)) {
            return null;
        }
        Object key = policy.queueKey(message);
        SegmentOrder.Owner keyOwner =
                shared && (full || !order.ofOwners().isEmpty()) ? order.ownerOf(message) : null;
        QueueSegment ofOwner = order.ofOwner(keyOwner);
        QueueSegment existing = ofOwner == null ? order.find(key) : ofOwner;
        if (existing != null || !full) {
            return existing;
        }
        if (keyOwner != null && !hasFewKeys() && !isIdle(keyOwner.worker())) {
            return order.createFor(keyOwner);
        }
        long share = Math.max(1, window(from) / KEY_SHARE);
        return backlog.size(key) >= share ? order.create(key) : null;
    }

    private void request(QueueSegment segment) {
        if (!segment.isEmpty() && wanted(segment) > 0) {
            paged.request(segment);
        }
    }

    private BacklogEntry load(Message message) {
        group.addPending(message);
        owner.accounting().charge(message);
        return BacklogEntry.fresh(
                message, message.qos() == 0 ? null : store.storeLoaded(message, group));
    }

    void admit(BacklogEntry entry, IndexedHeap<BacklogQueue> ready) {
        BacklogQueue queue = backlog.queueOf(entry.message());
        boolean first = queue.isEmpty();
        backlog.add(queue, entry);
        if (first) {
            backlog.park(queue, ready);
        }
    }
}
