package io.rotamq.core.cluster.simulation;

import io.rotamq.core.cluster.ClusterSettings;
import io.rotamq.core.cluster.simulation.Messages.Message;
import io.rotamq.core.cluster.simulation.Messages.Reception;
import io.rotamq.core.port.Counter;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/**
 * Checks that a non-shared subscription gets the messages of a publishing connection in order, per
 * topic and QoS [MQTT-4.6.0-5], whatever the faults and wherever its session moves.
 */
final class SubscriberOrder {
    private final World world;
    private final Map<Series, Message> newest = new HashMap<>();

    private record Series(
            Device subscriber, int generation, SimConnection source, String topic, int qos) {}

    SubscriberOrder(World world) {
        this.world = world;
    }

    /** A session gets a message for the first time. */
    void received(Reception reception, Message message) {
        if (message.resent) {
            return;
        }
        Series series =
                new Series(
                        reception.device,
                        reception.generation,
                        Objects.requireNonNull(message.source),
                        message.topic,
                        message.qos);
        Message before = newest.get(series);
        if (before == null || before.number < message.number) {
            newest.put(series, message);
        } else if (!mayBeLate(reception, message)) {
            throw new AssertionError(
                    "a subscription is out of order: %s gets %s after %d"
                            .formatted(reception, message, before.number));
        }
    }

    private boolean mayBeLate(Reception reception, Message message) {
        // It was routed to an earlier session of the client, whose node has come back.
        boolean ofEarlierSession =
                !Objects.equals(message.subscribers.get(reception.device), reception.generation);
        // The session has stopped waiting for it, and was entitled to.
        boolean givenUp =
                message.hasSeen(world, Counter.CLUSTER_MOVES_UNHEARD)
                        && world.now() - message.published >= ClusterSettings.DEFAULTS.peerWait();
        return ofEarlierSession || givenUp;
    }
}
