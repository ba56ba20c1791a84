package io.rotamq.core.cluster.simulation;

import io.rotamq.core.cluster.simulation.Messages.Reception;
import io.rotamq.core.cluster.simulation.SimConnection.Arrival;
import io.rotamq.mqtt.Disconnect;
import io.rotamq.mqtt.Packet;
import io.rotamq.mqtt.ReasonCode;
import org.jspecify.annotations.Nullable;

/** Is told what devices see, and of what the broker hears from them. */
interface ClientObserver {
    /** Whether more than connections may have broken since the last quiescence. */
    boolean isFaulty();

    default void refused(Device device, ReasonCode code) {}

    /** The broker has sent CONNACK on a connection. */
    default void accepted(SimConnection open) {}

    /** The broker sends DISCONNECT on a connection. */
    default void disconnects(SimConnection open, Disconnect packet) {}

    /** A client has read its CONNACK. */
    default void connected(Device device, boolean present, boolean mayBeNew) {}

    /** A client got a message, not as a repeat; {@code before} in the same session already. */
    void received(int number, Arrival arrival, Reception reception, @Nullable Reception before);

    /** The broker is about to get a packet of a client. */
    default void beforeReceive(SimConnection open, Packet packet) {}

    /** The broker has got it. */
    default void afterReceive(SimConnection open, Packet packet) {}

    /** The broker sends a message; the group is empty for a non-shared subscription. */
    default void sent(SimConnection open, Arrival arrival, String group) {}
}
