package io.rotamq.core.job.retry;

import java.util.Locale;

/** Why a delivery attempt failed. */
public enum FailureReason {
    /** The worker's connection ended before it acknowledged. */
    DISCONNECTED,
    /** The worker did not acknowledge in time. */
    ACK_TIMEOUT,
    /** The worker answered with a reason code of 0x80 or above. */
    REJECTED,
    /** An operator gave the job up. */
    SKIPPED;

    /** In snake case, as dead letters and the log show it. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
