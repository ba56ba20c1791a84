package io.rotamq.core.stream;

import static io.rotamq.core.stream.JobOrderChecker.require;

import io.rotamq.core.durablegroup.JobSnapshot;
import io.rotamq.core.durablegroup.PartitionJobs;
import io.rotamq.core.job.failure.JobId;
import io.rotamq.core.job.outcome.JobOutcome;
import io.rotamq.core.job.request.JobFilter;
import io.rotamq.core.job.request.JobReply;
import io.rotamq.core.job.request.JobRequest;
import io.rotamq.core.port.GroupOption;
import io.rotamq.core.port.GroupOptions;
import io.rotamq.core.stream.model.Callback;
import io.rotamq.core.stream.model.StreamException;
import io.rotamq.core.worker.JobName;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;

/**
 * Cancels and looks up jobs while they run, and checks the answers. A job that was reported as
 * cancelled never begins, no outcome changes once it was reported, and a job is done only if a
 * handler has returned from it, with that handler's result. It is unknown only if its worker could
 * not repeat the result, or a crash may have lost its cancellation.
 */
final class OutcomeChecker {
    private final StreamWorld world;
    private final Agenda agenda;
    private final boolean keeps;
    private final boolean supersedes;
    private final Set<JobId> requested = new HashSet<>();
    private final Set<JobId> abandoned = new HashSet<>();
    private final Map<JobId, JobOutcome> reported = new HashMap<>();
    private final Map<JobId, Set<String>> results = new HashMap<>();
    private JobId latest = place(0, 0);

    OutcomeChecker(StreamWorld world, Agenda agenda, GroupOptions options) {
        this.world = world;
        this.agenda = agenda;
        this.keeps = options.get(GroupOption.KEEP) > 0;
        this.supersedes = options.get(GroupOption.NEWEST_ONLY);
    }

    private static JobId place(int partition, long offset) {
        return new JobId(PartitionJobs.ANY_STREAM_ID, partition, offset);
    }

    private static JobId place(LeasedJob job) {
        return place(JobName.parse(job.name()).partition(), job.offset());
    }

    boolean mayBeCancelled(LeasedJob job) {
        return requested.contains(place(job));
    }

    void began(LeasedJob job) {
        latest = place(job);
        JobOutcome outcome = reported.get(latest);
        require(outcome == null, "a job begins that was reported as ended", job + ": " + outcome);
    }

    void returned(LeasedJob job) {
        results.computeIfAbsent(place(job), _ -> new HashSet<>()).add(job.result());
    }

    /** Its worker has exited or lost its lease before the result was saved. */
    void abandoned(LeasedJob job) {
        abandoned.add(place(job));
    }

    /** About a job near the one that began last, without waiting for the answer. */
    void ask(Random random) {
        JobId place =
                place(latest.partition(), Math.max(0, latest.offset() + random.nextInt(-2, 8)));
        JobRequest.Action action =
                random.nextBoolean() ? JobRequest.Action.CANCEL : JobRequest.Action.AWAIT;
        if (action == JobRequest.Action.CANCEL) {
            requested.add(place);
        }
        agenda.note(action + " " + place);
        try {
            world.node
                    .streams()
                    .jobs(
                            StreamWorld.STREAM,
                            place.partition(),
                            request(action, place),
                            Callback.of(reply -> reply.jobs().forEach(this::check), _ -> {}));
        } catch (StreamException e) {
            agenda.note("that is refused: " + e.getMessage());
        }
    }

    private JobRequest request(JobRequest.Action action, JobId place) {
        long group =
                world.node
                        .streams()
                        .catalog()
                        .find(StreamWorld.STREAM)
                        .map(each -> each.groups().getFirst().id())
                        .orElse(0L);
        return new JobRequest(
                action, group, new JobFilter(null, null, List.of(place)), List.of(), 0, 1_000);
    }

    private void check(JobSnapshot job) {
        JobOutcome outcome = job.details().outcome();
        JobId place = place(job.partition(), job.offset());
        agenda.note(place + " is " + job.state() + " " + job.details());
        if (outcome == null) {
            return;
        }
        JobOutcome earlier = reported.putIfAbsent(place, outcome);
        require(
                earlier == null || earlier.equals(outcome),
                "an outcome changes",
                earlier + " to " + outcome);
        require((outcome.ending() != null) == keeps, "a kept job has no ending", place);
        if (outcome.state() == JobOutcome.State.DONE) {
            require(
                    results.containsKey(place),
                    "a job is done that no handler has finished",
                    place);
            require(
                    !keeps || results.get(place).contains(outcome.ending().result()),
                    "a result is wrong",
                    place + ": " + outcome);
        } else if (outcome.state() == JobOutcome.State.UNKNOWN) {
            require(
                    abandoned.contains(place) || requested.contains(place),
                    "an outcome is lost",
                    place);
        } else if (outcome.state() != JobOutcome.State.SUPERSEDED || !supersedes) {
            require(
                    outcome.state() == JobOutcome.State.CANCELLED && requested.contains(place),
                    "a job has ended without a reason",
                    place + ": " + outcome);
        }
    }

    /** Checks a job after all have ended. */
    JobOutcome.State finalState(int partition, long offset) {
        JobId place = place(partition, offset);
        JobRequest request = request(JobRequest.Action.FIND, place);
        check(
                world.<JobReply>call(then ->
                                world.node
                                        .streams()
                                        .jobs(StreamWorld.STREAM, partition, request, then))
                        .jobs()
                        .getFirst());
        require(reported.containsKey(place), "a job has no outcome", place);
        return reported.get(place).state();
    }
}
