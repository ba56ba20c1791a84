package io.rotamq.core.stream.log;

import io.rotamq.core.stream.model.Callback;
import io.rotamq.core.stream.model.RecordRange;
import io.rotamq.core.stream.model.StreamRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The times and byte positions of a few records of a partition: its first, its first
 * unacknowledged, and those that retention has looked at. It is kept in memory, so that a pass with
 * nothing to do reads nothing. Owned by the stream's shard.
 */
final class TimeIndex {
    final Partition partition;
    private final NavigableMap<Long, Entry> entries = new TreeMap<>();

    /** The offset of the entry that exists only to mark the acknowledged end; -1 if none does. */
    private long acknowledgedEntry = -1;

    /** What was last known of the start; a lower bound while the first record is unread. */
    private Entry head = new Entry(0, 0);

    private boolean headEverRead;

    record Entry(long time, long position) {}

    TimeIndex(Partition partition) {
        this.partition = partition;
    }

    long messages() {
        return partition.end() - partition.start();
    }

    /** Retained bytes, as of the latest {@link #readFirst}. */
    long bytes() {
        return messages() == 0 || (!headEverRead && partition.start() > 0)
                ? 0
                : partition.endPosition() - head.position();
    }

    /** Whether the first record is known to be older than a time, or to begin before a position. */
    boolean startsBefore(long time, long position) {
        Entry first = entries.get(partition.start());
        return first != null && (first.time() < time || first.position() < position);
    }

    /** Whether the first record is known to have a later time. */
    boolean startsAfter(long time) {
        Entry first = entries.get(partition.start());
        return first != null && first.time() > time;
    }

    /** The result is the offset of the first record, which is after the start if some are gone. */
    void readFirst(Callback<Long> then) {
        long start = partition.start();
        entries.headMap(start).clear();
        read(
                start,
                then.after(offset -> {
                    head =
                            entries.getOrDefault(
                                    offset,
                                    new Entry(partition.lastTime(), partition.endPosition()));
                    headEverRead = true;
                    then.done(offset);
                }));
    }

    /** Makes a range end at this offset, in place of the previous acknowledged end. */
    void readAcknowledged(long offset, Callback<Long> then) {
        if (offset <= partition.start()
                || offset >= partition.end()
                || entries.containsKey(offset)) {
            then.done(offset);
            return;
        }
        read(
                offset,
                then.after(found -> {
                    if (acknowledgedEntry > partition.start()) {
                        entries.remove(acknowledgedEntry);
                    }
                    acknowledgedEntry = offset;
                    then.done(found);
                }));
    }

    /** Halves a range of at least two records. */
    void split(RecordRange range, Callback<Long> then) {
        read(range.offset() + range.messages() / 2, then);
    }

    private void read(long offset, Callback<Long> then) {
        if (entries.containsKey(offset)) {
            then.done(offset);
            return;
        }
        partition.recordAt(
                offset,
                then.after(found -> {
                    found.ifPresent(record ->
                            entries.put(
                                    record.offset(), new Entry(record.time(), record.position())));
                    then.done(found.map(StreamRecord::offset).orElse(offset));
                }));
    }

    /** The retained records, divided at each entry. */
    List<RecordRange> ranges(long acknowledged) {
        List<RecordRange> ranges = new ArrayList<>();
        if (messages() <= 0) {
            return ranges;
        }
        NavigableMap<Long, Entry> ends = new TreeMap<>(entries.tailMap(partition.start(), false));
        ends.put(partition.end(), new Entry(partition.lastTime(), partition.endPosition()));
        long offset = partition.start();
        for (Map.Entry<Long, Entry> end : ends.entrySet()) {
            ranges.add(range(offset, end.getKey(), end.getValue(), end.getKey() <= acknowledged));
            offset = end.getKey();
        }
        return ranges;
    }

    private RecordRange range(long offset, long end, Entry next, boolean acknowledged) {
        boolean known = entries.containsKey(offset);
        Entry first = entries.getOrDefault(offset, head);
        long messages = end - offset;
        // A size that is out of date would be too large, and cost other partitions their records.
        long bytes = known ? next.position() - first.position() : 0;
        long maxTime = known && messages == 1 ? first.time() : next.time();
        return new RecordRange(
                partition.index(),
                offset,
                messages,
                first.position(),
                bytes,
                new RecordRange.Times(Math.min(first.time(), maxTime), maxTime),
                acknowledged);
    }
}
