package io.rotamq.server.monitoring.status;

/** The broker's lifecycle state. */
public enum Phase {
    STARTING,
    READY,
    STOPPING
}
