package io.rotamq.core.durablegroup.parking;

import io.rotamq.core.port.Log;
import io.rotamq.core.port.Log.RowChange;
import io.rotamq.core.port.Log.RowRange;
import io.rotamq.core.stream.log.Partition;
import io.rotamq.core.stream.model.Callback;
import io.rotamq.core.stream.model.StreamRecord;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The jobs of one group and partition whose records have been copied to rows, so that the cursor
 * and retention can pass them. They keep their offsets, and so their order.
 *
 * <p>A finished job's rows are deleted no later than the cursor is saved. Otherwise a crash could
 * bring it back after later jobs of its key.
 */
public final class ParkedJobs {
    private static final long END = Long.MAX_VALUE;
    private static final int PAGE_ROWS = 8_192;
    private static final int PAGE_BYTES = 256 << 10;
    private static final int FETCH_RECORDS = 256;

    final Partition partition;
    final UnfinishedOffsets unfinished;
    final ParkedRows rows;

    /** In order, until a write of theirs has succeeded. */
    private final Deque<RowChange> deletions = new ArrayDeque<>();

    /** How many have left {@link #deletions}. */
    private long deleted;

    private boolean closed;

    public ParkedJobs(Partition partition, long groupId, UnfinishedOffsets unfinished) {
        this.partition = partition;
        this.unfinished = unfinished;
        this.rows = new ParkedRows(groupId);
        unfinished.copyFinished = offset -> deletions.addAll(rows.delete(offset));
    }

    /** Deletes all that this package stores for a group. */
    public static List<RowChange> deletion(long groupId) {
        List<RowChange> all = new ArrayList<>(new ParkedRows(groupId).delete(0, END));
        all.add(new RowChange.DeleteRange(EvictedKeys.rowsOf(groupId)));
        return all;
    }

    /**
     * Adds the stored jobs to the unfinished ones; before anything is dispatched.
     *
     * @param next the first offset that the cursor has not read
     */
    public void load(long next, Callback<Boolean> then) {
        load(rows.offsets(0, END), next, then);
    }

    private void load(RowRange rest, long next, Callback<Boolean> then) {
        Callback<List<Log.Row>> loaded =
                then.after(page -> {
                    page.stream()
                            .map(ParkedRows::offset)
                            .filter(offset -> offset < next)
                            .forEach(unfinished::park);
                    if (page.isEmpty()) {
                        then.done(true);
                    } else if (ParkedRows.offset(page.getLast()) >= next) {
                        deletions.addAll(rows.delete(next, END)); // They will be read from the log.
                        then.done(true);
                    } else {
                        load(rest.after(page.getLast()), next, then);
                    }
                });
        partition.log().scanRows(rest, PAGE_ROWS, PAGE_BYTES, loaded);
    }

    /**
     * After a seek to {@code from}, keeps those jobs of the earlier cursor that the new one, which
     * begins at {@code next}, cannot read from the log.
     */
    public void replace(ParkedJobs earlier, long from, long next) {
        earlier.close();
        deletions.addAll(earlier.deletions);
        for (long offset = earlier.unfinished.parked.ceiling(from, END);
                offset < next;
                offset = earlier.unfinished.parked.ceiling(offset + 1, END)) {
            unfinished.park(offset);
        }
        if (earlier.unfinished.copiedBefore > 0) {
            long keptBefore = Math.max(from, unfinished.copiedBefore);
            deletions.addAll(from > 0 ? rows.delete(0, from) : List.of());
            deletions.addAll(rows.delete(keptBefore, END));
        }
    }

    /** The first parked offset at or after {@code from}; -1 if there is none. */
    public long next(long from) {
        return unfinished.parked.ceiling(from, -1);
    }

    /** Reads parked jobs from an offset on; none only if there are no more. */
    public void read(long from, int max, Callback<List<StreamRecord>> then) {
        long first = next(from);
        if (first < 0) {
            then.done(List.of());
            return;
        }
        // Bounded, so that the scan does not run on through deleted rows.
        long last = first;
        for (int i = 1; i < max && next(last + 1) >= 0; i++) {
            last = next(last + 1);
        }
        Callback<List<Log.Row>> found =
                then.after(page -> {
                    if (page.isEmpty() && !unfinished.isParked(first)) {
                        read(first, max, then);
                    } else {
                        then.done(page.stream().map(ParkedRows::record).toList());
                    }
                });
        partition.log().scanRows(rows.records(first, last + 1), max, PAGE_BYTES, found);
    }

    /** As {@link Partition#fetch}, for parked jobs. */
    public void fetch(long from, Callback<Integer> then) {
        read(
                from,
                FETCH_RECORDS,
                then.after(records -> {
                    partition.cacheCopies(records);
                    then.done(records.size());
                }));
    }

    /** The offset from which the parked jobs before {@code end} are of that time or later. */
    public void search(long millis, long end, Callback<Long> then) {
        search(millis, 0, end, then);
    }

    private void search(long millis, long from, long high, Callback<Long> then) {
        long low = next(from);
        if (low < 0 || low >= high) {
            then.done(high);
            return;
        }
        long probe = low + (high - low) / 2;
        read(
                probe,
                1,
                then.after(found -> {
                    if (found.isEmpty() || found.getFirst().time() >= millis) {
                        search(millis, low, probe, then);
                    } else {
                        search(millis, found.getFirst().offset() + 1, high, then);
                    }
                }));
    }

    /** Whether so many rows await the next save that it should not be put off. */
    public boolean needsSave() {
        return deletions.size() >= PAGE_ROWS;
    }

    /** Whether {@link #deleteAhead} must precede {@link #save}, to bound one write. */
    public boolean hasExcess() {
        return deletions.size() > 2 * PAGE_ROWS;
    }

    /** Deletes the rows of the jobs that finished first. */
    public void deleteAhead(Callback<Long> then) {
        write(Map.of(), List.of(), PAGE_ROWS, then);
    }

    /** Saves a cursor with its rows and deletes the rows of finished jobs, all or none. */
    public void save(
            String name, long position, byte[] state, List<RowChange> rows, Callback<Long> then) {
        if (deletions.isEmpty() && rows.isEmpty()) {
            partition.log().saveCursor(name, position, state, then);
        } else {
            write(
                    Map.of(name, new Log.Cursor(position, new long[0], state)),
                    rows,
                    deletions.size(),
                    then);
        }
    }

    private void write(
            Map<String, Log.Cursor> cursors, List<RowChange> rows, int count, Callback<Long> then) {
        long through = deleted + count;
        List<RowChange> page =
                Stream.concat(deletions.stream().limit(count), rows.stream()).toList();
        Callback<Long> written =
                then.after(end -> {
                    for (; deleted < through; deleted++) {
                        deletions.remove();
                    }
                    then.done(end);
                });
        partition.log().append(new Log.Append(List.of(), cursors, page, true), written);
    }

    /** Its cursor has been replaced or deleted, so that it must write no more. */
    public void close() {
        closed = true;
    }

    public boolean isClosed() {
        return closed;
    }
}
