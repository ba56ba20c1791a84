package io.rotamq.core.stream.delay;

import io.rotamq.core.port.Log;
import io.rotamq.core.stream.log.RowTable;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The row that is committed with every change of the queue, so that opening it needs no scan.
 *
 * @param term counts the leaders
 * @param time of the {@link QueueClock}, when the wall clock showed {@code wallMillis}
 * @param sequence of the next message
 */
record QueueState(long term, long time, long wallMillis, long sequence, long messages, long bytes) {
    private static final byte VERSION = 1;
    private static final int SIZE = 1 + 6 * Long.BYTES;

    static byte[] key() {
        return RowTable.DELAYED_TOTALS.key(0).array();
    }

    /** Null if it is of a newer format. */
    static @Nullable QueueState of(List<Log.Row> found) {
        if (found.isEmpty()) {
            return new QueueState(0, 0, 0, 0, 0, 0);
        }
        ByteBuffer in = ByteBuffer.wrap(found.getFirst().value());
        return in.get() != VERSION
                ? null
                : new QueueState(
                        in.getLong(),
                        in.getLong(),
                        in.getLong(),
                        in.getLong(),
                        in.getLong(),
                        in.getLong());
    }

    Log.Row row() {
        ByteBuffer out = ByteBuffer.allocate(SIZE).put(VERSION);
        out.putLong(term).putLong(time).putLong(wallMillis);
        out.putLong(sequence).putLong(messages).putLong(bytes);
        return new Log.Row(key(), out.array());
    }

    QueueState nextTerm() {
        return new QueueState(term + 1, time, wallMillis, sequence, messages, bytes);
    }

    /** After messages were added, or removed if the numbers are negative. */
    QueueState changed(QueueClock clock, int addedMessages, long addedBytes) {
        long now = clock.now();
        return new QueueState(
                term,
                now,
                clock.wallMillisAt(now),
                sequence + Math.max(0, addedMessages),
                messages + addedMessages,
                bytes + addedBytes);
    }
}
