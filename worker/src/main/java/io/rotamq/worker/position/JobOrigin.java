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
    /** For a job whose checkpoint is that of its key. */
    public static JobOrigin of(Event event) {
        Message message = event.message();
        Event original =
                message.jobId()
                        .filter(id -> message.isRedriven())
                        .flatMap(id -> StreamPosition.ofJobId(id, event.device()))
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
