package io.rotamq.core.session;

import io.rotamq.core.memory.budget.MemoryBudget;
import io.rotamq.core.memory.paging.ExpiryWatch;
import io.rotamq.core.plaingroup.KeyLock;
import io.rotamq.core.plaingroup.Worker;
import io.rotamq.core.plaingroup.strategy.Grant;
import io.rotamq.core.plaingroup.strategy.Message;
import io.rotamq.core.port.CoreSettings;
import io.rotamq.core.store.MessageRef;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLongFieldUpdater;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A session's queued QoS 1 and 2 messages, which wait because the client is offline or its window
 * is full. Limited by count, bytes and optionally age. On overflow a non-shared message follows the
 * configured policy, while a group's message never displaces an older one.
 *
 * <p>While it {@linkplain SessionPages pages}, new non-shared messages join a tail behind those on
 * disk. Searches and removals cover the head and that tail; only the head is sent.
 */
final class SendQueue {
    /** Bytes of one entry. The message itself is charged once, however many sessions hold it. */
    static final int ENTRY = 40;

    private static final AtomicLongFieldUpdater<SendQueue> BYTES =
            AtomicLongFieldUpdater.newUpdater(SendQueue.class, "bytes");

    /** Shared by all sessions that have queued nothing, and never added to. */
    private static final Deque<QueuedDelivery> NONE = new ArrayDeque<>(0);

    private Deque<QueuedDelivery> queue = NONE;
    private final CoreSettings.Sessions limits;
    private final MemoryBudget memory;

    /** Read by other shards when memory is short. */
    private volatile long bytes;

    /** The number of queued messages that came from groups. */
    private int sharedCount;

    /** The number of queued messages with a Message Expiry Interval. */
    private int expiringCount;

    /** Created with the first of them. */
    private @Nullable ExpiryWatch expiries;

    private boolean purgeScheduled;

    private long tailBytes;
    private @Nullable SessionPages pages;

    SendQueue(CoreSettings.Sessions limits, MemoryBudget memory) {
        this.limits = limits;
        this.memory = memory;
    }

    /**
     * A delivery that has not been sent yet.
     *
     * @param worker the worker that the group chose; null for a non-shared subscription
     * @param keyLock the lock on its routing key; null if there is none
     * @param ref its reference to the stored message; null if the delivery is not stored
     */
    record QueuedDelivery(
            Message message,
            Grant grant,
            @Nullable Worker worker,
            @Nullable KeyLock keyLock,
            @Nullable MessageRef ref) {
        int qos() {
            return grant.qosOf(message);
        }

        QueuedDelivery withRef(@Nullable MessageRef other) {
            return Objects.equals(ref, other)
                    ? this
                    : new QueuedDelivery(message, grant, worker, keyLock, other);
        }
    }

    /** Whether the head is empty. */
    boolean isEmpty() {
        return queue.isEmpty();
    }

    /** Whether any queued message came from a group. */
    boolean hasShared() {
        return sharedCount > 0;
    }

    /** Whether any message in memory is for a non-shared subscription. */
    boolean hasNonShared() {
        return size() > sharedCount;
    }

    /** The bytes in memory. */
    long bytes() {
        return bytes;
    }

    /** The number of messages in memory. */
    int size() {
        return queue.size() + (pages == null ? 0 : pages.paged.tail().size());
    }

    int headSize() {
        return queue.size();
    }

    long headBytes() {
        return bytes() - tailBytes;
    }

    /** Including those on disk. */
    long totalSize() {
        return size() + (pages == null ? 0 : pages.paged.messages());
    }

    long totalBytes() {
        return bytes() + (pages == null ? 0 : pages.paged.bytes());
    }

    boolean exceeds(long messages, long bytes) {
        return totalSize() > messages || totalBytes() > bytes;
    }

    /** Null unless it pages. */
    @Nullable SessionPages pages() {
        return pages;
    }

    SessionPages beginPaging(SessionPages next) {
        assert pages == null : "it pages already";
        pages = next;
        return next;
    }

    /** Joins the tail to the head. */
    void endPaging() {
        writableHead().addAll(Objects.requireNonNull(pages).paged.tail());
        tailBytes = 0;
        pages = null;
    }

    /**
     * The entries to drop, in queue order, to get within the limits. Old messages on disk are
     * dropped when they are read.
     *
     * @param added the latest addition; null if the drop was delayed while the queue pages
     */
    List<QueuedDelivery> overflow(
            @Nullable QueuedDelivery added, long maximumMessages, long maximumBytes) {
        long messages = totalSize();
        long left = totalBytes();
        boolean shared = added != null && added.worker() != null;
        boolean dropsOldest = limits.dropOldest() && !shared;
        Iterator<QueuedDelivery> next =
                dropsOldest ? queue.iterator() : partOf(added).descendingIterator();
        List<QueuedDelivery> dropped = new ArrayList<>(1);
        while ((messages - dropped.size() > maximumMessages || left > maximumBytes)
                && next.hasNext()) {
            dropped.add(next.next());
            left -= dropped.getLast().message().size();
            if (shared) {
                break;
            }
        }
        return dropsOldest ? dropped : dropped.reversed();
    }

    private Deque<QueuedDelivery> partOf(@Nullable QueuedDelivery delivery) {
        return pages != null && (delivery == null || pages.isBehind(delivery))
                ? pages.paged.tail()
                : queue;
    }

    /** The entries at the head that exceed the age limit; broker downtime counts. */
    List<QueuedDelivery> tooOld(long now) {
        if (!hasAgeLimit() || queue.isEmpty() || !isTooOld(queue.getFirst(), now)) {
            return List.of();
        }
        return queue.stream().takeWhile(each -> isTooOld(each, now)).toList();
    }

    private boolean isTooOld(QueuedDelivery delivery, long now) {
        return delivery.message().age(now) > limits.maximumQueuedAge();
    }

    /** The expired entries in memory, at any position. */
    List<QueuedDelivery> expired(long now) {
        ExpiryWatch watch = expiries;
        return watch != null && expiringCount > 0 && watch.beginsSearch(now, size())
                ? select(each -> watch.isExpired(each.message(), now))
                : List.of();
    }

    /** Call after a purge; true if later purges may be needed. */
    boolean needsMorePurges() {
        purgeScheduled = mayBePurged();
        return purgeScheduled;
    }

    /** True if periodic purges have become necessary and are not scheduled yet. */
    boolean startsNeedingPurges() {
        boolean asks = !purgeScheduled && mayBePurged();
        purgeScheduled |= asks;
        return asks;
    }

    private boolean mayBePurged() {
        return !queue.isEmpty() && (expiringCount > 0 || hasAgeLimit());
    }

    /** Whether an age limit is set; without one the clock need not be read. */
    boolean hasAgeLimit() {
        return limits.maximumQueuedAge() > 0;
    }

    /** Appends without checking the limits. */
    void add(QueuedDelivery delivery) {
        memory.charge(ENTRY + (delivery.message().addHolder() ? delivery.message().size() : 0));
        if (pages != null && pages.isBehind(delivery)) {
            pages.paged.tail().add(delivery);
            pages.paged.schedule();
            tailBytes += delivery.message().size();
        } else {
            writableHead().add(delivery);
        }
        sharedCount += delivery.worker() == null ? 0 : 1;
        if (delivery.message().expires()) {
            expiringCount++;
            expiries = expiries == null ? new ExpiryWatch() : expiries;
            expiries.add(delivery.message());
        }
        BYTES.lazySet(this, bytes + delivery.message().size());
    }

    @SuppressWarnings("ReferenceEquality") // the shared instance
    private Deque<QueuedDelivery> writableHead() {
        if (queue == NONE) {
            queue = new ArrayDeque<>(0);
        }
        return queue;
    }

    /** Frees the head if it is empty. */
    void compact() {
        if (queue.isEmpty()) {
            queue = NONE;
        }
    }

    void forEach(Consumer<QueuedDelivery> sink) {
        queue.forEach(sink);
        if (pages != null) {
            pages.paged.tail().forEach(sink);
        }
    }

    QueuedDelivery first() {
        return queue.getFirst();
    }

    boolean isFirst(QueuedDelivery delivery) {
        return isSame(queue.peekFirst(), delivery);
    }

    @SuppressWarnings("ReferenceEquality") // a message may be queued twice with equal options
    private static boolean isSame(@Nullable QueuedDelivery one, QueuedDelivery other) {
        return one == other;
    }

    /** The matching entries, in order. */
    List<QueuedDelivery> select(Predicate<QueuedDelivery> which) {
        if (pages != null) {
            return Stream.concat(queue.stream(), pages.paged.tail().stream())
                    .filter(which)
                    .toList();
        }
        return queue.isEmpty() ? List.of() : queue.stream().filter(which).toList();
    }

    void removeFirst() {
        release(queue.removeFirst());
    }

    /**
     * Removes the entries, which must be in queue order. Removal at either end does not scan the
     * queue.
     */
    void remove(List<QueuedDelivery> removed) {
        removed.forEach(this::release);
        SessionPages now = pages;
        if (now == null) {
            deleteFrom(queue, removed);
            return;
        }
        deleteFrom(queue, removed.stream().filter(each -> !now.isBehind(each)).toList());
        deleteFrom(now.paged.tail(), removed.stream().filter(now::isBehind).toList());
        now.paged.schedule();
    }

    private static void deleteFrom(Deque<QueuedDelivery> from, List<QueuedDelivery> removed) {
        Deque<QueuedDelivery> left = new ArrayDeque<>(removed);
        while (!left.isEmpty() && isSame(from.peekFirst(), left.getFirst())) {
            from.removeFirst();
            left.removeFirst();
        }
        while (!left.isEmpty() && isSame(from.peekLast(), left.getLast())) {
            from.removeLast();
            left.removeLast();
        }
        if (!left.isEmpty()) {
            from.removeIf(each -> isSame(left.peek(), each) && left.poll() != null);
        }
    }

    /** Accounts for an entry that has left. */
    void release(QueuedDelivery delivery) {
        tailBytes -= pages != null && pages.isBehind(delivery) ? delivery.message().size() : 0;
        sharedCount -= delivery.worker() == null ? 0 : 1;
        expiringCount -= delivery.message().expires() ? 1 : 0;
        BYTES.lazySet(this, bytes - delivery.message().size());
        assert sharedCount >= 0 && expiringCount >= 0 && bytes() >= 0
                : "an entry was removed twice";
        memory.release(ENTRY + (delivery.message().removeHolder() ? delivery.message().size() : 0));
    }
}
