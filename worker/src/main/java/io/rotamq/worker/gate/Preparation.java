package io.rotamq.worker.gate;

import io.rotamq.worker.event.Event;

/**
 * The parallel step of a handler. It runs in any order and possibly more than once per record, so
 * it must have no side effects.
 *
 * @param <V> what the effect receives
 */
@FunctionalInterface
public interface Preparation<V> {
    V prepare(Event event) throws Exception;
}
