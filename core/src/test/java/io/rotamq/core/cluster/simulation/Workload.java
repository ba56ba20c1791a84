package io.rotamq.core.cluster.simulation;

/** What clients do, and how often faults come. */
interface Workload {
    /** The session expiry of clients whose sessions outlast a run, in seconds. */
    long LONG_EXPIRY = 3_600;

    /** One random event. */
    void step();

    /** Connects a device that has no connection, unless the node that it picks is closed. */
    void reconnect(Device device);
}
