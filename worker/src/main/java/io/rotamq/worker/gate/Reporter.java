package io.rotamq.worker.gate;

import io.rotamq.worker.event.DeviceKey;
import io.rotamq.worker.event.Event;
import java.lang.System.Logger.Level;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;

/** Counts and logs what a gate has committed, and calls its listener. Thread-safe. */
final class Reporter {
    private static final System.Logger LOG = System.getLogger(Gate.class.getName());

    private static final long WARNING_INTERVAL = TimeUnit.MINUTES.toNanos(1);

    private final Map<Outcome, LongAdder> counts = new EnumMap<>(Outcome.class);
    private final Map<GateCounter, LongAdder> incidents = new EnumMap<>(GateCounter.class);
    private final AtomicLong nextOvertakenWarning = new AtomicLong(System.nanoTime());
    private final AtomicLong nextForgottenWarning = new AtomicLong(System.nanoTime());
    private final GateListener listener;

    Reporter(GateListener listener) {
        this.listener = listener;
        for (Outcome outcome : Outcome.values()) {
            counts.put(outcome, new LongAdder());
        }
        for (GateCounter counter : GateCounter.values()) {
            incidents.put(counter, new LongAdder());
        }
    }

    LongAdder counter(Outcome outcome) {
        return Objects.requireNonNull(counts.get(outcome));
    }

    LongAdder counter(GateCounter counter) {
        return Objects.requireNonNull(incidents.get(counter));
    }

    void outcome(Event event, Outcome outcome) {
        counter(outcome).increment();
        call(() -> listener.onOutcome(event, outcome));
    }

    void gap(Gap gap) {
        counter(GateCounter.GAPS).increment();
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
        counter(GateCounter.STOPS).increment();
        LOG.log(Level.ERROR, "Device " + key + " is stopped: " + reason);
        call(() -> listener.onStop(key, reason));
    }

    void rebooted(Event event, String consequence) {
        counter(GateCounter.REBOOTS).increment();
        LOG.log(
                Level.WARNING,
                "Probable reboot of device "
                        + event.key()
                        + ": record "
                        + event.sequence()
                        + " came again with another payload. "
                        + consequence);
        call(() -> listener.onReboot(event));
    }

    void overtaken(Event event) {
        counter(GateCounter.OUT_OF_ORDER).increment();
        warnAtIntervals(
                nextOvertakenWarning,
                "Applied "
                        + event.id()
                        + " after a later record of its key. A seek has gone back to a job that was"
                        + " passed over, or the group's type keeps no order");
    }

    void forgotten(Event event) {
        warnAtIntervals(
                nextForgottenWarning,
                "Skipped "
                        + event.id()
                        + " as a replay: it is older than what release 1.0.0 remembered of its"
                        + " key");
    }

    private static void warnAtIntervals(AtomicLong next, String message) {
        long now = System.nanoTime();
        long due = next.get();
        if (now - due >= 0 && next.compareAndSet(due, now + WARNING_INTERVAL)) {
            LOG.log(Level.WARNING, message);
        }
    }

    private static void call(Runnable callback) {
        try {
            callback.run();
        } catch (RuntimeException e) {
            LOG.log(Level.WARNING, "The gate listener failed", e);
        }
    }
}
