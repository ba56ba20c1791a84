package io.rotamq.core.port;

/** Which worker of a durable {@code key_shared} group gets a key's next job. Stored by name. */
public enum KeyAffinity {
    /** The one that a hash of the key picks. */
    HASH,
    /** Any that accepts the key and has a free slot. */
    NONE
}
