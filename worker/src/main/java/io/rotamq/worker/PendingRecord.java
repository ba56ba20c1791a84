package io.rotamq.worker;

import io.rotamq.worker.event.Event;
import io.rotamq.worker.gate.Prepared;
import org.jspecify.annotations.Nullable;

/** A record between its arrival and its outcome. One thread works on it at a time. */
final class PendingRecord<T> {
    final Event event;

    /** Whether it comes from the gap buffer instead of the broker. */
    final boolean released;

    final Acknowledger delivery;
    @Nullable Prepared<T> prepared;
    long arrival;
    int retries;
    int handlerFailures;

    /** Set after a failed transaction, so that the next failure has only one suspect. */
    boolean isolated;

    /** It has failed, and keeps its place so that later records of its device wait. */
    boolean held;

    PendingRecord(Event event, boolean released, Acknowledger delivery) {
        this.event = event;
        this.released = released;
        this.delivery = delivery;
    }
}
