package io.rotamq.core.stream.jobs;

import io.rotamq.core.stream.model.StreamRecord;
import io.rotamq.mqtt.Internal;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A job that is neither done nor dead. Times are in milliseconds since 1970.
 *
 * @param attempts those that have ended
 * @param failure null unless an attempt has failed
 * @param run null unless a worker has the job now
 * @param behind the jobs that are known to wait for this one; negative if the order keeps none back
 */
@Internal
public record UnfinishedJob(
        StreamRecord record,
        int attempts,
        @Nullable Failure failure,
        @Nullable Run run,
        long behind,
        boolean parked) {

    /**
     * Why a job is failing.
     *
     * @param since the time of its first failure; 0 if an earlier release did not store it
     * @param nextTry the end of its back-off; 0 if it is not in back-off
     * @param history the failed attempts that are kept, oldest first
     */
    public record Failure(long since, long nextTry, List<Attempt> history) {}

    /**
     * A failed attempt.
     *
     * @param number counted from 1
     */
    public record Attempt(int number, long time, String worker, String reason, String error) {}

    /**
     * The attempt that is running.
     *
     * @param age milliseconds since the job was sent
     */
    public record Run(String worker, long age) {}
}
