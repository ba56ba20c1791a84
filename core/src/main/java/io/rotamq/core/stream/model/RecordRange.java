package io.rotamq.core.stream.model;

/**
 * Consecutive records of a partition, summarised for retention.
 *
 * @param offset of the first record
 * @param position the {@linkplain StreamRecord#position byte position} of the first record
 * @param bytes 0 if unknown
 * @param acknowledged whether every group has acknowledged them all
 */
public record RecordRange(
        int partition,
        long offset,
        long messages,
        long position,
        long bytes,
        Times times,
        boolean acknowledged) {
    /** Bounds on the times of the records, in milliseconds since 1970. */
    public record Times(long min, long max) {}

    /** A whole partition of which only the size is known. */
    public static RecordRange of(StreamStatus.PartitionStatus size) {
        return new RecordRange(
                size.partition(),
                size.start(),
                size.end() - size.start(),
                0,
                size.bytes(),
                new Times(0, Long.MAX_VALUE),
                false);
    }

    public long end() {
        return offset + messages;
    }
}
