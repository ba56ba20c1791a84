package io.rotamq.worker.gate;

/** What happens to a duplicate or a conflicting record. It is counted and never applied. */
public enum CopyPolicy {
    DISCARD,
    DEAD_LETTER,
    /** Stores it as a dead letter and stops its device. */
    STOP
}
