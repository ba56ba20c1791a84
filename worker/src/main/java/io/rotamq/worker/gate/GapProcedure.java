package io.rotamq.worker.gate;

import io.rotamq.worker.event.Event;
import java.util.List;

/** What ends the wait for a missing predecessor. */
public sealed interface GapProcedure {
    /** Stops the device until {@link Gate#resume}; other devices continue. */
    static GapProcedure stop() {
        return new Stop();
    }

    /** Gives up the missing records and continues with the first parked one. */
    static GapProcedure reset() {
        return new Reset();
    }

    /** Fetches the missing records; stops the device if that fails or lacks the first of them. */
    static GapProcedure reconcile(Reconciler reconciler) {
        return new Reconcile(reconciler);
    }

    /** Fetches records from another source, such as the device or an archive. No lease is held. */
    @FunctionalInterface
    interface Reconciler {
        List<Event> fetch(Gap gap) throws Exception;
    }

    record Stop() implements GapProcedure {}

    record Reset() implements GapProcedure {}

    record Reconcile(Reconciler reconciler) implements GapProcedure {}
}
