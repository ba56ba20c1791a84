package io.rotamq.worker.gate;

import io.rotamq.worker.event.Event;

/**
 * A record that is ready for {@link Gate#commit}.
 *
 * @param <T> the store's transaction
 */
public final class Prepared<T> {
    final Event event;
    final boolean released;
    final Effect<Event, T> effect;

    Prepared(Event event, boolean released, Effect<Event, T> effect) {
        this.event = event;
        this.released = released;
        this.effect = effect;
    }
}
