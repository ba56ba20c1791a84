package io.rotamq.cluster.wire;

/**
 * A peer sent bytes that cannot be decoded, which ends its stream. Has no stack trace, because the
 * fault is the peer's.
 */
public final class BadFrameException extends Exception {
    private final String reason;

    BadFrameException(String message) {
        super(message, null, false, false);
        this.reason = message;
    }

    public String reason() {
        return reason;
    }
}
