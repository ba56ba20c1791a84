package io.rotamq.server.security.record;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.rotamq.core.port.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One node's access records in memory. Of two changes to one entry the later wins, so nodes agree
 * once they have merged each other's records, in any order. Thread-safe; lookups take no lock.
 */
public final class AccessRecords {
    /** Nodes compare their records in this many parts. Part of the link protocol. */
    static final int BUCKETS = 1_024;

    /** How long an ended record is kept, so that a returning node does not bring back an older. */
    private static final Duration REMEMBERED = Duration.ofDays(30);

    private static final int MAX_ENDED = 5_000;

    private final Clock clock;
    private final Map<String, Map<String, AccessRecord>> byKind = new ConcurrentHashMap<>();
    private final List<Listener> listeners = new CopyOnWriteArrayList<>();

    // Guarded by this.
    private final long[] digests = new long[BUCKETS];
    private long forgottenBefore;

    /** Called in the order of the changes, before {@link #merge} returns; must not block. */
    @FunctionalInterface
    public interface Listener {
        /**
         * Reports the records that were merged or forgotten.
         *
         * @param replaced whether any of them took the place of another
         */
        void changed(List<AccessRecord> records, boolean replaced);
    }

    public AccessRecords(Clock clock) {
        this.clock = clock;
        this.forgottenBefore = clock.wallMillisAgo(REMEMBERED.toMillis());
    }

    public void listen(Listener listener) {
        listeners.add(listener);
    }

    /** The entry; null if there is none or it was removed. */
    public @Nullable AccessRecord find(String kind, String name) {
        AccessRecord record = of(kind).get(name);
        return record == null || record.isRemoval() ? null : record;
    }

    /** The entries of a kind, in no order. */
    public Stream<AccessRecord> entries(String kind) {
        return of(kind).values().stream().filter(record -> !record.isRemoval());
    }

    /** Whether there is an entry of that kind, or ever was one that does not end. */
    public boolean isUsed(String kind) {
        return !of(kind).isEmpty();
    }

    /** The number of records, including removals. */
    public int size() {
        return byKind.values().stream().mapToInt(Map::size).sum();
    }

    /** A change that wins over the present record, even if another node's clock is ahead. */
    public AccessRecord next(String kind, String name, String by, long endsAt, String value) {
        String storedName = asStored(name);
        AccessRecord previous = of(kind).get(storedName);
        long changedAt =
                Math.max(clock.wallMillis(), previous == null ? 0 : previous.changedAt() + 1);
        return new AccessRecord(
                kind, storedName, changedAt, by, Math.max(endsAt, changedAt), asStored(value));
    }

    /** JSON can carry half a surrogate pair, which would differ from its stored copy for ever. */
    public static String asStored(String text) {
        return new String(text.getBytes(UTF_8), UTF_8);
    }

    /** Takes those that are later than its own. */
    public synchronized void merge(Collection<AccessRecord> records) {
        List<AccessRecord> taken = new ArrayList<>();
        boolean replaced = false;
        for (AccessRecord record : records) {
            AccessRecord known = current(record);
            boolean forgotten = record.endsAt() < forgottenBefore;
            if (known == null ? forgotten : AccessRecord.OLDEST_FIRST.compare(record, known) <= 0) {
                continue;
            }
            if (known != null) {
                toggleDigest(known);
                replaced = true;
            }
            if (forgotten) {
                of(record.kind()).remove(record.name());
            } else {
                of(record.kind()).put(record.name(), record);
                toggleDigest(record);
            }
            taken.add(record);
        }
        announce(taken, replaced);
    }

    /** Drops the records that ended long ago, and all but the latest of those that have ended. */
    synchronized void forgetEnded() {
        long now = clock.wallMillisAgo(0);
        List<AccessRecord> ended =
                all().filter(record -> record.endsAt() < now)
                        .sorted(Comparator.comparingLong(AccessRecord::endsAt).reversed())
                        .toList();
        forgottenBefore =
                Math.max(
                        clock.wallMillisAgo(REMEMBERED.toMillis()),
                        ended.size() < MAX_ENDED ? 0 : ended.get(MAX_ENDED - 1).endsAt());
        List<AccessRecord> forgotten =
                ended.stream().filter(record -> record.endsAt() < forgottenBefore).toList();
        for (AccessRecord record : forgotten) {
            of(record.kind()).remove(record.name());
            toggleDigest(record);
        }
        announce(forgotten, false);
    }

    private void announce(List<AccessRecord> records, boolean replaced) {
        if (!records.isEmpty()) {
            listeners.forEach(listener -> listener.changed(records, replaced));
        }
    }

    /** The present record with the same key, also a removal. */
    @Nullable AccessRecord current(AccessRecord record) {
        return of(record.kind()).get(record.name());
    }

    @Nullable AccessRecord current(String key) {
        String[] names = key.split("/", 2);
        return names.length == 2 ? of(names[0]).get(names[1]) : null;
    }

    Stream<AccessRecord> all() {
        return byKind.values().stream().flatMap(records -> records.values().stream());
    }

    /** Includes the removals. */
    Collection<AccessRecord> all(String kind) {
        return of(kind).values();
    }

    List<AccessRecord> inBuckets(Set<Integer> buckets) {
        return all().filter(record -> buckets.contains(bucket(record))).toList();
    }

    /** One number per bucket, equal on nodes that have the same records in it. */
    synchronized List<Long> digests() {
        return Arrays.stream(digests).boxed().toList();
    }

    private Map<String, AccessRecord> of(String kind) {
        Map<String, AccessRecord> records = byKind.get(kind);
        return records != null
                ? records
                : byKind.computeIfAbsent(kind, _ -> new ConcurrentHashMap<>());
    }

    /** The rules travel together: half of them could deny what all of them allow. */
    private static int bucket(AccessRecord record) {
        return record.kind().equals(AccessRecord.RULE)
                ? 0
                : Math.floorMod(record.name().hashCode(), BUCKETS);
    }

    /** Adds a record's FNV-1a hash to its bucket, or takes it out again. */
    private void toggleDigest(AccessRecord record) {
        String text = record.key() + " " + record.text();
        long hash = 0xcbf29ce484222325L;
        for (int i = 0; i < text.length(); i++) {
            hash = (hash ^ text.charAt(i)) * 0x100000001b3L;
        }
        digests[bucket(record)] ^= hash;
    }
}
