package io.rotamq.api.http;

import java.io.IOException;

/** The port has no memory for a request now. The message is for the caller. */
public final class OverloadException extends IOException {
    private static final long serialVersionUID = 1L;

    OverloadException(String message) {
        super(message);
    }

    @Override
    public String getMessage() {
        return String.valueOf(super.getMessage());
    }
}
