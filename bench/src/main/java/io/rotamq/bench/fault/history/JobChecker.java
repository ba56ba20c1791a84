package io.rotamq.bench.fault.history;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Checks what leases promise against the handlers' own reports. Two attempts of a key never
 * overlap. Where the lease outlasts every fault, no job is stopped or loses an attempt, and none
 * that has returned runs again while its worker lives.
 */
final class JobChecker {
    private final Map<Scope, Event.Attempt> running = new HashMap<>();
    private final Map<Scope, String> returnedAt = new HashMap<>();
    private final Set<String> exited = new HashSet<>();

    /** A key or a job id, within its group. */
    private record Scope(String group, String name) {}

    /** Returns the guarantees that the report breaks. */
    List<String> accept(Event.Attempt attempt, boolean withinLease) {
        List<String> broken = new ArrayList<>();
        if (exited.contains(attempt.worker())) {
            return broken; // a command can outlive its killed runner by a moment
        }
        Scope key = new Scope(attempt.subscription(), attempt.message().key());
        Scope job = new Scope(attempt.subscription(), attempt.jobId());
        switch (attempt.stage()) {
            case BEGAN -> {
                Event.Attempt other = running.put(key, attempt);
                if (other != null) {
                    broken.add("a key runs twice at once: " + attempt + " beside " + other);
                }
                if (withinLease) {
                    checkFirstRun(attempt, job, broken);
                }
            }
            case RETURNED -> {
                running.remove(key);
                returnedAt.put(job, attempt.worker());
            }
            case STOPPED -> {
                running.remove(key);
                if (withinLease) {
                    broken.add("a job was stopped within its lease: " + attempt);
                }
            }
        }
        return broken;
    }

    void exited(String worker) {
        exited.add(worker);
        running.values().removeIf(attempt -> attempt.worker().equals(worker));
    }

    private void checkFirstRun(Event.Attempt attempt, Scope job, List<String> broken) {
        String earlier = returnedAt.get(job);
        if (earlier != null && !exited.contains(earlier)) {
            broken.add("a job that returned at " + earlier + " runs again: " + attempt);
        }
        if (attempt.number() > 1) {
            broken.add("a job lost an attempt within its lease: " + attempt);
        }
    }
}
