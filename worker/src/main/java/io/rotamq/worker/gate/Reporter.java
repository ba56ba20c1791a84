package io.rotamq.worker.gate;

import io.rotamq.worker.event.DeviceKey;
import io.rotamq.worker.event.Event;
import java.lang.System.Logger.Level;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.LongAdder;

/** Counts and logs what a gate has committed, and calls its listener. Thread-safe. */
final class Reporter {
    private static final System.Logger LOG = System.getLogger(Gate.class.getName());

    private final Map<Outcome, LongAdder> counts = new EnumMap<>(Outcome.class);
    private final GateListener listener;

    Reporter(GateListener listener) {
        this.listener = listener;
        for (Outcome outcome : Outcome.values()) {
            counts.put(outcome, new LongAdder());
        }
    }

    LongAdder counter(Outcome outcome) {
        return Objects.requireNonNull(counts.get(outcome));
    }

    void outcome(Event event, Outcome outcome) {
        counter(outcome).increment();
        call(() -> listener.onOutcome(event, outcome));
    }

    void gap(Gap gap) {
        LOG.log(
                Level.WARNING,
                "Records "
                        + gap.first()
                        + " to "
                        + gap.last()
                        + " of "
                        + gap.key()
                        + " did not arrive");
        call(() -> listener.onGap(gap));
    }

    void stopped(DeviceKey key, String reason) {
        LOG.log(Level.ERROR, "Device " + key + " is stopped: " + reason);
        call(() -> listener.onStop(key, reason));
    }

    private static void call(Runnable callback) {
        try {
            callback.run();
        } catch (RuntimeException e) {
            LOG.log(Level.WARNING, "The gate listener failed", e);
        }
    }
}
