package io.rotamq.server.admin;

/** The broker's lifecycle state. */
public enum Phase {
    STARTING,
    READY,
    STOPPING
}
