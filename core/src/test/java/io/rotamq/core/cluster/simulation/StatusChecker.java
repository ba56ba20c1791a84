package io.rotamq.core.cluster.simulation;

import io.rotamq.core.NodeInternals;
import io.rotamq.core.cluster.link.Frame;
import io.rotamq.core.cluster.link.Frame.Version;
import io.rotamq.core.cluster.registry.RegistryKey;
import io.rotamq.core.cluster.simulation.Messages.Message;
import io.rotamq.core.cluster.simulation.Messages.Reception;
import io.rotamq.core.cluster.simulation.SimConnection.Arrival;
import io.rotamq.core.session.lifecycle.ReplacedStatus;
import io.rotamq.mqtt.Connect;
import io.rotamq.mqtt.Details;
import io.rotamq.mqtt.Disconnect;
import io.rotamq.mqtt.Packet;
import io.rotamq.mqtt.Publish;
import io.rotamq.mqtt.Will;
import io.rotamq.mqtt.topic.TopicName;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a will comes before its client's return. Each device has a retained will that says
 * "offline", and publishes a retained "online" after each CONNACK. While it is connected, the
 * cluster must end with "online".
 *
 * <p>The payloads are numbers: twice that of the connection for its will, and one more for
 * "online".
 */
final class StatusChecker implements Checker, ClientObserver, NodeObserver {
    private static final long[] EXPIRIES = {0, 3_600, 3_600};

    /** Time in which the nodes have to agree after a repair. */
    private static final long TIMEOUT_MILLIS = 10_000;

    private final World world;
    private final Ledger ledger;
    private final Map<Device, Status> statuses = new HashMap<>();
    private final List<Device> devices = new ArrayList<>();

    /** What is known of one device's topic. */
    private static final class Status {
        final String topic;

        /** The versions that some node had before the latest "online" was published. */
        final Set<Version> earlier = new HashSet<>();

        /**
         * The wills of CONNECTs that a node has read while it had a copy of a session that it had
         * lost.
         */
        final Set<Integer> stale = new HashSet<>();

        /** The wills that a node without a lease has accepted, and that the registry never had. */
        final Set<Integer> unrecorded = new HashSet<>();

        final Map<SimConnection, Integer> wills = new HashMap<>();

        int connections;

        /** The connection on which the device last sent "online". */
        @Nullable SimConnection announced;

        Status(String topic) {
            this.topic = topic;
        }

        int online() {
            return 2 * connections + 1;
        }
    }

    StatusChecker(World world, Ledger ledger) {
        this.world = world;
        this.ledger = ledger;
        for (int i = 0; i < 3; i++) {
            long expiry = EXPIRIES[world.random.nextInt(EXPIRIES.length)];
            Device device = new Device(world, this, "sensor-" + i, expiry, null);
            devices.add(device);
            statuses.put(device, new Status("status/" + device.id));
        }
        world.observers.add(this);
        world.registries.observe(_ -> devices.forEach(this::forgetRecorded));
    }

    @Override
    public List<Device> devices() {
        return devices;
    }

    private Status status(Device device) {
        return Objects.requireNonNull(statuses.get(device));
    }

    /** The will of the device's next connection; null if it is not one of these devices. */
    @Nullable Will nextWill(Device device) {
        Status status = statuses.get(device);
        if (status == null) {
            return null;
        }
        byte[] payload = String.valueOf(2 * ++status.connections).getBytes(StandardCharsets.UTF_8);
        return new Will(TopicName.of(status.topic), payload, 1, true, 0, -1, new byte[0]);
    }

    /** The devices that have read a CONNACK publish "online". */
    @Override
    public void settle() {
        for (Device device : devices) {
            Status status = status(device);
            if (device.isEstablished() && status.announced != device.connection()) {
                status.announced = device.connection();
                device.publish(new Message(status.online(), status.topic, 1, true));
            }
        }
    }

    /** Whether a device's next connection would hide a late will, so that it had better stay. */
    boolean isOvertaken(Device device) {
        Status status = statuses.get(device);
        return status != null
                && device.isEstablished()
                && device.isIdle()
                && world.hosts().stream().anyMatch(host -> hasLateWill(host, status));
    }

    private static boolean hasLateWill(Host host, Status status) {
        Frame.Retained there = retained(host, status);
        return there != null
                && Messages.number(there.message().publish()) % 2 == 0
                && !status.earlier.contains(there.version());
    }

    private static Frame.@Nullable Retained retained(Host host, Status status) {
        return host.isRunning() ? NodeInternals.retained(host.node(), status.topic) : null;
    }

    @Override
    public boolean isFaulty() {
        return ledger.isFaulty();
    }

    @Override
    public void received(
            int number, Arrival arrival, Reception reception, @Nullable Reception before) {
        throw new AssertionError(reception + " has no subscription, and gets " + arrival);
    }

    @Override
    public void beforeReceive(SimConnection open, Packet packet) {
        Status status = status(open.device);
        if (packet instanceof Publish publish && Messages.number(publish) == status.online()) {
            world.hosts().forEach(host -> remember(host, status));
        } else if (packet instanceof Connect connect && connect.will() != null) {
            byte[] payload = connect.will().payload();
            int will = Integer.parseInt(new String(payload, StandardCharsets.UTF_8));
            status.wills.put(open, will);
            if (hasLostSession(open)) {
                status.stale.add(will);
            }
        }
    }

    /**
     * Until such a node is back, no other can learn of the will, by the registry or by a link. Only
     * the client of a clean session is served elsewhere meanwhile.
     */
    @Override
    public void accepted(SimConnection open) {
        Status status = status(open.device);
        Integer will = status.wills.remove(open);
        String registration = new RegistryKey.OfNode(open.host.name).text();
        if (will != null
                && open.device.expiry == 0
                && world.registries.value(registration) == null) {
            status.unrecorded.add(will);
            forgetRecorded(open.device);
        }
    }

    private void forgetRecorded(Device device) {
        status(device).unrecorded.removeIf(will -> isRecorded(device, will));
    }

    private boolean isRecorded(Device device, int will) {
        String record = world.registries.value(new RegistryKey.OfOwner(device.id).text());
        byte[] payload = String.valueOf(will).getBytes(StandardCharsets.UTF_8);
        String field =
                "will-payload=" + Base64.getEncoder().withoutPadding().encodeToString(payload);
        return record != null && List.of(record.split(" ")).contains(field);
    }

    /** The reconnect repairs the status, and must not hide a will that should have come in time. */
    @Override
    public void disconnects(SimConnection open, Disconnect packet) {
        Status status = status(open.device);
        if (!packet.details().equals(Details.reason(ReplacedStatus.REASON))
                || open != open.device.connection()
                || hasLostSession(open)
                || !hasLateWill(open.host, status)) {
            return;
        }
        Frame.Retained will = Objects.requireNonNull(retained(open.host, status));
        int number = Messages.number(will.message().publish());
        if (number < 2 * status.connections
                && !status.stale.contains(number)
                && !status.unrecorded.contains(number)) {
            throw new AssertionError(
                    "%s has published the status %d before the will %d"
                            .formatted(open.device, status.online(), number));
        }
    }

    private boolean hasLostSession(SimConnection open) {
        String id = open.device.id;
        return !open.host.name.equals(world.owner(id))
                && !NodeInternals.clients(open.host.node(), List.of(id)).isEmpty();
    }

    @Override
    public void beforeExit(Host host) {
        for (Device device : devices) {
            if (!device.isEstablished() || !device.isIdle()) {
                remember(host, status(device));
            }
        }
    }

    private static void remember(Host host, Status status) {
        Frame.Retained there = retained(host, status);
        if (there != null) {
            status.earlier.add(there.version());
        }
    }

    @Override
    public void check(Runnable settle) {
        long deadline = world.now() + TIMEOUT_MILLIS;
        while (!statuses.values().stream().allMatch(this::isAgreed)) {
            if (world.now() >= deadline) {
                throw new AssertionError("the nodes do not agree on the statuses");
            }
            world.pass(250);
            settle.run();
        }
        for (Device device : devices) {
            Status status = status(device);
            Frame.Retained there = retained(world.host(0), status);
            int number = there == null ? 0 : Messages.number(there.message().publish());
            if (number != status.online()) {
                throw new AssertionError(
                        "%s has published the status %d, and ends with %d"
                                .formatted(device, status.online(), number));
            }
        }
    }

    private boolean isAgreed(Status status) {
        return world.hosts().stream()
                        .map(host -> retained(host, status))
                        .map(there -> there == null ? null : there.version())
                        .distinct()
                        .count()
                == 1;
    }

    @Override
    public void clear(Runnable settle) {
        devices.forEach(device -> device.publish(new Message(-1, status(device).topic, 1, true)));
        settle.run();
    }
}
