package io.rotamq.core.port;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An append-only log of records with consecutive offsets, written by one owner at a time. Each
 * owner has an epoch; after a takeover, writes of lower epochs are refused. Any thread may call it.
 * Callbacks run in order on the log's threads, and must neither block nor write.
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

    /** Frees the records and cursors of a log whose name will not be used again. */
    default void delete(long epoch, Answer answer) {
        trim(epoch, Long.MAX_VALUE, answer);
    }

    /** Appends records and saves a cursor, both or neither. Needed in a cluster only. */
    default void append(
            long epoch, List<byte[]> records, String name, Cursor cursor, Answer answer) {
        answer.refused(unsupported("append with a cursor"));
    }

    /**
     * If the log ends before an offset, empties it and lets it continue there. The answer is the
     * end.
     */
    default void startAt(long epoch, long offset, Answer answer) {
        answer.refused(unsupported("start at an offset"));
    }

    private static Refusal unsupported(String operation) {
        return new Refusal.Failed(
                new Store.Failure(Store.Failure.Cause.CLOSED, "this log cannot " + operation));
    }
}
