package io.rotamq.core.plaingroup;

import io.rotamq.core.admin.trace.TraceEvent;
import io.rotamq.core.job.retry.Failure;
import io.rotamq.core.memory.budget.MemoryBudget;
import io.rotamq.core.plaingroup.BacklogDispatcher.Outcome;
import io.rotamq.core.plaingroup.strategy.Message;
import io.rotamq.core.port.Counter;
import io.rotamq.core.port.DropReason;
import io.rotamq.core.port.Meter;
import io.rotamq.core.publish.index.IndexedHeap;
import io.rotamq.core.store.MessageRef;
import io.rotamq.core.store.SegmentRecord;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Runs the backlogs of the groups that one shard owns. It queues the messages that no worker could
 * take, and dispatches them in order of arrival when a worker has credit again, a key is unlocked,
 * or a group's workers or settings change.
 */
public final class GroupOwner {
    private final GroupPort port;
    private final BacklogAccounting accounting;
    private final BacklogLimiter limiter;
    private final BacklogDispatcher dispatcher;
    private final RetryScheduler retries;
    private final Meter meter;
    private final @Nullable MessageStore store;
    private final ClusterKeyLocks keyLocks = new ClusterKeyLocks(this);
    private final Set<Group> groupsWithBacklog = new LinkedHashSet<>();

    /** Without a store. */
    public GroupOwner(GroupPort port, Dispatcher fastPath, Meter meter, MemoryBudget memory) {
        this(port, fastPath, meter, memory, null);
    }

    public GroupOwner(
            GroupPort port,
            Dispatcher fastPath,
            Meter meter,
            MemoryBudget memory,
            @Nullable MessageStore store) {
        this.store = store;
        this.port = port;
        this.accounting = new BacklogAccounting(port, meter, memory);
        this.limiter = new BacklogLimiter(port, accounting, memory);
        this.retries = new RetryScheduler(port, accounting, meter, this::drain, this::list);
        this.dispatcher = new BacklogDispatcher(port, fastPath, accounting, limiter, retries);
        this.meter = meter;
    }

    /**
     * Dispatches or queues a message that could not take the fast path. It is already counted as
     * pending.
     *
     * @param ref the group's reference to the stored message; null if it is not stored
     */
    public void enqueue(Group group, Message message, @Nullable MessageRef ref) {
        BacklogEntry entry = BacklogEntry.fresh(message, ref);
        if (group.hasEnded()) {
            accounting.discard(group, entry, DropReason.GROUP_ENDED);
            end(group);
            return;
        }
        Backlog backlog = currentBacklog(group);
        BacklogPages pages = ref != null && mustPage(group) ? pagesOf(group) : backlog.pages;
        if (pages != null && pages.add(entry)) {
            countQueued(group, message);
            afterGrowth(group);
            return;
        }
        BacklogQueue queue = backlog.queueOf(message);
        if (!queue.isFree()) {
            backlog.add(queue, entry);
            // Without new credit, every worker would be asked in vain.
            if (backlog.creditReturned || group.hasAffinity() || group.isFull()) {
                backlog.creditReturned = false;
                dispatchUnassigned(group);
            }
        } else {
            Outcome outcome = dispatcher.tryDispatch(group, queue, entry);
            if (outcome == Outcome.REMOVED) {
                backlog.close(queue);
                afterChange(group);
                return;
            }
            backlog.add(queue, entry);
            dispatcher.park(group, queue, outcome);
        }
        countQueued(group, message);
        enforceLimits(group, queue);
    }

    private void countQueued(Group group, Message message) {
        if (meter.tracer().watches(message, null)) {
            meter.tracer()
                    .event(TraceEvent.Step.QUEUE)
                    .message(message)
                    .group(group.toString())
                    .record();
        }
        if (group.backlog.policy().ordersByKey()) {
            meter.count(Counter.SHARED_BACKLOGGED);
        }
    }

    private boolean mustPage(Group group) {
        return store != null
                && group.backlog.size() > 1
                && BacklogPages.exceedsMemory(group, store.pager().budget(), 1)
                && BacklogPages.canPage(group, store);
    }

    /** Whether the backlog can page, and is not near a limit. */
    public boolean hasRoomOnDisk(Group group) {
        return group.isDurable()
                && BacklogPages.canPage(group, store)
                && group.watermarks.isFarFromLimits();
    }

    private BacklogPages pagesOf(Group group) {
        if (group.backlog.pages == null) {
            group.backlog.pages =
                    new BacklogPages(this, group, Objects.requireNonNull(store), List.of());
        }
        return group.backlog.pages;
    }

    /**
     * Like {@link #requeue}, for a queued message of another node, which may have more than fit in
     * memory.
     *
     * @param before it follows the messages with lower arrival numbers, and precedes the others
     */
    public void takeOver(Group group, BacklogEntry entry, long before) {
        boolean paged =
                currentBacklog(group).pages != null || (entry.ref() != null && mustPage(group));
        if (paged && !group.hasEnded()) {
            meter.count(Counter.SHARED_REDISPATCHED);
            pagesOf(group).takeover.add(entry, before);
            afterGrowth(group);
        } else {
            requeue(group, List.of(entry));
        }
    }

    /**
     * Restores the paged part of a backlog, and the recovered entries that follow it.
     *
     * <p>A process that has crashed before this call may have begun to page on its own. Its
     * segments then have a later boundary, and all its messages follow the earlier segments.
     *
     * @param entries all recovered entries, in order and counted as pending
     * @return those that precede the pages, which the caller must queue in the same task
     */
    public List<BacklogEntry> restorePages(
            Group group, List<SegmentRecord> segments, List<BacklogEntry> entries) {
        NavigableMap<Long, List<SegmentRecord>> byBoundary =
                segments.stream()
                        .collect(
                                Collectors.groupingBy(
                                        SegmentRecord::boundary,
                                        TreeMap::new,
                                        Collectors.toList()));
        List<BacklogEntry> head = entries;
        Predicate<BacklogEntry> loadedLater = _ -> false;
        for (long boundary : byBoundary.descendingKeySet()) {
            List<SegmentRecord> part = Objects.requireNonNull(byBoundary.get(boundary));
            head = prependPages(group, part, head, BacklogPages.follows(part).or(loadedLater));
            loadedLater = entry -> BacklogPages.wasLoadedAfter(entry, boundary);
        }
        return head;
    }

    private List<BacklogEntry> prependPages(
            Group group,
            List<SegmentRecord> segments,
            List<BacklogEntry> entries,
            Predicate<BacklogEntry> follows) {
        Map<Boolean, List<BacklogEntry>> parts =
                entries.stream().collect(Collectors.partitioningBy(follows));
        List<BacklogEntry> tail = parts.getOrDefault(true, List.of());
        Backlog backlog = currentBacklog(group);
        if (backlog.pages == null) {
            BacklogPages pages =
                    new BacklogPages(this, group, Objects.requireNonNull(store), segments);
            backlog.pages = pages;
            parts.getOrDefault(false, List.of()).forEach(pages.loader::notePublisher);
            tail.forEach(pages::addLast);
            // In a cluster, messages may have been published before the group's segments were
            // placed.
            backlog.removeUndispatched(follows).forEach(pages::addLast);
        } else {
            backlog.pages.takeover.pageWindowFrom(0);
            backlog.pages.addOlder(segments, tail);
        }
        list(group);
        return parts.getOrDefault(false, List.of());
    }

    BacklogAccounting accounting() {
        return accounting;
    }

    /** Dispatches the queues that have just been refilled. */
    void dispatchLoaded(Group group, IndexedHeap<BacklogQueue> ready) {
        dispatcher.dispatch(group, ready);
        afterGrowth(group);
    }

    void afterGrowth(Group group) {
        list(group);
        limiter.enforceLimits(group);
        afterChange(group);
    }

    /**
     * Requeues messages that a worker did not complete, ahead of the others. They are already
     * counted as pending.
     */
    public void requeue(Group group, List<BacklogEntry> returned) {
        meter.add(Counter.SHARED_REDISPATCHED, returned.size());
        Backlog backlog = currentBacklog(group);
        IndexedHeap<BacklogQueue> ready = new IndexedHeap<>(BacklogQueue.Index.READY);
        for (BacklogEntry entry : returned) {
            Failure failure = entry.failure();
            if (failure != null) {
                retries.schedule(group, entry, failure);
                continue;
            }

            backlog.returned(entry);
            if (entry.isOpen()) {
                BacklogQueue queue = backlog.queueOf(entry.message());
                backlog.addReturned(queue, entry);
                backlog.park(queue, ready);
            } else {
                // The offering worker has already resumed it, so no drop is counted.
                accounting.discard(group, entry, DropReason.EXPIRED);
            }
        }
        if (group.hasEnded()) {
            end(group);
            return;
        }
        dispatchLoaded(group, ready);
    }

    /**
     * Releases a key lock if that needs no dispatch. Otherwise returns false, and the caller must
     * call {@link #unlock} later: the next message might go to the very session that is calling.
     */
    public boolean tryUnlock(KeyLock keyLock) {
        BacklogQueue queue = keyLock.queue;
        if (queue != null && !queue.isEmpty() && !dispatcher.isDispatching(queue)) {
            return false;
        }
        removeLock(keyLock);
        return true;
    }

    /** The operations on key locks that span nodes. */
    public ClusterKeyLocks keyLocks() {
        return keyLocks;
    }

    /** Whether a dispatch is in progress, so that calls which may dispatch must be deferred. */
    public boolean isBusy() {
        return dispatcher.isBusy();
    }

    /** Releases the key lock of an ended delivery, and dispatches the key's next message. */
    public void unlock(KeyLock keyLock) {
        Group group = keyLock.group();
        BacklogQueue queue = removeLock(keyLock);
        if (group.hasEnded()) {
            return;
        }
        currentBacklog(group);
        if (queue != null && group.backlog.has(queue)) {
            dispatcher.dispatch(group, queue);
            afterChange(group);
        }
    }

    private @Nullable BacklogQueue removeLock(KeyLock keyLock) {
        accounting.unlock(keyLock);
        Backlog backlog = keyLock.group().backlog;
        BacklogQueue queue = backlog.unlock(keyLock);
        if (queue != null) {
            backlog.close(queue);
        }
        return queue;
    }

    /** Tries to dispatch every queue, after the workers or their credit have changed. */
    public void drain(Group group) {
        if (group.hasEnded()) {
            end(group);
            return;
        }
        Backlog backlog = currentBacklog(group);
        dispatcher.dispatch(group, backlog.ready());
        afterChange(group);
    }

    /** Ends a pause begun by {@link Group#pauseDispatch}, and dispatches again. */
    public void resumeDispatch(Group group) {
        group.resumeDispatch();
        drain(group);
    }

    /**
     * A worker has credit again: dispatches the queues that wait for it, then those that wait for
     * any worker.
     */
    public void dispatchTo(Worker worker) {
        Group group = worker.group();
        if (group.hasEnded()) {
            end(group);
            return;
        }
        currentBacklog(group);
        dispatcher.dispatch(group, worker.waitList());
        dispatchUnassigned(group);
        afterChange(group);
    }

    private void dispatchUnassigned(Group group) {
        dispatcher.dispatch(group, group.backlog.unassigned(true));
        dispatcher.dispatch(group, group.backlog.unassigned(false));
    }

    /** The last worker has left: drops the backlog. */
    public void end(Group group) {
        Backlog backlog = group.backlog;
        if (backlog.pages != null) {
            backlog.pages.discard(DropReason.GROUP_ENDED);
        }
        for (BacklogQueue queue = backlog.oldest(); queue != null; queue = backlog.oldest()) {
            BacklogEntry entry = backlog.poll(queue);
            if (entry != null) {
                accounting.discard(group, entry, DropReason.GROUP_ENDED);
            }
        }
        limiter.releaseAllKeys(group);
        afterChange(group);
    }

    /**
     * Drops up to {@code limit} of the oldest queued messages for an operator and, once none is
     * left, those that await a retry. A backlog that pages is dropped whole.
     *
     * @return whether queued messages remain
     */
    public boolean discard(Group group, int limit) {
        Backlog backlog = currentBacklog(group);
        int most = limit;
        if (backlog.pages != null) {
            // The window must go with the pages, or older messages than theirs would remain.
            backlog.pages.discard(DropReason.PURGED);
            most = backlog.size();
        }
        for (int i = 0; i < most && !backlog.isEmpty(); i++) {
            BacklogQueue queue = Objects.requireNonNull(backlog.oldest());
            accounting.discard(
                    group, Objects.requireNonNull(backlog.poll(queue)), DropReason.PURGED);
            limiter.releaseIfDrained(group, queue);
        }
        if (backlog.isEmpty()) {
            retries.discard(group);
        }
        dispatchUnassigned(group);
        afterChange(group);
        return !backlog.isEmpty();
    }

    /**
     * Requeues due retries, drops expired messages, and ends back-pressure that has reached its
     * time limit.
     */
    public void tick() {
        retries.forgetEndedDelays();
        for (Group group : new ArrayList<>(groupsWithBacklog)) {
            retries.tick(group);
            limiter.purge(group);
            limiter.tick(group);
            group.measureBacklog(port.now());
            afterChange(group);
        }
    }

    /** Reports the message memory that each backlog holds. */
    public void measure(LongConsumer sizes) {
        groupsWithBacklog.forEach(group -> sizes.accept(group.quota.held()));
    }

    /** Applies the overflow policy of each backlog that holds more than {@code share} bytes. */
    public void trim(long share) {
        for (Group group : groupsWithBacklog()) {
            limiter.dropExpired(group);
            limiter.trim(group, share, group.isDurable() && BacklogPages.canPage(group, store));
            afterChange(group);
        }
    }

    /** The node is shutting down: delayed messages rejoin their backlogs, to be handed over. */
    public void endRetryDelays() {
        retries.stop();
        groupsWithBacklog().forEach(retries::tick);
    }

    /** The groups of this shard that have a backlog. */
    public List<Group> groupsWithBacklog() {
        return List.copyOf(groupsWithBacklog);
    }

    /** The group's backlog, rebuilt first if the policy has changed. */
    @SuppressWarnings("ReferenceEquality") // the same instance means no change
    Backlog currentBacklog(Group group) {
        Backlog backlog = group.backlog;
        GroupPolicy policy = group.policy();
        if (backlog.policy() != policy) {
            limiter.releaseAllKeys(group);
            if (backlog.switchPolicy(policy)) {
                retries.passToOwner(group);
                dispatcher.dispatch(group, backlog.ready());
            }
        }
        return backlog;
    }

    private void enforceLimits(Group group, BacklogQueue queue) {
        list(group);
        limiter.enforceLimits(group);
        if (group.backlog.policy().locksKeysLocally()) {
            limiter.enforceKeyLimits(group, queue);
        }
        afterChange(group);
    }

    private void list(Group group) {
        if (!group.backlog.listed) {
            group.backlog.listed = true;
            groupsWithBacklog.add(group);
        }
    }

    private void afterChange(Group group) {
        if (group.backlog.pages != null) {
            group.backlog.pages.schedule();
        } else if (group.backlog.listed
                && group.backlog.isEmpty()
                && group.backlog.retrying() == 0) {
            group.backlog.listed = false;
            groupsWithBacklog.remove(group);
        }
        limiter.releaseIfDrained(group);
    }
}
