package io.rotamq.core.cluster.simulation;

import io.rotamq.core.cluster.simulation.Device.Wanted;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/** All kinds of clients, and faults in quick succession, so that few operations end undisturbed. */
final class MixedWorkload implements Workload {
    private final World world;
    private final Ledger ledger;
    private final Faults faults;
    private final Random random;
    private final List<Device> publishers = new ArrayList<>();

    MixedWorkload(World world, Ledger ledger, Faults faults) {
        this.world = world;
        this.ledger = ledger;
        this.faults = faults;
        this.random = world.random;
        for (int i = random.nextInt(3); i >= 0; i--) {
            Device plain = ledger.device("plain-" + i, LONG_EXPIRY, null);
            plain.wanted.put(1, new Wanted(random.nextBoolean() ? "t/#" : "t/1", qos()));
        }
        // At QoS 1 a message may reach two workers; if their QoS differ, the second at QoS 2.
        boolean mixed = random.nextInt(3) == 0;
        ledger.mixed(mixed);
        int common = qos();
        for (int i = 1 + random.nextInt(4); i >= 0; i--) {
            Device worker =
                    ledger.device(
                            "member-" + i, i > 0 && random.nextInt(4) == 0 ? 0 : LONG_EXPIRY, null);
            worker.wanted.put(11, new Wanted("$share/g/t/#", mixed ? qos() : common));
            if (random.nextInt(3) == 0) {
                worker.wanted.put(12, new Wanted("$share/h/t/1", mixed ? qos() : common));
            }
            if (random.nextInt(4) == 0) {
                worker.wanted.put(1, new Wanted("t/#", qos()));
            }
        }
        for (int i = random.nextInt(3); i >= 0; i--) {
            publishers.add(ledger.device("publisher-" + i, LONG_EXPIRY, null));
        }
    }

    private int qos() {
        return 1 + random.nextInt(2);
    }

    @Override
    public void step() {
        int choice = random.nextInt(100);
        if (choice < 62) {
            world.step();
        } else if (choice < 66) {
            world.pass(1 + random.nextInt(random.nextInt(8) == 0 ? 1_000 : 40));
            faults.advance();
        } else if (choice < 68) {
            faults.inject();
        } else if (choice < 78) {
            publish();
        } else {
            act(world.pick(ledger.devices()), choice);
        }
    }

    private void publish() {
        Device publisher = world.pick(publishers);
        if (publisher.isEstablished() && publisher.hasQuota()) {
            publisher.publish(
                    ledger.messages.next("t/" + random.nextInt(3), random.nextInt(3), false));
        }
    }

    private void act(Device device, int choice) {
        if (choice < 88) {
            device.read();
        } else if (choice < 95) {
            device.acknowledge();
        } else if (device.connection() == null) {
            connect(device, device.generation > 0 && random.nextInt(12) == 0);
        } else if (choice == 97) {
            device.drop();
        } else if (choice == 98 && random.nextBoolean()) {
            connect(device, false);
        } else if (choice == 99 && random.nextInt(3) == 0) {
            device.disconnect(device.expiry);
        }
    }

    @Override
    public void reconnect(Device device) {
        connect(device, false);
    }

    private void connect(Device device, boolean clean) {
        Host host = device.home == null ? world.pick(world.hosts()) : device.home;
        if (host.isWorking() && !faults.refuses(host)) {
            device.connect(host, clean || device.expiry == 0, 1 + random.nextInt(10), null);
        }
    }
}
