package io.rotamq.config.lint;

import io.rotamq.core.port.GroupOption;
import io.rotamq.core.port.GroupOptions;
import io.rotamq.core.port.GroupSettings.OnReject;
import io.rotamq.core.port.GroupSettings.Settle;
import io.rotamq.core.port.RetryPolicy;
import io.rotamq.core.stream.model.GroupStatus;
import io.rotamq.core.stream.model.JobStatus;
import java.util.List;
import java.util.Optional;

/** Finds options of a plain or durable group under which its dead-letter topic misses messages. */
public final class DeadLetterProblems {
    public static final String UNREACHABLE = "dead_letters_unreachable";

    private DeadLetterProblems() {}

    /** No failure leads to the topic. */
    public static Optional<Problem> unused(GroupOptions options) {
        RetryPolicy retry = options.retry();
        OnReject onReject = options.get(GroupOption.ON_REJECT);
        if (retry.deadLetterTopic() == null
                || retry.maximumAttempts() > 0
                || onReject == OnReject.DEAD_LETTER) {
            return Optional.empty();
        }
        boolean discards = onReject == OnReject.DISCARD;
        return Optional.of(
                new Problem(
                        UNREACHABLE,
                        "No failed job reaches the dead-letter topic "
                                + retry.deadLetterTopic()
                                + ", because attempts are unlimited"
                                + (discards ? " and a negative PUBACK discards its job" : ""),
                        discards
                                ? "Set max-attempts for jobs that keep failing, and on-reject to"
                                        + " dead_letter for those with a negative PUBACK"
                                : "Set max-attempts, or set on-reject to dead_letter"));
    }

    public static Optional<Problem> discardsRejections(GroupOptions options) {
        RetryPolicy retry = options.retry();
        OnReject onReject = options.get(GroupOption.ON_REJECT);
        if (retry.deadLetterTopic() == null || onReject != OnReject.DISCARD) {
            return Optional.empty();
        }
        return Optional.of(
                new Problem(
                        "rejections_discarded",
                        "Jobs that get a negative PUBACK are discarded, and do not reach the"
                                + " dead-letter topic "
                                + retry.deadLetterTopic(),
                        "Set on-reject to dead_letter or redeliver"));
    }

    /** The warning for options that have just been set; at most one. */
    public static List<String> warnings(GroupOptions options) {
        return unused(options).or(() -> discardsRejections(options)).map(Problem::line).stream()
                .toList();
    }

    /** The same for a durable group, whose workers may give jobs up themselves. */
    public static List<String> warnings(GroupStatus status) {
        return settlesOnlyExplicitly(status) ? List.of() : warnings(status.definition().options());
    }

    /** Whether the group requires explicit settlement, or has workers and all of them use it. */
    public static boolean settlesOnlyExplicitly(GroupStatus status) {
        List<JobStatus.WorkerJobs> workers = status.jobs().workerJobs();
        return status.definition().get(GroupOption.SETTLE) == Settle.EXPLICIT
                || (!workers.isEmpty()
                        && workers.stream().allMatch(JobStatus.WorkerJobs::explicit));
    }
}
