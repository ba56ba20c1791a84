package io.rotamq.worker.store;

import io.rotamq.worker.event.DeviceKey;
import io.rotamq.worker.event.Event;
import io.rotamq.worker.event.Message;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * A store for one process whose state is in memory too. Parked records and checkpoints end with the
 * process, and the effects of a handler that throws are not undone.
 */
public final class MemoryStore implements CheckpointStore<Transaction> {
    private final Map<DeviceKey, Row> rows = new ConcurrentHashMap<>();

    /** Those that were stored without being owned. */
    private final NavigableMap<DeviceKey, Row> otherRows = new ConcurrentSkipListMap<>();

    private final Map<DeviceKey, NavigableMap<Long, Event>> parked = new ConcurrentHashMap<>();
    private final Map<Long, DeadLetter> deadLetters = new ConcurrentSkipListMap<>();
    private final AtomicLong counter = new AtomicLong();
    private final Semaphore freeDevices;
    private final Semaphore freeMessages;

    /** A store for a million devices and 100,000 messages. */
    public MemoryStore() {
        this(1_000_000, 100_000);
    }

    /**
     * A store that fails at its limits, because evicting a checkpoint would repeat effects.
     *
     * @param maxMessages parked records and dead letters together
     */
    public MemoryStore(int maxDevices, int maxMessages) {
        freeDevices = new Semaphore(maxDevices);
        freeMessages = new Semaphore(maxMessages);
    }

    @Override
    public Lease<Transaction> acquire(List<DeviceKey> keys) {
        Row[] owned = new Row[keys.size()];
        for (int i = 0; i < owned.length; i++) {
            Row row = rows.get(keys.get(i));
            owned[i] = row != null ? row : rows.computeIfAbsent(keys.get(i), this::newRow);
            if (owned[i].lock.isHeldByCurrentThread()) {
                throw new IllegalStateException("an effect must not call its own gate");
            }
        }
        for (Row row : owned) {
            row.lock.lock();
        }
        return new MemoryLease(keys, owned);
    }

    private Row newRow(DeviceKey key) {
        reserve(freeDevices, "maxDevices");
        return new Row(key);
    }

    private static void reserve(Semaphore free, String limit) {
        if (!free.tryAcquire()) {
            throw new StoreException("the in-memory store is full: raise " + limit, null);
        }
    }

    @Override
    public boolean reachesOtherRows() {
        return true;
    }

    @Override
    public boolean rollsBackEffects() {
        return false;
    }

    @Override
    public List<DeviceKey> due(long cutoff, int limit) {
        return parked.keySet().stream()
                .flatMap(key -> checkpoint(key).stream())
                .filter(c -> c.stopReason() == null && c.parked() > 0)
                .filter(c -> c.waitingSince() <= cutoff || buffer(c.key()).containsKey(c.next()))
                .map(Checkpoint::key)
                .limit(limit)
                .toList();
    }

    private NavigableMap<Long, Event> buffer(DeviceKey key) {
        return parked.getOrDefault(key, Collections.emptyNavigableMap());
    }

    @Override
    public Optional<Checkpoint> checkpoint(DeviceKey key) {
        return Optional.ofNullable(rows.get(key)).map(row -> row.checkpoint);
    }

    @Override
    public List<Checkpoint> stopped(int limit) {
        return rows.values().stream()
                .map(row -> row.checkpoint)
                .filter(c -> c.stopReason() != null)
                .limit(limit)
                .toList();
    }

    @Override
    public List<DeadLetter> deadLetters(int limit) {
        return deadLetters.values().stream().limit(limit).toList();
    }

    @Override
    public void deleteDeadLetter(long id) {
        if (deadLetters.remove(id) != null) {
            freeMessages.release();
        }
    }

    private static final class Row {
        final ReentrantLock lock = new ReentrantLock();
        volatile Checkpoint checkpoint;

        Row(DeviceKey key) {
            checkpoint = Checkpoint.initial(key);
        }
    }

    private final class MemoryLease implements Lease<Transaction>, Transaction {
        private final List<DeviceKey> keys;
        private final Row[] owned;
        private final long token = counter.incrementAndGet();
        private final List<Runnable> undo = new ArrayList<>();
        private int unparked;

        MemoryLease(List<DeviceKey> keys, Row[] owned) {
            this.keys = keys;
            this.owned = owned;
        }

        @Override
        public long fencingToken() {
            return token;
        }

        @Override
        public Transaction transaction() {
            return this;
        }

        @Override
        public Checkpoint checkpoint(DeviceKey key) {
            return row(key).checkpoint;
        }

        private Row row(DeviceKey key) {
            return owned[Collections.binarySearch(keys, key)];
        }

        @Override
        public boolean reachesOtherRows() {
            return true;
        }

        @Override
        public @Nullable Checkpoint ceiling(DeviceKey key) {
            Row exact = rows.get(key);
            if (exact != null && exact.checkpoint.next() != Checkpoint.UNKNOWN) {
                return exact.checkpoint;
            }
            DeviceKey last = new DeviceKey(key.device(), Long.MAX_VALUE);
            for (Row row : otherRows.subMap(key, last).values()) {
                if (row.checkpoint.next() != Checkpoint.UNKNOWN) {
                    return row.checkpoint;
                }
            }
            return null;
        }

        @Override
        public List<Event> parked(DeviceKey key, long from, long to) {
            return List.copyOf(buffer(key).subMap(from, to).values());
        }

        @Override
        public long firstParked(DeviceKey key) {
            return buffer(key).firstKey();
        }

        @Override
        public void park(Event event) {
            reserve(freeMessages, "maxMessages");
            add(event);
            undo.add(() -> {
                remove(event);
                freeMessages.release();
            });
        }

        @Override
        public int unparkBelow(DeviceKey key, long sequence) {
            List<Event> removed = parked(key, 0, sequence);
            removed.forEach(this::remove);
            undo.add(() -> removed.forEach(this::add));
            unparked += removed.size();
            return removed.size();
        }

        private void add(Event event) {
            parked.computeIfAbsent(event.key(), key -> new ConcurrentSkipListMap<>())
                    .put(event.sequence(), event);
        }

        private void remove(Event event) {
            NavigableMap<Long, Event> buffer = buffer(event.key());
            buffer.remove(event.sequence());
            if (buffer.isEmpty()) {
                parked.remove(event.key());
            }
        }

        @Override
        public void deadLetter(Message message, String reason) {
            reserve(freeMessages, "maxMessages");
            long id = counter.incrementAndGet();
            deadLetters.put(id, new DeadLetter(id, reason, message));
            undo.add(() -> deleteDeadLetter(id));
        }

        @Override
        public void commit(List<Checkpoint> checkpoints) {
            // First what can fail.
            List<Row> targets = checkpoints.stream().map(each -> anyRow(each.key())).toList();
            for (int i = 0; i < targets.size(); i++) {
                targets.get(i).checkpoint = checkpoints.get(i);
            }
            undo.clear();
            if (unparked > 0) {
                freeMessages.release(unparked);
            }
        }

        private Row anyRow(DeviceKey key) {
            int at = Collections.binarySearch(keys, key);
            if (at >= 0) {
                return owned[at];
            }
            Row row = rows.computeIfAbsent(key, MemoryStore.this::newRow);
            otherRows.put(key, row);
            return row;
        }

        @Override
        public boolean isTransient(Exception failure) {
            return failure instanceof StoreException;
        }

        @Override
        public void close() {
            for (int i = undo.size() - 1; i >= 0; i--) {
                undo.get(i).run();
            }
            for (Row row : owned) {
                row.lock.unlock();
            }
        }
    }
}
