package io.rotamq.core.job.request;

import io.rotamq.core.durablegroup.JobSnapshot.State;
import io.rotamq.core.job.failure.JobId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Which unfinished jobs are meant. A part that is null or empty admits all.
 *
 * @param state {@code RUNNING} includes the failing jobs that a worker is trying again
 */
public record JobFilter(@Nullable State state, @Nullable String key, List<JobId> ids) {
    public static final JobFilter ALL = new JobFilter(null, null, List.of());
}
