package io.rotamq.core.connection.access;

import java.util.Locale;

/** How a client proved its user name. */
public enum LoginMethod {
    /** It has none. */
    ANONYMOUS,
    /** Nothing checked the name. */
    UNVERIFIED,
    PASSWORD,
    TOKEN,
    CERTIFICATE,
    HTTP,
    /** An admin of the API, to whom the logins and rules of MQTT clients do not apply. */
    ADMIN,
    /** One of this broker's bridges, whose user name comes from the configuration. */
    BRIDGE;

    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
