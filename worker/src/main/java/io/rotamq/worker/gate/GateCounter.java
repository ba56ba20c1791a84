package io.rotamq.worker.gate;

/** What a gate counts besides the {@link Outcome} of each record. */
public enum GateCounter {
    /** Gaps that timed out. */
    GAPS,
    /** Devices that were stopped. */
    STOPS,
    /** Probable reboots without a new generation. */
    REBOOTS,
    /** Records that a stream-position gate applied after a later one of their key. */
    OUT_OF_ORDER
}
