package io.rotamq.core.durablegroup.seek;

import io.rotamq.core.job.failure.JobId;
import io.rotamq.core.job.failure.RedrivenJob;
import io.rotamq.core.stream.log.Partition;
import io.rotamq.core.stream.model.StreamRecord;
import java.nio.ByteBuffer;

/**
 * The records that a group's latest seek or replay has made unread. A redriven job is among them
 * once for each redrive, and runs only in its first place.
 *
 * @param to the partition's end at that time, so that a later redrive runs
 */
public record ReplayedRange(long from, long to) {
    public static final ReplayedRange NONE = new ReplayedRange(0, 0);

    /** Of the stored form, which is one of the entries of a cursor. */
    public static final int BYTES = 2 * Long.BYTES;

    /** A node of 1.2.0 reads the entry as a handed-over job that is finished, and drops it. */
    private static final long MARK = 1L << 62;

    /** Whether a record is the redriven copy of an earlier one in this range. */
    public boolean repeats(StreamRecord record, Partition partition, long streamId) {
        RedrivenJob copy = record.offset() < to ? RedrivenJob.of(record) : null;
        if (copy == null) {
            return false;
        }
        JobId first = copy.id();
        return first.offset() >= from
                && first.offset() < record.offset()
                && first.partition() == partition.index()
                && first.stream() == partition.streamId(first.offset(), streamId);
    }

    public void writeTo(ByteBuffer out) {
        out.putLong(~(MARK | from)).putLong(to);
    }

    /** Whether the buffer's next entry is a range. */
    public static boolean isNextIn(ByteBuffer in) {
        return ~in.getLong(in.position()) >= MARK;
    }

    public static ReplayedRange readFrom(ByteBuffer in) {
        return new ReplayedRange(~in.getLong() & ~MARK, in.getLong());
    }
}
