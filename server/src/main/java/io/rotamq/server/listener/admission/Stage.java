package io.rotamq.server.listener.admission;

/**
 * A step of a connect for which clients may have to wait, in the order in which they pass them.
 * Each has its own permits, so that a slow one does not hold up the clients that do not need it.
 */
public enum Stage {
    /** {@code limits.rate.connections}, if it is set. */
    RATE("limits.rate.connections"),
    HANDSHAKE("a TLS handshake"),
    PASSWORD("a password check"),
    LOGIN_HOOK("the login service"),

    /** Waiting for another node to give up the session, which takes no permit. */
    OTHER_NODE("another node"),

    /** From the CONNECT to the CONNACK: acquiring, opening and committing the session. */
    SESSION("a session");

    private final String awaited;

    Stage(String awaited) {
        this.awaited = awaited;
    }

    /** Completes "waits for". */
    public String awaited() {
        return awaited;
    }
}
