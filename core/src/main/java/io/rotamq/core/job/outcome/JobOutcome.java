package io.rotamq.core.job.outcome;

import io.rotamq.core.job.retry.FailedAttempt;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * How a job has ended.
 *
 * @param ending null unless the group keeps its finished jobs, and the stream still has this one
 */
public record JobOutcome(State state, @Nullable Ending ending) {
    /** Of a result's UTF-8. */
    public static final int MAX_RESULT_BYTES = 64 << 10;

    /** Stored by position, so constants may only be added at the end. */
    public enum State {
        DONE,
        /** Given up. Its dead letter may have been redriven or removed since. */
        DEAD,
        EXPIRED,
        CANCELLED,
        SUPERSEDED,
        /** Discarded, removed by a limit, or taken by no worker. */
        DROPPED,
        /** It ended too long ago to tell how, or a crash has lost that. */
        UNKNOWN
    }

    /**
     * What is kept with a finished job.
     *
     * @param time in milliseconds since 1970
     * @param worker of the attempt that has ended it; empty if none has
     * @param duration of that attempt in milliseconds
     * @param attempts all that were made, that one included
     * @param errors the first failed attempt and the latest
     * @param result empty if there is none
     */
    public record Ending(
            long time,
            String worker,
            long duration,
            int attempts,
            List<FailedAttempt> errors,
            String result) {}
}
