package io.rotamq.server;

import org.jspecify.annotations.Nullable;

/**
 * The broker cannot start because of its environment, such as a port in use or an unreadable file.
 * The message is for the operator.
 */
public final class StartException extends Exception {
    private static final long serialVersionUID = 1L;

    public StartException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
