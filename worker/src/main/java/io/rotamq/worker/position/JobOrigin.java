package io.rotamq.worker.position;

import io.rotamq.worker.event.Event;
import io.rotamq.worker.event.Message;
import io.rotamq.worker.event.StreamPosition;
import org.jspecify.annotations.Nullable;

/**
 * What a gate by stream position knows of a job besides the position of its delivery.
 *
 * @param original for a redriven job, the position that its id names
 * @param givenUp the position of the previous job of its key, if that became a dead letter
 * @param time when the broker stored the job, in epoch milliseconds; 0 if unknown
 */
public record JobOrigin(@Nullable Event original, @Nullable Event givenUp, long time) {
    public static final JobOrigin NONE = new JobOrigin(null, null, 0);

    public static JobOrigin of(Event event) {
        Message message = event.message();
        String id = message.isRedriven() ? message.jobId().orElse(null) : null;
        String givenUp = message.afterDeadLetter().orElse(null);
        return id == null && givenUp == null
                ? NONE
                : new JobOrigin(at(id, event), at(givenUp, event), 0);
    }

    private static @Nullable Event at(@Nullable String id, Event event) {
        return id == null
                ? null
                : StreamPosition.ofJobId(id, event.device())
                        .map(position -> position.event(event.message()))
                        .orElse(null);
    }
}
