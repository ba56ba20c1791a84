package io.rotamq.mqtt;

import org.jspecify.annotations.Nullable;

/** A step of enhanced authentication. The decoder lets none pass that has no method. */
public record Auth(
        ReasonCode reasonCode, @Nullable String method, byte @Nullable [] data, Details details)
        implements Packet {
    /** In CONNECT, announces AUTH packets that renew a password; their method is its name. */
    public static final UserProperty RENEW_LOGIN =
            new UserProperty("rotamq-renew-login", "password");
}
