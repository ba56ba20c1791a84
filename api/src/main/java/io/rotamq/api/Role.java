package io.rotamq.api;

import java.util.Locale;

/** What a token may do. Each role includes the ones before it. */
public enum Role {
    VIEWER,
    ADMIN;

    public boolean includes(Role other) {
        return compareTo(other) >= 0;
    }

    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
