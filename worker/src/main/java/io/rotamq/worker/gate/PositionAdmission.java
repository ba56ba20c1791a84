package io.rotamq.worker.gate;

import io.rotamq.worker.event.DeviceKey;
import io.rotamq.worker.event.Event;
import io.rotamq.worker.position.AppliedJobs;
import io.rotamq.worker.position.JobOrigin;
import io.rotamq.worker.store.Checkpoint;
import io.rotamq.worker.store.CheckpointStore;
import io.rotamq.worker.store.Lease;
import io.rotamq.worker.store.Transaction;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Admits records by their positions in a stream. */
final class PositionAdmission<T extends Transaction> implements Committer.Admission<T> {
    private final GateSettings settings;
    private final Lease<T> lease;
    private final CheckpointStore<T> store;
    private final AppliedJobs applied;
    private final List<Consumer<Reporter>> reports = new ArrayList<>();

    PositionAdmission(GateSettings settings, Lease<T> lease, CheckpointStore<T> store) {
        this.store = store;
        this.settings = settings;
        this.lease = lease;
        applied = new AppliedJobs(lease);
    }

    /** Names the checkpoints that the lease must hold for this record. */
    static void keys(Prepared<?> record, CheckpointStore<?> store, Consumer<DeviceKey> keys) {
        AppliedJobs.keys(record.event, origin(record.event, store), keys);
    }

    private static JobOrigin origin(Event event, CheckpointStore<?> store) {
        JobOrigin origin = JobOrigin.of(event);
        return store.reachesOtherRows() ? origin : origin.unshared();
    }

    @Override
    public Outcome admit(Prepared<T> record) throws Exception {
        Event event = record.event;
        JobOrigin origin = origin(event, store);
        return switch (applied.match(event, origin)) {
            case NEW -> apply(record, origin);
            case LEFT_OUT -> {
                reports.add(reporter -> reporter.overtaken(event));
                yield apply(record, origin);
            }
            case COPY -> copy(event, Outcome.DUPLICATE);
            case CONFLICT -> copy(event, Outcome.CONFLICT);
            case ASSUMED -> {
                reports.add(reporter -> reporter.forgotten(event));
                yield Outcome.STALE;
            }
            case DOUBTFUL -> {
                lease.deadLetter(
                        event.message(), "too old to tell from a duplicate: " + event.id());
                yield Outcome.DEAD_LETTERED;
            }
        };
    }

    private Outcome apply(Prepared<T> record, JobOrigin origin) throws Exception {
        record.effect.apply(record.event, lease.transaction());
        applied.pass(record.event, origin);
        return Outcome.COMMITTED;
    }

    private Outcome copy(Event event, Outcome kind) {
        if (settings.onCopy(kind) != CopyPolicy.DISCARD) {
            lease.deadLetter(event.message(), DeviceGate.describeCopy(event, kind));
        }
        return kind;
    }

    @Override
    public List<Checkpoint> finish(List<Event> released) {
        return applied.finish();
    }

    @Override
    public void report(Reporter reporter) {
        reports.forEach(report -> report.accept(reporter));
    }
}
