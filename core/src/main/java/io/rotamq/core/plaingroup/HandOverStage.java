package io.rotamq.core.plaingroup;

/** Whether other nodes may still send older messages for a group's key queues. */
public enum HandOverStage {
    NONE,
    /** They may belong between local ones, so nothing is dispatched and no key passes another. */
    MERGING,
    /** They continue the first part of the backlog, which is dispatched as it arrives. */
    DISPATCHING
}
