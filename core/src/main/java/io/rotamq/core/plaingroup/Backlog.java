package io.rotamq.core.plaingroup;

import io.rotamq.core.memory.paging.ExpiryWatch;
import io.rotamq.core.plaingroup.strategy.Message;
import io.rotamq.core.publish.index.IndexedHeap;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A group's undispatched messages, in one queue per ordering key of the strategy. A non-empty queue
 * waits for a particular worker, for any worker, or for the delivery that locks its key. Owned by
 * the group's owner shard; any thread may read the counts.
 */
final class Backlog {
    /** Also covers the tail of its pages. */
    final ExpiryWatch expiries = new ExpiryWatch();

    private final Map<Object, BacklogQueue> queues = new HashMap<>();

    /** The non-empty queues, ordered by their oldest message. */
    private final IndexedHeap<BacklogQueue> byAge = new IndexedHeap<>(BacklogQueue.Index.ALL);

    private final IndexedHeap<BacklogQueue> unassigned =
            new IndexedHeap<>(BacklogQueue.Index.READY);
    private final IndexedHeap<BacklogQueue> unassignedQos0 =
            new IndexedHeap<>(BacklogQueue.Index.READY);

    /**
     * Key locks that block no queue here, because the group no longer uses {@code key_shared} or
     * another node owns its key queues. They apply again if that changes.
     */
    private final Set<KeyLock> dormantLocks = new HashSet<>(0);

    /** In a cluster, the locks on local queues, by message identity. */
    private final Map<Long, KeyLock> byIdentity = new HashMap<>(0);

    private final AtomicInteger size = new AtomicInteger();
    private final AtomicInteger nonEmptyQueues = new AtomicInteger();
    private final AtomicInteger longest = new AtomicInteger();
    private final AtomicInteger lockCount = new AtomicInteger();
    private GroupPolicy policy;
    private long nextQueueNumber;

    /** Failed messages that wait for their next attempt, outside the queues. */
    private final Set<RetryScheduler.Retry> retries = new LinkedHashSet<>(0);

    private volatile int retrying;

    /** The number of key locks adopted from other nodes. */
    long adopted;

    /** Set by any shard with a drain request; lets the owner dispatch before that request runs. */
    volatile boolean creditReturned;

    /** Whether the owner shard lists the group among those with a backlog. */
    boolean listed;

    HandOverStage handOver = HandOverStage.NONE;

    /** See {@link ClusterKeyLocks#whenAtLowWater}. */
    @Nullable Runnable atLowWater;

    /** The messages behind those here; null unless the backlog pages. */
    @Nullable BacklogPages pages;

    Backlog(GroupPolicy policy) {
        this.policy = policy;
    }

    /** The policy by which messages are currently assigned to queues. */
    GroupPolicy policy() {
        return policy;
    }

    int size() {
        return size.getPlain();
    }

    /** The length of a key's queue. */
    int size(Object key) {
        BacklogQueue queue = queues.get(key);
        return queue == null ? 0 : queue.size();
    }

    boolean isEmpty() {
        return size.getPlain() == 0;
    }

    /** The number of non-empty queues. */
    int queues() {
        return nonEmptyQueues.getOpaque();
    }

    /** The greatest length of any queue since the backlog was last empty. */
    int longestQueue() {
        return longest.getOpaque();
    }

    /** The number of key locks that block a queue. */
    int lockCount() {
        return lockCount.getOpaque();
    }

    /**
     * The message's queue, created if necessary. A caller that leaves it empty must {@link #close}
     * it.
     */
    BacklogQueue queueOf(Message message) {
        Object key = policy.queueKey(message);
        BacklogQueue queue = queues.get(key);
        if (queue == null) {
            queue = new BacklogQueue(key, policy.usesQos0Queue(message), nextQueueNumber++);
            queues.put(key, queue);
        }
        return queue;
    }

    /** Whether earlier messages of its queue are waiting, or hold its key. */
    boolean blocks(Message message) {
        BacklogQueue queue = queues.get(policy.queueKey(message));
        return queue != null && !queue.isFree();
    }

    /** Removes the queue if it is empty and unlocked. */
    void close(BacklogQueue queue) {
        if (queue.isFree()) {
            queues.remove(queue.key(), queue);
        }
    }

    void add(BacklogQueue queue, BacklogEntry entry) {
        boolean first = queue.isEmpty();
        queue.add(entry);
        expiries.add(entry.message());
        added(queue);
        if (first) {
            reposition(queue);
        }
    }

    void addReturned(BacklogQueue queue, BacklogEntry entry) {
        queue.addReturned(entry);
        expiries.add(entry.message());
        added(queue);
        reposition(queue);
    }

    private void added(BacklogQueue queue) {
        add(size, 1);
        if (queue.size() > longest.getPlain()) {
            longest.setOpaque(queue.size());
        }
    }

    @Nullable BacklogEntry poll(BacklogQueue queue) {
        BacklogEntry first = queue.poll();
        removed(queue, first == null ? 0 : 1);
        return first;
    }

    /** Removes a queue's expired entries, and those that the offering worker has resumed. */
    List<BacklogEntry> purge(BacklogQueue queue, long now) {
        List<BacklogEntry> dead =
                queue.removeAll(
                        entry -> !entry.isOpen() || expiries.isExpired(entry.message(), now));
        removed(queue, dead.size());
        return dead;
    }

    /**
     * Removes the matching entries that no worker has had, and returns them in order of arrival.
     */
    List<BacklogEntry> removeUndispatched(Predicate<BacklogEntry> which) {
        Predicate<BacklogEntry> matches =
                entry -> entry.keyLock() == null && entry.offer() == null && which.test(entry);
        List<BacklogEntry> all = new ArrayList<>();
        for (BacklogQueue queue : all()) {
            List<BacklogEntry> taken = queue.isQos0() ? List.of() : queue.removeAll(matches);
            removed(queue, taken.size());
            all.addAll(taken);
        }
        all.sort(BacklogQueue.BY_ARRIVAL);
        return all;
    }

    private void removed(BacklogQueue queue, int count) {
        add(size, -count);
        if (isEmpty()) {
            longest.setOpaque(0);
        }
        reposition(queue);
        close(queue);
    }

    /** The queue with the oldest message, preferring QoS 0 queues; null if the backlog is empty. */
    @Nullable BacklogQueue oldest() {
        return byAge.isEmpty() ? null : byAge.first();
    }

    /** The non-empty queues, oldest first. */
    List<BacklogQueue> all() {
        return byAge.sorted();
    }

    IndexedHeap<BacklogQueue> unassigned(boolean qos0) {
        return qos0 ? unassignedQos0 : unassigned;
    }

    /** Moves the queue to a wait list: that of one worker, or that for any worker. */
    void park(BacklogQueue queue, IndexedHeap<BacklogQueue> waitList) {
        if (!queue.waitsIn(waitList)) {
            leaveWaitList(queue);
            queue.waitList = waitList;
        }
        reposition(queue);
    }

    /** Moves all ready queues to a new wait list, so that each is dispatched afresh. */
    IndexedHeap<BacklogQueue> ready() {
        IndexedHeap<BacklogQueue> ready = new IndexedHeap<>(BacklogQueue.Index.READY);
        for (BacklogQueue queue : all()) {
            park(queue, ready);
        }
        return ready;
    }

    /** How many failed messages wait for their next attempt. */
    int retrying() {
        return retrying;
    }

    List<RetryScheduler.Retry> retries() {
        return List.copyOf(retries);
    }

    void addRetry(RetryScheduler.Retry retry) {
        retries.add(retry);
        retrying = retries.size();
        block(retry);
    }

    /** Where the strategy promises order, later messages of the same queue wait for the retry. */
    private void block(RetryScheduler.Retry retry) {
        retry.blocked = null;
        if (policy.strategy().hasAffinity() && policy.keyOwner() == null) {
            BacklogQueue queue = queueOf(retry.entry.message());
            queue.retries++;
            reposition(queue);
            retry.blocked = queue;
        }
    }

    /** The caller must then dispatch the queue that the retry blocked. */
    void removeRetry(RetryScheduler.Retry retry) {
        retries.remove(retry);
        retrying = retries.size();
        BacklogQueue queue = retry.blocked;
        if (queue != null) {
            queue.retries--;
            close(queue);
        }
    }

    /** A delivery has returned to the group, so its lock no longer blocks its queue. */
    void returned(BacklogEntry entry) {
        KeyLock keyLock = entry.keyLock();
        if (keyLock != null && !keyLock.hasEnded()) {
            keyLock.returnedEntry = entry;
            BacklogQueue queue = unlock(keyLock);
            if (queue != null) {
                close(queue);
            }
        }
    }

    /** Locks the queue for the delivery of one of its messages. */
    KeyLock lock(BacklogQueue queue, Group group, Message message) {
        KeyLock keyLock = new KeyLock(group, message);
        lock(queue, keyLock);
        return keyLock;
    }

    private void lock(BacklogQueue queue, KeyLock keyLock) {
        queue.lock(keyLock);
        add(lockCount, 1);
        reposition(queue);
        KeyLock duplicate =
                keyLock.identity() == 0 ? null : byIdentity.put(keyLock.identity(), keyLock);
        if (duplicate != null && (duplicate.remote || keyLock.remote)) {
            // Another node reported a delivery that is also known here. Its end is reported only
            // once, so only one lock may remain.
            KeyLock redundant = duplicate.remote ? duplicate : keyLock;
            byIdentity.put(keyLock.identity(), duplicate.remote ? keyLock : duplicate);
            redundant.end();
            unlock(redundant);
        }
    }

    /** The lock of that message's delivery on a local queue; null if there is none. */
    @Nullable KeyLock find(long identity) {
        return byIdentity.get(identity);
    }

    /** The locks on local queues whose deliveries are on other nodes. */
    List<KeyLock> remoteLocks() {
        return byIdentity.values().stream().filter(keyLock -> keyLock.remote).toList();
    }

    /** The messages of local deliveries that lock their keys, in no particular order. */
    List<Message> lockedLocally() {
        List<Message> messages = new ArrayList<>();
        dormantLocks.forEach(keyLock -> messages.add(keyLock.message()));
        for (BacklogQueue queue : queues.values()) {
            queue.locks().stream()
                    .filter(keyLock -> !keyLock.remote)
                    .forEach(keyLock -> messages.add(keyLock.message()));
            for (BacklogEntry entry : queue.returned()) {
                KeyLock keyLock = entry.keyLock();
                if (keyLock != null && !keyLock.hasEnded()) {
                    messages.add(keyLock.message());
                }
            }
        }
        return messages;
    }

    /** Whether any queued message arrived before {@code arrival}. */
    boolean hasOlder(long arrival) {
        return queues.values().stream().anyMatch(queue -> queue.oldest() < arrival)
                || (pages != null && pages.hasOlder(arrival));
    }

    /**
     * Removes a lock whose delivery has ended or returned. Returns the queue that it blocked, if
     * any.
     */
    @Nullable BacklogQueue unlock(KeyLock keyLock) {
        BacklogQueue queue = keyLock.queue;
        if (queue != null) {
            queue.unlock(keyLock);
            add(lockCount, -1);
            reposition(queue);
            byIdentity.remove(keyLock.identity(), keyLock);
        } else {
            dormantLocks.remove(keyLock);
        }
        return queue;
    }

    /** The offering worker has resumed the delivery, so its lock blocks the key again. */
    @SuppressWarnings("ReferenceEquality") // only the entry that returned last counts
    void resumed(BacklogEntry entry) {
        KeyLock keyLock = entry.keyLock();
        if (keyLock == null || keyLock.hasEnded() || keyLock.returnedEntry != entry) {
            return;
        }
        keyLock.returnedEntry = null;
        assign(keyLock);
    }

    /** Applies the lock of a delivery that began on another node or under another policy. */
    void assign(KeyLock keyLock) {
        if (policy.locksKeysLocally()) {
            lock(queueOf(keyLock.message()), keyLock);
        } else if (!keyLock.remote || policy.keyOwner() == null) {
            dormantLocks.add(keyLock);
        }
    }

    /** Whether the queue still belongs to this backlog. */
    @SuppressWarnings("ReferenceEquality") // compares by identity
    boolean has(BacklogQueue queue) {
        return queues.get(queue.key()) == queue;
    }

    /**
     * Switches to another policy; true if that rebuilt the queues, which must then all be
     * dispatched.
     */
    boolean switchPolicy(GroupPolicy next) {
        boolean rebuilt = !next.choosesLike(policy);
        if (rebuilt) {
            assign(next);
        }
        policy = next;
        return rebuilt;
    }

    /**
     * Redistributes all messages over new queues in order of arrival, with returned messages first.
     */
    private void assign(GroupPolicy next) {
        Collection<BacklogQueue> before = List.copyOf(queues.values());
        List<BacklogEntry> returned = new ArrayList<>();
        List<BacklogEntry> fresh = new ArrayList<>();
        List<KeyLock> locks = new ArrayList<>(dormantLocks);
        for (BacklogQueue queue : before) {
            byAge.remove(queue);
            leaveWaitList(queue);
            returned.addAll(queue.returned());
            fresh.addAll(queue.fresh());
            locks.addAll(queue.locks());
        }
        queues.clear();
        dormantLocks.clear();
        byIdentity.clear();
        policy = next;
        size.setOpaque(0);
        longest.setOpaque(0);
        lockCount.setOpaque(0);
        for (KeyLock keyLock : locks) {
            keyLock.queue = null;
            keyLock.next = null;
            assign(keyLock);
        }
        retries.forEach(this::block);
        fresh.sort(BacklogQueue.BY_ARRIVAL);
        fresh.forEach(entry -> add(queueOf(entry.message()), entry));
        returned.forEach(entry -> addReturned(queueOf(entry.message()), entry));
    }

    private static void leaveWaitList(BacklogQueue queue) {
        IndexedHeap<BacklogQueue> waitList = queue.waitList;
        if (waitList != null) {
            waitList.remove(queue);
            queue.waitList = null;
        }
    }

    /**
     * Updates the heaps after any change to a queue: its position depends on its head and its
     * locks.
     */
    private void reposition(BacklogQueue queue) {
        BacklogEntry first = queue.peek();
        if (first != null) {
            queue.age = first.message().arrival();
            byAge.put(queue);
        } else {
            byAge.remove(queue);
        }
        IndexedHeap<BacklogQueue> waitList = queue.waitList;
        if (waitList != null && queue.isReady()) {
            waitList.put(queue);
        } else {
            leaveWaitList(queue);
        }
        if (nonEmptyQueues.getPlain() != byAge.size()) {
            nonEmptyQueues.setOpaque(byAge.size());
        }
    }

    /** Only the owner shard writes, so no locked instruction is needed. */
    private static void add(AtomicInteger count, int n) {
        assert count.getPlain() + n >= 0 : "a message or lock was removed twice";
        count.setOpaque(count.getPlain() + n);
    }
}
