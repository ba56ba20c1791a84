package io.rotamq.worker.store;

import org.jspecify.annotations.Nullable;

/**
 * The store failed, or a lease was lost. Do not acknowledge the record; offering it again is safe.
 */
public final class StoreException extends RuntimeException {
    public StoreException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
