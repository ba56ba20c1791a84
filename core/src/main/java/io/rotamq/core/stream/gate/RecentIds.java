package io.rotamq.core.stream.gate;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.rotamq.core.port.Log;
import io.rotamq.core.port.Sha256;
import io.rotamq.core.stream.log.OwnedLog;
import io.rotamq.core.stream.model.Callback;
import io.rotamq.core.stream.model.StreamRecord;
import java.nio.ByteBuffer;
import java.security.DigestException;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.LongStream;

/**
 * The ids that a partition stored within the window. All are in memory, since nearly every look-up
 * is of a new id; the rows, a block of ids each, are read only by the next owner, and for the
 * offset of a repeat's original.
 */
final class RecentIds {
    private static final long BLOCK_SECONDS = 60;
    private static final int SEGMENTS_PER_TICK = 4;
    private static final long MILLIS = 1_000;

    /** An id with a marked offset was stored just before the seal, or after it. */
    private static final long MAX_PROBES = 1 << 16;

    private final GateBudget budget;
    private final IdTable table = new IdTable();
    private final MessageDigest sha256 = Sha256.create();
    private final ByteBuffer digest = ByteBuffer.allocate(sha256.getDigestLength());

    private final IdBlock block = new IdBlock();
    private long blockSecond;
    private long blockSerial;
    private boolean blockChanged;

    /** No row is from an earlier second; the maximum if there is none. */
    private long oldestRow = Long.MAX_VALUE;

    private long newestRow;
    private long charged;
    private int nextSegment;
    private long high;
    private long low;

    RecentIds(GateBudget budget) {
        this.budget = budget;
    }

    /** Leaves out the ids up to that time. */
    void load(OwnedLog log, long expired, Callback<Boolean> then) {
        GateRows.forEach(log, GateRows.IDS.all(), row -> load(row, expired / MILLIS), then);
    }

    private void load(Log.Row row, long expired) {
        ByteBuffer key = GateRows.afterPrefix(row);
        noteRow(key.getLong());
        blockSerial = Math.max(blockSerial, key.getLong());
        for (ByteBuffer in = ByteBuffer.wrap(row.value()); in.hasRemaining(); ) {
            long first = in.getLong();
            long second = in.getLong();
            if (IdTable.second(second) > expired) {
                table.add(first, second);
            }
        }
    }

    /**
     * Whether the record's key and the id that the reader has found were stored since that time.
     */
    boolean isRepeat(StreamRecord record, FieldReader id, long since) {
        int key = record.keyField();
        sha256.update(record.encoded(), key, record.fieldEnd(key) - key);
        finishDigest(record, id);
        return table.contains(high, low, since / MILLIS);
    }

    /** The digest of the last {@link #isRepeat}. */
    IdQuery.Digest last() {
        return new IdQuery.Digest(high, low);
    }

    /** Finds the offset of the record that an id was stored with, or {@link IdBlock#NO_OFFSET}. */
    void offsetOf(IdQuery.Digest id, OwnedLog log, Callback<Long> then) {
        long second = table.secondOf(id.high(), id.low());
        if (second < 0) {
            then.done(IdBlock.NO_OFFSET);
            return;
        }
        IdQuery.Digest entry = new IdQuery.Digest(id.high(), id.low() | second);
        OptionalLong recent = block.offsetOf(entry.high(), entry.low());
        if (recent.isPresent()) {
            then.done(recent.getAsLong());
        } else {
            search(entry, second, rowsOf(second), log, then);
        }
    }

    /** An entry is in a block that was begun in its second, or in the last one before that. */
    private static void search(
            IdQuery.Digest entry,
            long second,
            Log.RowRange rest,
            OwnedLog log,
            Callback<Long> then) {
        if (second <= IdTable.second(entry.low()) - BLOCK_SECONDS) {
            then.done(IdBlock.NO_OFFSET);
            return;
        }
        log.scanRows(
                rest,
                GateRows.PAGE_ROWS,
                GateRows.PAGE_BYTES,
                then.after(rows -> {
                    OptionalLong found = offsetIn(rows, entry);
                    if (found.isPresent()) {
                        then.done(found.getAsLong());
                    } else if (rows.isEmpty()) {
                        search(entry, second - 1, rowsOf(second - 1), log, then);
                    } else {
                        search(entry, second, rest.after(rows.getLast()), log, then);
                    }
                }));
    }

    private static OptionalLong offsetIn(List<Log.Row> rows, IdQuery.Digest entry) {
        return rows.stream()
                .map(row ->
                        IdBlock.offsetIn(ByteBuffer.wrap(row.value()), entry.high(), entry.low()))
                .flatMapToLong(OptionalLong::stream)
                .findFirst();
    }

    private static Log.RowRange rowsOf(long second) {
        return Log.RowRange.withPrefix(GateRows.IDS.key(Long.BYTES).putLong(second).array());
    }

    /** The digest that the record would have with another key. */
    IdQuery.Digest digest(String key, StreamRecord record, FieldReader id) {
        byte[] bytes = key.getBytes(UTF_8);
        sha256.update((byte) (bytes.length >> Byte.SIZE));
        sha256.update((byte) bytes.length);
        sha256.update(bytes);
        finishDigest(record, id);
        return new IdQuery.Digest(high, low);
    }

    private void finishDigest(StreamRecord record, FieldReader id) {
        sha256.update(record.encoded(), id.start(), id.length());
        try {
            sha256.digest(digest.array(), 0, digest.capacity());
        } catch (DigestException e) {
            throw new IllegalStateException(e);
        }
        high = digest.getLong(0) | 1;
        low = (long) digest.getInt(Long.BYTES) << Integer.SIZE;
    }

    /** Leaves out the ids up to that time. */
    List<Integer> answer(IdQuery query, long expired) {
        long since = Math.max(expired, query.since()) / MILLIS;
        List<Integer> found = new ArrayList<>();
        for (int i = 0; i < query.ids().size(); i++) {
            IdQuery.Digest id = query.ids().get(i);
            if (table.contains(id.high(), id.low(), since)
                    && !table.contains(id.high(), id.low(), secondOf(query.until()))
                    && isOfEarlierJob(id, query, since)) {
                found.add(i);
            }
        }
        return found;
    }

    private boolean isOfEarlierJob(IdQuery.Digest id, IdQuery query, long since) {
        if (table.contains(mark(id.high(), query.groupId()), id.low(), since)) {
            return false;
        }
        long placed = mark(id.high(), ~query.groupId());
        return !table.contains(placed, id.low(), since)
                || LongStream.rangeClosed(1, Math.min(query.end(), MAX_PROBES))
                        .anyMatch(back ->
                                table.contains(placed, at(id.low(), query.end() - back), since));
    }

    /** Whether an id that is added now counts as stored by that time. */
    static boolean isDatedBy(long now, long time) {
        return secondOf(now) <= secondOf(time);
    }

    private static long secondOf(long time) {
        return time / MILLIS + 1;
    }

    /** Notes that the id which was just added belongs to no job of a leaving group. */
    void markLater(long groupId, long now) {
        add(mark(high, groupId), low, now, IdBlock.NO_OFFSET);
    }

    /**
     * Notes that the same depends on whether the group's jobs end after this offset. The table has
     * no values, so the offset is part of a second mark, and is found by trying.
     */
    void markOffset(long groupId, long offset, long now) {
        add(mark(high, ~groupId), low, now, IdBlock.NO_OFFSET);
        add(mark(high, ~groupId), at(low, offset), now, IdBlock.NO_OFFSET);
    }

    private static long at(long low, long offset) {
        return low ^ (((offset << 1) | 1) << Integer.SIZE);
    }

    /** Another digest in the same segment of the table, so that both expire together. */
    private static long mark(long high, long groupId) {
        return high ^ Integer.toUnsignedLong(((int) groupId << 2) | 2);
    }

    boolean isFull() {
        return budget.ids.get() + table.size() - charged >= budget.maxIds();
    }

    /** Remembers the id of the last {@link #isRepeat}, from the end of this second. */
    void add(long now, long offset) {
        add(high, low, now, offset);
    }

    private void add(long first, long rest, long now, long offset) {
        long second = secondOf(now);
        boolean closed = block.isFull() || second >= blockSecond + BLOCK_SECONDS;
        if (!blockChanged && (closed || block.isEmpty())) {
            block.clear();
            blockSecond = second;
            blockSerial++;
        }
        block.add(first, rest | second, offset);
        blockChanged = true;
        table.add(first, rest | second);
    }

    /** Adds the new ids to their append. */
    void save(GateBatch batch) {
        if (blockChanged) {
            blockChanged = false;
            noteRow(blockSecond);
            byte[] key =
                    GateRows.IDS
                            .key(2 * Long.BYTES)
                            .putLong(blockSecond)
                            .putLong(blockSerial)
                            .array();
            batch.change(new Log.Row(key, block.toBytes()));
            charge(table.size());
        }
    }

    private void noteRow(long second) {
        oldestRow = Math.min(oldestRow, second);
        newestRow = Math.max(newestRow, second);
    }

    /** Frees a part of the memory; an eighth of the window late, unless it is needed. */
    void tick(long now, long window) {
        long until = (now - window) / MILLIS;
        long due = isFull() ? until : until - window / 8 / MILLIS;
        for (int i = 0; i < SEGMENTS_PER_TICK; i++) {
            table.expire(nextSegment, due, until);
            nextSegment = (nextSegment + 1) % IdTable.SEGMENTS;
        }
        charge(table.size());
    }

    /** Range deletions slow reads down, so there are at most eight per window, and one a minute. */
    boolean hasExpiredRows(long now, long window) {
        return oldestRow < keptFrom(now, window) - Math.max(BLOCK_SECONDS, window / 8 / MILLIS);
    }

    void deleteExpiredRows(GateBatch batch, long window) {
        long from = keptFrom(batch.now, window);
        byte[] to = GateRows.IDS.key(Long.BYTES).putLong(from).array();
        batch.change(
                new Log.RowChange.DeleteRange(new Log.RowRange(GateRows.IDS.all().from(), to)));
        oldestRow = newestRow < from ? Long.MAX_VALUE : from;
    }

    private static long keptFrom(long now, long window) {
        return (now - window) / MILLIS - BLOCK_SECONDS;
    }

    boolean hasRows() {
        return oldestRow != Long.MAX_VALUE;
    }

    long size() {
        return table.size();
    }

    void close() {
        charge(0);
    }

    private void charge(long ids) {
        budget.ids.addAndGet(ids - charged);
        charged = ids;
    }
}
