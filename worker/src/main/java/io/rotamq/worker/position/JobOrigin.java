package io.rotamq.worker.position;

import io.rotamq.worker.event.DeviceKey;
import io.rotamq.worker.event.Event;
import io.rotamq.worker.event.Message;
import io.rotamq.worker.event.StreamPosition;
import java.time.Instant;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * What is known of a job besides the position of its delivery.
 *
 * @param original for a redriven job, the position that its id names
 * @param time when the broker first stored the job, in epoch milliseconds; 0 if unknown
 * @param previous its checkpoint has no job between this offset and the job's own
 * @param progress null if the broker does not say
 * @param shared the checkpoint that the job's {@code stream-id} shares with the others of its
 *     stream; null if it shares none
 * @param originalShared the same for the original
 */
public record JobOrigin(
        @Nullable Event original,
        long time,
        long previous,
        @Nullable Progress progress,
        @Nullable DeviceKey shared,
        @Nullable DeviceKey originalShared) {
    /** User properties of a redriven job whose group has changed: what its original had. */
    public static final String FIRST_GROUP = "rotamq-first-group";

    public static final String FIRST_TYPE = "rotamq-first-type";
    public static final String FIRST_KEY = "rotamq-first-key";

    /** The user property that says where the group has left its former streams. */
    public static final String FORMER_STREAMS = "rotamq-former-streams";

    /** For a job whose {@code stream-id} has checkpoints of its own. */
    public JobOrigin(
            @Nullable Event original, long time, long previous, @Nullable Progress progress) {
        this(original, time, previous, progress, null, null);
    }

    /** Tells the job from another at its offset: by its id, or else as {@link Progress#writer}. */
    int writer(Event job) {
        if (shared != null) {
            return AppliedJobs.mark(job.key());
        }
        return progress == null ? OffsetRanges.UNKNOWN_WRITER : progress.writer();
    }

    /** What is known of the original at its first position. */
    JobOrigin ofOriginal(Event first) {
        return new JobOrigin(null, time, first.sequence() - 1, null, originalShared, null);
    }

    /** For a store whose leases cannot reach the rows that a shared checkpoint overflows into. */
    public JobOrigin unshared() {
        return new JobOrigin(original, time, previous, progress);
    }

    /** For a job whose checkpoint is that of its key. */
    public static JobOrigin of(Event event) {
        Message message = event.message();
        String firstKey = message.brokerProperty(FIRST_KEY).orElse(event.device());
        StreamPosition first =
                message.jobId()
                        .filter(id -> message.isRedriven())
                        .flatMap(id -> StreamPosition.ofJobId(id, firstKey))
                        .orElse(null);
        Event original = first == null ? null : first.event(message);
        Progress progress = Progress.parse(message.brokerProperty(Progress.PROPERTY).orElse(null));
        return new JobOrigin(
                original,
                message.time().map(Instant::toEpochMilli).orElse(0L),
                progress == null ? event.sequence() - 1 : progress.previousOfKey(),
                progress,
                shared(
                        event,
                        message.lastUserProperty("stream-id").orElse(""),
                        message.lastUserProperty("partition").orElse("")),
                first == null || original == null
                        ? null
                        : shared(original, first.streamId(), Integer.toString(first.partition())));
    }

    private static @Nullable DeviceKey shared(Event job, String streamId, String partition) {
        OptionalLong id = StreamPosition.sharedId(streamId);
        if (id.isEmpty()) {
            return null;
        }
        StreamPosition position =
                new StreamPosition(id.getAsLong() + "/" + partition, 0, 0, job.device());
        return position.event(job.message()).key();
    }
}
