package io.rotamq.worker.gate;

/**
 * What the gate did with a record. After all but {@link #DEFERRED} the broker may be acknowledged.
 */
public enum Outcome {
    /** The effect and the checkpoint are committed. */
    COMMITTED,
    /** Stored in the gap buffer until its predecessor commits or its device is resumed. */
    PARKED,
    /** A copy of a committed or parked record. */
    DUPLICATE,
    /** The identity of a committed or parked record with a different payload. */
    CONFLICT,
    /** Older than the bootstrap, the last reset, the latest state or the remembered offsets. */
    STALE,
    /** Stored as a dead letter. */
    DEAD_LETTERED,
    /** The gap buffer is full and nothing was stored: offer the record again later. */
    DEFERRED
}
