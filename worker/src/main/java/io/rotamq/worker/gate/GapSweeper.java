package io.rotamq.worker.gate;

import io.rotamq.worker.event.DeviceKey;
import io.rotamq.worker.event.Event;
import io.rotamq.worker.store.Checkpoint;
import io.rotamq.worker.store.CheckpointStore;
import io.rotamq.worker.store.Transaction;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/** Times out gaps, and finds parked records that a failed worker released but did not commit. */
final class GapSweeper<T extends Transaction> {
    private static final int DEVICES_PER_SWEEP = 1000;

    private final CheckpointStore<T> store;
    private final GateSettings settings;
    private final Committer<T> committer;
    private final Reporter reporter;
    private volatile long availableSince;

    GapSweeper(
            CheckpointStore<T> store,
            GateSettings settings,
            Committer<T> committer,
            Reporter reporter) {
        this.store = store;
        this.settings = settings;
        this.committer = committer;
        this.reporter = reporter;
        restartTimers();
    }

    void restartTimers() {
        availableSince = settings.clock().millis();
    }

    void sweep(Consumer<List<Event>> released) {
        for (DeviceKey key : store.due(cutoff(), DEVICES_PER_SWEEP)) {
            AtomicReference<Gap> expired = new AtomicReference<>();
            List<Event> events =
                    committer.update(key, device -> expire(device).ifPresent(expired::set));
            Gap gap = expired.get();
            if (gap != null) {
                reporter.gap(gap);
                if (settings.onGap() instanceof GapProcedure.Reconcile procedure) {
                    events = reconcile(gap, procedure.reconciler());
                }
            }
            released.accept(events);
        }
    }

    /** Downtime does not count: the predecessor may have been waiting at the broker all along. */
    private long cutoff() {
        long cutoff = settings.clock().millis() - settings.gapTimeout().toMillis();
        return cutoff >= availableSince ? cutoff : Long.MIN_VALUE;
    }

    private Optional<Gap> expire(DeviceGate<T> device) {
        if (!device.waitsSince(cutoff())) {
            return Optional.empty();
        }
        if (device.next() == Checkpoint.UNKNOWN) {
            device.bootstrapOrStop();
            return Optional.empty();
        }
        Optional<Gap> gap = device.gap();
        gap.ifPresent(missing -> {
            if (settings.onGap() instanceof GapProcedure.Reset) {
                device.skipTo(missing.last() + 1);
            } else if (settings.onGap() instanceof GapProcedure.Stop) {
                device.stop(describe(missing));
            } else {
                // The new timer keeps other workers from reconciling the same gap.
                device.resume();
            }
        });
        return gap;
    }

    private List<Event> reconcile(Gap gap, GapProcedure.Reconciler reconciler) {
        List<Event> fetched;
        try {
            fetched =
                    reconciler.fetch(gap).stream()
                            .filter(event ->
                                    event.key().equals(gap.key()) && event.sequence() <= gap.last())
                            .toList();
        } catch (Exception e) {
            return fill(gap, List.of(), "reconciliation failed: " + e);
        }
        return fill(gap, fetched, "reconciliation did not supply them");
    }

    private List<Event> fill(Gap gap, List<Event> fetched, String failure) {
        return committer.update(
                gap.key(),
                device -> {
                    fetched.forEach(device::parkPredecessor);
                    if (device.next() == gap.first()) {
                        device.gap()
                                .ifPresent(rest -> device.stop(describe(rest) + " and " + failure));
                    }
                });
    }

    private static String describe(Gap gap) {
        return "records " + gap.first() + " to " + gap.last() + " are missing";
    }
}
