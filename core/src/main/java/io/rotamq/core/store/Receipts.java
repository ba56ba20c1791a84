package io.rotamq.core.store;

import io.rotamq.core.port.Batch;
import io.rotamq.core.port.Store;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Remembers which QoS 2 messages a session or this node has accepted, across crashes, so that other
 * nodes can resend freely. Receipts expire a generation at a time. Any shard.
 */
public final class Receipts {
    /** Bounds memory: a full generation ends early. */
    private static final int GENERATION_SIZE = 500_000;

    private static final long GENERATION_MILLIS = 30_000;
    private static final int VERSION = 1;
    private static final byte[] PREFIX = "core/receipt/".getBytes(StandardCharsets.UTF_8);

    private volatile Generation current = new Generation(0);
    private volatile Generation previous = new Generation(0);

    /** The generations from the start of an outage, which are the ones that resends will hit. */
    private volatile List<Generation> pinned = List.of();

    private long healthySince;
    private long rotated;

    private record Generation(long number, Map<Long, Scope> scopes, AtomicInteger size) {
        Generation(long number) {
            this(number, new ConcurrentHashMap<>(), new AtomicInteger());
        }

        @Nullable Scope find(long scope, long id) {
            Scope found = scopes.get(scope);
            return found != null && found.ids.contains(id) ? found : null;
        }
    }

    private static final class Scope {
        final Set<Long> ids = ConcurrentHashMap.newKeySet(2);
        long lastId;
        long lastArrival;
    }

    /** The scope of a peer or a clean session. A persistent session's scope is its id. */
    public static long scope(String name) {
        long hash = 0;
        for (int i = 0; i < name.length(); i++) {
            hash = (hash + name.charAt(i)) * 0x9E37_79B9_7F4A_7C15L;
        }
        return hash | Long.MIN_VALUE;
    }

    public boolean contains(long scope, long id) {
        return find(scope, id) != null;
    }

    /**
     * Like {@link #contains}, but one arrival may bring a copy for each overlapping subscription.
     */
    public boolean isDuplicate(long scope, long id, long arrival) {
        Scope found = find(scope, id);
        return found != null && (found.lastId != id || found.lastArrival != arrival);
    }

    private @Nullable Scope find(long scope, long id) {
        Scope found = current.find(scope, id);
        if (found == null) {
            found = previous.find(scope, id);
        }
        List<Generation> older = pinned;
        for (int i = 0; found == null && i < older.size(); i++) {
            found = older.get(i).find(scope, id);
        }
        return found;
    }

    /** Adds a receipt in memory only. */
    public void add(long scope, long id, long arrival) {
        Generation generation = current;
        Scope target = generation.scopes().computeIfAbsent(scope, _ -> new Scope());
        target.lastId = id;
        target.lastArrival = arrival;
        if (target.ids.add(id)) {
            generation.size().incrementAndGet();
        }
    }

    /**
     * Stores a receipt.
     *
     * @param message the id of an uncommitted message without which the receipt is void; else 0
     */
    public void put(Batch batch, long scope, long id, long message) {
        batch.put(Store.Kind.META).bytes(PREFIX).u64(current.number()).u64(scope).u64(id);
        batch.value().u8(VERSION).varint(message).end();
    }

    public void forEach(long scope, Consumer<Long> sink) {
        List<Generation> all = new ArrayList<>(List.of(current, previous));
        all.addAll(pinned);
        for (Generation generation : all) {
            Scope found = generation.scopes().get(scope);
            if (found != null) {
                found.ids.forEach(sink);
            }
        }
    }

    /** Reads an entry of the kind META, before the shards run. */
    public void restore(byte[] key, byte[] value, Set<Long> uncommitted, Batch repairs) {
        if (Arrays.mismatch(key, PREFIX) != PREFIX.length) {
            return;
        }
        RecordReader name =
                RecordReader.key(
                        Store.Kind.META, Arrays.copyOfRange(key, PREFIX.length, key.length));
        current = new Generation(name.u64(), current.scopes(), current.size());
        if (uncommitted.contains(RecordReader.value(Store.Kind.META, value, VERSION).varint())) {
            repairs.delete(Store.Kind.META, key);
        } else {
            add(name.u64(), name.u64(), 0);
        }
    }

    /**
     * Receipts age only while the cluster is healthy, because resends follow a repair. One shard.
     */
    public void expire(long now, boolean healthy, Journal journal) {
        if (!healthy) {
            healthySince = now;
        }
        if (now - Math.max(healthySince, rotated) < GENERATION_MILLIS
                && current.size().get() < GENERATION_SIZE) {
            return;
        }
        rotated = now;
        boolean stored = previous.size().get() > 0 || !pinned.isEmpty();
        if (now - healthySince >= GENERATION_MILLIS) {
            pinned = List.of();
        } else if (pinned.isEmpty() && !healthy) {
            pinned = List.of(previous, current);
        }
        long from = pinned.isEmpty() ? 0 : pinned.getLast().number() + 1;
        if (stored && from < current.number()) {
            journal.record()
                    .deleteRange(Store.Kind.META, firstKey(from), firstKey(current.number()));
        }
        previous = current;
        current = new Generation(previous.number() + 1);
    }

    private static byte[] firstKey(long generation) {
        return ByteBuffer.allocate(PREFIX.length + Long.BYTES)
                .put(PREFIX)
                .putLong(generation)
                .array();
    }
}
