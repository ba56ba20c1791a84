package io.rotamq.core.stream;

import static io.rotamq.core.stream.JobOrderChecker.require;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Checks what leases promise, from what the handlers did and nothing else. Two attempts of a key
 * never overlap, and a key's jobs begin in order. A worker that keeps its lease loses no job and no
 * attempt, and no job that has returned there runs again.
 */
final class LeaseChecker {
    private final Agenda agenda;
    private final OutcomeChecker outcomes;

    /** Whether the group has an {@code ack-timeout}, by which the broker may take a job back. */
    private final boolean timesOut;

    private final boolean supersedes;
    private final Map<String, Holder> running = new HashMap<>();
    private final Map<String, LeasedJob> latest = new HashMap<>();
    private final Set<String> returned = new HashSet<>();

    /** The worker that answers for each unsaved result. */
    private final Map<String, Holder> unsaved = new HashMap<>();

    private final Set<String> saved = new HashSet<>();
    private final Map<String, Integer> failures = new HashMap<>();
    private int leasesLost;

    /** How often a worker has gone with no lease to come back to. */
    private int departures;

    private record Holder(String worker, LeasedJob job) {}

    /**
     * @param supersedes whether the group has {@code newest-only}, so that a job may be left out
     */
    LeaseChecker(Agenda agenda, boolean timesOut, boolean supersedes, OutcomeChecker outcomes) {
        this.supersedes = supersedes;
        this.outcomes = outcomes;
        this.agenda = agenda;
        this.timesOut = timesOut;
    }

    void began(String worker, LeasedJob job) {
        agenda.note(worker + " begins " + job + " " + job.name());
        outcomes.began(job);
        Holder other = running.put(job.key(), new Holder(worker, job));
        require(other == null, "a key runs twice at once", job + " beside " + other);
        require(!saved.contains(job.payload()), "a saved job runs again", job);
        require(!unsaved.containsKey(job.payload()), "a job that has returned runs again", job);
        require(
                timesOut
                        || job.attempt()
                                <= 1
                                        + failures.getOrDefault(job.payload(), 0)
                                        + leasesLost
                                        + departures,
                "a job has lost an attempt",
                job);
        LeasedJob before = latest.get(job.key());
        if (before == null || before.offset() < job.offset()) {
            require(
                    before == null
                            || supersedes
                            || returned.contains(before.payload())
                            || outcomes.mayBeCancelled(before),
                    "a job overtakes " + before,
                    job);
            latest.put(job.key(), job);
        } else {
            // A crash may lose that a job has run. If it is then cancelled, it supersedes nothing.
            require(
                    before.offset() == job.offset()
                            || returned.contains(job.payload())
                            || (supersedes && outcomes.mayBeCancelled(before)),
                    "a job was overtaken by " + before,
                    job);
        }
    }

    /** The handler has returned, and the worker reports this result. */
    void ended(String worker, LeasedJob job, String result) {
        agenda.note(worker + " ends " + job + ": " + result);
        running.remove(job.key());
        if (result.equals("done")) {
            returned.add(job.payload());
            outcomes.returned(job);
            unsaved.put(job.payload(), new Holder(worker, job));
        } else if (result.equals("retry")) {
            failures.merge(job.payload(), 1, Integer::sum);
        }
    }

    /** The broker says that a {@code done} is saved. A late one, which it has ignored, is not. */
    void saved(String worker, LeasedJob job) {
        Holder holder = unsaved.get(job.payload());
        if (holder != null && holder.worker().equals(worker)) {
            unsaved.remove(job.payload());
            saved.add(job.payload());
        }
    }

    /** The broker has told a handler to stop that the worker had no reason to stop. */
    void stoppedByBroker(String worker, LeasedJob job) {
        agenda.note(worker + " is told to stop " + job);
        require(
                timesOut || outcomes.mayBeCancelled(job),
                "a job is taken from a worker that has its lease",
                job);
    }

    /** The worker's deadline has passed. */
    void leaseLost(String worker) {
        agenda.note(worker + " has lost its lease");
        leasesLost++;
        abandonResults(worker);
    }

    private void abandonResults(String worker) {
        for (Holder each : List.copyOf(unsaved.values())) {
            if (each.worker().equals(worker)) {
                unsaved.remove(each.job().payload());
                outcomes.abandoned(each.job());
            }
        }
    }

    /** A worker has lost its connection before a renewal, so no deadline tells when it is late. */
    void leftWithoutLease() {
        departures++;
    }

    /** An orderly exit excuses no lost attempt. */
    void exited(String worker, boolean orderly) {
        departures += orderly ? 0 : 1;
        abandonResults(worker);
        running.values().removeIf(each -> each.worker().equals(worker));
    }

    /** Whether no deadline has passed. */
    boolean keptAllLeases() {
        return leasesLost == 0;
    }

    Set<String> returned() {
        return returned;
    }
}
