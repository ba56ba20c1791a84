package io.rotamq.server.security;

/** A salted password hash from the users file. */
sealed interface StoredPassword permits PasswordHash, MosquittoHash {
    /** Deliberately slow: never call it on an event loop. */
    boolean matches(byte[] password);

    /** The derived bytes; at least 16. */
    byte[] hash();

    /** The hash as it stands in the file. */
    String text();
}
