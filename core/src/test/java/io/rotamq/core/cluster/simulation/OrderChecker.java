package io.rotamq.core.cluster.simulation;

import io.rotamq.core.cluster.registry.Registry;
import io.rotamq.core.cluster.registry.RegistryKey;
import io.rotamq.core.cluster.simulation.Messages.Message;
import io.rotamq.core.cluster.simulation.Messages.Reception;
import io.rotamq.core.cluster.simulation.SimConnection.Arrival;
import io.rotamq.core.port.Counter;
import io.rotamq.core.port.GroupSettings.StrategyName;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/**
 * Notes what happens to each message, so that {@link KeyOrder} and {@link SubscriberOrder} can
 * excuse the one that a fault has hit, and no other.
 */
final class OrderChecker {
    private static final List<Counter> COUNTERS =
            List.of(Counter.CLUSTER_UNCERTAIN, Counter.CLUSTER_MOVES_UNHEARD);

    private final World world;
    private final Messages messages;
    private final KeyOrder keys;
    private final SubscriberOrder subscriptions;

    /** The nodes that have lost their lease, and have not registered again. */
    private final Set<String> unregistered = new HashSet<>();

    OrderChecker(World world, Messages messages) {
        this.world = world;
        this.messages = messages;
        this.keys = new KeyOrder(world);
        this.subscriptions = new SubscriberOrder(world);
        world.registries.observe(this::changed);
    }

    private void changed(Registry.Change change) {
        if (!(RegistryKey.parse(change.key()) instanceof RegistryKey.OfNode(var node))) {
            return;
        }
        if (change instanceof Registry.Change.Written) {
            unregistered.remove(node);
        } else if (world.hosts().stream()
                .noneMatch(host -> host.name.equals(node) && host.hasLeft)) {
            lost(node);
        }
    }

    /** A node has crashed or lost its lease. */
    void lost(String node) {
        unregistered.add(node);
        messages.all().forEach(message -> message.stranded |= message.nodes.contains(node));
    }

    void published(Message message, Host at, List<Device> devices) {
        message.published = world.now();
        COUNTERS.forEach(counter -> message.counts.put(counter, world.total(counter)));
        long known = Objects.requireNonNull(at.node().cluster()).membership().revision();
        devices.stream()
                .filter(device -> device.isSubscribed() && device.subscribedRevision <= known)
                .forEach(device -> message.subscribers.put(device, device.generation));
        reaches(message, at.name);
    }

    void reaches(Message message, String node) {
        message.nodes.add(node);
        message.stranded |= unregistered.contains(node);
    }

    /** The broker sends a message to a client. */
    void sent(SimConnection to, Arrival arrival, String group, Message message) {
        if (group.isEmpty()) {
            return;
        }
        reaches(message, to.host.name);
        if (world.plan.group().choice().strategy() == StrategyName.KEY_SHARED) {
            keys.sent(to, arrival, group, message);
        }
    }

    void acknowledged(SimConnection on, int packetId) {
        keys.acknowledged(on, packetId);
    }

    /** Call before the reception is added to the message. */
    void received(Reception reception, Message message) {
        if (reception.group.isEmpty()
                && message.receptions.stream()
                        .noneMatch(
                                each -> each.device == reception.device && each.group.isEmpty())) {
            subscriptions.received(reception, message);
        }
    }
}
