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
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/** Runs the gate's transactions: acquire the lease, decide, commit, report. Thread-safe. */
final class Committer<T extends Transaction> {
    private final CheckpointStore<T> store;
    private final GateSettings settings;
    private final Reporter reporter;

    /**
     * The decisions of one transaction over all checkpoints of its lease, on the lease's thread.
     */
    interface Admission<T extends Transaction> {
        /** Decides about a record, and runs its effect if it is due. */
        Outcome admit(Prepared<T> record) throws Exception;

        /** The checkpoints to commit. Adds the parked records that are next to {@code released}. */
        List<Checkpoint> finish(List<Event> released);

        /** Reports the changes of state, once they are committed. */
        void report(Reporter reporter);
    }

    Committer(CheckpointStore<T> store, GateSettings settings, Reporter reporter) {
        this.store = store;
        this.settings = settings;
        this.reporter = reporter;
    }

    CommitResult commit(List<Prepared<T>> batch, CommitProgress progress) {
        List<DeviceKey> keys = keys(batch);
        Admission<T> admission;
        CommitResult result;
        try (Lease<T> lease = store.acquire(keys)) {
            admission =
                    settings.usesPositions()
                            ? new PositionAdmission<>(settings, lease, store)
                            : new SequenceAdmission<>(settings, lease, keys);
            result = admit(batch, admission, lease, progress);
        }
        for (int i = 0; i < batch.size(); i++) {
            Outcome outcome = result.outcomes().get(i);
            if (outcome == Outcome.COMMITTED || !batch.get(i).released) {
                reporter.outcome(batch.get(i).event, outcome);
            }
        }
        admission.report(reporter);
        return result;
    }

    private CommitResult admit(
            List<Prepared<T>> batch,
            Admission<T> admission,
            Lease<T> lease,
            CommitProgress progress) {
        List<Outcome> outcomes = new ArrayList<>(batch.size());
        try {
            for (Prepared<T> record : batch) {
                progress.applying(lease, outcomes.size());
                outcomes.add(admission.admit(record));
            }
            progress.applied();
            progress.checkNotAborted();
            // An effect can also fail here, for example on a deferred constraint.
            return new CommitResult(outcomes, finish(admission, lease));
        } catch (Exception e) {
            throw failure(
                    batch.size() == 1 ? batch.getFirst().event.id() : "a batch",
                    e,
                    lease,
                    progress);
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
        SequenceAdmission<T> admission;
        List<Event> released;
        try (Lease<T> lease = store.acquire(List.of(key))) {
            admission = new SequenceAdmission<>(settings, lease, List.of(key));
            change.accept(admission.device(key));
            released = finish(admission, lease);
        }
        admission.report(reporter);
        return released;
    }

    private List<Event> finish(Admission<T> admission, Lease<T> lease) {
        List<Event> released = new ArrayList<>();
        lease.commit(admission.finish(released));
        return released;
    }

    /** The checkpoints to lock, sorted. */
    private List<DeviceKey> keys(List<Prepared<T>> batch) {
        if (batch.size() == 1 && !settings.usesPositions()) {
            return List.of(SequenceAdmission.key(settings, batch.getFirst().event));
        }
        Set<DeviceKey> keys = new TreeSet<>();
        for (Prepared<T> record : batch) {
            if (settings.usesPositions()) {
                PositionAdmission.keys(record, store, keys::add);
            } else {
                keys.add(SequenceAdmission.key(settings, record.event));
            }
        }
        return List.copyOf(keys);
    }
}
