package io.rotamq.core.stream.log;

import io.rotamq.core.port.Log;
import io.rotamq.core.stream.model.Callback;
import io.rotamq.core.stream.model.StreamRecord;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The offsets of a partition whose records nobody may get again. The log is append-only, so the
 * records stay in it until retention passes them. Takes at most one bit per retained record, on the
 * heap and in rows. Owned by the stream's shard.
 */
public final class PurgedRecords {
    public static final long NONE = Long.MAX_VALUE;

    /** The offsets of one row. */
    private static final int SPAN = 1 << 14;

    private static final int PAGE_ROWS = 512;

    private final OwnedLog log;

    /** By the first offset that each could hold. None is empty. */
    private final TreeMap<Long, BitSet> spans = new TreeMap<>();

    /** The spans that differ from their row. */
    private final Set<Long> unsaved = new TreeSet<>();

    private long revision;

    PurgedRecords(OwnedLog log) {
        this.log = log;
    }

    void load(Callback<Boolean> then) {
        load(RowTable.PURGED.all(), then);
    }

    private void load(Log.RowRange rest, Callback<Boolean> then) {
        Callback<List<Log.Row>> loaded =
                then.after(rows -> {
                    rows.forEach(row ->
                            spans.put(
                                    ByteBuffer.wrap(row.key()).getLong(1),
                                    BitSet.valueOf(row.value())));
                    if (rows.isEmpty()) {
                        then.done(true);
                    } else {
                        load(rest.after(rows.getLast()), then);
                    }
                });
        log.scanRows(rest, PAGE_ROWS, Integer.MAX_VALUE, loaded);
    }

    public boolean contains(long offset) {
        BitSet span = spans.isEmpty() ? null : spans.get(offset & -SPAN);
        return span != null && span.get(bit(offset));
    }

    /** The first purged offset at or after {@code from}, or {@link #NONE}. */
    public long ceiling(long from) {
        for (Map.Entry<Long, BitSet> span : spans.tailMap(from & -SPAN).entrySet()) {
            int found = span.getValue().nextSetBit(span.getKey() <= from ? bit(from) : 0);
            if (found >= 0) {
                return span.getKey() + found;
            }
        }
        return NONE;
    }

    /** The first offset at or after {@code from} that is not purged. */
    public long skip(long from) {
        long offset = from;
        while (contains(offset)) {
            Map.Entry<Long, BitSet> span = spans.floorEntry(offset);
            offset = span.getKey() + span.getValue().nextClearBit(bit(offset));
        }
        return offset;
    }

    /** How many offsets from one up to before another are purged. */
    public long count(long from, long to) {
        if (spans.isEmpty() || from >= to) {
            return 0;
        }
        long count = 0;
        for (Map.Entry<Long, BitSet> span : spans.subMap(from & -SPAN, to).entrySet()) {
            int low = Math.clamp(from - span.getKey(), 0, SPAN);
            int high = Math.clamp(to - span.getKey(), 0, SPAN);
            count +=
                    (high - low == SPAN ? span.getValue() : span.getValue().get(low, high))
                            .cardinality();
        }
        return count;
    }

    /** Applies at once, and lasts once it is {@linkplain #save saved}. */
    public void add(long offset) {
        spans.computeIfAbsent(offset & -SPAN, _ -> new BitSet()).set(bit(offset));
        unsaved.add(offset & -SPAN);
        revision++;
    }

    /** Rises with every offset that is added. */
    public long revision() {
        return revision;
    }

    /** Stores all that was added, also before a save that failed. */
    public void save(Callback<Long> then) {
        List<Log.RowChange> rows = new ArrayList<>();
        spans.forEach((first, span) -> {
            if (unsaved.contains(first)) {
                rows.add(new Log.Row(key(first), span.toByteArray()));
            }
        });
        if (rows.isEmpty()) {
            then.done(0L);
            return;
        }
        long saved = revision;
        log.changeRows(
                rows,
                then.after(end -> {
                    if (saved == revision) {
                        unsaved.clear();
                    }
                    then.done(end);
                }));
    }

    /** Neither the log nor a parked job has a record before that offset any more. */
    void forgetBefore(long offset) {
        SortedMap<Long, BitSet> gone = spans.headMap(offset & -SPAN);
        if (!gone.isEmpty()) {
            gone.clear();
            Log.RowRange rows = new Log.RowRange(key(0), key(offset & -SPAN));
            // After a failure, the next owner loads the rows and deletes them.
            log.changeRows(
                    List.of(new Log.RowChange.DeleteRange(rows)), Callback.of(_ -> {}, _ -> {}));
        }
    }

    private static int bit(long offset) {
        return (int) (offset & (SPAN - 1));
    }

    private static byte[] key(long first) {
        return RowTable.PURGED.key(Long.BYTES).putLong(first).array();
    }

    /** Reads up to {@code max} records that are not purged; none only at the partition's end. */
    void readOthers(Partition partition, long from, int max, Callback<List<StreamRecord>> then) {
        partition.read(
                skip(from),
                max,
                then.after(records -> {
                    List<StreamRecord> left =
                            records.stream().filter(each -> !contains(each.offset())).toList();
                    if (left.isEmpty() && !records.isEmpty()) {
                        partition.readUnpurged(records.getLast().offset() + 1, max, then);
                    } else {
                        then.done(left);
                    }
                }));
    }
}
