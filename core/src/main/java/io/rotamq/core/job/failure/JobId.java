package io.rotamq.core.job.failure;

import io.rotamq.core.stream.model.StreamRecord;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Names a job for good: the place where it was first stored.
 *
 * @param stream the {@code stream-id} of that place
 */
public record JobId(long stream, int partition, long offset) {
    private static final Pattern FORM = Pattern.compile("([0-9]{1,18})-([0-9]{1,9})-([0-9]{1,18})");

    /** The id of a record at that place, which a redriven one has brought with it. */
    public static JobId of(long streamId, int partition, StreamRecord record) {
        RedrivenJob redriven = RedrivenJob.of(record);
        return redriven == null ? new JobId(streamId, partition, record.offset()) : redriven.id();
    }

    /** When the job was first stored, in milliseconds since 1970. */
    public static long timeOf(StreamRecord record) {
        RedrivenJob redriven = RedrivenJob.of(record);
        return redriven == null ? record.time() : redriven.time();
    }

    public static Optional<JobId> parse(String text) {
        Matcher parts = FORM.matcher(text);
        return parts.matches()
                ? Optional.of(
                        new JobId(
                                Long.parseLong(parts.group(1)),
                                Integer.parseInt(parts.group(2)),
                                Long.parseLong(parts.group(3))))
                : Optional.empty();
    }

    @Override
    public String toString() {
        return stream + "-" + partition + "-" + offset;
    }
}
