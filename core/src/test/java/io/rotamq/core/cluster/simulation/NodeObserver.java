package io.rotamq.core.cluster.simulation;

import io.rotamq.core.cluster.link.Frame;
import io.rotamq.core.cluster.simulation.Plan.Fault;

/** Is told what happens to machines, just before it does. */
interface NodeObserver {
    /** Time passes. */
    default void beforeTimePasses() {}

    /** Something may go wrong with a machine, or be set right. */
    default void beforeFault(Fault fault, Host host) {}

    /** A process ends, gracefully or not. */
    default void beforeExit(Host host) {}

    /** A node sends something to another. */
    default void sends(String node, String to, Frame frame) {}
}
