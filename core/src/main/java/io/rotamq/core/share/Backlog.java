package io.rotamq.core.share;

import io.rotamq.core.index.IndexedHeap;
import io.rotamq.core.strategy.Message;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * A group's undispatched messages, in one queue per ordering key of the strategy. A non-empty queue
 * waits for a particular member, for any member, or for the delivery that locks its key. Owned by
 * the group's owner shard; any thread may read the counts.
 */
final class Backlog {
    private final Map<Object, Line> lines = new HashMap<>();

    /** The non-empty queues, ordered by their oldest message. */
    private final IndexedHeap<Line> byAge = new IndexedHeap<>(Line.Index.ALL);

    private final IndexedHeap<Line> unowned = new IndexedHeap<>(Line.Index.READY);
    private final IndexedHeap<Line> unownedAtMostOnce = new IndexedHeap<>(Line.Index.READY);

    /**
     * Key locks that block no queue here, because the group no longer uses {@code key_shared} or
     * another node owns its key queues. They apply again if that changes.
     */
    private final Set<Hold> asleep = new HashSet<>(0);

    /** In a cluster, the locks on local queues, by message identity. */
    private final Map<Long, Hold> byIdentity = new HashMap<>(0);

    private final AtomicInteger size = new AtomicInteger();
    private final AtomicInteger waitingLines = new AtomicInteger();
    private final AtomicInteger longest = new AtomicInteger();
    private final AtomicInteger held = new AtomicInteger();
    private Regime regime;
    private long nextLine;

    /** Failed messages that wait for their next attempt, outside the queues. */
    private final Set<RetryScheduler.Retry> retries = new LinkedHashSet<>(0);

    private volatile int retrying;

    /** The number of key locks adopted from other nodes. */
    long adopted;

    /** Set by any shard with a drain request; lets the owner dispatch before that request runs. */
    volatile boolean creditReturned;

    /** Whether the owner shard lists the group among those with a backlog. */
    boolean listed;

    Backlog(Regime regime) {
        this.regime = regime;
    }

    /** The policy by which messages are currently assigned to queues. */
    Regime regime() {
        return regime;
    }

    int size() {
        return size.getPlain();
    }

    boolean isEmpty() {
        return size.getPlain() == 0;
    }

    /** The number of non-empty queues. */
    int lines() {
        return waitingLines.getOpaque();
    }

    /** The greatest length of any queue since the backlog was last empty. */
    int longestLine() {
        return longest.getOpaque();
    }

    /** The number of key locks that block a queue. */
    int held() {
        return held.getOpaque();
    }

    /**
     * The message's queue, created if necessary. A caller that leaves it empty must {@link #close}
     * it.
     */
    Line lineOf(Message message) {
        Object key = regime.lineOf(message);
        Line line = lines.get(key);
        if (line == null) {
            line = new Line(key, regime.isApart(message), nextLine++);
            lines.put(key, line);
        }
        return line;
    }

    /** Whether earlier messages of its queue are waiting, or hold its key. */
    boolean blocks(Message message) {
        Line line = lines.get(regime.lineOf(message));
        return line != null && !line.isFree();
    }

    /** Removes the queue if it is empty and unlocked. */
    void close(Line line) {
        if (line.isFree()) {
            lines.remove(line.key(), line);
        }
    }

    void add(Line line, Pending pending) {
        boolean first = line.isEmpty();
        line.add(pending);
        added(line);
        if (first) {
            link(line);
        }
    }

    void addReturned(Line line, Pending pending) {
        line.addReturned(pending);
        added(line);
        link(line);
    }

    private void added(Line line) {
        add(size, 1);
        if (line.size() > longest.getPlain()) {
            longest.setOpaque(line.size());
        }
    }

    @Nullable Pending poll(Line line) {
        Pending first = line.poll();
        removed(line, first == null ? 0 : 1);
        return first;
    }

    /** Removes a queue's expired entries, and those that the offering member has resumed. */
    List<Pending> purge(Line line, long now) {
        List<Pending> dead =
                line.removeAll(pending -> !pending.isOpen() || pending.message().isExpired(now));
        removed(line, dead.size());
        return dead;
    }

    private void removed(Line line, int count) {
        add(size, -count);
        if (isEmpty()) {
            longest.setOpaque(0);
        }
        link(line);
        close(line);
    }

    /** The queue with the oldest message, preferring QoS 0 queues; null if the backlog is empty. */
    @Nullable Line oldest() {
        return byAge.isEmpty() ? null : byAge.first();
    }

    /** The non-empty queues, oldest first. */
    List<Line> all() {
        return byAge.sorted();
    }

    IndexedHeap<Line> unowned(boolean atMostOnce) {
        return atMostOnce ? unownedAtMostOnce : unowned;
    }

    /** Moves the queue to a wait list: that of one member, or that for any member. */
    void hang(Line line, IndexedHeap<Line> queue) {
        if (!line.waitsIn(queue)) {
            leaveQueue(line);
            line.queue = queue;
        }
        link(line);
    }

    /** Moves all ready queues to a new wait list, so that each is dispatched afresh. */
    IndexedHeap<Line> ready() {
        IndexedHeap<Line> ready = new IndexedHeap<>(Line.Index.READY);
        for (Line line : all()) {
            hang(line, ready);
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
        if (regime.strategy().hasAffinity() && regime.lanes() == null) {
            Line line = lineOf(retry.pending.message());
            line.retries++;
            link(line);
            retry.blocked = line;
        }
    }

    /** The caller must then dispatch the queue that the retry blocked. */
    void removeRetry(RetryScheduler.Retry retry) {
        retries.remove(retry);
        retrying = retries.size();
        Line line = retry.blocked;
        if (line != null) {
            line.retries--;
            close(line);
        }
    }

    /** A delivery has returned to the group, so its lock no longer blocks its queue. */
    void returned(Pending pending) {
        Hold hold = pending.hold();
        if (hold != null && !hold.isOver()) {
            hold.back = pending;
            Line line = release(hold);
            if (line != null) {
                close(line);
            }
        }
    }

    /** Locks the queue for the delivery of one of its messages. */
    Hold hold(Line line, Group group, Message message) {
        Hold hold = new Hold(group, message);
        hold(line, hold);
        return hold;
    }

    private void hold(Line line, Hold hold) {
        line.hold(hold);
        add(held, 1);
        link(line);
        Hold twin = hold.identity() == 0 ? null : byIdentity.put(hold.identity(), hold);
        if (twin != null && (twin.away || hold.away)) {
            // Another node reported a delivery that is also known here. Its end is reported only
            // once, so only one lock may remain.
            Hold needless = twin.away ? twin : hold;
            byIdentity.put(hold.identity(), twin.away ? hold : twin);
            needless.over();
            release(needless);
        }
    }

    /** The lock of that message's delivery on a local queue; null if there is none. */
    @Nullable Hold find(long identity) {
        return byIdentity.get(identity);
    }

    /** The locks on local queues whose deliveries are on other nodes. */
    List<Hold> away() {
        return byIdentity.values().stream().filter(hold -> hold.away).toList();
    }

    /** The messages of local deliveries that lock their keys, in no particular order. */
    List<Message> heldHere() {
        List<Message> messages = new ArrayList<>();
        asleep.forEach(hold -> messages.add(hold.message()));
        for (Line line : lines.values()) {
            line.holds().stream()
                    .filter(hold -> !hold.away)
                    .forEach(hold -> messages.add(hold.message()));
            for (Pending pending : line.returned()) {
                Hold hold = pending.hold();
                if (hold != null && !hold.isOver()) {
                    messages.add(hold.message());
                }
            }
        }
        return messages;
    }

    /** Whether any queued message arrived before {@code arrival}. */
    boolean hasOlder(long arrival) {
        return lines.values().stream().anyMatch(line -> line.oldest() < arrival);
    }

    /**
     * Removes a lock whose delivery has ended or returned. Returns the queue that it blocked, if
     * any.
     */
    @Nullable Line release(Hold hold) {
        Line line = hold.line;
        if (line != null) {
            line.release(hold);
            add(held, -1);
            link(line);
            byIdentity.remove(hold.identity(), hold);
        } else {
            asleep.remove(hold);
        }
        return line;
    }

    /** The offering member has resumed the delivery, so its lock blocks the key again. */
    @SuppressWarnings("ReferenceEquality") // only the entry that returned last counts
    void resumed(Pending pending) {
        Hold hold = pending.hold();
        if (hold == null || hold.isOver() || hold.back != pending) {
            return;
        }
        hold.back = null;
        lay(hold);
    }

    /** Applies the lock of a delivery that began on another node or under another policy. */
    void lay(Hold hold) {
        if (regime.isKeyed()) {
            hold(lineOf(hold.message()), hold);
        } else if (!hold.away || regime.lanes() == null) {
            asleep.add(hold);
        }
    }

    /** Whether the queue still belongs to this backlog. */
    @SuppressWarnings("ReferenceEquality") // compares by identity
    boolean has(Line line) {
        return lines.get(line.key()) == line;
    }

    /**
     * Switches to another policy; true if that rebuilt the queues, which must then all be
     * dispatched.
     */
    boolean follow(Regime next) {
        boolean anew = !next.choosesLike(regime);
        if (anew) {
            lay(next);
        }
        regime = next;
        return anew;
    }

    /**
     * Redistributes all messages over new queues in order of arrival, with returned messages first.
     */
    private void lay(Regime next) {
        Collection<Line> before = List.copyOf(lines.values());
        List<Pending> returned = new ArrayList<>();
        List<Pending> fresh = new ArrayList<>();
        List<Hold> holds = new ArrayList<>(asleep);
        for (Line line : before) {
            byAge.remove(line);
            leaveQueue(line);
            returned.addAll(line.returned());
            fresh.addAll(line.fresh());
            holds.addAll(line.holds());
        }
        lines.clear();
        asleep.clear();
        byIdentity.clear();
        regime = next;
        size.setOpaque(0);
        longest.setOpaque(0);
        held.setOpaque(0);
        for (Hold hold : holds) {
            hold.line = null;
            hold.next = null;
            lay(hold);
        }
        retries.forEach(this::block);
        fresh.sort(Line.BY_ARRIVAL);
        fresh.forEach(pending -> add(lineOf(pending.message()), pending));
        returned.forEach(pending -> addReturned(lineOf(pending.message()), pending));
    }

    private static void leaveQueue(Line line) {
        IndexedHeap<Line> queue = line.queue;
        if (queue != null) {
            queue.remove(line);
            line.queue = null;
        }
    }

    /**
     * Updates the heaps after any change to a queue: its position depends on its head and its
     * locks.
     */
    private void link(Line line) {
        Pending first = line.peek();
        if (first != null) {
            line.age = first.message().arrival();
            byAge.put(line);
        } else {
            byAge.remove(line);
        }
        IndexedHeap<Line> queue = line.queue;
        if (queue != null && line.isReady()) {
            queue.put(line);
        } else {
            leaveQueue(line);
        }
        if (waitingLines.getPlain() != byAge.size()) {
            waitingLines.setOpaque(byAge.size());
        }
    }

    /** Only the owner shard writes, so no locked instruction is needed. */
    private static void add(AtomicInteger count, int n) {
        count.setOpaque(count.getPlain() + n);
    }
}
