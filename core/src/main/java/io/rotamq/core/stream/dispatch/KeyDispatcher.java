package io.rotamq.core.stream.dispatch;

import io.rotamq.core.port.DropReason;
import io.rotamq.core.port.GroupOption;
import io.rotamq.core.port.GroupSettings.UnmatchedKeys;
import io.rotamq.core.stream.model.StreamRecord;
import io.rotamq.core.stream.model.SubscriptionCounter;
import io.rotamq.core.stream.model.SubscriptionDefinition;
import io.rotamq.core.stream.model.SubscriptionStatus;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Dispatches {@code key_shared}: only the head of a key's queue is ever in flight, and its owner is
 * chosen each time it becomes available. So a key moves only between two deliveries, and a blocked
 * key delays no other. Once half of the read-ahead is used, the records of keys and consumers that
 * have enough queued are deferred.
 */
final class KeyDispatcher extends PartitionDispatcher {
    private static final int LISTED_KEYS = 10;

    /** What a key may have queued once half of the read-ahead is used, and at three quarters. */
    private static final int KEY_QUOTA = 256;

    private static final int LOW_KEY_QUOTA = 8;

    /** The same for the available keys of a consumer. */
    private static final int OWNER_QUOTA = 1_024;

    private static final int LOW_OWNER_QUOTA = 32;

    /** Bounds the deferred records: 8 million at the least, in 10 MB of heap. */
    private static final int MAX_CURSOR_BYTES = 2 << 20;

    /** Unread records that are searched for more keys, to advise on scale. */
    private static final int SAMPLED_RECORDS = 2_048;

    /** So many delayed keys of a subscription hold up no other key: some 25 MB of heap. */
    private static final int MAX_EXEMPT_KEYS = 100_000;

    /** What a key and the gap of its deferred records count for. */
    private static final int DELAYED_KEY_WEIGHT = 2 * ENTRY_WEIGHT;

    private final Map<String, KeyQueue> keys = new HashMap<>();

    /** The keys whose head is delayed, by its offset. */
    private final Map<Long, KeyQueue> delayed = new HashMap<>();

    private int exemptKeys;

    /** The available keys of each consumer, by its index. */
    private final List<PriorityQueue<KeyQueue>> available = new ArrayList<>();

    private Set<String> held = Set.of();
    private final DeferredRecords deferred = new DeferredRecords();
    private List<ConsumerState> owners = List.of();
    private int deferredKeys;
    private int sampledKeys;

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
        boolean more = false;
        boolean idle = false;
        DeferredRecords.Gap wanted =
                skipsUnowned() ? deferred.ofOwner(DeferredRecords.NO_OWNER) : null;
        for (int i = 0; i < consumers.size(); i++) {
            more |= serve(consumers.get(i), available.get(i));
            if (available.get(i).isEmpty() && consumers.get(i).hasCredit()) {
                idle |= deferred.ofOwner(i) == null;
                wanted = wanted == null ? deferred.ofOwner(i) : wanted;
            }
        }
        more |= !deferred.isEmpty() && deferred.scan(isFull() ? null : wanted) && readDeferred();
        return (idle && readOn()) || more;
    }

    private boolean serve(ConsumerState consumer, PriorityQueue<KeyQueue> queues) {
        for (int i = 0; i < QUANTUM; i++) {
            StreamRecord record =
                    queues.isEmpty() || !consumer.hasCredit()
                            ? null
                            : load(queues.element().head());
            if (record == null) {
                return false;
            }
            if (reader.dropIfExpired(record)) {
                reader.cursor.acknowledge(record.offset());
                next(queues.remove());
            } else if (consumer.claim()) {
                sendHead(queues.remove(), record, consumer);
            } else {
                return false;
            }
        }
        return true;
    }

    private boolean readOn() {
        for (int i = 0; i < QUANTUM; i++) {
            StreamRecord record = reader.cursor.offsetBytes() < MAX_CURSOR_BYTES ? peek() : null;
            if (record == null) {
                return false;
            }
            reader.cursor.take();
            String key = record.key();
            KeyQueue queue = keys.get(key);
            boolean tight =
                    !deferred.isEmpty()
                            || context.readAhead >= SubscriptionContext.MAX_READ_AHEAD / 2;
            if (!tight || (gapOf(key) == null && !defer(key, queue, record.offset(), false))) {
                enqueue(key, queue, record);
            }
        }
        return true;
    }

    /** Continues the scan of deferred records. */
    private boolean readDeferred() {
        for (int i = 0; i < QUANTUM; i++) {
            long unread = reader.cursor.peek();
            long offset = reader.cursor.nextUnacknowledged(deferred.scanPosition(), unread);
            if (offset >= unread) {
                deferred.endScan(true);
                break;
            }
            StreamRecord record = load(offset);
            if (record == null) {
                return false;
            }
            readmit(record);
            if (!deferred.advance(offset)) {
                break;
            }
        }
        chargeDeferredKeys();
        return true;
    }

    private void readmit(StreamRecord record) {
        String key = record.key();
        KeyQueue queue = keys.get(key);
        DeferredRecords.Gap gap = gapOf(key);
        long offset = record.offset();
        if (gap == null
                || !deferred.admits(gap, offset)
                || (queue != null && offset <= queue.tail())) {
            return;
        }
        if (reader.dropIfExpired(record)) {
            reader.cursor.acknowledge(offset);
        } else if (!defer(key, queue, offset, true)) {
            deferred.drained(key, false);
            enqueue(key, queue, record);
        }
    }

    private DeferredRecords.@Nullable Gap gapOf(String key) {
        DeferredRecords.Gap own = deferred.ofKey(key);
        return own != null ? own : deferred.ofOwner(context.consumers.ownerOf(key));
    }

    /** Defers the record if its key or its consumer has enough queued. */
    private boolean defer(String key, @Nullable KeyQueue queue, long offset, boolean inScan) {
        if (context.readAhead < SubscriptionContext.MAX_READ_AHEAD / 2) {
            return false;
        }
        boolean low = context.readAhead >= SubscriptionContext.MAX_READ_AHEAD / 4 * 3;
        boolean hot =
                queue != null
                        && (queue.state == KeyQueue.State.DELAYED
                                || queue.queued() >= (low ? LOW_KEY_QUOTA : KEY_QUOTA));
        boolean ownGap = deferred.ofKey(key) != null;
        if (hot || (ownGap && queue != null && isFull())) {
            deferred.deferKey(key, offset, inScan);
            chargeDeferredKeys();
            return true;
        }
        int owner = context.consumers.ownerOf(key);
        boolean saturated =
                owner < 0
                        ? !skipsUnowned()
                        : available.get(owner).size() >= (low ? LOW_OWNER_QUOTA : OWNER_QUOTA);
        if (ownGap || !(saturated || isFull())) {
            return false;
        }
        deferred.deferOwner(owner, offset, inScan);
        return true;
    }

    private void chargeDeferredKeys() {
        charge((deferred.keys() - deferredKeys) * ENTRY_WEIGHT);
        deferredKeys = deferred.keys();
    }

    private void enqueue(String key, @Nullable KeyQueue queue, StreamRecord record) {
        if (queue == null) {
            begin(new KeyQueue(key, record.offset()), record);
        } else {
            queue.add(record.offset());
            charge(1);
        }
    }

    private boolean skipsUnowned() {
        return !context.consumers.all().isEmpty()
                && !context.definition().paused()
                && context.options().get(GroupOption.UNMATCHED_KEYS) == UnmatchedKeys.SKIP;
    }

    private void begin(KeyQueue queue, StreamRecord record) {
        keys.put(queue.key, queue);
        charge(ENTRY_WEIGHT);
        int owner = context.consumers.ownerOf(queue.key);
        if (owner >= 0
                && !isHeld(queue)
                && !reader.cursor.isDelayed(queue.head())
                && available.get(owner).isEmpty()
                && context.consumers.all().get(owner).claim()) {
            sendHead(queue, record, context.consumers.all().get(owner));
        } else {
            assign(queue, owner);
        }
    }

    private void sendHead(KeyQueue queue, StreamRecord record, ConsumerState consumer) {
        queue.state = KeyQueue.State.IN_FLIGHT;
        send(record, consumer, queue);
    }

    private boolean isHeld(KeyQueue queue) {
        return !held.isEmpty() && held.contains(queue.key);
    }

    private void assign(KeyQueue queue, int owner) {
        if (reader.cursor.isDelayed(queue.head())) {
            holdBack(queue);
        } else if (isHeld(queue)) {
            queue.state = KeyQueue.State.HELD;
        } else if (owner >= 0) {
            queue.state = KeyQueue.State.AVAILABLE;
            available.get(owner).add(queue);
        } else if (!skipsUnowned()) {
            queue.state = KeyQueue.State.UNOWNED;
        } else {
            context.drop(SubscriptionCounter.SKIPPED, DropReason.KEY_FILTERED, 1L + queue.queued());
            do {
                reader.cursor.acknowledge(queue.head());
            } while (advance(queue));
        }
    }

    /** Makes the oldest retained record of the key available. */
    private void offer(KeyQueue queue) {
        while (!isRetained(queue.head())) {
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
        charge(more ? -1 : -ENTRY_WEIGHT);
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
        held = context.group.heldKeys(reader.partition.index());
        available.clear();
        context.consumers
                .all()
                .forEach(_ -> available.add(new PriorityQueue<>(KeyQueue.OLDEST_FIRST)));
        for (KeyQueue queue : List.copyOf(keys.values())) {
            if (queue.state == KeyQueue.State.DELAYED) {
                if (!isRetained(queue.head())) {
                    delayEnded(queue.head());
                }
            } else if (queue.state != KeyQueue.State.IN_FLIGHT
                    && queue.state != KeyQueue.State.SUSPENDED) {
                offer(queue);
            }
        }
    }

    @Override
    void attemptEnded(Delivery delivery) {
        super.attemptEnded(delivery);
        Objects.requireNonNull(delivery.key).state = KeyQueue.State.SUSPENDED;
    }

    @Override
    void requeue(Delivery delivery) {
        offer(Objects.requireNonNull(delivery.key));
    }

    @Override
    void delayBegan(Delivery delivery) {
        holdBack(Objects.requireNonNull(delivery.key));
    }

    private void holdBack(KeyQueue queue) {
        queue.state = KeyQueue.State.DELAYED;
        delayed.put(queue.head(), queue);
        if (context.exemptKeys < MAX_EXEMPT_KEYS) {
            exempt(1);
        }
    }

    @Override
    void delayEnded(long offset) {
        KeyQueue queue = delayed.remove(offset);
        if (queue != null) {
            exempt(Math.min(0, delayed.size() - exemptKeys));
            offer(queue);
        }
    }

    private void exempt(int change) {
        exemptKeys += change;
        context.exemptKeys += change;
        charge(-change * DELAYED_KEY_WEIGHT);
    }

    @Override
    void close() {
        exempt(-exemptKeys);
        super.close();
    }

    @Override
    void finished(Delivery delivery) {
        next(Objects.requireNonNull(delivery.key));
    }

    @Override
    SubscriptionStatus.BlockedKeys blockedKeys() {
        PriorityQueue<KeyQueue> oldest = new PriorityQueue<>(KeyQueue.OLDEST_FIRST.reversed());
        int blocked = 0;
        for (KeyQueue queue : keys.values()) {
            if (!obstacle(queue).isEmpty()) {
                oldest.add(queue);
                if (++blocked > LISTED_KEYS) {
                    oldest.remove();
                }
            }
        }
        return new SubscriptionStatus.BlockedKeys(
                blocked,
                oldest.stream()
                        .sorted(KeyQueue.OLDEST_FIRST)
                        .map(
                                queue ->
                                        new SubscriptionStatus.BlockedKey(
                                                queue.key,
                                                queue.head(),
                                                queue.queued(),
                                                obstacle(queue)))
                        .toList());
    }

    @Override
    boolean withdraw(Delivery delivery) {
        KeyQueue queue = Objects.requireNonNull(delivery.key);
        if (!reader.cursor.isUnacknowledged(delivery.offset)) {
            return false;
        }
        available.forEach(each -> each.remove(queue));
        queue.state = KeyQueue.State.SUSPENDED;
        return true;
    }

    /**
     * The keys that have been read and are not in back-off, and those of the next unread records.
     */
    @Override
    long runnable() {
        long unread = reader.cursor.peek();
        long end = Math.min(reader.partition.end(), unread + SAMPLED_RECORDS);
        if (unread < end && load(unread) == null) {
            return Math.max(
                    keys.isEmpty() ? 1 : 0,
                    keys.size() - suspended() + sampledKeys); // until it is fetched
        }
        Set<String> found = new HashSet<>();
        SubscriptionDefinition definition = context.definition();
        for (long offset = unread; offset < end; offset++) {
            StreamRecord record = reader.partition.cached(offset);
            if (record != null
                    && record.isFor(definition.id())
                    && definition.filter().matches(record.topic())
                    && !keys.containsKey(record.key())) {
                found.add(record.key());
            }
        }
        sampledKeys = found.size();
        return Math.max(0, keys.size() - suspended() + sampledKeys);
    }

    private static String obstacle(KeyQueue queue) {
        return switch (queue.state) {
            case AVAILABLE -> "";
            case IN_FLIGHT -> queue.queued() > 0 ? "unacknowledged" : "";
            case HELD -> "unacknowledged";
            case SUSPENDED, DELAYED -> "retry";
            case UNOWNED -> "no_consumer";
        };
    }

    @Override
    boolean blocks(String key) {
        return keys.containsKey(key)
                || held.contains(key)
                || (!deferred.isEmpty() && gapOf(key) != null);
    }
}
