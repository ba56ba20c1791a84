package io.rotamq.worker.gate;

import io.rotamq.worker.annotation.Internal;
import io.rotamq.worker.event.Event;
import io.rotamq.worker.position.JobOrigin;
import org.jspecify.annotations.Nullable;

/**
 * A record that is ready for {@link Gate#commit}.
 *
 * @param <T> the store's transaction
 */
public final class Prepared<T> {
    final Event event;
    final boolean released;
    final Effect<Event, T> effect;
    final JobOrigin origin;

    /** If set, the record is stored as refused for this reason, instead of being applied. */
    final @Nullable String refusal;

    Prepared(
            Event event,
            boolean released,
            Effect<Event, T> effect,
            JobOrigin origin,
            @Nullable String refusal) {
        this.event = event;
        this.released = released;
        this.effect = effect;
        this.origin = origin;
        this.refusal = refusal;
    }

    /** A job for a gate made by {@link Gate#forJobs}. */
    @Internal
    public static <T> Prepared<T> job(Event position, JobOrigin origin, Effect<Event, T> effect) {
        return new Prepared<>(position, false, effect, origin, null);
    }

    /** This job, for its checkpoint to pass it and store the reason. */
    @Internal
    public Prepared<T> refused(String reason) {
        return new Prepared<>(event, false, effect, origin, reason);
    }

    /** The position that the job's id names. */
    @Internal
    public Event original() {
        Event original = origin.original();
        return original != null ? original : event;
    }
}
