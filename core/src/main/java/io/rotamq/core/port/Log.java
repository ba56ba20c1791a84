package io.rotamq.core.port;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * An append-only log of records with consecutive offsets, written by one owner at a time. Each
 * owner has an epoch; after a takeover, writes of lower epochs are refused. Any thread may call it.
 * Callbacks run in order on the log's threads, and must neither block nor write.
 *
 * <p>A log also has sorted {@linkplain Row rows}, which change atomically with an append and are
 * not trimmed. A read of rows sees every append that was answered before it began, and may see
 * later ones, even one that is then refused for an unknown cause.
 */
public interface Log {
    /** Why an operation was refused. */
    sealed interface Refusal {
        /** Another owner has taken the log over; {@code epoch} is that owner's. */
        record Fenced(long epoch) implements Refusal {}

        /** The write failed, as a batch of a {@link Store} can. */
        record Failed(Store.Failure failure) implements Refusal {}
    }

    /** Receives the offset that results from an operation, or its refusal. Called once. */
    interface Answer {
        void done(long offset);

        void refused(Refusal refusal);
    }

    /** A record that was read. */
    record Entry(long offset, byte[] record) {}

    /** Receives the result of a read. Called once. */
    interface Reading {
        /**
         * The records that were read.
         *
         * @param end the offset of the next record to be appended; all lower ones exist unless
         *     trimmed
         */
        void read(List<Entry> entries, long end);

        void failed(Store.Failure failure);
    }

    /**
     * A reader's progress.
     *
     * @param position everything before this offset is acknowledged
     * @param acknowledged bit n (the lowest of each word first) is set if {@code position + n} is
     *     acknowledged too; the array must not be modified
     * @param state the reader's other state, opaque to the log
     */
    record Cursor(long position, long[] acknowledged, byte[] state) {
        public Cursor(long position, long[] acknowledged) {
            this(position, acknowledged, new byte[0]);
        }
    }

    /** Receives a cursor. Called once. */
    interface CursorReading {
        void read(@Nullable Cursor cursor);

        void failed(Store.Failure failure);
    }

    /** A value under a key. Keys sort as unsigned bytes. The arrays must not be modified. */
    record Row(byte[] key, byte[] value) implements RowChange {
        /** The lowest key above this row's, where a scan continues. */
        public byte[] nextKey() {
            return Arrays.copyOf(key, key.length + 1);
        }
    }

    /** A {@link Row} to store, replacing one with the same key, or a deletion. */
    sealed interface RowChange {
        record Delete(byte[] key) implements RowChange {}

        /** Cheap for any number of rows, but many such deletions slow later reads. */
        record DeleteRange(RowRange range) implements RowChange {}
    }

    /** The keys from {@code from} up to, but excluding, {@code to}; an empty one is no bound. */
    record RowRange(byte[] from, byte[] to) {
        public static final RowRange ALL = new RowRange(new byte[0], new byte[0]);

        public static RowRange withPrefix(byte[] prefix) {
            int length = prefix.length;
            while (length > 0 && prefix[length - 1] == (byte) 0xFF) {
                length--;
            }
            byte[] to = Arrays.copyOf(prefix, length);
            if (length > 0) {
                to[length - 1]++;
            }
            return new RowRange(prefix, to);
        }

        /** What remains to be scanned after a row. */
        public RowRange after(Row row) {
            return new RowRange(row.nextKey(), to);
        }
    }

    /**
     * What one append commits atomically. Any part may be empty.
     *
     * @param rows applied in order
     * @param essential it is bookkeeping for what is stored already, so a nearly full disk takes it
     * @param follows earlier appends are unanswered, and it must be refused if one of them is
     * @param freesSpace it lets other records go, so it may use a part of the disk's reserve
     */
    record Append(
            List<byte[]> records,
            Map<String, Cursor> cursors,
            List<RowChange> rows,
            boolean essential,
            boolean follows,
            boolean freesSpace) {
        public Append(
                List<byte[]> records,
                Map<String, Cursor> cursors,
                List<RowChange> rows,
                boolean essential) {
            this(records, cursors, rows, essential, false, false);
        }

        public Append(List<byte[]> records, Map<String, Cursor> cursors, List<RowChange> rows) {
            this(records, cursors, rows, false);
        }

        public Append following() {
            return new Append(records, cursors, rows, essential, true, freesSpace);
        }

        public Append freeingSpace() {
            return new Append(records, cursors, rows, essential, follows, true);
        }
    }

    /** How much room is left on the log's disk. */
    enum Space {
        AMPLE,
        /** Appends will soon be refused. */
        SHORT,
        NEARLY_FULL
    }

    /** Receives rows. Called once. */
    interface RowReading {
        void read(List<Row> rows);

        void failed(Store.Failure failure);
    }

    /**
     * Durably makes this epoch the owner. Answers with the end of the log, which includes every
     * append of lower epochs.
     *
     * @param epoch at least 1 and above all earlier owners' epochs; otherwise {@link
     *     Refusal.Fenced}
     */
    void takeover(long epoch, Answer answer);

    /** Appends the records atomically; the answer is the offset of the first. */
    void append(long epoch, List<byte[]> records, Answer answer);

    /** Reads records from an offset, or from the first that was not trimmed. */
    void read(long from, int max, Reading reading);

    /**
     * Reads with a bound on memory: the result may end early, and should end with the record that
     * reaches {@code maxBytes}. It is empty only if there is no record from that offset on.
     */
    default void read(long from, int max, int maxBytes, Reading reading) {
        read(from, max, reading);
    }

    /**
     * Deletes the records before an offset, at most up to the end. The answer is the first
     * remaining offset.
     */
    void trim(long epoch, long to, Answer answer);

    /** Saves a reader's cursor; the answer is its position. */
    void saveCursor(long epoch, String name, Cursor cursor, Answer answer);

    /** Reads a cursor; {@code null} if it was never saved. */
    void cursor(String name, CursorReading reading);

    /** Frees the space of a cursor whose name will not be used again. */
    default void deleteCursor(long epoch, String name, Answer answer) {
        saveCursor(epoch, name, new Cursor(0, new long[0]), answer);
    }

    /** Frees the records, cursors and rows of a log whose name will not be used again. */
    default void delete(long epoch, Answer answer) {
        trim(epoch, Long.MAX_VALUE, answer);
    }

    /** Appends records and saves a cursor, both or neither. Needed in a cluster only. */
    default void append(
            long epoch, List<byte[]> records, String name, Cursor cursor, Answer answer) {
        append(epoch, new Append(records, Map.of(name, cursor), List.of()), answer);
    }

    /** Commits all parts or none; the answer is the offset of the first record, or the end. */
    default void append(long epoch, Append append, Answer answer) {
        answer.refused(new Refusal.Failed(unsupported("append with cursors or rows")));
    }

    /** Reads those of the rows that exist, in the order of the keys given. */
    default void getRows(List<byte[]> keys, RowReading reading) {
        reading.failed(unsupported("read rows"));
    }

    /**
     * Reads the first rows of a range: at most {@code max}, ending with the one whose key and value
     * reach {@code maxBytes}. The result is empty only if the range is.
     */
    default void scanRows(RowRange range, int max, int maxBytes, RowReading reading) {
        reading.failed(unsupported("read rows"));
    }

    /**
     * If the log ends before an offset, empties it and lets it continue there. The answer is the
     * end.
     */
    default void startAt(long epoch, long offset, Answer answer) {
        answer.refused(new Refusal.Failed(unsupported("start at an offset")));
    }

    /** The records before this offset are in a cold tier, which may be slow or unreachable. */
    default long offloadedBefore() {
        return 0;
    }

    /**
     * This log for a move between stores: it has only the local records, and from a takeover on
     * nothing is offloaded.
     */
    default Log untiered() {
        return this;
    }

    /**
     * Reads what a log has besides records and rows, in a form that only {@link #writeState}
     * understands: its cursors, and where its offloaded records are. Pages as {@link #scanRows}.
     */
    default void readState(byte[] from, int maxBytes, RowReading reading) {
        reading.failed(unsupported("read its state"));
    }

    /** Stores a page of another log's state. A nearly full disk takes it. */
    default void writeState(long epoch, List<Row> state, Answer answer) {
        answer.refused(new Refusal.Failed(unsupported("write its state")));
    }

    /**
     * Atomically replaces the state and all rows by one row. The answer is the end.
     *
     * @param records whether the records go too, so that the log begins again at offset 0
     */
    default void clear(long epoch, boolean records, Row kept, Answer answer) {
        answer.refused(new Refusal.Failed(unsupported("be cleared")));
    }

    /** As of the latest check; never waits. */
    default Space space() {
        return Space.AMPLE;
    }

    private static Store.Failure unsupported(String operation) {
        return new Store.Failure(Store.Failure.Cause.CLOSED, "this log cannot " + operation);
    }
}
