package io.rotamq.worker.gate;

import io.rotamq.worker.event.DeviceKey;
import io.rotamq.worker.event.Event;
import io.rotamq.worker.event.Printable;
import io.rotamq.worker.store.Checkpoint;
import io.rotamq.worker.store.CheckpointStore;
import io.rotamq.worker.store.Lease;
import io.rotamq.worker.store.StoreException;
import io.rotamq.worker.store.Transaction;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;

/** Runs the gate's transactions: acquire the lease, decide, commit, report. Thread-safe. */
final class Committer<T extends Transaction> {
    /** Latest-state mode compares generations, so it keeps one checkpoint for all of them. */
    private static final long ALL_GENERATIONS = -1;

    private final CheckpointStore<T> store;
    private final GateSettings settings;
    private final Reporter reporter;

    Committer(CheckpointStore<T> store, GateSettings settings, Reporter reporter) {
        this.store = store;
        this.settings = settings;
        this.reporter = reporter;
    }

    CommitResult commit(List<Prepared<T>> batch, CommitProgress progress) {
        List<DeviceKey> keys =
                batch.size() == 1
                        ? List.of(key(batch.get(0)))
                        : batch.stream().map(this::key).sorted().distinct().toList();
        List<DeviceGate<T>> devices = new ArrayList<>(keys.size());
        CommitResult result;
        try (Lease<T> lease = store.acquire(keys)) {
            for (DeviceKey key : keys) {
                devices.add(new DeviceGate<>(settings, lease, key));
            }
            result = admit(batch, keys, devices, lease, progress);
        }
        for (int i = 0; i < batch.size(); i++) {
            Outcome outcome = result.outcomes().get(i);
            if (outcome == Outcome.COMMITTED || !batch.get(i).released) {
                reporter.outcome(batch.get(i).event, outcome);
            }
        }
        for (DeviceGate<T> device : devices) {
            device.report(reporter);
        }
        return result;
    }

    private CommitResult admit(
            List<Prepared<T>> batch,
            List<DeviceKey> keys,
            List<DeviceGate<T>> devices,
            Lease<T> lease,
            CommitProgress progress) {
        List<Outcome> outcomes = new ArrayList<>(batch.size());
        try {
            for (Prepared<T> record : batch) {
                progress.applying(lease, outcomes.size());
                outcomes.add(
                        devices.get(Collections.binarySearch(keys, key(record))).admit(record));
            }
            progress.applied();
            progress.checkNotAborted();
            // An effect can also fail here, for example on a deferred constraint.
            return new CommitResult(outcomes, finish(devices, lease));
        } catch (Exception e) {
            throw failure(
                    batch.size() == 1 ? batch.get(0).event.id() : "a batch", e, lease, progress);
        } finally {
            progress.applied();
        }
    }

    private RuntimeException failure(
            String subject, Exception cause, Lease<T> lease, CommitProgress progress) {
        if (!lease.isTransient(cause)) {
            return new HandlerException(subject, cause);
        }
        if (lease.hasExpired()) {
            progress.leaseExpired();
            return new StoreException(
                    "the effect of "
                            + subject
                            + " outlasted its lease: move slow work to the preparation, or lengthen"
                            + " the lease",
                    cause);
        }
        return cause instanceof StoreException known
                ? known
                : new StoreException("the transaction failed: " + Printable.of(cause), cause);
    }

    /** Changes one device's state and returns the records that this releases. */
    List<Event> update(DeviceKey key, Consumer<DeviceGate<T>> change) {
        DeviceGate<T> device;
        List<Event> released;
        try (Lease<T> lease = store.acquire(List.of(key))) {
            device = new DeviceGate<>(settings, lease, key);
            change.accept(device);
            released = finish(List.of(device), lease);
        }
        device.report(reporter);
        return released;
    }

    private List<Event> finish(List<DeviceGate<T>> devices, Lease<T> lease) {
        List<Event> released = new ArrayList<>();
        List<Checkpoint> checkpoints = new ArrayList<>(devices.size());
        for (DeviceGate<T> device : devices) {
            checkpoints.add(device.finish(released));
        }
        lease.commit(checkpoints);
        return released;
    }

    private DeviceKey key(Prepared<T> record) {
        return settings.mode() == GateSettings.Mode.LATEST_STATE
                ? new DeviceKey(record.event.device(), ALL_GENERATIONS)
                : record.event.key();
    }
}
