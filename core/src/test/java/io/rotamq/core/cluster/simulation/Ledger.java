package io.rotamq.core.cluster.simulation;

import io.rotamq.core.cluster.link.ForwardedMessage;
import io.rotamq.core.cluster.link.Frame;
import io.rotamq.core.cluster.simulation.Messages.Due;
import io.rotamq.core.cluster.simulation.Messages.Message;
import io.rotamq.core.cluster.simulation.Messages.Reception;
import io.rotamq.core.cluster.simulation.SimConnection.Arrival;
import io.rotamq.core.port.Counter;
import io.rotamq.core.port.DropReason;
import io.rotamq.mqtt.Packet;
import io.rotamq.mqtt.Puback;
import io.rotamq.mqtt.Publish;
import io.rotamq.mqtt.Pubrec;
import io.rotamq.mqtt.ReasonCode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What the broker owes, and what it did. Some rules hold at every moment; others are looked at when
 * the cluster is quiescent, for all that was published since it last was.
 */
final class Ledger implements ClientObserver, NodeObserver {

    private final OrderChecker order;

    final Messages messages = new Messages();
    private final World world;
    private final List<Device> devices = new ArrayList<>();

    /** Sessions as they were at the last quiescence, and where. */
    private final Map<Device, Integer> settled = new HashMap<>();

    private boolean faulty = true;
    private boolean mixed;

    /** Others forgot what a node subscribes to: what they publish meanwhile is not for it. */
    private boolean excluded;

    private long endedExchanges;
    private long uncertain;

    long receptions;

    Ledger(World world) {
        this.world = world;
        this.order = new OrderChecker(world, messages);
        world.observers.add(this);
    }

    /** A new client whose messages are checked. */
    Device device(String id, long expiry, @Nullable Host home) {
        Device device = new Device(world, this, id, expiry, home);
        devices.add(device);
        return device;
    }

    List<Device> devices() {
        return devices;
    }

    @Override
    public boolean isFaulty() {
        return faulty;
    }

    void markFaulty() {
        faulty = true;
    }

    /** A node may be none of the cluster for a while, though it goes on. */
    void excluded() {
        excluded = true;
    }

    /** Whether a node may have left the cluster abruptly since the last quiescence. */
    boolean isExcluded() {
        return excluded;
    }

    /** Whether workers of a group have several QoS. */
    void mixed(boolean several) {
        mixed = several;
    }

    private static AssertionError violation(String text) {
        return new AssertionError(text);
    }

    // ---- what clients see

    @Override
    public void refused(Device device, ReasonCode code) {
        SimConnection connection = device.connection();
        boolean stopped = connection != null && connection.isLost();
        if (!faulty && !stopped && !world.plan.faults().contains(Plan.Fault.WATCH)) {
            throw violation("%s is refused: %s".formatted(device, code));
        }
    }

    @Override
    public void accepted(SimConnection open) {
        for (SimConnection other : world.connections) {
            if (other.device == open.device && other != open && other.isServed() && !faulty) {
                throw violation(
                        "%s is served at %s while it is at %s".formatted(open.device, open, other));
            }
        }
    }

    @Override
    public void connected(Device device, boolean present, boolean mayBeNew) {
        if (!present && device.generation > 0 && !mayBeNew) {
            throw violation("%s has lost its session".formatted(device));
        }
        if (present && device.generation == 0 && !mayBeNew) {
            throw violation("%s finds a session that it never had".formatted(device));
        }
    }

    @Override
    public void received(
            int number, Arrival arrival, Reception reception, @Nullable Reception before) {
        receptions++;
        Message message = messages.find(number);
        if (message == null) {
            throw violation("%s gets %s, which was settled".formatted(reception, arrival));
        }
        world.log(() -> reception.device.id + " got " + number);
        boolean again = before != null && !message.repeated;
        boolean doubtful =
                reception.qos < 2
                        && (isCrashed(before, message)
                                || world.total(Counter.CLUSTER_UNCERTAIN) > uncertain);
        boolean strict = reception.group.isEmpty() || (reception.qos == 2 && !mixed);
        if (again && !doubtful && strict) {
            throw violation("%s gets %s twice".formatted(reception, message));
        }
        for (Reception other : message.receptions) {
            // A session that begins anew while the old one is cut off is a subscriber of its own.
            boolean same =
                    other.device == reception.device
                            && (!faulty || other.generation == reception.generation);
            boolean group =
                    !mixed && !reception.group.isEmpty() && other.group.equals(reception.group);
            boolean plain = same && reception.group.isEmpty() && other.group.isEmpty();
            // A node that is cut off goes on with an exchange of the session that it has.
            boolean resent =
                    faulty
                            && arrival.dup()
                            && other.device == reception.device
                            && other.generation != reception.generation;
            boolean once = !resent && other.qos == 2 && reception.qos == 2 && !message.repeated;
            if ((group || plain) && once) {
                throw violation("%s and %s get %s".formatted(reception, other, message));
            }
        }
        order.received(reception, message);
        message.receptions.add(reception);
    }

    private static boolean isCrashed(@Nullable Reception reception, Message message) {
        return message.crashed || (reception != null && reception.crashed);
    }

    @Override
    public void beforeReceive(SimConnection open, Packet packet) {
        switch (packet) {
            case Puback(var packetId, var _, var _) -> done(open, packetId);
            case Pubrec(var packetId, var _, var _) -> done(open, packetId);
            case Publish publish when publish.payload().length > 0 -> published(open, publish);
            default -> {}
        }
    }

    @Override
    public void sent(SimConnection open, Arrival arrival, String group) {
        Message message = messages.find(Messages.number(arrival.publish()));
        if (message != null) {
            order.sent(open, arrival, group, message);
        }
    }

    @Override
    public void sends(String node, String to, Frame frame) {
        ForwardedMessage forwarded =
                switch (frame) {
                    case Frame.Directed directed -> directed.message();
                    case Frame.KeyQueueMessage keyed -> keyed.message();
                    default -> null;
                };
        Message message =
                forwarded == null ? null : messages.find(Messages.number(forwarded.publish()));
        if (message != null) {
            message.senders.add(node);
            order.reaches(message, to);
        }
    }

    private void done(SimConnection open, int packetId) {
        order.acknowledged(open, packetId);
        Reception reception = open.receptions.remove(packetId);
        if (reception != null && open.isServed()) {
            reception.done = true;
        }
    }

    private void published(SimConnection open, Publish publish) {
        Message message = messages.find(Messages.number(publish));
        if (message == null) {
            return;
        }
        if (message.source != null) {
            message.resent = true;
            order.reaches(message, open.host.name);
            message.host = open.host;
            return;
        }
        message.source = open;
        message.host = open.host;
        order.published(message, open.host, devices);
        for (Device device : devices) {
            Integer generation = settled.get(device);
            if (generation == null || generation != device.generation) {
                continue;
            }
            device.wanted.forEach((identifier, wanted) -> {
                if (device.subscribed.contains(identifier)
                        && wanted.qos() > 0
                        && wanted.matches(message.topic)
                        && device.expiry > 0) {
                    message.dues.add(new Due(device, generation, wanted));
                }
            });
        }
    }

    // ---- what happens to nodes

    /** A process is about to be killed. */
    void killed(Host host) {
        faulty = true;
        order.lost(host.name);

        for (Message message : messages.all()) {
            // Its publisher may have to repeat it, though it has crossed to other nodes.
            message.crashed |= message.host == host || message.senders.contains(host.name);

            for (Reception reception : message.receptions) {
                if (reception.host == host) {
                    reception.crashed = true;
                }
            }
        }
    }

    // ---- at quiescence

    /** From now on what is published is owed to the sessions that there are. */
    void begin() {
        messages.forget();
        settled.clear();
        for (Device device : devices) {
            device.settled();
            if (device.isEstablished()) {
                settled.put(device, device.generation);
            }
        }
        faulty = !world.plan.isTimely();
        excluded = false;

        endedExchanges = world.dropped(DropReason.QOS2_SESSION_ENDED);

        uncertain = world.total(Counter.CLUSTER_UNCERTAIN);
    }

    /** All that was published is settled. */
    void check() {

        long doubtful = world.total(Counter.CLUSTER_UNCERTAIN) - uncertain;
        if (!faulty && doubtful > 0 && !world.plan.faults().contains(Plan.Fault.STOP)) {
            throw violation("%d messages are uncertain, and nothing happened".formatted(doubtful));
        }
        List<String> ofGroups = new ArrayList<>();
        List<String> ofSessions = new ArrayList<>();
        List<String> duplicated = new ArrayList<>();
        for (Message message : messages.all()) {
            lookForMissing(message, ofGroups, ofSessions);
            lookForDuplicates(message, duplicated);
        }
        // MQTT itself forbids redelivering QoS 2 that a session had when its client ended it.
        account(
                "groups at QoS 1",
                ofGroups.stream().filter(each -> each.contains("/1 to ")).toList(),
                0);
        account("groups", ofGroups, world.dropped(DropReason.QOS2_SESSION_ENDED) - endedExchanges);
        account("sessions", ofSessions, 0);
        if (duplicated.size() > doubtful) {
            throw violation(
                    "%d are duplicated, %d were uncertain: %s"
                            .formatted(duplicated.size(), doubtful, duplicated));
        }
    }

    private static void account(String whose, List<String> missing, long accounted) {
        if (missing.size() > accounted) {
            throw violation(
                    "%s miss %d, and %d are accounted for: %s"
                            .formatted(whose, missing.size(), accounted, missing));
        }
    }

    /** Nothing happened: who has a subscription got one copy, and so did each group. */
    void exact() {
        for (Message message : messages.all()) {
            for (Device device : devices) {
                boolean matches =
                        device.wanted.entrySet().stream()
                                .anyMatch(each ->
                                        device.subscribed.contains(each.getKey())
                                                && !each.getValue().isShared()
                                                && each.getValue().matches(message.topic));
                long copies =
                        message.receptions.stream()
                                .filter(each -> each.device == device && each.group.isEmpty())
                                .count();
                if (copies != (matches ? 1 : 0)) {
                    throw violation("%s got %d copies of %s".formatted(device, copies, message));
                }
            }
        }
    }

    private void lookForMissing(Message message, List<String> ofGroups, List<String> ofSessions) {
        if (message.qos == 0 || !message.acknowledged) {
            return;
        }
        Set<String> groups = new LinkedHashSet<>();
        Set<String> lost = new LinkedHashSet<>();
        for (Due due : message.dues) {
            Device device = due.device();
            if (due.subscription().isShared()) {
                // A group of which all sessions ended may have ended.
                if (device.generation == due.generation()) {
                    groups.add(due.subscription().filter());
                }
            } else if (!has(message, device) && device.generation == due.generation()) {
                lost.add(device.id);
            }
        }
        if (!lost.isEmpty()) {
            ofSessions.add(message + " for " + lost);
        }
        for (String group : groups) {
            if (message.receptions.stream().noneMatch(each -> each.group.equals(group))) {
                ofGroups.add(message + " for " + group);
            }
        }
    }

    private static boolean has(Message message, Device device) {
        return message.receptions.stream()
                .anyMatch(each -> each.device == device && each.group.isEmpty());
    }

    /** Given to another although the one who had it acknowledged it. */
    private static void lookForDuplicates(Message message, List<String> duplicated) {
        if (message.repeated || message.crashed) {
            return;
        }
        Map<String, List<Reception>> byGroup = new HashMap<>();
        for (Reception reception : message.receptions) {
            if (!reception.group.isEmpty()) {
                byGroup.computeIfAbsent(reception.group, g -> new ArrayList<>()).add(reception);
            }
        }
        for (List<Reception> all : byGroup.values()) {
            long free = all.stream().filter(each -> !each.done || each.crashed).count();
            if (all.size() - free > 1) {
                duplicated.add(message + ": " + all);
            }
        }
    }
}
