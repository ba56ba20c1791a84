package io.rotamq.core.session;

import io.rotamq.core.durable.Keep;
import io.rotamq.core.port.CoreSettings;
import io.rotamq.core.port.MemoryBudget;
import io.rotamq.core.share.Hold;
import io.rotamq.core.share.Member;
import io.rotamq.core.strategy.Grant;
import io.rotamq.core.strategy.Message;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A session's queued QoS 1 and 2 messages, which wait because the client is offline or its window
 * is full. Limited by count, bytes and optionally age. On overflow a plain message follows the
 * configured policy, while a group's message never displaces an older one.
 */
final class SendQueue {
    /** Bytes of one entry. The message itself is charged once, however many sessions hold it. */
    static final int ENTRY = 40;

    private final Deque<Waiting> queue = new ArrayDeque<>(0);
    private final CoreSettings.Sessions bounds;
    private final MemoryBudget memory;

    /** Read by other shards when memory is short. */
    private final AtomicLong bytes = new AtomicLong();

    /** The number of queued messages that came from groups. */
    private int shares;

    /** The number of queued messages with a Message Expiry Interval. */
    private int expiring;

    private boolean isWatched;

    SendQueue(CoreSettings.Sessions bounds, MemoryBudget memory) {
        this.bounds = bounds;
        this.memory = memory;
    }

    /**
     * A delivery that has not been sent yet.
     *
     * @param member the member that the group chose; null for a plain subscription
     * @param hold the lock on its routing key; null if there is none
     * @param keep its reference to the stored message; null if the delivery is not stored
     */
    record Waiting(
            Message message,
            Grant grant,
            @Nullable Member member,
            @Nullable Hold hold,
            @Nullable Keep keep) {
        int qos() {
            return grant.qosOf(message);
        }

        Waiting keptBy(@Nullable Keep other) {
            return Objects.equals(keep, other)
                    ? this
                    : new Waiting(message, grant, member, hold, other);
        }
    }

    boolean isEmpty() {
        return queue.isEmpty();
    }

    /** Whether any queued message came from a group. */
    boolean hasShares() {
        return shares > 0;
    }

    long bytes() {
        return bytes.getOpaque();
    }

    int size() {
        return queue.size();
    }

    /** The entries to drop, in queue order, if the latest addition exceeded a limit. */
    List<Waiting> overflow() {
        if (!exceeds(queue.size(), bytes())) {
            return List.of();
        }
        boolean oldestGoes = bounds.dropOldest() && queue.getLast().member() == null;
        Iterator<Waiting> next = oldestGoes ? queue.iterator() : queue.descendingIterator();
        List<Waiting> going = new ArrayList<>(1);
        for (long left = bytes();
                exceeds(queue.size() - going.size(), left);
                left -= going.getLast().message().size()) {
            going.add(next.next());
        }
        return oldestGoes ? going : going.reversed();
    }

    private boolean exceeds(int messages, long size) {
        return messages > bounds.maximumQueued() || size > bounds.maximumQueuedBytes();
    }

    /** The entries at the head that exceed the age limit; broker downtime counts. */
    List<Waiting> tooOld(long now) {
        if (!hasAgeBound() || queue.isEmpty() || !isTooOld(queue.getFirst(), now)) {
            return List.of();
        }
        return queue.stream().takeWhile(each -> isTooOld(each, now)).toList();
    }

    private boolean isTooOld(Waiting waiting, long now) {
        return waiting.message().age(now) > bounds.maximumQueuedAge();
    }

    /** The expired entries, at any position. */
    List<Waiting> expired(long now) {
        return expiring == 0 ? List.of() : select(each -> each.message().isExpired(now));
    }

    /** Call after a purge; true if later purges may be needed. */
    boolean staysWatched() {
        isWatched = mayBePurged();
        return isWatched;
    }

    /** True if periodic purges have become necessary and are not scheduled yet. */
    boolean asksForPurges() {
        boolean asks = !isWatched && mayBePurged();
        isWatched |= asks;
        return asks;
    }

    private boolean mayBePurged() {
        return !queue.isEmpty() && (expiring > 0 || hasAgeBound());
    }

    /** Whether an age limit is set; without one the clock need not be read. */
    boolean hasAgeBound() {
        return bounds.maximumQueuedAge() > 0;
    }

    /** Appends without checking the limits. */
    void add(Waiting waiting) {
        memory.charge(ENTRY + (waiting.message().hold() ? waiting.message().size() : 0));
        queue.add(waiting);
        shares += waiting.member() == null ? 0 : 1;
        expiring += waiting.message().expires() ? 1 : 0;
        bytes.setOpaque(bytes() + waiting.message().size());
    }

    void forEach(Consumer<Waiting> sink) {
        queue.forEach(sink);
    }

    Waiting first() {
        return queue.getFirst();
    }

    boolean isFirst(Waiting waiting) {
        return isSame(queue.peekFirst(), waiting);
    }

    @SuppressWarnings("ReferenceEquality") // a message may be queued twice with equal options
    private static boolean isSame(@Nullable Waiting one, Waiting other) {
        return one == other;
    }

    /** The matching entries, in order. */
    List<Waiting> select(Predicate<Waiting> which) {
        return queue.isEmpty() ? List.of() : queue.stream().filter(which).toList();
    }

    void removeFirst() {
        forget(queue.removeFirst());
    }

    /**
     * Removes the entries, which must be in queue order. Removal at either end does not scan the
     * queue.
     */
    void remove(List<Waiting> leaving) {
        leaving.forEach(this::forget);
        Deque<Waiting> left = new ArrayDeque<>(leaving);
        while (!left.isEmpty() && isFirst(left.getFirst())) {
            queue.removeFirst();
            left.removeFirst();
        }
        while (!left.isEmpty() && isSame(queue.peekLast(), left.getLast())) {
            queue.removeLast();
            left.removeLast();
        }
        if (!left.isEmpty()) {
            queue.removeIf(each -> isSame(left.peek(), each) && left.poll() != null);
        }
    }

    private void forget(Waiting waiting) {
        shares -= waiting.member() == null ? 0 : 1;
        expiring -= waiting.message().expires() ? 1 : 0;
        bytes.setOpaque(bytes() - waiting.message().size());
        memory.release(ENTRY + (waiting.message().letGo() ? waiting.message().size() : 0));
    }
}
