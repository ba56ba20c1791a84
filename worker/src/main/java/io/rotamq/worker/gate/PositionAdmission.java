package io.rotamq.worker.gate;

import io.rotamq.worker.event.DeviceKey;
import io.rotamq.worker.event.Event;
import io.rotamq.worker.gate.GateSettings.Mode;
import io.rotamq.worker.position.JobCheckpoints;
import io.rotamq.worker.position.OffsetHistory;
import io.rotamq.worker.position.OffsetRanges;
import io.rotamq.worker.position.Offsets;
import io.rotamq.worker.store.Checkpoint;
import io.rotamq.worker.store.Lease;
import io.rotamq.worker.store.Transaction;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Admits records by their positions in a stream. A redriven job has a new position, so it is also
 * checked against the position that its id names, and against a checkpoint of its own.
 */
final class PositionAdmission<T extends Transaction> implements Committer.Admission<T> {
    private final GateSettings settings;
    private final Lease<T> lease;
    private final Map<DeviceKey, Offsets> histories = new HashMap<>();
    private final Map<DeviceKey, Checkpoint> changedJobs = new HashMap<>();
    private final List<Consumer<Reporter>> reports = new ArrayList<>();

    PositionAdmission(GateSettings settings, Lease<T> lease) {
        this.settings = settings;
        this.lease = lease;
    }

    /** Names the checkpoints that the lease must hold for this record. */
    static void keys(Prepared<?> record, Consumer<DeviceKey> keys) {
        keys.accept(record.event.key());
        jobKeys(record.origin.original(), keys);
        jobKeys(record.origin.givenUp(), keys);
        if (record.refusal != null) {
            jobKeys(record.original(), keys);
        }
    }

    private static void jobKeys(@Nullable Event job, Consumer<DeviceKey> keys) {
        if (job != null) {
            keys.accept(job.key());
            keys.accept(JobCheckpoints.key(job));
        }
    }

    @Override
    public Outcome admit(Prepared<T> record) throws Exception {
        Event event = record.event;
        Event givenUp = record.origin.givenUp();
        if (givenUp != null && wasApplied(givenUp)) {
            // The broker never learnt of that commit. A redrive may come when the offset is long
            // forgotten.
            put(JobCheckpoints.applied(givenUp));
        }
        Offsets offsets = offsets(event);
        return switch (offsets.match(event, record.origin.time())) {
            case NEW -> pass(record);
            case OVERTAKEN -> admitOvertaken(record);
            case COPY -> copy(event, Outcome.DUPLICATE);
            case CONFLICT -> copy(event, Outcome.CONFLICT);
            case FORGOTTEN -> admitForgotten(event, offsets);
        };
    }

    private Outcome pass(Prepared<T> record) throws Exception {
        Event original = record.origin.original();
        Outcome outcome = Outcome.COMMITTED;
        if (original != null && wasApplied(original)) {
            outcome = copy(record.event, Outcome.DUPLICATE);
        } else if (record.refusal != null) {
            put(JobCheckpoints.refused(record.original(), record.refusal));
            outcome = Outcome.DEAD_LETTERED;
        } else {
            record.effect.apply(record.event, lease.transaction());
        }
        if (original != null) {
            if (outcome != Outcome.DEAD_LETTERED) {
                put(JobCheckpoints.applied(original));
            }
            // A seek or a restore can deliver it at its first position again.
            offsets(original).add(original, record.origin.time());
        }
        offsets(record.event).add(record.event, record.origin.time());
        return outcome;
    }

    private Outcome admitOvertaken(Prepared<T> record) throws Exception {
        if (settings.mode() == Mode.JOBS) {
            return Outcome.CONFLICT;
        }
        reports.add(reporter -> reporter.overtaken(record.event));
        return pass(record);
    }

    private Outcome admitForgotten(Event event, Offsets offsets) {
        if (offsets.isUnordered()) {
            lease.deadLetter(event.message(), "too old to tell from a duplicate: " + event.id());
            return Outcome.DEAD_LETTERED;
        }
        if (settings.mode() != Mode.JOBS) {
            reports.add(reporter -> reporter.forgotten(event));
        }
        return Outcome.STALE;
    }

    private Outcome copy(Event event, Outcome kind) {
        if (settings.onCopy(kind) != CopyPolicy.DISCARD) {
            lease.deadLetter(event.message(), DeviceGate.describeCopy(event, kind));
        }
        return kind;
    }

    private boolean wasApplied(Event job) {
        DeviceKey key = JobCheckpoints.key(job);
        Checkpoint own = changedJobs.getOrDefault(key, lease.checkpoint(key));
        return JobCheckpoints.isApplied(own)
                || (!JobCheckpoints.isRefused(own) && offsets(job).contains(job.sequence()));
    }

    private void put(Checkpoint job) {
        changedJobs.put(job.key(), job);
    }

    private Offsets offsets(Event event) {
        return histories.computeIfAbsent(
                event.key(),
                key -> {
                    byte[] stored = lease.checkpoint(key).history();
                    return settings.mode() == Mode.JOBS
                            ? new OffsetRanges(stored)
                            : new OffsetHistory(stored);
                });
    }

    @Override
    public List<Checkpoint> finish(List<Event> released) {
        List<Checkpoint> checkpoints = new ArrayList<>(changedJobs.values());
        histories.forEach(
                (key, offsets) ->
                        checkpoints.add(
                                new Checkpoint(
                                        key, offsets.next(), offsets.toBytes(), 0, 0, null)));
        return checkpoints;
    }

    @Override
    public void report(Reporter reporter) {
        reports.forEach(report -> report.accept(reporter));
    }
}
