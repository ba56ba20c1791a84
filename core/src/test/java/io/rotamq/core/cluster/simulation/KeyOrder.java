package io.rotamq.core.cluster.simulation;

import io.rotamq.core.cluster.simulation.Messages.Message;
import io.rotamq.core.cluster.simulation.SimConnection.Arrival;
import io.rotamq.core.port.Counter;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Checks {@code key_shared} across the cluster, whatever the faults: a key has one delivery at a
 * time, and its messages keep the order of their publishing connection. The key is the publisher.
 */
final class KeyOrder {
    private final World world;

    /** By group and key: the latest delivery, while it is not acknowledged. */
    private final Map<String, Delivery> unacknowledged = new HashMap<>();

    /** By group and publishing connection: the newest message that was sent. */
    private final Map<String, Message> newest = new HashMap<>();

    /** The groups and numbers of the messages that were sent. */
    private final Set<String> sent = new HashSet<>();

    private record Delivery(
            SimConnection connection, int packetId, Message message, boolean repeat) {}

    KeyOrder(World world) {
        this.world = world;
    }

    void sent(SimConnection to, Arrival arrival, String group, Message message) {
        SimConnection source = Objects.requireNonNull(message.source);
        boolean repeat = !sent.add(group + " " + message.number);
        Delivery delivery = new Delivery(to, arrival.packetId(), message, repeat);
        String key = group + " " + source.device.id;
        Delivery other =
                arrival.qos() == 0 ? unacknowledged.get(key) : unacknowledged.put(key, delivery);
        if (other != null
                && other.connection().isServed()
                && !mayOverlap(other)
                && !mayOverlap(delivery)) {
            throw new AssertionError(
                    "a key has two deliveries: %s, and %s".formatted(delivery, other));
        }
        if (message.resent) {
            return;
        }
        Message before = newest.get(group + " " + source);
        if (before == null || before.number <= message.number) {
            newest.put(group + " " + source, message);
        } else if (!mayBeLate(delivery)) {
            throw new AssertionError(
                    "a key is out of order: %s of %s after %d"
                            .formatted(delivery, group, before.number));
        }
    }

    /** A node that is lost or cut off cannot report the keys that its workers hold. */
    private boolean mayOverlap(Delivery delivery) {
        return mayBeLate(delivery) || delivery.message().stranded;
    }

    /** A repeat may be late if the outcome of its first delivery is unknown. */
    private boolean mayBeLate(Delivery delivery) {
        Message message = delivery.message();
        return delivery.repeat()
                && (message.stranded || message.hasSeen(world, Counter.CLUSTER_UNCERTAIN));
    }

    void acknowledged(SimConnection on, int packetId) {
        unacknowledged
                .values()
                .removeIf(each -> each.connection() == on && each.packetId() == packetId);
    }
}
