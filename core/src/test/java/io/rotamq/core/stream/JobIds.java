package io.rotamq.core.stream;

import io.rotamq.core.durablegroup.PartitionJobs;
import io.rotamq.core.job.failure.JobId;
import io.rotamq.core.job.request.JobFilter;
import io.rotamq.core.job.request.JobReply;
import io.rotamq.core.job.request.JobRequest;
import java.util.List;

/** Looks up the ids of jobs, as the admin API does. */
final class JobIds {
    private JobIds() {}

    /** That of the job at an offset of the first partition. */
    static JobId at(StreamWorld world, long offset) {
        JobId place = new JobId(PartitionJobs.ANY_STREAM_ID, 0, offset);
        JobRequest request =
                new JobRequest(
                        JobRequest.Action.FIND,
                        world.status().definition().id(),
                        new JobFilter(null, null, List.of(place)),
                        List.of(),
                        0,
                        1);
        return world.<JobReply>call(
                        then -> world.node.streams().jobs(StreamWorld.STREAM, 0, request, then))
                .jobs()
                .getFirst()
                .id();
    }
}
