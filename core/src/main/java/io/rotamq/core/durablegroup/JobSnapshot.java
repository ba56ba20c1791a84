package io.rotamq.core.durablegroup;

import io.rotamq.core.job.failure.JobId;
import io.rotamq.core.job.retry.JobHistory;
import io.rotamq.core.stream.model.StreamRecord;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * One job of a durable group at one moment.
 *
 * @param offset where it is now, which differs from its id's after a redrive
 * @param record null if the job has finished and the stream has removed it
 * @param attempts those that have ended
 * @param history null unless it is failing
 * @param run null unless a worker has it
 * @param behind the jobs that are known to wait for it; negative if it holds up none by design
 */
public record JobSnapshot(
        JobId id,
        int partition,
        long offset,
        State state,
        @Nullable StreamRecord record,
        int attempts,
        @Nullable JobHistory history,
        @Nullable Run run,
        long behind,
        boolean parked) {

    /** Sent between nodes by position, so constants may only be added at the end. */
    public enum State {
        WAITING,
        RUNNING,
        /** From its first failed attempt on, also while it is tried again. */
        FAILING,
        /** Done or given up; only its dead letters can tell which. */
        FINISHED,
        /** A seek has passed it while it was unfinished, or its record has been purged. */
        DROPPED
    }

    /**
     * The attempt that is running.
     *
     * @param age milliseconds since the job was sent
     */
    public record Run(String worker, long age) {}

    public static JobSnapshot finished(
            JobId id, int partition, long offset, @Nullable StreamRecord record) {
        return new JobSnapshot(
                id, partition, offset, State.FINISHED, record, 0, null, null, -1, false);
    }

    /** One that is at its first place, and was never sent. */
    public static JobSnapshot waiting(JobId id, StreamRecord record) {
        return new JobSnapshot(
                id, id.partition(), id.offset(), State.WAITING, record, 0, null, null, -1, false);
    }

    JobSnapshot dropped(@Nullable StreamRecord shown) {
        return new JobSnapshot(
                id, partition, offset, State.DROPPED, shown, 0, null, null, -1, false);
    }

    /** For lists, which must stay small. */
    public JobSnapshot withoutPayload() {
        StreamRecord head =
                record == null
                        ? null
                        : new StreamRecord(
                                offset, Arrays.copyOf(record.encoded(), record.payloadStart()));
        return new JobSnapshot(
                id, partition, offset, state, head, attempts, history, run, behind, parked);
    }
}
