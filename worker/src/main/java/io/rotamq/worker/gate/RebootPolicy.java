package io.rotamq.worker.gate;

/**
 * What happens when a device appears to have restarted its numbering without a new generation: a
 * sequence number that is committed arrives with another payload.
 */
public enum RebootPolicy {
    /** Logs it, and treats the device's renumbered records as conflicts instead of duplicates. */
    REPORT,
    /**
     * Starts a new generation if the number is one of the device's first four. The records of a
     * device must arrive in order, as with {@code key_shared} or a single worker.
     */
    NEW_GENERATION
}
