package io.rotamq.storage.cold;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.rotamq.core.port.Batch;
import io.rotamq.core.port.Store;
import java.io.IOException;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The segments of all logs and the queue of objects to delete, kept in the store of the logs. Every
 * segment object is in one of the two from before its upload until after its deletion, so a crash
 * leaves no orphan and the bucket is never listed. Lookups are lock-free; changes block until
 * committed.
 */
final class Manifest {
    private static final String SEGMENTS = "cold/segments/";
    private static final String DELETIONS = "cold/deletions/";

    private static final String MARKER = "cold/marker";
    private static final int SAMPLED_LOGS = 8;

    private final Store store;
    private final InstantSource clock;

    /** By log, then by end offset. */
    private final Map<String, NavigableMap<Long, Segment>> segments = new ConcurrentHashMap<>();

    private final NavigableMap<Long, Deletion> deletions = new ConcurrentSkipListMap<>();
    private long sequence;
    private volatile TierMarker.@Nullable Entry marker;

    Manifest(Store store, InstantSource clock) {
        this.store = store;
        this.clock = clock;
        store.forEach(
                Store.Kind.META,
                (key, value) -> {
                    if (isSegment(key)) {
                        add(Segment.decode(value));
                    } else if (new String(key, UTF_8).startsWith(DELETIONS)) {
                        enqueue(Deletion.decode(value));
                    } else if (new String(key, UTF_8).equals(MARKER)) {
                        marker = TierMarker.Entry.decode(value);
                    }
                });
        sequence = deletions.isEmpty() ? 0 : deletions.lastKey();
    }

    static boolean isSegment(byte[] key) {
        return new String(key, UTF_8).startsWith(SEGMENTS);
    }

    /** The first segment with a record at or after the offset. */
    @Nullable Segment find(String log, long offset) {
        Map.Entry<Long, Segment> entry = segmentsOf(log).higherEntry(offset);
        return entry == null ? null : entry.getValue();
    }

    /** The end of the log's last segment; 0 if it has none. */
    long end(String log) {
        return Objects.requireNonNullElse(segmentsOf(log).floorKey(Long.MAX_VALUE), 0L);
    }

    ColdUsage usage(String log) {
        return segmentsOf(log).values().stream()
                .map(ColdUsage::of)
                .reduce(ColdUsage.NONE, ColdUsage::plus);
    }

    /** The oldest and the newest segment of a few logs; empty only if there are no segments. */
    List<Segment> sample() {
        return segments.values().stream()
                .filter(log -> !log.isEmpty())
                .limit(SAMPLED_LOGS)
                .flatMap(log -> Stream.of(log.firstEntry(), log.lastEntry()))
                .filter(Objects::nonNull)
                .map(Map.Entry::getValue)
                .distinct()
                .toList();
    }

    /** Null until the store has first reached its object store. */
    TierMarker.@Nullable Entry marker() {
        return marker;
    }

    void saveMarker(TierMarker.Entry entry) throws IOException {
        Batch batch = new Batch();
        batch.put(Store.Kind.META, MARKER.getBytes(UTF_8), entry.encode());
        write(batch);
        marker = entry;
    }

    /** A live view, oldest first. */
    Collection<Deletion> deletions() {
        return deletions.values();
    }

    /**
     * Records a deletion that takes effect at the next start, unless the upload is committed first.
     */
    synchronized Deletion beginUpload(Segment segment) throws IOException {
        Batch batch = new Batch();
        Deletion rollback = putDeletion(batch, segment.key(), Deletion.UPLOAD);
        write(batch);
        return rollback;
    }

    /**
     * Adds an uploaded segment, or queues its deletion if the log's start has passed it meanwhile.
     */
    synchronized void commitUpload(Segment segment, Deletion rollback, LongSupplier start)
            throws IOException {
        if (segment.end() <= start.getAsLong()) {
            enqueue(rollback);
            return;
        }
        Batch batch = new Batch();
        batch.put(Store.Kind.META, key(segment), segment.encode());
        batch.delete(Store.Kind.META, key(rollback));
        write(batch);
        add(segment);
    }

    /** Moves the segments that end at or before an offset to the deletion queue. */
    synchronized void trim(String log, long to) throws IOException {
        Map<Long, Segment> trimmed = segmentsOf(log).headMap(to, true);
        if (trimmed.isEmpty()) {
            return;
        }
        Batch batch = new Batch();
        List<Deletion> queued = new ArrayList<>();
        for (Segment segment : trimmed.values()) {
            batch.delete(Store.Kind.META, key(segment));
            queued.add(putDeletion(batch, segment.key(), segment.end()));
        }
        write(batch);
        queued.forEach(this::enqueue);
        trimmed.clear();
    }

    /** Queues the deletion of all objects of a log. */
    synchronized void delete(String log) throws IOException {
        trim(log, Long.MAX_VALUE);
        Batch batch = new Batch();
        Deletion marker = putDeletion(batch, TrimMarker.key(log), Deletion.UNUSED);
        write(batch);
        enqueue(marker);
        segments.remove(log);
    }

    /** A log's segments, once an upload that is being committed is among them. */
    synchronized List<Segment> segments(String log) {
        return List.copyOf(segmentsOf(log).values());
    }

    /** Adds the segments that another manifest has of a log. */
    void copy(Manifest source, String log) throws IOException {
        addAll(source.segments(log));
    }

    synchronized void addAll(List<Segment> copied) throws IOException {
        Batch batch = new Batch();
        copied.forEach(segment -> batch.put(Store.Kind.META, key(segment), segment.encode()));
        write(batch);
        copied.forEach(this::add);
    }

    /** Drops a log's segments without deleting their objects. */
    synchronized void forget(String log) throws IOException {
        Batch batch = new Batch();
        segmentsOf(log).values().forEach(segment -> batch.delete(Store.Kind.META, key(segment)));
        write(batch);
        segments.remove(log);
    }

    /**
     * Moves a deletion to the end of the queue, as that of an object that is unused from now on.
     */
    synchronized void postpone(Deletion deletion) throws IOException {
        Batch batch = new Batch();
        batch.delete(Store.Kind.META, key(deletion));
        Deletion later = putDeletion(batch, deletion.key(), Deletion.UNUSED);
        write(batch);
        enqueue(later);
        deletions.remove(deletion.sequence());
    }

    void deleted(Deletion deletion) throws IOException {
        Batch batch = new Batch();
        batch.delete(Store.Kind.META, key(deletion));
        write(batch);
        deletions.remove(deletion.sequence());
    }

    private Deletion putDeletion(Batch batch, String object, long trimmedTo) {
        Deletion deletion = new Deletion(++sequence, clock.millis(), trimmedTo, object);
        batch.put(Store.Kind.META, key(deletion), deletion.encode());
        return deletion;
    }

    private void enqueue(Deletion deletion) {
        deletions.put(deletion.sequence(), deletion);
    }

    private void add(Segment segment) {
        segments.computeIfAbsent(segment.log(), _ -> new ConcurrentSkipListMap<>())
                .put(segment.end(), segment);
    }

    private NavigableMap<Long, Segment> segmentsOf(String log) {
        return segments.getOrDefault(log, Collections.emptyNavigableMap());
    }

    /** Essential, because offloading is what frees a nearly full disk. */
    private void write(Batch batch) throws IOException {
        Blocking.write(store, batch.essential());
    }

    private static byte[] key(Segment segment) {
        return (SEGMENTS + segment.key()).getBytes(UTF_8);
    }

    private static byte[] key(Deletion deletion) {
        return (DELETIONS + deletion.sequence()).getBytes(UTF_8);
    }
}
