package io.rotamq.core.share;

import io.rotamq.core.index.IndexedHeap;
import io.rotamq.core.strategy.Claim;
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
 * The messages of a backlog that must stay in order: first those that members returned, oldest
 * first, then the others in order of arrival. Under {@code key_shared} each routing key has one,
 * which an unfinished delivery locks. Owned by the group's owner shard.
 */
final class Line implements Claim.Queued {
    /**
     * The two heaps that a queue can be in, both ordered by age. QoS 0 sorts first, so it is
     * evicted first.
     */
    enum Index implements IndexedHeap.Layout<Line> {
        ALL,
        READY;

        @Override
        public int compare(Line a, Line b) {
            return byAge(a, b);
        }

        @Override
        public int position(Line line) {
            return this == ALL ? line.allPosition : line.readyPosition;
        }

        @Override
        public void position(Line line, int position) {
            if (this == ALL) {
                line.allPosition = position;
            } else {
                line.readyPosition = position;
            }
        }
    }

    static final Comparator<Pending> BY_ARRIVAL = Line::byArrival;

    private final Object key;
    private final boolean atMostOnce;
    private final long number;

    private @Nullable Queue<Pending> returned;
    private @Nullable Deque<Pending> fresh;
    private @Nullable Hold holds;
    private int allPosition = IndexedHeap.ABSENT;
    private int readyPosition = IndexedHeap.ABSENT;

    /** The arrival number of its head when {@link Backlog} last positioned it. */
    long age;

    /** The wait list that it is in: that of one member, or that for any member. */
    @Nullable IndexedHeap<Line> queue;

    /** The back-pressure on the publishers of its key; set while the queue is long. */
    @Nullable Brake brake;

    /** Delayed retries that its messages must not overtake. */
    int retries;

    /**
     * @param atMostOnce whether it holds only QoS 0 messages
     * @param number breaks ties between queues of the same age
     */
    Line(Object key, boolean atMostOnce, long number) {
        this.key = key;
        this.atMostOnce = atMostOnce;
        this.number = number;
    }

    private static int byAge(Line a, Line b) {
        if (a.atMostOnce != b.atMostOnce) {
            return a.atMostOnce ? -1 : 1;
        }
        int older = Long.compare(a.age, b.age);
        return older != 0 ? older : Long.compare(a.number, b.number);
    }

    private static int byArrival(Pending a, Pending b) {
        return Long.compare(a.message().arrival(), b.message().arrival());
    }

    /**
     * In a cluster, a message that had locked its key goes first: it may have migrated with a
     * session, and so have a later arrival number than its successors.
     */
    private static int byTurn(Pending a, Pending b) {
        int held = Boolean.compare(heldInCluster(b), heldInCluster(a));
        return held != 0 ? held : byArrival(a, b);
    }

    private static boolean heldInCluster(Pending pending) {
        return pending.hold() != null && pending.message().identity() != 0;
    }

    Object key() {
        return key;
    }

    boolean isAtMostOnce() {
        return atMostOnce;
    }

    void add(Pending pending) {
        Deque<Pending> queued = fresh == null ? new ArrayDeque<>(2) : fresh;
        fresh = queued;
        queued.add(pending);
    }

    void addReturned(Pending pending) {
        Queue<Pending> queued = returned == null ? new PriorityQueue<>(2, Line::byTurn) : returned;
        returned = queued;
        queued.add(pending);
    }

    @Nullable Pending peek() {
        Pending first = returned == null ? null : returned.peek();
        return first != null || fresh == null ? first : fresh.peek();
    }

    @Nullable Pending poll() {
        Pending first = returned == null ? null : returned.poll();
        return first != null || fresh == null ? first : fresh.poll();
    }

    /**
     * The arrival number of its oldest message: {@code Long.MIN_VALUE} if that had locked its key
     * before, and {@code Long.MAX_VALUE} if the queue is empty.
     */
    long oldest() {
        Pending back = returned == null ? null : returned.peek();
        if (back != null && back.hold() != null) {
            return Long.MIN_VALUE;
        }
        Pending next = fresh == null ? null : fresh.peek();
        return Math.min(
                back == null ? Long.MAX_VALUE : back.message().arrival(),
                next == null ? Long.MAX_VALUE : next.message().arrival());
    }

    int size() {
        return (returned == null ? 0 : returned.size()) + (fresh == null ? 0 : fresh.size());
    }

    boolean isEmpty() {
        return peek() == null;
    }

    /** Removes the matching entries, and returns them in order. */
    List<Pending> removeAll(Predicate<Pending> goes) {
        List<Pending> removed = new ArrayList<>(0);
        take(returned, goes, removed);
        removed.sort(BY_ARRIVAL);
        take(fresh, goes, removed);
        return removed;
    }

    private static void take(
            @Nullable Queue<Pending> from, Predicate<Pending> goes, List<Pending> removed) {
        if (from != null) {
            from.removeIf(pending -> goes.test(pending) && removed.add(pending));
        }
    }

    /** The entries that members returned, in no particular order. */
    List<Pending> returned() {
        return returned == null ? List.of() : List.copyOf(returned);
    }

    List<Pending> fresh() {
        return fresh == null ? List.of() : List.copyOf(fresh);
    }

    boolean isHeld() {
        return holds != null || retries > 0;
    }

    /** Whether it has a message that may be dispatched. */
    boolean isReady() {
        return !isHeld() && !isEmpty();
    }

    /** Whether it is empty and unlocked, so that a new message may be dispatched at once. */
    boolean isFree() {
        return !isHeld() && isEmpty();
    }

    void hold(Hold hold) {
        hold.line = this;
        hold.next = holds;
        holds = hold;
    }

    void release(Hold hold) {
        if (holds == hold) {
            holds = hold.next;
        } else {
            for (Hold h = holds; h != null; h = h.next) {
                if (h.next == hold) {
                    h.next = hold.next;
                }
            }
        }
        hold.line = null;
        hold.next = null;
    }

    @SuppressWarnings("ReferenceEquality") // compares by identity
    @Override
    public boolean waitsIn(Object among) {
        return queue == among;
    }

    /** The locks on it. */
    List<Hold> holds() {
        List<Hold> all = new ArrayList<>(1);
        for (Hold h = holds; h != null; h = h.next) {
            all.add(h);
        }
        return all;
    }
}
