package io.rotamq.server.listener.admission;

/** The order in which waiting clients are admitted. */
public enum Priority {
    /** A bridge or a worker, on which many devices depend. */
    PREFERRED,

    /** It has passed an earlier stage, whose work would be lost if it gave up. */
    STARTED,
    NEW,

    /** The same credentials were refused before. */
    REJECTED
}
