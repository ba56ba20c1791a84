package io.rotamq.bench.fault;

import io.rotamq.bench.fault.history.Impact;
import io.rotamq.bench.process.Node;
import io.rotamq.testkit.process.Wait;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.stream.Collectors;

/**
 * One fault, its repair and the verification.
 *
 * @param victim the index of the node that is hit, or hit first; in a restore, of the source
 * @param hold how long the fault lasts, or how late the late node is
 * @param seed decides the remaining choices
 */
record Round(Fault fault, int victim, Duration hold, long seed) {
    /** Lets queues build up for the subscribers that went offline. */
    private static final Duration LEAD_IN = Duration.ofMillis(700);

    private static final Duration REFILL_INTERVAL = Duration.ofMillis(100);

    private static final int DRAIN_RATE = 200;
    private static final Duration JOB_TIMEOUT = Duration.ofSeconds(20);

    /**
     * What a round that has passed reports.
     *
     * @param paged the messages that were in pages when the fault began
     * @param impact what the fault cost the clients that it did not hit
     */
    record Report(long paged, String impact) {}

    /** Shuffles the faults anew for each pass, so that all occur equally often. */
    static List<Round> schedule(long seed, List<Fault> faults, int count) {
        SplittableRandom random = new SplittableRandom(seed);
        List<Round> rounds = new ArrayList<>();
        List<Fault> pass = new ArrayList<>();
        while (rounds.size() < count) {
            if (pass.isEmpty()) {
                pass.addAll(faults);
                Collections.shuffle(pass, random);
            }
            Fault fault = pass.removeLast();
            int victim = random.nextInt(Testbed.NODES);
            rounds.add(
                    new Round(
                            fault,
                            fault == Fault.REPEATED_HAND_OVER ? RepeatedHandOver.owner() : victim,
                            fault.drawHold(random),
                            random.nextLong()));
        }
        return rounds;
    }

    /** The same round for the node that has the role of its {@link Aim} now, if it has one. */
    Round aimed(Testbed testbed) {
        return fault.isAimed()
                ? new Round(fault, Aim.of(seed).within(testbed).find(testbed), hold, seed)
                : this;
    }

    /** How the processes that the fault stopped come back. */
    StartPlan starts() {
        SplittableRandom random = new SplittableRandom(seed);
        List<Integer> nodes = List.of(0, 1, 2);
        List<Integer> all = List.of(0, 1, 2, Testbed.ETCD);
        StartPlan plan =
                StartPlan.shuffled(
                        switch (fault) {
                            case PAUSE,
                                    PARTITION,
                                    PARTIAL_PARTITION,
                                    ROLLING_RESTART,
                                    ETCD_CHILD_KILL,
                                    ETCD_CHILD_FREEZE,
                                    DISK_FULL,
                                    ALL_DISKS_FULL,
                                    CLOCK_JUMP,
                                    SLOW_DISK,
                                    FROZEN_DISK,
                                    ALL_DISKS_SLOW,
                                    STARVED_CPU ->
                                    List.of();
                            case MOVE_PARTITIONS -> movedUnder();
                            case KILL, WIPE, LOG_DAMAGE, REPEATED_HAND_OVER, DRAIN ->
                                    List.of(victim);
                            case ETCD_OUTAGE, ETCD_WIPE -> List.of(Testbed.ETCD);
                            case ETCD_AND_DISK_WIPE -> List.of(victim, Testbed.ETCD);
                            case LOST_MAJORITY ->
                                    nodes.stream().filter(node -> node != victim).toList();
                            case KILL_ALL -> nodes;
                            case KILL_ALL_ETCD_WIPE,
                                    KILL_ALL_ETCD_AND_DISK_WIPE,
                                    NEW_PREFIX,
                                    RESTORE_DIRECTORY,
                                    RESTORE_BACKUP ->
                                    all;
                        },
                        random);
        return fault == Fault.KILL_ALL_ETCD_WIPE || fault == Fault.KILL_ALL_ETCD_AND_DISK_WIPE
                ? plan.withLate(random.nextInt(Testbed.NODES), hold)
                : plan;
    }

    /** The nodes that die during a move. */
    private List<Integer> movedUnder() {
        return seed % 4 == 0 ? List.of(0, 1, 2) : List.of(victim);
    }

    String describe(Testbed testbed) {
        String node =
                " "
                        + Testbed.nameOf(victim)
                        + (fault.isAimed() ? " (" + Aim.of(seed).within(testbed) + ")" : "");
        String time = fault.lasts() ? " for " + hold.toMillis() + " ms" : "";
        String delay = " by " + syncDelay().toMillis() + " ms";
        return fault
                + switch (fault) {
                    case SLOW_DISK -> node + delay;
                    case ALL_DISKS_SLOW -> delay;
                    case ETCD_OUTAGE,
                            ETCD_WIPE,
                            ALL_DISKS_FULL,
                            KILL_ALL,
                            KILL_ALL_ETCD_WIPE,
                            NEW_PREFIX ->
                            "";
                    default -> node;
                }
                + time
                + (cutsDevices() ? "; all devices cut" : "")
                + (starts().steps().size() > 1 ? "; starts " + starts() : "");
    }

    /** The nodes whose clients the round reports on: those that the fault spares, or else all. */
    List<Integer> observed() {
        List<Integer> all = List.of(0, 1, 2);
        List<Integer> hit =
                switch (fault) {
                    case KILL,
                            PAUSE,
                            PARTITION,
                            PARTIAL_PARTITION,
                            WIPE,
                            ETCD_AND_DISK_WIPE,
                            LOG_DAMAGE,
                            DISK_FULL,
                            CLOCK_JUMP,
                            REPEATED_HAND_OVER,
                            SLOW_DISK,
                            FROZEN_DISK,
                            STARVED_CPU,
                            DRAIN ->
                            List.of(victim);
                    case ETCD_CHILD_KILL, ETCD_CHILD_FREEZE -> withEtcdFault();
                    case MOVE_PARTITIONS -> movedUnder();
                    default -> all;
                };
        return hit.equals(all) ? all : all.stream().filter(node -> !hit.contains(node)).toList();
    }

    Report run(Testbed testbed, Clients clients, Devices devices, Workers workers)
            throws IOException {
        Random random = new Random(seed);
        clients.spreadPublishers();
        clients.disconnectSome(random);
        workers.beginLongJobs();
        clients.burst();
        Wait.pause(LEAD_IN);
        long paged = testbed.pagedMessages();
        clients.note("FAULT " + describe(testbed));
        Impact impact = clients.observe(observed());
        devices.begin(fault);
        workers.begin(fault);
        inject(testbed, clients, random);
        if (fault.lasts()) {
            workers.disturb(random).forEach(clients::note);
        }
        if (cutsDevices()) {
            devices.cut();
        }
        if (fault == Fault.WIPE) {
            clients.verify();
        } else if (fault.lasts()) {
            maintain(testbed, hold.dividedBy(2));
            clients.reconnectAll();
            maintain(testbed, hold.dividedBy(2));
        } else {
            clients.reconnectAll();
        }
        clients.note("REPAIR " + describe(testbed));
        repair(testbed);
        testbed.start(starts(), process -> clients.note("START " + process));
        if (fault == Fault.LOST_MAJORITY) {
            Wait.until(
                    "a recovery to be accepted",
                    Wait.LIMIT,
                    Duration.ofSeconds(2),
                    testbed.node(victim)::recover);
        }
        testbed.nodes().forEach(Node::awaitReady);
        switch (fault) {
            case MOVE_PARTITIONS -> new PartitionMove(testbed, clients).awaitEnd();
            case LOST_MAJORITY, RESTORE_DIRECTORY, RESTORE_BACKUP ->
                    testbed.remote().ifPresent(each -> each.resumeInbound(testbed.node(victim)));
            default -> {}
        }
        devices.resume();
        workers.resume();
        clients.verify();
        testbed.awaitRecovered();
        devices.verify();
        return new Report(
                paged,
                "the clients of %s: %s, %d devices cut off"
                        .formatted(
                                observed().stream()
                                        .map(Testbed::nameOf)
                                        .collect(Collectors.joining(", ")),
                                impact,
                                devices.cutOffAt(observed())));
    }

    private Duration syncDelay() {
        return Duration.ofMillis(300 + 100 * Math.floorMod(seed >> 8, 8));
    }

    /** In half of the rounds, the whole fleet reconnects while the fault lasts. */
    private boolean cutsDevices() {
        return (seed & 4) == 0 && !fault.losesLatestWrites();
    }

    private List<SmallDisk> fullDisks(Testbed testbed) {
        return switch (fault) {
            case DISK_FULL -> List.of(testbed.disks().get(victim));
            case ALL_DISKS_FULL -> testbed.disks();
            default -> List.of();
        };
    }

    /** Lets the fault last. A full disk stays full, although its node deletes files. */
    private void maintain(Testbed testbed, Duration time) throws IOException {
        long end = System.nanoTime() + time.toNanos();
        do {
            for (SmallDisk disk : fullDisks(testbed)) {
                disk.fill();
            }
            Wait.pause(REFILL_INTERVAL);
        } while (System.nanoTime() - end < 0);
    }

    private void repair(Testbed testbed) throws IOException {
        if (fault == Fault.PAUSE) {
            testbed.node(victim).process().signal("CONT");
        } else if (fault == Fault.ETCD_CHILD_KILL) {
            killEtcd(testbed);
        } else if (fault == Fault.ETCD_CHILD_FREEZE && seed % 2 == 0) {
            signalEtcd(testbed, "CONT");
        } else if (fault == Fault.CLOCK_JUMP) {
            testbed.setClock(victim, Duration.ZERO);
        }
        for (SmallDisk disk : fullDisks(testbed)) {
            disk.release();
        }
        testbed.slowdowns().heal();
        testbed.healNetwork();
    }

    private void inject(Testbed testbed, Clients clients, Random random) throws IOException {
        Node node = testbed.node(victim);
        switch (fault) {
            case KILL -> node.kill();
            case PAUSE -> node.process().signal("STOP");
            case PARTITION, PARTIAL_PARTITION -> partition(testbed, random);
            case WIPE -> node.wipe();
            case ROLLING_RESTART -> restartInTurn(testbed);
            case KILL_ALL -> testbed.kill(testbed.nodes());
            case ETCD_OUTAGE -> testbed.etcd().kill();
            case ETCD_WIPE -> testbed.etcd().wipe();
            case ETCD_CHILD_KILL -> killEtcd(testbed);
            case ETCD_CHILD_FREEZE -> signalEtcd(testbed, "STOP");
            case LOST_MAJORITY -> {
                clients.disconnectAll();
                Restore.loseOtherDisks(testbed, node);
            }
            case ETCD_AND_DISK_WIPE -> {
                testbed.etcd().wipe();
                node.wipe();
            }
            case KILL_ALL_ETCD_WIPE, KILL_ALL_ETCD_AND_DISK_WIPE -> {
                testbed.kill(testbed.nodes());
                testbed.etcd().wipe();
                if (fault == Fault.KILL_ALL_ETCD_AND_DISK_WIPE) {
                    node.wipe();
                }
            }
            case NEW_PREFIX -> {
                stopOrKill(testbed, testbed.nodes(), clients, random);
                testbed.etcd().kill();
                testbed.changePrefix();
            }
            case RESTORE_DIRECTORY, RESTORE_BACKUP -> restore(testbed, clients, random);
            case LOG_DAMAGE -> {
                stopOrKill(testbed, List.of(node), clients, random);
                clients.note("FLIPPED " + LogDamage.flipBit(node.data(), random));
            }
            case DISK_FULL, ALL_DISKS_FULL -> maintain(testbed, Duration.ZERO);
            case CLOCK_JUMP -> moveClock(testbed, clients, random);
            case MOVE_PARTITIONS -> stopDuringMove(testbed, clients, random);
            case REPEATED_HAND_OVER -> {
                new RepeatedHandOver(testbed, clients).begin();
                stopOrKill(testbed, List.of(node), clients, random);
            }
            case SLOW_DISK -> testbed.slowdowns().delay(victim, syncDelay());
            case FROZEN_DISK -> testbed.slowdowns().freeze(victim);
            case ALL_DISKS_SLOW -> testbed.slowdowns().delayAll(syncDelay());
            case STARVED_CPU -> testbed.slowdowns().starve(node);
            case DRAIN -> {
                node.drain(DRAIN_RATE, JOB_TIMEOUT);
                node.process().stop();
            }
        }
    }

    private void restartInTurn(Testbed testbed) throws IOException {
        for (int i = 0; i < Testbed.NODES; i++) {
            testbed.node(victim + i).process().stop();
            testbed.node(victim + i).start();
        }
    }

    private void stopDuringMove(Testbed testbed, Clients clients, Random random)
            throws IOException {
        new PartitionMove(testbed, clients).begin(random);
        stopOrKill(testbed, movedUnder().stream().map(testbed::node).toList(), clients, random);
    }

    /** A third of the time, a majority. */
    private List<Integer> withEtcdFault() {
        return seed % 3 == 0 ? List.of(victim, (victim + 1) % Testbed.NODES) : List.of(victim);
    }

    private void killEtcd(Testbed testbed) {
        withEtcdFault().stream().map(testbed::node).forEach(SupervisedEtcd::kill);
    }

    private void signalEtcd(Testbed testbed, String signal) throws IOException {
        for (int node : withEtcdFault()) {
            ((SupervisedEtcd) testbed.etcd()).signal(testbed.node(node), signal);
        }
    }

    private void moveClock(Testbed testbed, Clients clients, Random random) throws IOException {
        Duration jump = FaultWorkload.LIFETIME.multipliedBy(random.nextInt(3) == 0 ? -2 : 2);
        clients.note("CLOCK by " + jump);
        testbed.setClock(victim, jump);
        if (random.nextBoolean()) {
            stopOrKill(testbed, List.of(testbed.node(victim)), clients, random);
            testbed.node(victim).start();
        }
    }

    private void partition(Testbed testbed, Random random) throws IOException {
        testbed.cut(victim, victim + 1);
        if (fault == Fault.PARTITION || random.nextBoolean()) {
            testbed.cut(victim, victim + 2);
        }
        if (fault == Fault.PARTITION) {
            testbed.cutFromEtcd(victim);
        }
    }

    private void restore(Testbed testbed, Clients clients, Random random) throws IOException {
        Restore restore = new Restore(testbed, random.nextBoolean());
        Node source = testbed.node(victim);
        clients.note("RESTORE with " + (restore.emptyEtcd() ? "an empty etcd" : "a new prefix"));
        if (fault == Fault.RESTORE_DIRECTORY) {
            clients.disconnectAll();
            restore.fromDirectory(
                    source, () -> stopOrKill(testbed, List.of(source), clients, random));
        } else {
            restore.fromBackups(
                    random.nextInt(3) == 0 ? testbed.nodes() : List.of(source),
                    random.nextInt(Testbed.NODES),
                    clients);
        }
    }

    private static void stopOrKill(
            Testbed testbed, List<Node> nodes, Clients clients, Random random) {
        if (random.nextBoolean()) {
            clients.note("SIGTERM");
            testbed.stop(nodes);
        } else {
            clients.note("SIGKILL");
            testbed.kill(nodes);
        }
    }
}
