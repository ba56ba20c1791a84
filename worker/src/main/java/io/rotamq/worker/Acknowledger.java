package io.rotamq.worker;

/** The broker's side of a record. It is finished once, by {@link #done} or {@link #handBack}. */
@FunctionalInterface
interface Acknowledger {
    /** The record's outcome is stored, or the broker has revoked it. */
    void done();

    /** Whether a SUBACK has yet to tell if the broker can take the record back. */
    default boolean awaitsSuback() {
        return false;
    }

    /** Leaves a failed record to the broker, as the policy says; false if it cannot take it. */
    default boolean handBack(FailurePolicy policy, String reason) {
        return false;
    }

    /** Whether the broker has taken the record back, so that working on it would be wasted. */
    default boolean isRevoked() {
        return false;
    }
}
