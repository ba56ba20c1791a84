package io.rotamq.core.port;

/** The stored data is unusable. The message says why, and what an operator can do. */
public final class StoreException extends RuntimeException {
    public StoreException(String message) {
        super(message);
    }

    public StoreException(String message, Throwable cause) {
        super(message, cause);
    }
}
