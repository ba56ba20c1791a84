package io.rotamq.core.session.lifecycle;

import io.rotamq.core.port.Identity;
import java.util.Objects;

/** A session belongs to the user who last connected to it. One without a user is open to all. */
public final class SessionUser {
    /** Does not name that user: clients need not know each other. */
    public static final String REFUSAL =
            "another user's session has this client identifier: choose another, or end that"
                    + " session with rotamq clients delete";

    private SessionUser() {}

    /** Empty for an anonymous client, and for a bridge, whose identifier no client can have. */
    public static String of(Identity client) {
        return client.isInternal() ? "" : Objects.requireNonNullElse(client.username(), "");
    }

    /** Whether a user may neither resume nor end the session of {@code owner}. */
    public static boolean excludes(String owner, String user) {
        return !owner.isEmpty() && !owner.equals(user);
    }
}
