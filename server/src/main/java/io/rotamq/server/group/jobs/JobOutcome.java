package io.rotamq.server.group.jobs;

import io.rotamq.api.deadletter.DeadLetterSearch.Found;
import io.rotamq.api.deadletter.DeadLetterService;
import io.rotamq.core.durablegroup.JobSnapshot;
import io.rotamq.core.durablegroup.JobSnapshot.State;
import io.rotamq.core.job.deadletter.queue.Findings.Decision;
import io.rotamq.core.job.failure.JobId;
import io.rotamq.core.job.request.JobFilter;
import io.rotamq.core.job.request.JobRequest.Action;
import io.rotamq.core.stream.model.StreamException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * What has become of a job.
 *
 * @param letter its latest dead letter; null if it has none, or is unfinished in its first place
 */
record JobOutcome(JobSnapshot job, @Nullable Found letter) {
    private static final Duration SEARCH = Duration.ofSeconds(15);

    /** For a job without a letter, which is redriven only if retention has removed that since. */
    private static final Duration SHORT_SEARCH = Duration.ofMillis(500);

    /** Follows a job from its first place through its dead letters and redrives. Blocks. */
    static JobOutcome of(GroupJobs jobs, DeadLetterService letters, String text)
            throws StreamException {
        JobId id = jobs.parse("id", text);
        JobSnapshot first = jobs.at(id, Action.SHOW);
        if (first == null) {
            return ofEarlierStream(jobs, letters, id, text);
        }
        if (first.state() != State.FINISHED) {
            return new JobOutcome(first, null);
        }
        Found letter = latestLetter(jobs, letters, first);
        if (letter != null && letter.decision() == Decision.DISCARDED && !jobs.isRetained(first)) {
            // Its record may still be cached.
            return new JobOutcome(
                    JobSnapshot.finished(first.id(), first.partition(), first.offset(), null),
                    letter);
        }
        if (letter != null && letter.decision() != Decision.REDRIVEN) {
            return new JobOutcome(first, letter);
        }
        GroupJobs.Search search =
                jobs.search(
                        first.partition(),
                        new JobFilter(null, null, List.of(first.id())),
                        letter == null ? SHORT_SEARCH : SEARCH);
        if (!search.found().isEmpty()) {
            JobSnapshot again = jobs.at(GroupJobs.placeOf(search.found().getFirst()), Action.SHOW);
            if (again != null && again.state() != State.FINISHED) {
                return new JobOutcome(again, letter);
            }
        } else if (letter != null && !search.complete()) {
            throw StreamException.unavailable(
                    "job %s was redriven, and the backlog is too long to search it; list the jobs of its key with rotamq groups jobs --key"
                            .formatted(first.id()));
        }
        // It may have been given up again during the search.
        return new JobOutcome(first, letter == null ? null : latestLetter(jobs, letters, first));
    }

    /** Only its dead letter, or its redriven copy, can tell of a job from before a change. */
    private static JobOutcome ofEarlierStream(
            GroupJobs jobs, DeadLetterService letters, JobId id, String text)
            throws StreamException {
        JobSnapshot gone = JobSnapshot.finished(id, id.partition(), id.offset(), null);
        Found letter =
                letters.search(jobs.definition().group()).latestOf(id.toString(), id.toString());
        if (letter == null) {
            throw StreamException.notFound(
                    "%s has never had a job %s in stream %s"
                            .formatted(
                                    jobs.definition().group(), text.strip(), jobs.stream().name()));
        }
        Optional<JobSnapshot> redriven =
                letter.decision() == Decision.REDRIVEN
                        ? jobs.fromEarlierStreams(List.of(id), SEARCH).stream().findFirst()
                        : Optional.empty();
        JobSnapshot again =
                redriven.isEmpty() ? null : jobs.at(GroupJobs.placeOf(redriven.get()), Action.SHOW);
        return new JobOutcome(again == null ? gone : again, letter);
    }

    private static @Nullable Found latestLetter(
            GroupJobs jobs, DeadLetterService letters, JobSnapshot job) throws StreamException {
        JobId id = job.id();
        Found found =
                letters.search(jobs.definition().group())
                        .latestOf(
                                id.toString(),
                                jobs.stream().name() + "/" + id.partition() + "/" + id.offset());
        // An origin may be in a deleted stream of that name. A stream's id is the time of its
        // creation.
        return found == null
                        || (found.letter().stored().jobId() == null
                                && found.letter().stored().record().time() < jobs.stream().id())
                ? null
                : found;
    }

    String state() {
        if (job.state() != State.FINISHED) {
            return job.state().name().toLowerCase(Locale.ROOT);
        }
        return letter == null || letter.decision() == Decision.REDRIVEN ? "done" : "dead";
    }
}
