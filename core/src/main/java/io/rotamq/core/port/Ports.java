package io.rotamq.core.port;

import org.jspecify.annotations.Nullable;

/**
 * The implementations of the core's ports for one node.
 *
 * @param store null if nothing is persistent
 */
public record Ports(
        Clock clock,
        Waker waker,
        Authenticator authenticator,
        Authorizer authorizer,
        @Nullable Store store,
        EventLog events) {
    /** Without an event log. */
    public Ports(
            Clock clock,
            Waker waker,
            Authenticator authenticator,
            Authorizer authorizer,
            @Nullable Store store) {
        this(clock, waker, authenticator, authorizer, store, EventLog.NONE);
    }

    /** For a node without a store. */
    public Ports(Clock clock, Waker waker, Authenticator authenticator, Authorizer authorizer) {
        this(clock, waker, authenticator, authorizer, null);
    }
}
