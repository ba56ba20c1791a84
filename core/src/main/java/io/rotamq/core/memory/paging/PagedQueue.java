package io.rotamq.core.memory.paging;

import io.rotamq.core.plaingroup.strategy.Message;
import io.rotamq.core.port.Counter;
import io.rotamq.core.port.DropReason;
import io.rotamq.core.port.Store;
import io.rotamq.core.store.DeliveryRecord;
import io.rotamq.core.store.PageRecord;
import io.rotamq.core.store.SegmentRecord;
import io.rotamq.core.store.StoredMessage;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The part of a long queue that is behind its resident head: segments on disk, then a tail in
 * memory. A session or group has one only while it pages. Owned by their shard.
 *
 * <p>A message stays in the tail, with its ordinary records, until its publish is committed. Then
 * one batch appends it to the last segment and deletes those records. Loading does the reverse, so
 * the head obeys the same rules as a queue that never paged.
 *
 * @param <T> the queue's entries
 */
public final class PagedQueue<T> {
    public final ExpirySweep sweep;

    final Pager pager;
    final Host<T> host;

    /** Whether the pager lists it for {@link #service}. */
    boolean scheduled;

    private final SegmentRecord.Owner owner;
    private final long boundary;

    /** By rank, except that new ones are added just before the last. */
    private final List<QueueSegment> segments = new ArrayList<>(1);

    private final Deque<T> tail = new ArrayDeque<>(1);
    private long messages;
    private long bytes;
    private long peakBytes;

    /** The latest result of {@link #byteLimit}. */
    private long granted = Long.MAX_VALUE;

    private boolean closed;

    /**
     * The queue's head. It must not flush the journal in the middle of moving a message.
     *
     * @param <T> its entries
     */
    public interface Host<T> {
        /**
         * {@linkplain PagedQueue#append Appends} a tail entry to the segment, and deletes its
         * records.
         */
        void spill(T entry, QueueSegment segment);

        /** The stored message of a tail entry; null if it has none. */
        @Nullable StoredMessage stored(T entry);

        /** See {@link SpillPolicy#quota}. */
        default long quota() {
            return 0;
        }

        /** Whether it may take more of the disk than it has had. */
        default boolean growsOnDisk() {
            return true;
        }

        /** Whether a tail that stays in memory would hold up more than this queue's growth. */
        default boolean needsOverdraft() {
            return false;
        }

        /** Whether a tail entry must stay in memory, because older ones may yet go before it. */
        default boolean isHeld(T entry) {
            return false;
        }

        /** Whether the segments must stay as they are. */
        default boolean isFrozen() {
            return false;
        }

        /** Requests reads if the head is short, or ends paging if nothing is left on disk. */
        void refill();

        /** How many bytes of the segment to read, now that its turn has come; 0 for none. */
        long wanted(QueueSegment segment);

        /**
         * The first messages of the segment, which stay there until they are {@linkplain
         * PagedQueue#remove removed}.
         */
        void read(QueueSegment segment, List<PageRecord> page);

        /** The segments have grown or shrunk by this much. */
        default void resized(long messages, long bytes) {}

        /** Counts messages that were removed from the segments unread. */
        void dropped(DropReason reason, long messages);

        /** Whether it exceeds a limit, and so would drop messages. */
        default boolean isOverfull() {
            return false;
        }

        /** Whether expired messages should go soon, before they cost any publisher anything. */
        default boolean isNearlyFull() {
            return isOverfull();
        }

        /** Whether its policy drops the newest messages, which must then still be in the tail. */
        default boolean dropsNewest() {
            return false;
        }

        /** Counts a message that the {@link ExpirySweep} deletes. */
        default void expired(Message message) {}

        /** A sweep has ended, so the drops that it delayed are due. */
        default void swept() {}

        /** Called once a second; false if {@link #refill} would have nothing to do. */
        boolean tick();
    }

    /** Begins to page. */
    public static <T> PagedQueue<T> begin(
            Pager pager, Host<T> host, SegmentRecord.Owner owner, long boundary) {
        SegmentRecord last = pager.newSegment(owner, SegmentRecord.LAST, boundary);
        last.put(pager.journal().record());
        return restore(pager, host, List.of(last));
    }

    /** Continues with stored segments. */
    public static <T> PagedQueue<T> restore(
            Pager pager, Host<T> host, List<SegmentRecord> records) {
        List<SegmentRecord> sorted =
                records.stream()
                        .sorted(
                                Comparator.comparingLong(SegmentRecord::rank)
                                        .thenComparingLong(SegmentRecord::id))
                        .toList();
        PagedQueue<T> queue = new PagedQueue<>(pager, host, sorted.getLast());
        sorted.forEach(record -> queue.segments.add(queue.count(record)));
        queue.peakBytes = queue.bytes;
        pager.add(queue);
        return queue;
    }

    private PagedQueue(Pager pager, Host<T> host, SegmentRecord last) {
        this.pager = pager;
        this.host = host;
        this.sweep = new ExpirySweep(this, pager);
        this.owner = last.owner();
        this.boundary = last.boundary();
    }

    private QueueSegment count(SegmentRecord record) {
        QueueSegment segment = new QueueSegment(record);
        resize(segment.messages(), segment.bytes());
        if (!segment.isEmpty()) {
            sweep.recovered();
        }
        return segment;
    }

    private void resize(long count, long size) {
        messages += count;
        bytes += size;
        assert messages >= 0 && bytes >= 0 : "a paged message was removed twice";
        pager.budget().add(count, size);
        host.resized(count, size);
    }

    SegmentRecord.Owner owner() {
        return owner;
    }

    /** See {@link SegmentRecord#boundary}. */
    public long boundary() {
        return boundary;
    }

    /** The messages on disk. */
    public long messages() {
        return messages;
    }

    /** The bytes on disk. */
    public long bytes() {
        return bytes;
    }

    /** Must not be changed. */
    public List<QueueSegment> segments() {
        return segments;
    }

    /** The segment that takes the tail. */
    public QueueSegment last() {
        return segments.getLast();
    }

    /** After adding to it, call {@link #schedule}. */
    public Deque<T> tail() {
        return tail;
    }

    /** Whether a message on disk may have arrived before {@code arrival}. */
    public boolean hasOlder(long arrival) {
        return segments.stream()
                .anyMatch(segment -> !segment.isEmpty() && segment.firstArrival < arrival);
    }

    /**
     * The bytes that the whole queue may hold after an addition. A quota that has shrunk stops its
     * growth, but takes nothing away.
     *
     * @param held the bytes before that addition
     */
    public long byteLimit(long held) {
        // A drop usually frees more than was needed, which must not lower the limit each time.
        long slack = pager.budget().pageBytes() + bytes / Math.max(1, messages);
        granted = Math.max(host.quota(), Math.min(granted, held + slack));
        return granted;
    }

    /** Lets it keep messages that another node had accepted, even beyond its quota. */
    public void grantAll() {
        granted = Long.MAX_VALUE;
    }

    /** Adds an empty segment that is read before the last. */
    public QueueSegment addSegment(long rank, long source, long expected) {
        SegmentRecord fresh = pager.newSegment(owner, rank, boundary);
        return addSegment(
                new SegmentRecord(
                        fresh.id(),
                        owner,
                        rank,
                        boundary,
                        source,
                        expected,
                        fresh.token(),
                        fresh.extent()));
    }

    QueueSegment addSegment(SegmentRecord record) {
        QueueSegment segment = count(record);
        segments.add(segments.size() - 1, segment);
        save(segment);
        return segment;
    }

    /** Changes {@link SegmentRecord#source} and {@link SegmentRecord#expected}. */
    public void source(QueueSegment segment, long source, long expected) {
        segment.source = source;
        segment.expected = expected;
        save(segment);
    }

    /** Sets {@link SegmentRecord.Extent#inherited}, until the segment's messages are gone. */
    public void inherit(QueueSegment segment) {
        if (!segment.inherited && (!segment.isEmpty() || segment.source != 0)) {
            segment.inherited = true;
            save(segment);
        }
    }

    /** Deletes a segment, with any messages that it has. */
    public void removeSegment(QueueSegment segment) {
        segments.remove(segment);
        segment.record(owner, boundary).delete(pager.journal().record());
        forget(segment);
    }

    private void forget(QueueSegment segment) {
        segment.removed = true;
        resize(-segment.messages(), -segment.bytes());
    }

    /** Writes a message to a segment. Call {@link #saveChanges} before the journal is flushed. */
    public void append(
            QueueSegment segment, Message message, DeliveryRecord.@Nullable Options options) {
        PageRecord.Position position =
                new PageRecord.Position(
                        segment.id, segment.endOffset, segment.endOrdinal, message.size());
        new PageRecord(position, message.content(pager.clock()), message.identity(), options)
                .put(pager.journal().record());
        segment.lastArrival =
                segment.isEmpty()
                        ? message.arrival()
                        : Math.max(segment.lastArrival, message.arrival());
        segment.firstArrival = segment.isEmpty() ? message.arrival() : segment.firstArrival;
        segment.endOffset += position.size();
        segment.endOrdinal++;
        segment.changed = true;
        resize(1, position.size());
        sweep.index(segment, position, message);
        pager.meter().count(Counter.PAGED_OUT);
    }

    /** Deletes the first messages of a segment, as they were read. */
    public void remove(QueueSegment segment, List<PageRecord> first) {
        if (first.isEmpty()) {
            return;
        }
        assert first.getFirst().position().ordinal() >= segment.firstOrdinal
                : "the page is out of date";
        first.forEach(record -> record.position().delete(pager.journal().record()));
        PageRecord.Position end = first.getLast().position();
        segment.firstArrival = first.getLast().content().arrival();
        long size = first.stream().mapToLong(record -> record.position().size()).sum();
        change(segment, () -> segment.advance(end.end(), end.ordinal() + 1, first.size(), size));
        pager.meter().add(Counter.PAGED_IN, first.size());
    }

    /** Deletes messages anywhere in a segment. */
    void removeInPlace(QueueSegment segment, List<PageRecord.Position> removed) {
        if (removed.isEmpty()) {
            return;
        }
        removed.forEach(position -> position.delete(pager.journal().record()));
        change(
                segment,
                () -> {
                    segment.holeMessages += removed.size();
                    segment.holeBytes +=
                            removed.stream().mapToLong(PageRecord.Position::size).sum();
                    segment.advance(segment.firstOffset, segment.firstOrdinal, 0, 0);
                });
    }

    /** Gives up what precedes that position; {@code ordinal} stays if it is unknown. */
    void skip(QueueSegment segment, long offset, long ordinal) {
        long before = segment.messages();
        pager.journal()
                .record()
                .deleteRange(
                        Store.Kind.LOG,
                        PageRecord.key(segment.id, 0),
                        PageRecord.key(segment.id, offset));
        change(segment, () -> segment.advance(offset, ordinal, 0, 0));
        host.dropped(DropReason.UNREADABLE, before - segment.messages());
    }

    private void change(QueueSegment segment, Runnable change) {
        long count = segment.messages();
        long size = segment.bytes();
        change.run();
        resize(segment.messages() - count, segment.bytes() - size);
        save(segment);
    }

    /** Writes the segment's record if messages were appended since it was written last. */
    public void saveChanges(QueueSegment segment) {
        if (segment.changed) {
            save(segment);
        }
    }

    private void save(QueueSegment segment) {
        segment.changed = false;
        segment.record(owner, boundary).put(pager.journal().record());
    }

    /** Asks for a call of {@link Host#read}, unless the segment is empty. */
    public void request(QueueSegment segment) {
        ReadFailure failure = segment.failure;
        segment.requestedAgain = segment.reading;
        if (!segment.reading && !segment.isEmpty() && (failure == null || !failure.isWaiting())) {
            segment.reading = true;
            pager.read(new PageRead(this, segment));
        }
    }

    /** A read of the segment has ended. The sweep and the host take turns. */
    void released(QueueSegment segment) {
        segment.reading = false;
        sweep.released(segment);
        if (segment.requestedAgain) {
            request(segment);
        }
    }

    boolean isClosed() {
        return closed;
    }

    /** Has the tail spilled and the head refilled soon, outside the current call. */
    public void schedule() {
        if (!scheduled && !closed) {
            scheduled = true;
            pager.schedule(this);
        }
    }

    /** Whether the disk has room for more of this queue. */
    public boolean canSpill() {
        return pager.canWrite()
                && SpillPolicy.canSpill(
                        pager.budget(),
                        bytes,
                        peakBytes,
                        host.needsOverdraft(),
                        host.growsOnDisk());
    }

    /** False if it must be called again after a commit. */
    boolean service() {
        if (closed || host.isFrozen()) {
            return true;
        }
        sweep.update();
        host.refill();
        boolean keepsTail = sweep.isRunning() && host.dropsNewest() && host.isOverfull();
        if (closed || tail.isEmpty() || keepsTail || !canSpill()) {
            return true;
        }
        while (hasSpillable() && pager.mayWrite(host.stored(tail.getFirst()))) {
            boolean reuses = bytes < peakBytes;
            host.spill(tail.removeFirst(), last());
            // A last message that overshoots the old space must not enlarge it.
            peakBytes = reuses ? peakBytes : bytes;
        }
        saveChanges(last());
        host.refill();
        return closed || !hasSpillable();
    }

    private boolean hasSpillable() {
        return !tail.isEmpty() && canSpill() && !host.isHeld(tail.getFirst());
    }

    void tick() {
        if (closed) {
            return;
        }
        sweep.tick();
        boolean due = host.tick() || !tail.isEmpty() || messages == 0;
        for (QueueSegment segment : segments) {
            if (segment.failure != null) {
                segment.failure.resume();
                due = true;
            }
        }
        if (due) {
            schedule();
        }
    }

    /** Ends paging, and drops what is on disk. The caller disposes of the tail. */
    public void close(DropReason reason) {
        long lost = messages;
        release().forEach(record -> record.delete(pager.journal().record()));
        pager.meter().afterDeletion(lost > 0, () -> host.dropped(reason, lost));
    }

    /** Ends paging, with nothing on disk. The caller moves the tail to the head. */
    public void close() {
        assert messages == 0 : "paged messages would be lost";
        close(DropReason.UNREADABLE);
    }

    /**
     * Ends paging here, and has the segments sent to the session's owner. The caller keeps the
     * tail.
     */
    public void forward(SegmentRecord.Type type) {
        pager.forward(release(), type, pager.journal()::record);
    }

    private List<SegmentRecord> release() {
        closed = true;
        pager.remove(this);
        List<SegmentRecord> records =
                segments.stream().map(segment -> segment.record(owner, boundary)).toList();
        segments.forEach(this::forget);
        return records;
    }
}
