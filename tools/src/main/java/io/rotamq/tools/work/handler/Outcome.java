package io.rotamq.tools.work.handler;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** How one run of a job ended. */
public sealed interface Outcome {
    /** The job succeeded. */
    record Done() implements Outcome {}

    /**
     * The job failed and may succeed later.
     *
     * @param delay how long to wait, or null for the usual back-off
     * @param signalled whether SIGTERM or SIGINT ended it, which may have been meant for the runner
     */
    record Retry(String cause, @Nullable Duration delay, boolean signalled) implements Outcome {
        /** A failure of the job's own. */
        public Retry(String cause, @Nullable Duration delay) {
            this(cause, delay, false);
        }
    }

    /** The job can never succeed. */
    record Dead(String cause) implements Outcome {}

    /** No job can run now, which is not this job's fault. */
    record Unavailable(String cause) implements Outcome {}
}
