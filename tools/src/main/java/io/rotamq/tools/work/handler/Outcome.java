package io.rotamq.tools.work.handler;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Internal. How one run of a job ended. */
public sealed interface Outcome {
    /** The job succeeded. */
    record Done() implements Outcome {}

    /**
     * The job failed and may succeed later.
     *
     * @param delay how long to wait, or null for the usual back-off
     */
    record Retry(String cause, @Nullable Duration delay) implements Outcome {}

    /** The job can never succeed. */
    record Dead(String cause) implements Outcome {}

    /** No job can run now, which is not this job's fault. */
    record Unavailable(String cause) implements Outcome {}
}
