package io.rotamq.server.status;

/** The broker's lifecycle state. */
public enum Phase {
    STARTING,
    READY,
    STOPPING
}
