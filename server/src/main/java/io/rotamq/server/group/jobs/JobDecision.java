package io.rotamq.server.group.jobs;

import io.rotamq.core.durablegroup.JobSnapshot;
import io.rotamq.core.durablegroup.JobSnapshot.State;
import io.rotamq.core.job.failure.JobId;
import io.rotamq.core.job.request.JobFilter;
import io.rotamq.core.job.request.JobReply;
import io.rotamq.core.job.request.JobRequest.Action;
import io.rotamq.core.job.retry.JobHistory;
import io.rotamq.core.stream.model.StreamException;
import io.rotamq.formats.text.Tokens;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** One request to retry or to skip failing jobs. Blocks. */
final class JobDecision {
    private static final int BATCH = 1_000;

    /** A request for all jobs then ends with a cursor, so that its caller can show progress. */
    private static final Duration WORK = Duration.ofSeconds(2);

    /** How long a skip waits for a running attempt to fail. */
    private static final Duration ATTEMPT_WAIT = Duration.ofSeconds(1);

    private static final Duration POLL = Duration.ofMillis(20);
    private static final Duration SEARCH = Duration.ofSeconds(10);

    /** The time of the first request, the index of a partition, and an offset. */
    private static final Pattern CURSOR =
            Pattern.compile("([0-9]{1,18})\\.([0-9]{1,3})\\.([0-9]{1,18})");

    private final GroupJobs jobs;
    private final Action action;
    private final List<LeftOut> leftOut = new ArrayList<>();
    private long count;

    /** A job that was named, or is failing, and was not retried or skipped. */
    record LeftOut(String id, String reason) {}

    /**
     * What the request did.
     *
     * @param next continues a request for all jobs; null at their end
     */
    record Outcome(long count, List<LeftOut> leftOut, @Nullable String next) {
        long running() {
            return leftOut.stream().filter(each -> each.reason().equals("running")).count();
        }
    }

    JobDecision(GroupJobs jobs, Action action) {
        this.jobs = jobs;
        this.action = action;
    }

    /**
     * Takes only the jobs that were failing by the time that the first request gives. In an outage,
     * the job behind a skipped one fails at once, and must not be skipped with it.
     */
    Outcome all(@Nullable String key, long failingBy, @Nullable String cursor)
            throws StreamException {
        Matcher at = CURSOR.matcher(cursor == null ? failingBy + ".0.0" : cursor);
        if (!at.matches()) {
            throw StreamException.invalid(
                    "cursor: \"%s\" is not the next-cursor of an earlier request"
                            .formatted(Tokens.abbreviate(String.valueOf(cursor))));
        }
        long begun = Long.parseLong(at.group(1));
        int index = Integer.parseInt(at.group(2));
        long from = Long.parseLong(at.group(3));
        List<Integer> partitions = jobs.partitions(key);
        JobFilter failing = new JobFilter(State.FAILING, key, List.of());
        List<JobSnapshot> refused = new ArrayList<>();
        long deadline = System.nanoTime() + WORK.toNanos();
        while (index < partitions.size() && System.nanoTime() - deadline < 0) {
            try {
                JobReply page = jobs.list(partitions.get(index), failing, from, BATCH);
                refused.addAll(
                        decide(page.jobs().stream().filter(job -> failedBy(job, begun)).toList()));
                index += page.next() < 0 ? 1 : 0;
                from = Math.max(0, page.next());
            } catch (StreamException e) {
                if (count == 0) {
                    throw e;
                }
                break; // The caller learns what was done, and meets the fault with its next
                // request.
            }
        }
        settle(refused);
        return new Outcome(
                count,
                leftOut,
                index < partitions.size() ? begun + "." + index + "." + from : null);
    }

    /**
     * A fault, with what this request had done by then. That is no refusal, so it is not repeated.
     */
    StreamException interrupted(StreamException fault, String verb) {
        return count == 0
                ? fault
                : new StreamException(
                        StreamException.Kind.UNAVAILABLE,
                        "%s; jobs %s before that: %d".formatted(fault.getMessage(), verb, count));
    }

    /** The jobs that {@link #all} would take. */
    long count(@Nullable String key, long failingBy) throws StreamException {
        JobFilter failing = new JobFilter(State.FAILING, key, List.of());
        long found = 0;
        for (int partition : jobs.partitions(key)) {
            for (long from = 0; from >= 0; ) {
                JobReply page = jobs.list(partition, failing, from, BATCH);
                found += page.jobs().stream().filter(job -> failedBy(job, failingBy)).count();
                from = page.next();
            }
        }
        return found;
    }

    private static boolean failedBy(JobSnapshot job, long time) {
        JobHistory history = job.history();
        return history == null || history.failingSince() <= time;
    }

    /** Finds all jobs before it changes any. */
    Outcome named(List<String> texts) throws StreamException {
        Map<JobId, String> ids = new LinkedHashMap<>();
        for (String text : texts) {
            ids.putIfAbsent(jobs.parse("ids", text), text);
        }
        Map<JobId, JobSnapshot> failing = new LinkedHashMap<>();
        Map<Integer, List<JobId>> finished = new TreeMap<>();
        Map<JobId, String> unknown = new LinkedHashMap<>();
        for (Map.Entry<JobId, String> id : ids.entrySet()) {
            JobSnapshot job = jobs.at(id.getKey(), Action.FIND);
            if (job == null) {
                unknown.put(id.getKey(), id.getValue());
            } else if (job.state() == State.FINISHED) {
                finished.computeIfAbsent(job.partition(), _ -> new ArrayList<>()).add(job.id());
            } else {
                take(job, failing);
            }
        }
        for (JobSnapshot job : jobs.fromEarlierStreams(List.copyOf(unknown.keySet()), SEARCH)) {
            unknown.remove(job.id());
            take(job, failing);
        }
        unknown.values().forEach(text -> leftOut.add(new LeftOut(text, "unknown")));
        for (Map.Entry<Integer, List<JobId>> each : finished.entrySet()) {
            takeRedriven(each.getKey(), each.getValue(), failing);
        }
        settle(decide(List.copyOf(failing.values())));
        return new Outcome(count, leftOut, null);
    }

    private void takeRedriven(int partition, List<JobId> ids, Map<JobId, JobSnapshot> failing)
            throws StreamException {
        GroupJobs.Search search = jobs.search(partition, new JobFilter(null, null, ids), SEARCH);
        if (!search.complete()) {
            throw StreamException.unavailable(
                    "the backlog is too long to search it for redriven jobs; choose them by their"
                            + " key");
        }
        search.found().forEach(job -> take(job, failing));
        List<JobId> found = search.found().stream().map(JobSnapshot::id).toList();
        ids.stream()
                .filter(id -> !found.contains(id))
                .forEach(id -> leftOut.add(new LeftOut(id.toString(), "finished")));
    }

    private void take(JobSnapshot job, Map<JobId, JobSnapshot> failing) {
        if (job.state() == State.FAILING) {
            failing.put(job.id(), job);
        } else {
            leaveOut(job.id(), job.state());
        }
    }

    /** Returns the jobs that their leader did not take. */
    private List<JobSnapshot> decide(List<JobSnapshot> chosen) throws StreamException {
        Map<Integer, List<JobSnapshot>> byPartition = new TreeMap<>();
        chosen.forEach(job ->
                byPartition.computeIfAbsent(job.partition(), _ -> new ArrayList<>()).add(job));
        List<JobSnapshot> refused = new ArrayList<>();
        for (Map.Entry<Integer, List<JobSnapshot>> each : byPartition.entrySet()) {
            List<Long> offsets = each.getValue().stream().map(JobSnapshot::offset).toList();
            Set<Long> decided = Set.copyOf(jobs.decide(action, each.getKey(), offsets));
            count += decided.size();
            each.getValue().stream()
                    .filter(job -> !decided.contains(job.offset()))
                    .forEach(refused::add);
        }
        return refused;
    }

    /** Those jobs were running, or have finished meanwhile. */
    private void settle(List<JobSnapshot> refused) throws StreamException {
        long deadline = System.nanoTime() + ATTEMPT_WAIT.toNanos();
        List<JobSnapshot> rest = refused;
        while (action == Action.SKIP && !rest.isEmpty() && System.nanoTime() - deadline < 0) {
            LockSupport.parkNanos(POLL.toNanos());
            rest = decide(rest);
        }
        for (JobSnapshot job : rest) {
            JobSnapshot now = jobs.at(GroupJobs.placeOf(job), Action.FIND);
            leaveOut(
                    job.id(),
                    now == null || now.state() == State.FINISHED || now.state() == State.DROPPED
                            ? State.FINISHED
                            : State.RUNNING);
        }
    }

    private void leaveOut(JobId id, State state) {
        leftOut.add(new LeftOut(id.toString(), state.name().toLowerCase(Locale.ROOT)));
    }
}
