package io.rotamq.worker;

import org.jspecify.annotations.Nullable;

/** A worker could not start, or has ended on a failure. */
public final class WorkerException extends RuntimeException {
    WorkerException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
