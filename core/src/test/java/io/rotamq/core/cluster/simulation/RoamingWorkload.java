package io.rotamq.core.cluster.simulation;

import io.rotamq.core.cluster.simulation.Device.Wanted;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;

/**
 * Steady publishers, and clients that move between nodes. A client gives up on a CONNECT that takes
 * too long, and tries again at any node. Faults are few, last long, and often hit the node that a
 * subscriber has just left, which is when order is at stake.
 */
final class RoamingWorkload implements Workload {
    /** How long clients wait for a CONNACK, in milliseconds. */
    private static final long[] CONNECT_TIMEOUTS = {100, 1_000, 5_000};

    /** Longer than a moved session waits for a previous owner that is silent without a reason. */
    private static final long IDLE_MILLIS = 11_000;

    private final World world;
    private final Ledger ledger;
    private final Faults faults;
    private final StatusChecker statuses;
    private final Random random;
    private final List<Device> publishers = new ArrayList<>();
    private final List<Device> subscribers = new ArrayList<>();
    private final List<Device> roaming = new ArrayList<>();
    private final List<Device> all = new ArrayList<>();

    /** When each client gives up its latest CONNECT. */
    private final Map<Device, Long> deadlines = new HashMap<>();

    /** Where each subscriber was last accepted. */
    private final Map<Device, Host> nodes = new HashMap<>();

    private final int qos;

    /** Whether messages come only during moves, so that moved sessions are often idle. */
    private final boolean sparse;

    RoamingWorkload(World world, Ledger ledger, Faults faults, StatusChecker statuses) {
        this.world = world;
        this.ledger = ledger;
        this.faults = faults;
        this.statuses = statuses;
        this.random = world.random;
        this.qos = random.nextInt(4) == 0 ? 2 : 1;
        this.sparse = world.plan.seed() % 4 == 3;
        for (int i = 0; i < 2; i++) {
            Device plain = ledger.device("plain-" + i, LONG_EXPIRY, null);
            plain.wanted.put(1, new Wanted("t/#", qos));
            subscribers.add(plain);
            Device worker = ledger.device("member-" + i, LONG_EXPIRY, null);
            worker.wanted.put(11, new Wanted("$share/g/t/#", qos));
            roaming.add(worker);
            publishers.add(ledger.device("publisher-" + i, LONG_EXPIRY, world.host(i)));
        }
        roaming.addAll(subscribers);
        roaming.addAll(statuses.devices());
        all.addAll(roaming);
        all.addAll(publishers);
    }

    @Override
    public void step() {
        int events = random.nextInt(16);
        while (events > 0 && world.step()) {
            events--;
        }
        subscribers.forEach(this::followMove);
        int choice = random.nextInt(200);
        if (choice < 30) {
            publish();
        } else if (choice < 160) {
            serve(world.pick(all));
        } else if (choice < 185) {
            pass(1 + random.nextInt(random.nextInt(8) == 0 ? 500 : 60));
        } else if (choice < 189) {
            move(world.pick(subscribers));
        } else if (choice < 195) {
            move(world.pick(roaming));
        } else if (choice < 196) {
            faults.inject();
        } else {
            faults.repairOne();
        }
    }

    private void pass(long millis) {
        world.pass(millis);
        faults.advance();
    }

    private void publish() {
        if (sparse && subscribers.stream().allMatch(Device::isEstablished)) {
            return;
        }
        Device publisher = world.pick(publishers);
        if (publisher.isEstablished() && publisher.hasQuota()) {
            publisher.publish(ledger.messages.next("t/1", qos, false));
        }
    }

    /** A client reads and acknowledges what it has, or connects again. */
    private void serve(Device device) {
        while (device.read()) {
            device.acknowledge();
        }
        statuses.settle();
        if (device.connection() == null) {
            reconnect(device);
        } else if (!device.isEstablished() && world.now() >= deadlines.getOrDefault(device, 0L)) {
            world.log(() -> device.connection() + " gives up");
            reconnect(device);
        }
    }

    private void move(Device device) {
        if (device.isEstablished() && !statuses.isOvertaken(device)) {
            reconnect(device);
        }
    }

    /** Once a subscriber is accepted at another node, the previous one may fail. */
    private void followMove(Device subscriber) {
        SimConnection connection = subscriber.connection();
        if (connection == null || !connection.isServed()) {
            return;
        }
        Host previous = nodes.put(subscriber, connection.host);
        if (previous != null && previous != connection.host && random.nextInt(3) == 0) {
            faults.inject(previous);
            if (sparse || random.nextInt(4) == 0) {
                idle();
            }
        }
    }

    /** Time passes in which the clients do nothing. */
    private void idle() {
        for (long end = world.now() + IDLE_MILLIS; world.now() < end; ) {
            world.drain();
            pass(500);
        }
    }

    @Override
    public void reconnect(Device device) {
        Host host = device.home == null ? world.pick(world.hosts()) : device.home;
        if (host.isRunning() && !faults.refuses(host)) {
            device.connect(
                    host, device.expiry == 0, 1 + random.nextInt(10), statuses.nextWill(device));
            deadlines.put(
                    device,
                    world.now() + CONNECT_TIMEOUTS[random.nextInt(CONNECT_TIMEOUTS.length)]);
        }
    }
}
