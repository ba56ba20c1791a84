package io.rotamq.worker.position;

import io.rotamq.worker.event.Event;
import io.rotamq.worker.event.Message;
import io.rotamq.worker.event.StreamPosition;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * What is known of a job besides the position of its delivery.
 *
 * @param original for a redriven job, the position that its id names
 * @param time when the broker first stored the job, in epoch milliseconds; 0 if unknown
 * @param previous its checkpoint has no job between this offset and the job's own
 * @param progress null if the broker does not say
 */
public record JobOrigin(
        @Nullable Event original, long time, long previous, @Nullable Progress progress) {
    /** User properties of a redriven job whose group has changed: what its original had. */
    public static final String FIRST_GROUP = "rotamq-first-group";

    public static final String FIRST_TYPE = "rotamq-first-type";
    public static final String FIRST_KEY = "rotamq-first-key";

    /** The user property that says where the group has left its former streams. */
    public static final String FORMER_STREAMS = "rotamq-former-streams";

    /** As {@link Progress#writer}. */
    int writer() {
        return progress == null ? OffsetRanges.UNKNOWN_WRITER : progress.writer();
    }

    /** For a job whose checkpoint is that of its key. */
    public static JobOrigin of(Event event) {
        Message message = event.message();
        Event original =
                message.jobId()
                        .filter(id -> message.isRedriven())
                        .flatMap(
                                id ->
                                        StreamPosition.ofJobId(
                                                id,
                                                message.brokerProperty(FIRST_KEY)
                                                        .orElse(event.device())))
                        .map(position -> position.event(message))
                        .orElse(null);
        Progress progress = Progress.parse(message.brokerProperty(Progress.PROPERTY).orElse(null));
        return new JobOrigin(
                original,
                message.time().map(Instant::toEpochMilli).orElse(0L),
                progress == null ? event.sequence() - 1 : progress.previousOfKey(),
                progress);
    }
}
