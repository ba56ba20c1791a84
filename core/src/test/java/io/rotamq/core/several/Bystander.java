package io.rotamq.core.several;

import io.rotamq.core.link.Frame;
import io.rotamq.core.several.Plan.Fault;

/** Hears what happens to machines, just before it does. */
interface Bystander {
    /** Time passes. */
    default void passing() {}

    /** Something may go wrong with a machine, or be set right. */
    default void befalls(Fault fault, Host host) {}

    /** A process ends, in good order or not. */
    default void ends(Host host) {}

    /** A node sends something to another. */
    default void sends(String node, Frame frame) {}
}
