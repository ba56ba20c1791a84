package io.rotamq.core.cluster.simulation;

import io.rotamq.core.NodeInternals;
import io.rotamq.core.cluster.registry.RegistryKey;
import io.rotamq.core.cluster.simulation.Device.Wanted;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Runs a cluster under one seed: three rounds of a workload, each checked at quiescence. */
final class ClusterSimulation {
    /** The longest time until quiescence, in simulated milliseconds. */
    private static final long QUIESCENCE_MILLIS = 90_000;

    private final World world;
    private final Ledger ledger;
    private final Faults faults;
    private final List<Device> auditors = new ArrayList<>();
    private final Workload workload;
    private final List<Checker> checkers;

    /** The clients that are connected at quiescence. */
    private final List<Device> connected = new ArrayList<>();

    ClusterSimulation(Plan plan, @Nullable List<String> log) {
        world = new World(plan, log);
        ledger = new Ledger(world);
        faults = new Faults(world, ledger);
        for (Host host : world.hosts()) {
            Device auditor = ledger.device("auditor-" + host, Workload.LONG_EXPIRY, host);
            auditor.wanted.put(1, new Wanted(plan.roaming() ? "t/0" : "t/#", 1));
            auditors.add(auditor);
        }
        if (plan.roaming()) {
            StatusChecker statuses = new StatusChecker(world, ledger);
            workload = new RoamingWorkload(world, ledger, faults, statuses);
            checkers = List.of(statuses);
            connected.addAll(statuses.devices());
        } else {
            workload = new MixedWorkload(world, ledger, faults);
            checkers =
                    List.of(
                            new WillChecker(world, ledger, faults::refuses),
                            new RetainedChecker(world, ledger, faults::refuses));
        }
        connected.addAll(ledger.devices());
    }

    void run(int steps) {
        quiesce();
        ledger.begin();
        for (int round = 0; round < 3; round++) {
            for (int i = 0; i < steps; i++) {
                checkers.forEach(Checker::step);
                workload.step();
            }
            quiesce();
            ledger.check();
            checkers.forEach(each -> each.check(this::settle));
            probe();
        }
        leave();
    }

    /** Repairs all faults, connects all clients, and lets every operation end. */
    private void quiesce() {
        faults.heal();
        long least = world.now() + (ledger.isFaulty() ? 6_000 : 1_000);
        long most = world.now() + QUIESCENCE_MILLIS;
        String left = "it has just begun";
        while (world.now() < least || (left != null && world.now() < most)) {
            settle();
            world.pass(world.now() < least - 4_000 ? 100 : 250);
            settle();
            left = world.now() < least ? left : obstacle();
        }
        if (left != null) {
            throw new AssertionError("no quiescence: " + left);
        }
    }

    /** Everything happens that can happen without time passing. */
    private void settle() {
        boolean busy = true;
        while (busy) {
            world.drain();
            busy = false;
            for (Device device : everybody()) {
                while (device.read()) {
                    busy = true;
                }
                while (!device.pending.isEmpty()) {
                    device.acknowledge();
                    busy = true;
                }
                SimConnection connection = device.connection();
                busy |= connection != null && !connection.toServer.isEmpty();
            }
        }

        for (Device device : connected) {
            if (device.connection() == null) {
                workload.reconnect(device);
            }
        }
        checkers.forEach(Checker::settle);
        world.drain();
    }

    private List<Device> everybody() {
        List<Device> everybody = new ArrayList<>(ledger.devices());
        checkers.forEach(each -> everybody.addAll(each.devices()));
        return everybody;
    }

    /** What prevents quiescence; null for nothing. */
    private @Nullable String obstacle() {
        for (Device device : connected) {
            if (!device.isEstablished() || !device.isIdle()) {
                return device.toString();
            }
        }
        for (Host host : world.hosts()) {
            if (NodeInternals.open(host.node()) > 0) {
                return NodeInternals.open(host.node()) + " unanswered messages of " + host;
            }
            if (!NodeInternals.isAtRest(host.node())) {
                return "sessions on their way from " + host;
            }
            // Only a node that was lost may fail to report the end; the session then times out.
            if (ledger.isExcluded() && NodeInternals.awaitsForwarding(host.node())) {
                return "sessions at " + host + " wait for their previous node";
            }
            String[] waiting = new String[1];
            host.node()
                    .forEachGroup(group -> {
                        if (group.pending() > 0) {
                            waiting[0] = group + " at " + host + " is owed something";
                        }
                    });
            if (waiting[0] != null) {
                return waiting[0];
            }
        }
        return owners();
    }

    private @Nullable String owners() {
        for (Device device : connected) {
            Set<String> owners = new HashSet<>();
            for (Host host : world.hosts()) {
                if (!NodeInternals.clients(host.node(), List.of(device.id)).isEmpty()) {
                    owners.add(host.name);
                }
            }
            Host at = device.last();
            if (at == null || !owners.equals(Set.of(at.name))) {
                return device + " has sessions at " + owners;
            }
        }
        return null;
    }

    /** Each node is asked by a message for each topic: all know all subscriptions. */
    private void probe() {
        ledger.begin();
        for (Device auditor : auditors) {
            for (int topic = 0; topic < 3; topic++) {
                auditor.publish(ledger.messages.next("t/" + topic, 1, false));
            }
        }
        settle();
        world.pass(100);
        quiesce();
        ledger.check();
        ledger.exact();
        ledger.begin();
    }

    // ---- the end

    private void leave() {
        checkers.forEach(each -> each.clear(this::settle));
        for (Device device : everybody()) {
            device.disconnect(0);
        }
        for (int i = 0; i < 40; i++) {
            world.drain();
            world.pass(250);
        }
        world.drain();
        for (Host host : world.hosts()) {
            empty(host, "sessions", host.node().sessions());
            empty(host, "entries in its store", host.stored());
            empty(host, "groups", host.node().groups());
            empty(host, "bytes of messages", host.node().memoryUsed());
            empty(host, "bytes of sessions", host.node().sessionMemoryUsed());
            empty(host, "unanswered messages", NodeInternals.open(host.node()));
        }
        for (String key : world.registries.values().keySet()) {
            RegistryKey parsed = RegistryKey.parse(key);
            if (!(parsed instanceof RegistryKey.OfNode
                    || parsed instanceof RegistryKey.OfStore
                    || parsed instanceof RegistryKey.OfMarker)) {
                throw new AssertionError("in the end the registry has " + key.replace('\0', '/'));
            }
        }
    }

    private static void empty(Host host, String what, long left) {
        if (left != 0) {
            throw new AssertionError("in the end " + host + " has " + left + " " + what);
        }
    }

    /** How much was tried. */
    long receptions() {
        return ledger.receptions;
    }
}
