package io.rotamq.storage;

/** When a write counts as committed. */
public enum Sync {
    /** After fsync: survives a power cut. */
    COMMIT,
    /** Once the operating system has it: survives a crash of the process. */
    OS
}
