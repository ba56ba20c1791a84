package io.rotamq.server.security;

import org.jspecify.annotations.Nullable;

/**
 * The users that log in with a password. It is checked in two steps, because an event loop must not
 * block: {@link #verify} computes the slow hash on another thread, then {@link #isVerified} answers
 * at once. Thread-safe.
 */
interface Passwords {
    @Nullable Credential find(String name);

    /** Blocks for the time of a hash, also for an unknown user. */
    void verify(String name, byte[] password);

    /** Whether {@link #verify} found this password to be right, or need not run for it. */
    default boolean isVerified(String name, byte[] password) {
        Credential credential = find(name);
        return credential != null && credential.isVerified(password);
    }

    /** False if {@link #verify} should look for changes first. */
    boolean isUpToDate();
}
