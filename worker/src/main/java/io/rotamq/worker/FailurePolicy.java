package io.rotamq.worker;

/**
 * What a worker does with a message that it cannot decode, or whose handler keeps failing.
 *
 * <p>The default is to stop. Any PUBACK lets the broker discard the message, so going on means
 * keeping it elsewhere, which the application must choose.
 */
public enum FailurePolicy {
    /** Leaves the message unacknowledged and ends the worker; {@link Worker#await} throws. */
    STOP_WORKER,
    /**
     * Stores the message as failed, then releases it at the broker. An undecodable message becomes
     * a dead letter; a failing record is parked and stops its device.
     */
    QUARANTINE,
    /**
     * Returns the job to its durable group, whose back-off, {@code max-attempts} and dead-letter
     * topic apply. Without explicit settlement, and for a parked record, as {@link #QUARANTINE}.
     */
    REDELIVER,
    /**
     * Makes the durable group give the job up at once, to its dead-letter topic. Without explicit
     * settlement, and for a parked record, as {@link #QUARANTINE}.
     */
    DEAD_LETTER
}
