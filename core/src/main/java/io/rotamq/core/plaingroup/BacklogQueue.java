package io.rotamq.core.plaingroup;

import io.rotamq.core.plaingroup.strategy.DispatchAttempt;
import io.rotamq.core.publish.index.IndexedHeap;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The messages of a backlog that must stay in order: first those that workers returned, oldest
 * first, then the others in order of arrival. Under {@code key_shared} each routing key has one,
 * which an unfinished delivery locks. Owned by the group's owner shard.
 */
final class BacklogQueue implements DispatchAttempt.SourceQueue {
    /**
     * The two heaps that a queue can be in, both ordered by age. QoS 0 sorts first, so it is
     * evicted first.
     */
    enum Index implements IndexedHeap.Layout<BacklogQueue> {
        ALL,
        READY;

        @Override
        public int compare(BacklogQueue a, BacklogQueue b) {
            return byAge(a, b);
        }

        @Override
        public int position(BacklogQueue queue) {
            return this == ALL ? queue.allPosition : queue.readyPosition;
        }

        @Override
        public void position(BacklogQueue queue, int position) {
            if (this == ALL) {
                queue.allPosition = position;
            } else {
                queue.readyPosition = position;
            }
        }
    }

    static final Comparator<BacklogEntry> BY_ARRIVAL = BacklogQueue::byArrival;

    private final Object key;
    private final boolean qos0;
    private final long number;

    private @Nullable Queue<BacklogEntry> returned;
    private @Nullable Deque<BacklogEntry> fresh;
    private @Nullable KeyLock locks;
    private int allPosition = IndexedHeap.ABSENT;
    private int readyPosition = IndexedHeap.ABSENT;

    /** The arrival number of its head when {@link Backlog} last positioned it. */
    long age;

    /** The wait list that it is in: that of one worker, or that for any worker. */
    @Nullable IndexedHeap<BacklogQueue> waitList;

    /** The back-pressure on the publishers of its key; set while the queue is long. */
    @Nullable Backpressure backpressure;

    /** Delayed retries that its messages must not overtake. */
    int retries;

    /**
     * @param qos0 whether it holds only QoS 0 messages
     * @param number breaks ties between queues of the same age
     */
    BacklogQueue(Object key, boolean qos0, long number) {
        this.key = key;
        this.qos0 = qos0;
        this.number = number;
    }

    private static int byAge(BacklogQueue a, BacklogQueue b) {
        if (a.qos0 != b.qos0) {
            return a.qos0 ? -1 : 1;
        }
        int older = Long.compare(a.age, b.age);
        return older != 0 ? older : Long.compare(a.number, b.number);
    }

    private static int byArrival(BacklogEntry a, BacklogEntry b) {
        return Long.compare(a.message().arrival(), b.message().arrival());
    }

    /**
     * In a cluster, a message that had locked its key goes first: it may have migrated with a
     * session, and so have a later arrival number than its successors.
     */
    private static int byRedeliveryOrder(BacklogEntry a, BacklogEntry b) {
        int locked = Boolean.compare(lockedInCluster(b), lockedInCluster(a));
        return locked != 0 ? locked : byArrival(a, b);
    }

    private static boolean lockedInCluster(BacklogEntry entry) {
        return entry.keyLock() != null && entry.message().identity() != 0;
    }

    Object key() {
        return key;
    }

    boolean isQos0() {
        return qos0;
    }

    void add(BacklogEntry entry) {
        Deque<BacklogEntry> queued = fresh == null ? new ArrayDeque<>(2) : fresh;
        fresh = queued;
        queued.add(entry);
    }

    void addReturned(BacklogEntry entry) {
        Queue<BacklogEntry> queued =
                returned == null
                        ? new PriorityQueue<>(2, BacklogQueue::byRedeliveryOrder)
                        : returned;
        returned = queued;
        queued.add(entry);
        // Handed-over messages that were loaded or recovered may be older than this one.
        long limit =
                entry.keyLock() == null ? Math.min(0, entry.message().arrival()) : Long.MIN_VALUE;
        while (fresh != null && !fresh.isEmpty() && fresh.element().message().arrival() < limit) {
            queued.add(fresh.remove());
        }
    }

    @Nullable BacklogEntry peek() {
        BacklogEntry first = returned == null ? null : returned.peek();
        return first != null || fresh == null ? first : fresh.peek();
    }

    @Nullable BacklogEntry poll() {
        BacklogEntry first = returned == null ? null : returned.poll();
        return first != null || fresh == null ? first : fresh.poll();
    }

    /**
     * The arrival number of its oldest message: {@code Long.MIN_VALUE} if that had locked its key
     * before, and {@code Long.MAX_VALUE} if the queue is empty.
     */
    long oldest() {
        BacklogEntry firstReturned = returned == null ? null : returned.peek();
        if (firstReturned != null && firstReturned.keyLock() != null) {
            return Long.MIN_VALUE;
        }
        BacklogEntry next = fresh == null ? null : fresh.peek();
        return Math.min(
                firstReturned == null ? Long.MAX_VALUE : firstReturned.message().arrival(),
                next == null ? Long.MAX_VALUE : next.message().arrival());
    }

    int size() {
        return (returned == null ? 0 : returned.size()) + (fresh == null ? 0 : fresh.size());
    }

    boolean isEmpty() {
        return peek() == null;
    }

    /** Removes the matching entries, and returns them in order. */
    List<BacklogEntry> removeAll(Predicate<BacklogEntry> matches) {
        List<BacklogEntry> removed = new ArrayList<>(0);
        take(returned, matches, removed);
        removed.sort(BY_ARRIVAL);
        take(fresh, matches, removed);
        return removed;
    }

    private static void take(
            @Nullable Queue<BacklogEntry> from,
            Predicate<BacklogEntry> matches,
            List<BacklogEntry> removed) {
        if (from != null) {
            from.removeIf(entry -> matches.test(entry) && removed.add(entry));
        }
    }

    /** The entries that workers returned, in no particular order. */
    List<BacklogEntry> returned() {
        return returned == null ? List.of() : List.copyOf(returned);
    }

    List<BacklogEntry> fresh() {
        return fresh == null ? List.of() : List.copyOf(fresh);
    }

    boolean isBlocked() {
        return locks != null || retries > 0;
    }

    /** Whether it has a message that may be dispatched. */
    boolean isReady() {
        return !isBlocked() && !isEmpty();
    }

    /** Whether it is empty and unlocked, so that a new message may be dispatched at once. */
    boolean isFree() {
        return !isBlocked() && isEmpty();
    }

    void lock(KeyLock keyLock) {
        assert keyLock.queue == null : "a lock blocks one queue at most";
        assert !keyLock.hasEnded() : "nothing would release a lock that has ended";
        keyLock.queue = this;
        keyLock.next = locks;
        locks = keyLock;
    }

    void unlock(KeyLock keyLock) {
        assert keyLock.queue == this : "the lock is not on this queue";
        if (locks == keyLock) {
            locks = keyLock.next;
        } else {
            for (KeyLock each = locks; each != null; each = each.next) {
                if (each.next == keyLock) {
                    each.next = keyLock.next;
                }
            }
        }
        keyLock.queue = null;
        keyLock.next = null;
    }

    @SuppressWarnings("ReferenceEquality") // compares by identity
    @Override
    public boolean waitsIn(Object list) {
        return waitList == list;
    }

    /** The locks on it. */
    List<KeyLock> locks() {
        List<KeyLock> all = new ArrayList<>(1);
        for (KeyLock each = locks; each != null; each = each.next) {
            all.add(each);
        }
        return all;
    }
}
