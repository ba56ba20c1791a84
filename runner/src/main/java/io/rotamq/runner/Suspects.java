package io.rotamq.runner;

import io.rotamq.runner.handler.Outcome;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * Decides whether an {@linkplain Outcome.Ambiguous ambiguous} failure is the job's fault or the
 * handler's. A job is at fault if it fails again after a later one has succeeded. Used on the event
 * loop only.
 */
final class Suspects {
    /** So many different jobs that fail in a row show that the handler is at fault. */
    private static final int OUTAGE_JOBS = 8;

    /** Fewer do once a job fails again, since retries can come ahead of all other jobs. */
    private static final int OUTAGE_JOBS_ON_REPEAT = 3;

    /**
     * How long a job that would be dead waits for another to be compared with. Without a limit it
     * would block its key for ever. Each further job that fails doubles the time.
     */
    static final Duration PATIENCE = Duration.ofSeconds(15);

    private static final int CAPACITY = 1_024;
    private static final Duration MEMORY = Duration.ofMinutes(5);

    /** Failures before a pause. New jobs are tried for longer if they may be behind dead ones. */
    private static final int ROUND_FAILURES = 4;

    private static final int ROUND_JOBS = 16;

    private final LongSupplier nanoTime;
    private final SequencedMap<Object, Suspect> suspects = new LinkedHashMap<>();
    private long runsStarted;
    private long latestSuccessfulRun;
    private long lastFailureAt;
    private int unprovenVerdicts;
    private int roundFailures;
    private int roundJobs;

    private static final class Suspect {
        final long firstRun;
        final long since;
        long lastRun;
        long runsAtLastFailure = Long.MAX_VALUE;
        int failures;
        boolean atFault;

        Suspect(long firstRun, long since) {
            this.firstRun = firstRun;
            this.since = since;
        }
    }

    Suspects(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /** Numbers a run that starts. */
    long nextRun() {
        return ++runsStarted;
    }

    long runsStarted() {
        return runsStarted;
    }

    boolean isEmpty() {
        return suspects.isEmpty();
    }

    void succeeded(long run) {
        latestSuccessfulRun = Math.max(latestSuccessfulRun, run);
        unprovenVerdicts = 0;
        beginRound();
        if (!suspects.isEmpty() && nanoTime.getAsLong() - lastFailureAt > MEMORY.toNanos()) {
            suspects.clear();
        }
    }

    /** A suspect that succeeds shows that the handler was at fault, for the others too. */
    void clear(Object job) {
        if (suspects.remove(job) != null) {
            suspects.values().removeIf(each -> !each.atFault);
        }
    }

    /** Records a failure, and returns whether it is the job's fault. */
    boolean failed(Object job, long run, Outcome.Ambiguous failure) {
        lastFailureAt = nanoTime.getAsLong();
        Suspect suspect = suspects.get(job);
        if (suspect == null) {
            suspect = new Suspect(run, lastFailureAt);
            roundJobs++;
        }
        suspects.putLast(job, suspect);
        if (suspects.size() > CAPACITY) {
            suspects.pollFirstEntry();
        }
        boolean repeated = suspect.lastRun > latestSuccessfulRun;
        suspect.lastRun = run;
        suspect.failures++;
        long inARow = count(each -> each.lastRun > latestSuccessfulRun);
        boolean outage = inARow >= (repeated ? OUTAGE_JOBS_ON_REPEAT : OUTAGE_JOBS);
        // A handler that is shutting down still finishes older runs, so those prove nothing.
        suspect.atFault |= !outage && latestSuccessfulRun > suspect.runsAtLastFailure;
        suspect.runsAtLastFailure = runsStarted;
        if (isFinal(failure) && (suspect.atFault || hasWaitedTooLong(suspect))) {
            unprovenVerdicts += suspect.atFault ? 0 : 1;
            suspects.remove(job);
            return true;
        }
        boolean jobsFault = !outage && (suspect.atFault || failure.likelyJobsFault());
        roundFailures += jobsFault ? 0 : 1;
        return jobsFault;
    }

    /** How often a job that has just {@linkplain #failed failed} without blame has done so. */
    int failures(Object job) {
        return Objects.requireNonNull(suspects.get(job)).failures;
    }

    /** Whether enough jobs have failed since the last success or pause to pause now. */
    boolean isRoundOver(Outcome.Ambiguous latest) {
        return isFinal(latest)
                ? roundJobs >= ROUND_JOBS || roundFailures >= CAPACITY
                : roundFailures >= ROUND_FAILURES;
    }

    void beginRound() {
        roundFailures = 0;
        roundJobs = 0;
    }

    private static boolean isFinal(Outcome.Ambiguous failure) {
        return failure.ifJobsFault() instanceof Outcome.Dead;
    }

    private boolean hasWaitedTooLong(Suspect suspect) {
        long others = Math.max(0, count(each -> each.firstRun > latestSuccessfulRun) - 1);
        long doublings = Math.min(others + unprovenVerdicts, 24);
        return lastFailureAt - suspect.since >= PATIENCE.toNanos() << doublings;
    }

    private long count(Predicate<Suspect> which) {
        return suspects.values().stream().filter(each -> !each.atFault && which.test(each)).count();
    }
}
