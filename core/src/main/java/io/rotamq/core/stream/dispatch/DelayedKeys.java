package io.rotamq.core.stream.dispatch;

import io.rotamq.core.stream.model.StreamException;
import io.rotamq.core.stream.model.StreamRecord;
import io.rotamq.core.stream.parking.EvictedKeys;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The keys of one partition whose head is delayed. They take none of the read-ahead, so that they
 * hold up no other key. A subscription keeps a fixed number in memory, and evicts the others to
 * rows until their delay ends.
 */
final class DelayedKeys implements EvictedKeys.Owner {
    /** What a key and the gap of its deferred records count for. */
    private static final int WEIGHT = 2 * PartitionDispatcher.ENTRY_WEIGHT;

    private static final int LOOKED_UP_RECORDS = 512;

    private final KeyDispatcher dispatcher;
    private final SubscriptionContext context;
    private final PartitionReader reader;
    private final EvictedKeys evicted;

    /** By the offset of the head. */
    private final Map<Long, KeyQueue> resident = new HashMap<>();

    /** The heads of evicted keys whose delay has ended. */
    private final TreeSet<Long> due = new TreeSet<>();

    /** How many of the resident keys have been taken off the read-ahead. */
    private int exempt;

    DelayedKeys(KeyDispatcher dispatcher) {
        this.dispatcher = dispatcher;
        this.context = dispatcher.context;
        this.reader = dispatcher.reader;
        this.evicted = new EvictedKeys(reader.partition.log(), context.definition().id(), this);
    }

    void add(KeyQueue queue) {
        queue.state = KeyQueue.State.DELAYED;
        resident.put(queue.head(), queue);
        if (context.exemptKeys < context.parking.limits().residentKeys()) {
            exempt(1);
        } else if (context.parking.isAllowed()) {
            evicted.store(queue.key, queue.head());
        }
    }

    /** Ends a delay. The result is its key, if that is in memory; an evicted one becomes due. */
    @Nullable KeyQueue end(long head) {
        KeyQueue queue = remove(head);
        if (queue == null && evicted.isHead(head)) {
            due.add(head);
        }
        return queue;
    }

    private @Nullable KeyQueue remove(long head) {
        KeyQueue queue = resident.remove(head);
        exempt(Math.min(0, resident.size() - exempt));
        return queue;
    }

    int due() {
        return due.size();
    }

    /** The head of an evicted key that is due; null if there is none, or it must be fetched. */
    @Nullable StreamRecord nextDue() {
        return due.isEmpty() ? null : dispatcher.load(due.first());
    }

    /** False unless an evicted key waited for that record; the caller takes the key back. */
    boolean restore(StreamRecord head) {
        if (!evicted.isHead(head.offset())) {
            return false;
        }
        due.remove(head.offset());
        evicted.restore(head.key(), head.offset());
        return true;
    }

    /** Drops the evicted keys whose head retention has removed; returns the first head or -1. */
    long followTrim() {
        long start = reader.partition.start();
        due.headSet(start).removeIf(head -> !dispatcher.isRetained(head));
        return evicted.dropBefore(start, head -> !dispatcher.isRetained(head));
    }

    long evicted() {
        return evicted.size();
    }

    /**
     * Whether {@link #isEvicted} can answer for a record's key. If not, that is looked up with the
     * keys of the next records, and a round of dispatching follows.
     */
    boolean knows(String key, long offset) {
        if (evicted.knows(key)) {
            return true;
        }
        if (evicted.canLookUp()) {
            List<String> keys = new ArrayList<>(List.of(key));
            for (long at = offset; keys.size() < LOOKED_UP_RECORDS; ) {
                at =
                        reader.cursor.nextUnacknowledged(
                                at + 1, Math.max(at + 1, reader.cursor.next()));
                StreamRecord record = reader.partition.cached(at);
                if (record == null) {
                    break;
                }
                keys.add(record.key());
            }
            evicted.lookUp(keys);
        }
        return false;
    }

    boolean isEvicted(String key) {
        return evicted.contains(key);
    }

    void tick() {
        evicted.tick();
    }

    void close() {
        exempt(-exempt);
    }

    private void exempt(int change) {
        exempt += change;
        context.exemptKeys += change;
        dispatcher.charge(-change * WEIGHT);
    }

    @Override
    public boolean evict(long head) {
        KeyQueue queue = remove(head);
        if (queue != null) {
            dispatcher.forget(queue);
        }
        return queue != null || evicted.isHead(head);
    }

    @Override
    public void resume() {
        context.wake.run();
    }

    @Override
    public void failed(StreamException problem) {
        context.storageFailed(problem);
    }

    @Override
    public boolean isClosed() {
        return dispatcher.isClosed();
    }
}
