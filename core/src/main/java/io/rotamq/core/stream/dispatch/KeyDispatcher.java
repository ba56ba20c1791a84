package io.rotamq.core.stream.dispatch;

import io.rotamq.core.port.DropReason;
import io.rotamq.core.stream.keys.AvailableKeys;
import io.rotamq.core.stream.keys.DeferredRecords;
import io.rotamq.core.stream.keys.KeyInvariants;
import io.rotamq.core.stream.keys.KeyQueue;
import io.rotamq.core.stream.memory.ReadAhead;
import io.rotamq.core.stream.model.StreamRecord;
import io.rotamq.core.stream.model.SubscriptionCounter;
import io.rotamq.core.stream.model.SubscriptionStatus;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Dispatches {@code key_shared}: only the head of a key's queue is ever in flight, and its owner is
 * chosen each time it becomes available. So a key moves only between two deliveries, and a blocked
 * key delays no other. Once half of the read-ahead is used, the records of keys and consumers that
 * have enough queued are deferred.
 */
final class KeyDispatcher extends PartitionDispatcher {
    private final Map<String, KeyQueue> keys = new HashMap<>();
    private final DelayedKeys delayed = new DelayedKeys(this);

    /** By the index of their consumer. */
    private final List<AvailableKeys> available = new ArrayList<>();

    private Set<String> held = Set.of();
    private final DeferredRecords deferred = new DeferredRecords();
    private List<ConsumerState> owners = List.of();
    private final JobStatistics.UnreadKeys unread = new JobStatistics.UnreadKeys();
    private long deferredBytes;

    /** The consumer that is served first, so that scarce deliveries rotate. */
    private int firstServed;

    private long lastTurn;

    KeyDispatcher(
            SubscriptionContext context,
            PartitionReader reader,
            InFlight deliveries,
            Runnable fetched) {
        super(context, reader, deliveries, fetched);
    }

    @Override
    boolean dispatch() {
        List<ConsumerState> consumers = context.consumers.all();
        boolean more = delayed.restoreDue();
        boolean idle = false;
        DeferredRecords.Gap wanted =
                context.skipsUnowned() ? deferred.ofOwner(DeferredRecords.NO_OWNER) : null;
        for (int n = 0, first = firstServed; n < consumers.size(); n++) {
            int i = (first + n) % consumers.size();
            more |= serve(i, consumers.get(i));
            if (wantsKeys(available.get(i), consumers.get(i))) {
                idle |= deferred.ofOwner(i) == null;
                wanted = wanted == null ? deferred.ofOwner(i) : wanted;
            }
        }
        more |= !deferred.isEmpty() && deferred.scan(isFull() ? null : wanted) && readDeferred();
        return (idle && readOn()) || more;
    }

    /** Retries must not keep new keys unread, nor may a few keys use up a limited pace. */
    private boolean wantsKeys(AvailableKeys keysOf, ConsumerState consumer) {
        return (seeksTurns() && keysOf.size() < context.readAhead.ownerQuota(true))
                || (keysOf.size() == 0 && (consumer.hasCredit() || keysOf.retries() > 0));
    }

    private boolean serve(int index, ConsumerState consumer) {
        AvailableKeys queues = available.get(index);
        boolean paced = context.pace.isLimited();
        for (int i = 0; i < (paced ? 1 : QUANTUM); i++) {
            KeyQueue queue = queues.peek();
            if (queue == null || !consumer.hasCredit() || !context.pace.admits()) {
                return false;
            }
            StreamRecord record = load(queue.head());
            if (record == null && reader.isUnreadable(queue.head())) {
                queues.take(queue);
                postpone(queue.head());
                holdBack(queue);
            } else if (record == null) {
                return false;
            } else if (reader.dropIfExpired(record)) {
                reader.cursor.acknowledge(record.offset());
                queues.take(queue);
                next(queue);
            } else if (consumer.claim()) {
                queues.take(queue);
                firstServed = paced ? index + 1 : 0;
                sendHead(queue, record, consumer);
            } else {
                return false;
            }
        }
        return true;
    }

    private boolean readOn() {
        int maxCursorBytes = context.maxCursorBytes();
        for (int i = 0; i < QUANTUM; i++) {
            // What a restart reads again is in the cursor already.
            boolean room =
                    reader.cursor.offsetBytes() < maxCursorBytes
                            || reader.cursor.peek() < reader.cursor.next();
            StreamRecord record = room ? peek() : null;
            if (record == null || !admit(record)) {
                return i > 0 && context.pace.isLimited(); // Then nothing was sent as it was read.
            }
        }
        return true;
    }

    /** Takes the next unread record; false if its key has to be looked up first. */
    private boolean admit(StreamRecord record) {
        String key = record.key();
        KeyQueue queue = keys.get(key);
        if (queue == null && !delayed.knows(key, record.offset())) {
            return false;
        }
        reader.cursor.take();
        if (queue == null && delayed.isEvicted(key)) {
            return true;
        }
        boolean tight = !deferred.isEmpty() || context.readAhead.defers(context.pace.isLimited());
        if (!tight || (gapOf(key) == null && !defer(key, queue, record.offset(), false))) {
            enqueue(key, queue, record);
        } else {
            deferred.count(key, 1);
        }
        return true;
    }

    /** Continues the scan of deferred records. */
    private boolean readDeferred() {
        for (int i = 0; i < QUANTUM; i++) {
            long end = reader.cursor.peek();
            long offset = reader.cursor.nextUnacknowledged(deferred.scanPosition(), end);
            if (offset >= end) {
                deferred.endScan(true);
                break;
            }
            StreamRecord record = load(offset);
            if (record == null || !readmit(record)) {
                return false;
            }
            if (!deferred.advance(offset)) {
                break;
            }
        }
        chargeDeferredKeys();
        return true;
    }

    /** False if the key has to be looked up first. */
    private boolean readmit(StreamRecord record) {
        String key = record.key();
        KeyQueue queue = keys.get(key);
        DeferredRecords.Gap gap = gapOf(key);
        long offset = record.offset();
        if (gap == null
                || !deferred.admits(gap, offset)
                || (queue != null && offset <= queue.tail())) {
            return true;
        }
        if (queue == null && !delayed.knows(key, offset)) {
            return false;
        }
        if (queue == null && delayed.isEvicted(key)) {
            return true;
        }
        if (reader.dropIfExpired(record)) {
            reader.cursor.acknowledge(offset);
            deferred.count(key, -1);
        } else if (!defer(key, queue, offset, true)) {
            deferred.drained(key, false);
            deferred.count(key, -1);
            enqueue(key, queue, record);
        }
        return true;
    }

    private DeferredRecords.@Nullable Gap gapOf(String key) {
        DeferredRecords.Gap own = deferred.ofKey(key);
        return own != null ? own : deferred.ofOwner(context.consumers.ownerOf(key));
    }

    /** Defers the record if its key or its consumer has enough queued. */
    private boolean defer(String key, @Nullable KeyQueue queue, long offset, boolean inScan) {
        boolean paced = context.pace.isLimited();
        if (!context.readAhead.defers(paced)) {
            return false;
        }
        boolean ownGap = deferred.ofKey(key) != null;
        if (queue != null
                && (queue.state() == KeyQueue.State.DELAYED
                        || queue.queued() >= context.readAhead.keyQuota(paced)
                        || (ownGap && isFull()))) {
            deferred.deferKey(queue, offset, inScan);
            chargeDeferredKeys();
            return true;
        }
        int owner = context.consumers.ownerOf(key);
        boolean saturated =
                owner < 0
                        ? !context.skipsUnowned()
                        : available.get(owner).size() >= context.readAhead.ownerQuota(paced);
        if (ownGap || !(saturated || isFull())) {
            return false;
        }
        deferred.deferOwner(owner, offset, inScan);
        return true;
    }

    private void chargeDeferredKeys() {
        charge(deferred.bytes() - deferredBytes);
        deferredBytes = deferred.bytes();
    }

    private void enqueue(String key, @Nullable KeyQueue queue, StreamRecord record) {
        if (queue == null) {
            begin(new KeyQueue(key, record.offset()), record);
        } else {
            queue.add(record.offset());
            charge(ReadAhead.OFFSET_BYTES);
        }
    }

    private void add(KeyQueue queue) {
        assert !keys.containsKey(queue.key) : queue.key;
        keys.put(queue.key, queue);
        queue.turn = ++lastTurn;
        charge(ReadAhead.bytesOf(queue.key));
    }

    private void begin(KeyQueue queue, StreamRecord record) {
        add(queue);
        int owner = context.consumers.ownerOf(queue.key);
        if (owner >= 0
                && !isHeld(queue.key)
                && !reader.cursor.isDelayed(queue.head())
                && available.get(owner).size() == 0
                && !context.pace.isLimited()
                && context.consumers.all().get(owner).claim()) {
            sendHead(queue, record, context.consumers.all().get(owner));
        } else {
            assign(queue, owner);
        }
    }

    private void sendHead(KeyQueue queue, StreamRecord record, ConsumerState consumer) {
        assert record.offset() == queue.head() && reader.cursor.isUnacknowledged(queue.head());
        assert !isHeld(queue.key) && !reader.cursor.isDelayed(queue.head());
        queue.become(KeyQueue.State.IN_FLIGHT);
        queue.turn = ++lastTurn;
        send(record, consumer, queue);
    }

    private boolean isHeld(String key) {
        return !held.isEmpty() && held.contains(key);
    }

    private void assign(KeyQueue queue, int owner) {
        if (reader.cursor.isDelayed(queue.head())) {
            holdBack(queue);
        } else if (isHeld(queue.key)) {
            queue.become(KeyQueue.State.HELD);
        } else if (owner >= 0) {
            queue.become(KeyQueue.State.AVAILABLE);
            if (failsRepeatedly(queue.head())) {
                available.get(owner).addRetry(queue);
            } else {
                // At a limited pace the keys take turns, or one with a backlog would have it all.
                available
                        .get(owner)
                        .add(queue, context.pace.isLimited() ? queue.turn : queue.head());
            }
        } else if (!context.skipsUnowned()) {
            queue.become(KeyQueue.State.UNOWNED);
        } else {
            reader.progress.skipped(queue.key);
            context.drop(SubscriptionCounter.SKIPPED, DropReason.KEY_FILTERED, 1L + queue.queued());
            do {
                reader.cursor.acknowledge(queue.head());
            } while (advance(queue));
        }
    }

    /** Makes the oldest unfinished record of the key available. */
    private void offer(KeyQueue queue) {
        while (!reader.cursor.isUnacknowledged(queue.head())) {
            if (!advance(queue)) {
                return;
            }
        }
        assign(queue, context.consumers.ownerOf(queue.key));
    }

    private void next(KeyQueue queue) {
        if (advance(queue)) {
            offer(queue);
        }
    }

    private boolean advance(KeyQueue queue) {
        boolean more = queue.advance();
        charge(more ? -ReadAhead.OFFSET_BYTES : -ReadAhead.bytesOf(queue.key));
        if (!more) {
            keys.remove(queue.key);
            deferred.drained(queue.key, true);
        }
        return more;
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // the same list means no change
    void rebalance() {
        if (owners != context.consumers.all()) {
            owners = context.consumers.all();
            deferred.consumersChanged(owners.size());
        }
        long orphaned = delayed.followTrim();
        if (orphaned >= 0) {
            deferred.deferAll(owners.size(), orphaned);
        }
        held = context.heldKeys(reader.partition.index());
        available.clear();
        owners.forEach(_ -> available.add(new AvailableKeys()));
        for (KeyQueue queue : List.copyOf(keys.values())) {
            if (queue.state() == KeyQueue.State.DELAYED) {
                if (!isRetained(queue.head())) {
                    delayEnded(queue.head());
                }
            } else if (!queue.isInAttempt()) {
                offer(queue);
            }
        }
    }

    @Override
    void attemptEnded(RecordDelivery delivery) {
        super.attemptEnded(delivery);
        Objects.requireNonNull(delivery.key).become(KeyQueue.State.SUSPENDED);
    }

    @Override
    void requeue(RecordDelivery delivery) {
        offer(Objects.requireNonNull(delivery.key));
    }

    @Override
    void delayBegan(RecordDelivery delivery) {
        holdBack(Objects.requireNonNull(delivery.key));
    }

    @Override
    boolean holdBack(StreamRecord record) {
        KeyQueue queue = keys.get(record.key());
        if (queue == null || queue.head() != record.offset()) {
            return true;
        }
        if (queue.isInAttempt()) {
            return false;
        }
        available.forEach(each -> each.remove(queue));
        holdBack(queue);
        return true;
    }

    /** When the read-ahead is short, what is queued behind a delayed head is deferred again. */
    private void holdBack(KeyQueue queue) {
        int queued = queue.queued();
        if (queued > 0 && context.readAhead.isHalfFull()) {
            deferred.reopenKey(queue, queue.truncate());
            deferred.count(queue.key, queued);
            charge((long) -queued * ReadAhead.OFFSET_BYTES);
            chargeDeferredKeys();
        }
        delayed.add(queue);
    }

    @Override
    void delayEnded(long offset) {
        KeyQueue queue = delayed.end(offset);
        if (queue != null) {
            offer(queue);
        }
    }

    @Override
    void removed(StreamRecord record) {
        if (!delayed.restore(record)) {
            delayEnded(record.offset());
        }
    }

    @Override
    boolean takesDueJobs() {
        int max = context.readAhead.dueJobs();
        boolean few = available.stream().mapToInt(AvailableKeys::retries).sum() < max;
        boolean starved = available.stream().anyMatch(each -> each.retries() == 0);
        return delayed.due() < max
                && (context.readAhead.isHalfFull() ? few && !available.isEmpty() : few || starved);
    }

    /** Drops all that is known of a key that has been evicted. */
    void forget(KeyQueue queue) {
        keys.remove(queue.key);
        deferred.forget(queue.key);
        charge(-ReadAhead.bytesOf(queue.key) - (long) queue.queued() * ReadAhead.OFFSET_BYTES);
        chargeDeferredKeys();
    }

    /** Takes back an evicted key; its later records count as deferred. */
    void restored(KeyQueue queue) {
        add(queue);
        deferred.reopenKey(queue, queue.head() + 1);
        chargeDeferredKeys();
        offer(queue);
    }

    /** Takes a delayed key off the read-ahead, or puts it back. */
    void setExempt(KeyQueue queue, boolean exempt) {
        queue.exempt = exempt;
        charge(exempt ? -ReadAhead.bytesOf(queue.key) : ReadAhead.bytesOf(queue.key));
        deferred.setExempt(queue.key, exempt);
        chargeDeferredKeys();
    }

    @Override
    void tick() {
        delayed.tick();
        assert isConsistent();
    }

    private boolean isConsistent() {
        Cursor cursor = reader.cursor;
        boolean allQueued =
                deferred.isEmpty() && delayed.evicted() == 0 && cursor.peek() == cursor.next();
        return KeyInvariants.hold(
                keys,
                available,
                deferred,
                new KeyInvariants.Counts(
                        inFlight(),
                        (int) (suspended() - cursor.delayed()),
                        delayed.resident(),
                        charged(),
                        allQueued ? cursor.unacknowledged.size() : 0));
    }

    @Override
    void close() {
        delayed.close();
        super.close();
    }

    @Override
    void finished(RecordDelivery delivery) {
        next(Objects.requireNonNull(delivery.key));
    }

    @Override
    SubscriptionStatus.BlockedKeys blockedKeys() {
        return JobStatistics.blockedKeys(keys.values(), delayed.evicted());
    }

    @Override
    long behind(StreamRecord record) {
        KeyQueue queue = keys.get(record.key());
        return queue == null || queue.head() != record.offset()
                ? 0
                : queue.queued() + deferred.known(queue.key);
    }

    @Override
    boolean withdraw(RecordDelivery delivery) {
        KeyQueue queue = Objects.requireNonNull(delivery.key);
        if (!reader.cursor.isUnacknowledged(delivery.offset)) {
            return false;
        }
        available.forEach(each -> each.remove(queue));
        queue.become(KeyQueue.State.SUSPENDED);
        return true;
    }

    /** The keys that have been read and are not in back-off, and those of the next records. */
    @Override
    long runnable() {
        return unread.runnable(this, keys.keySet(), delayed.evicted());
    }

    @Override
    boolean blocks(String key) {
        return keys.containsKey(key)
                || isHeld(key)
                || delayed.isEvicted(key)
                || (!deferred.isEmpty() && gapOf(key) != null);
    }
}
