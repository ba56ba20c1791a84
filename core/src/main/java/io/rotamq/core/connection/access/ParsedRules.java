package io.rotamq.core.connection.access;

import org.jspecify.annotations.Nullable;

/**
 * Caches the authorizer's parsed form of one client's login rules. All instances are equal, since
 * the content follows from the rules. Thread-safe.
 */
public final class ParsedRules {
    private volatile @Nullable Object value;

    public @Nullable Object get() {
        return value;
    }

    public void set(Object parsed) {
        value = parsed;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof ParsedRules;
    }

    @Override
    public int hashCode() {
        return 0;
    }
}
