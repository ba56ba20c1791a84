package io.rotamq.core.cluster.simulation;

import io.rotamq.core.NodeInternals;
import io.rotamq.core.cluster.SimRegistries;
import io.rotamq.core.cluster.registry.RegistryKey;
import io.rotamq.core.cluster.simulation.Plan.Fault;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** What goes wrong between nodes, and how it is repaired. */
final class Faults {
    private final World world;
    private final Ledger ledger;
    private final List<Fault> possible;
    private @Nullable Stopping stopping;

    Faults(World world, Ledger ledger) {
        this.world = world;
        this.ledger = ledger;
        this.possible = new ArrayList<>(world.plan.faults());
    }

    /** One thing goes wrong, or is repaired. */
    void inject() {
        if (!possible.isEmpty()) {
            inject(world.pick(world.hosts()));
        }
    }

    /** The same for a given machine. */
    void inject(Host host) {
        if (possible.isEmpty()) {
            return;
        }
        Host other = world.pick(world.hosts());
        Fault fault = world.pick(possible);
        if (world.plan.replicated() && host.adopter != null && world.random.nextInt(4) == 0) {
            kill(host);
            world.start(host);
        } else if (host.isRunning() && !host.isPaused()) {
            begin(fault, host, other);
        } else if (world.random.nextBoolean()) {
            repair(host);
        }
    }

    private void begin(Fault fault, Host host, Host other) {
        boolean quits = stopping != null && stopping.host() == host;
        world.observers.forEach(each -> each.beforeFault(fault, host));
        switch (fault) {
            case BREAK -> {
                report(host + " > " + other + " breaks");
                world.network.breakStream(host.name, other.name);
            }
            case CUT -> cut(host, other);
            case PAUSE -> {
                if (!quits) {
                    excluded("pause " + host);
                    host.pause();
                }
            }
            case KILL -> {
                if (!quits) {
                    kill(host);
                }
            }
            case LEASE -> {
                excluded("the lease of " + host + " is over");
                host.registry().expireLease();
            }
            case REGISTRY -> registry(host);
            case WATCH -> {
                world.log(() -> "the watch of " + host + " is lost");
                host.registry().loseWatch();
            }
            case STOP -> stop(host);
            case STALL -> {
                report("the disk of " + host + " stalls");
                host.stalled = true;
            }
        }
    }

    private void excluded(String what) {
        ledger.excluded();
        report(what);
    }

    private void report(String what) {
        ledger.markFaulty();
        world.log(() -> "fault: " + what);
    }

    private void cut(Host host, Host other) {
        report(host + " > " + other + " cut or healed");
        if (world.random.nextBoolean()) {
            world.network.cut(host.name, other.name);
            if (world.random.nextBoolean()) {
                world.network.cut(other.name, host.name);
            }
        } else {
            world.network.heal(host.name, other.name);
            world.network.heal(other.name, host.name);
        }
    }

    private void kill(Host host) {
        excluded("kill " + host);
        ledger.killed(host);
        host.kill(world.random.nextInt(host.queued() + 1));
        killAdoptedBy(host);
    }

    private void killAdoptedBy(Host host) {
        world.hosts().stream().filter(each -> each.adopter == host).forEach(this::kill);
    }

    private boolean hasStore(Host host) {
        return world.registries.value(new RegistryKey.OfStore(host.name).text()) != null;
    }

    /** Survivors adopt the nodes without a lease; true while one is left to hand over. */
    private boolean adopt() {
        List<Host> survivors =
                world.hosts().stream().filter(each -> each.isWorking() && !refuses(each)).toList();
        for (Host host : world.hosts()) {
            if (host.adopter != null && host.isWorking()) {
                handOverAdopted(host);
            } else if (!host.isWorking() && !survivors.isEmpty() && hasStore(host)) {
                adopt(host, world.pick(survivors));
            }
        }
        return !survivors.isEmpty()
                && world.hosts().stream()
                        .anyMatch(each ->
                                each.adopter != null || (!each.isRunning() && hasStore(each)));
    }

    private void adopt(Host host, Host survivor) {
        if (survivor.node().cluster().replicated().lost().contains(host.name)) {
            if (host.isRunning()) {
                kill(host);
            }
            world.log(() -> survivor + " adopts " + host);
            host.adopter = survivor;
            world.start(host);
        }
    }

    private void handOverAdopted(Host host) {
        boolean done = true;
        for (int i = 0; i < host.node().shards(); i++) {
            done &= host.node().shard(i).handOver();
        }
        if (done) {
            world.log(() -> host + " is handed over");
            host.exit();
            if (host.stored() > 0) {
                throw new AssertionError(host + " has retired with " + host.stored() + " entries");
            }
            host.wipe();
        }
    }

    /** Dead machines stay away until they are adopted, and are replaced by empty ones. */
    private void finishAdoptions() {
        world.hosts().stream().filter(Host::isRunning).forEach(host -> host.registry().heal());
        long deadline = world.now() + 90_000;
        while (adopt()) {
            if (world.now() > deadline) {
                throw new AssertionError("an adoption does not end");
            }
            world.drain();
            world.pass(200);
        }
        world.hosts().stream().filter(host -> host.adopter != null).forEach(this::kill);
    }

    private void registry(Host host) {
        int kind = world.random.nextInt(4);
        excluded("registry " + kind + " for " + host);
        switch (kind) {
            case 0 -> world.registries.halt();
            case 1 -> world.registries.resume();
            case 2 -> host.registry().partition();
            default -> host.registry().heal();
        }
    }

    /**
     * Repairs what is wrong with one machine, if anything is. A stalled disk may take a restart.
     */
    void repairOne() {
        Host host = world.pick(world.hosts());
        if (host.stalled && !refuses(host) && world.random.nextBoolean()) {
            kill(host);
            world.start(host);
        } else if (!host.isWorking()) {
            repair(host);
        } else {
            world.log(() -> "repair the disk and the links of " + host);
            world.registries.resume();
            host.registry().heal();
            heal(host);
        }
    }

    private void heal(Host host) {
        host.stalled = false;
        for (Host other : world.hosts()) {
            world.network.heal(host.name, other.name);
            world.network.heal(other.name, host.name);
        }
    }

    private void repair(Host host) {
        world.log(() -> "repair " + host);
        if (host.isPaused()) {
            host.resume();
        } else if (world.plan.replicated() && world.random.nextBoolean()) {
            // The machine stays away, and its lease ends while clients are still busy.
            world.pass(SimRegistries.LEASE + 1);
        } else {
            world.start(host);
        }
    }

    /** A node that is being stopped. */
    private record Stopping(Host host, long deadline, int phase) {}

    /** The nodes go down one after another, as if they were upgraded. */
    private void stop(Host host) {
        boolean ready =
                world.hosts().stream()
                        .allMatch(each ->
                                each.isWorking()
                                        && each.adopter == null
                                        && NodeInternals.seesAll(each.node(), world.plan.nodes()));
        if (stopping != null || !ready) {
            return;
        }
        world.log(() -> "stop " + host);
        for (int i = 0; i < host.node().shards(); i++) {
            host.node().shard(i).publishWills();
        }
        for (int i = 0; i < host.node().shards(); i++) {
            host.node().shard(i).disconnectAll();
        }
        world.connections.stream()
                .filter(connection -> connection.host == host)
                .forEach(SimConnection::close);
        stopping = new Stopping(host, world.now() + 5_000, 0);
    }

    /** Whether clients cannot connect to a node although it is at work. */
    boolean refuses(Host host) {
        return host.adopter != null || (stopping != null && stopping.host() == host);
    }

    /** A node that is being stopped gets on with that. */
    void advance() {
        if (world.plan.replicated()) {
            adopt();
        }
        Stopping now = stopping;
        if (now == null || !now.host().isWorking()) {
            return;
        }
        Host host = now.host();
        boolean connected =
                world.connections.stream()
                        .anyMatch(connection -> connection.host == host && connection.isHeld());
        if (connected && world.now() < now.deadline()) {
            return;
        }
        boolean begins = now.phase() == 0;
        if (begins) {
            stopping = new Stopping(host, world.now() + 5_000, 1);
        }
        boolean done = true;
        for (int i = 0; i < host.node().shards(); i++) {
            done &= host.node().shard(i).handOver();
        }
        if (done || (!begins && world.now() > now.deadline())) {
            boolean complete = done;
            world.log(() -> host + " has stopped" + (complete ? "" : ", not all went over"));
            if (!done || Objects.requireNonNull(host.node().cluster()).membership().isLast()) {
                // As if it had been killed: what it could not hand over may come again.
                if (world.plan.isFaultFree()) {
                    throw new AssertionError(
                            host + " has not handed over all, and nothing happened");
                }
                ledger.excluded();
                ledger.killed(host);
            }

            host.exit();
            stopping = null;
            killAdoptedBy(host);
        }
    }

    /** Everything is as it should be again. */
    void heal() {
        world.log(() -> "repair all faults");
        world.registries.resume();
        for (Host host : world.hosts()) {
            heal(host);
            if (host.isPaused()) {
                host.resume();
            }
        }
        while (stopping != null) {
            world.drain();
            world.pass(50);
            advance();
        }
        if (world.plan.replicated()) {
            finishAdoptions();
        }
        for (Host host : world.hosts()) {
            if (!host.isRunning()) {
                world.start(host);
            }
            host.registry().heal();
        }
    }
}
