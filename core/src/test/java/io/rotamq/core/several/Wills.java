package io.rotamq.core.several;

import io.rotamq.core.NodeInternals;
import io.rotamq.core.port.Counter;
import io.rotamq.core.registry.RecordFields;
import io.rotamq.core.registry.Registry;
import io.rotamq.core.registry.RegistryKey;
import io.rotamq.core.several.Device.Wanted;
import io.rotamq.core.several.Messages.Message;
import io.rotamq.core.several.Messages.Reception;
import io.rotamq.core.several.Plan.Fault;
import io.rotamq.core.several.Wire.Arrival;
import io.rotamq.mqtt.Connect;
import io.rotamq.mqtt.Disconnect;
import io.rotamq.mqtt.Packet;
import io.rotamq.mqtt.Will;
import io.rotamq.mqtt.topic.TopicName;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Clients that die, with and without a last will, and witnesses at every node: each will is
 * published once in the cluster, or not at all.
 */
final class Wills implements Account, Bystander {
    private static final long[] EXPIRIES = {0, 2, 3_600, 3_600};

    /** Time in which what is due has to be published once all is mended, in milliseconds. */
    private static final long PATIENCE = 20_000;

    private final World world;
    private final Ledger ledger;
    private final Predicate<Host> refuses;
    private final Random random;
    private final List<Device> testators = new ArrayList<>();
    private final List<Device> witnesses = new ArrayList<>();
    private final List<Fate> fates = new ArrayList<>();
    private final Map<Wire, Connect> connects = new HashMap<>();

    /** With a CONNECT that was not answered: it may have its effect at any time. */
    private final Set<Wire> unanswered = new HashSet<>();

    /** Machines that others may have taken for dead since all was at rest. */
    private final Set<Host> doubted = new HashSet<>();

    /** How many wills were published until all was at rest. */
    private long published;

    private long uncertain;

    /**
     * @param refuses whether nobody can connect to a machine that is at work
     */
    Wills(World world, Ledger ledger, Predicate<Host> refuses) {
        this.world = world;
        this.ledger = ledger;
        this.refuses = refuses;
        this.random = new Random(world.plan.seed() + 3);
        for (Host host : world.hosts()) {
            Device witness = new Device(world, this, "witness-" + host, 3_600, host);
            witness.wanted.put(1, new Wanted("w/#", 2));
            witnesses.add(witness);
        }
        for (int i = 1 + random.nextInt(3); i >= 0; i--) {
            long expiry = EXPIRIES[random.nextInt(EXPIRIES.length)];
            testators.add(new Device(world, this, "mortal-" + i, expiry, null));
        }
        world.bystanders.add(this);
        world.registries.observe(
                change -> {
                    if (change instanceof Registry.Change.Written(var entry)) {
                        fates.forEach(
                                fate -> fate.recorded |= !fate.over && holds(entry.value(), fate));
                    }
                });
    }

    List<Device> devices() {
        List<Device> devices = new ArrayList<>(witnesses);
        devices.addAll(testators);
        return devices;
    }

    // ---- what they do

    void step() {
        int choice = random.nextInt(40);
        if (choice < 3) {
            act(testators.get(random.nextInt(testators.size())));
        } else if (choice < 9) {
            List<Device> all = devices();
            Device device = all.get(random.nextInt(all.size()));
            device.read();
            device.acknowledge();
        } else if (choice == 9) {
            watch();
        }
    }

    /** All witnesses are there. */
    void watch() {
        for (Device witness : witnesses) {
            Host home = witness.home;
            if (witness.wire() == null && home != null && isOpen(home)) {
                witness.connect(home, false, 10, null);
            }
        }
    }

    private boolean isOpen(Host host) {
        return host.isWorking() && !refuses.test(host);
    }

    private void act(Device device) {
        int choice = random.nextInt(8);
        if (device.wire() == null || choice < 2) {
            Host host = world.host(random.nextInt(world.hosts().size()));
            if (isOpen(host)) {
                connect(device, host, device.expiry == 0 || random.nextInt(6) == 0);
            }
        } else if (choice < 6) {
            device.drop();
        } else if (choice == 6) {
            device.disconnect(device.expiry);
        }
    }

    private void connect(Device device, Host host, boolean clean) {
        if (random.nextInt(6) == 0) {
            device.connect(host, clean, 10, null);
            return;
        }
        int number = fates.size() + 1;
        Will will =
                new Will(
                        TopicName.of("w/" + device.id),
                        String.valueOf(number).getBytes(StandardCharsets.UTF_8),
                        random.nextInt(3),
                        random.nextInt(3) == 0,
                        random.nextBoolean() ? 0 : 1 + random.nextInt(3),
                        -1,
                        new byte[0]);
        device.connect(host, clean, 10, will);
        Wire wire = device.wire();
        if (wire != null) {
            fates.add(new Fate(number, device, wire, will, skew()));
            world.log(() -> "fate: " + fates.getLast());
        }
    }

    /** How much clocks differ that a will may go by: it is handed over with its session. */
    private long skew() {
        return world.plan.faults().contains(Fault.STOP) ? world.skew() : 0;
    }

    // ---- what becomes of their connections

    @Override
    public boolean isRough() {
        return ledger.isRough();
    }

    private List<Fate> fates(Device device) {
        return fates.stream().filter(fate -> fate.device == device && !fate.over).toList();
    }

    @Override
    public void handed(Wire open, Packet packet) {
        passing();
        if (packet instanceof Connect connect) {
            connects.put(open, connect);
            boolean alone = unanswered.stream().noneMatch(wire -> wire.device == open.device);
            unanswered.add(open);
            for (Fate fate : fates(open.device)) {
                if (fate.wire == open && !alone) {
                    fate.open();
                } else if (fate.wire != open && connects.containsKey(fate.wire)) {
                    fate.rivalled(connect.cleanStart(), !isRough(), world.now());
                }
            }
        } else if (packet instanceof Disconnect && open.isServed()) {
            for (Fate fate : fates(open.device)) {
                if (fate.wire == open) {
                    fate.farewell();
                    if (isRough()) {
                        // Whether the registry hears in time is not known.
                        fate.open();
                    }
                }
            }
        }
    }

    @Override
    public void entered(Wire open) {
        passing();
        unanswered.remove(open);
        Connect connect = connects.get(open);
        for (Fate fate : fates(open.device)) {
            if (fate.wire == open) {
                fate.enters(world.now());
                if (doubted.contains(open.host)
                        || !open.host.name.equals(world.owner(open.device.id))) {
                    fate.open();
                }
            } else if (connect != null) {
                fate.succeeded(connect.cleanStart(), !isRough(), world.now());
            }
        }
    }

    @Override
    public void passing() {
        for (Fate fate : fates) {
            if (!fate.over && !fate.isGone() && fate.wire.isEnded()) {
                fate.gone(world.now());
            }
        }
    }

    @Override
    public void befalls(Fault fault, Host host) {
        passing();
        boolean doubtful = fault == Fault.PAUSE || fault == Fault.LEASE || fault == Fault.REGISTRY;
        if (doubtful) {
            doubted.add(host);
        }
        for (Fate fate : fates) {
            boolean thought = doubtful && fate.isConnected() && fate.wire.host == host;
            boolean unheard = fate.isForbidden() && !fate.over && isRecorded(fate);
            if (thought || unheard) {
                fate.open();
            }
        }
    }

    /** Whether the registry still has it. */
    private boolean isRecorded(Fate fate) {
        String key = new RegistryKey.OfOwner(fate.device.id).text();
        return holds(world.registries.values().get(key), fate);
    }

    private static boolean holds(@Nullable String record, Fate fate) {
        String payload =
                Base64.getUrlEncoder().withoutPadding().encodeToString(fate.will.payload());
        return record != null
                && RecordFields.parse(record).all().entrySet().stream()
                        .anyMatch(
                                each ->
                                        each.getKey().endsWith("-payload")
                                                && each.getValue().equals(payload));
    }

    /** A will that the process had claimed may be published again, but is never lost. */
    @Override
    public void ends(Host host) {
        passing();
        for (Fate fate : fates) {
            // A client that connects again at the same node does not wait for the registry.
            if (!fate.over
                    && !fate.recorded
                    && fate.wire.host == host
                    && !NodeInternals.isAtRest(host.node())) {
                fate.open();
            }
            if (!fate.over && isClaimed(fate, host)) {
                fate.most++;
            }
        }
    }

    private boolean isClaimed(Fate fate, Host host) {
        String record =
                world.registries.values().get(new RegistryKey.OfOwner(fate.device.id).text());
        return record != null && host.name.equals(RecordFields.parse(record).text("claimed-by"));
    }

    // ---- what witnesses see

    @Override
    public void received(
            int number, Arrival arrival, Reception reception, @Nullable Reception before) {
        if (number == 0 || arrival.retain()) {
            return;
        }
        passing();
        Fate fate = fates.get(number - 1);
        world.log(() -> reception.device.id + " got " + fate);
        if (before != null) {
            if (fate.most < 2 && (reception.qos == 2 || !isRough())) {
                throw new AssertionError("%s gets twice: %s".formatted(reception, fate));
            }
            return;
        }
        if (fate.seen) {
            return;
        }
        if (fate.isForbidden() || fate.over) {
            throw new AssertionError("%s gets what is void: %s".formatted(reception, fate));
        }
        if (fate.isEarly(world.now())) {
            throw new AssertionError("%s gets too early: %s".formatted(reception, fate));
        }
        fate.seen = true;
    }

    // ---- when all is at rest

    /**
     * All that is due is published.
     *
     * @param settle lets everything happen that can without time passing
     */
    void check(Runnable settle) {
        long least = world.now() + 1_000;
        long most = world.now() + PATIENCE;
        settle.run();
        while (world.now() < least
                || (world.now() < most
                        && (missing() != null
                                || fates.stream().anyMatch(each -> isRunning(each))))) {
            world.pass(250);
            settle.run();
        }
        String missing = missing();
        if (missing != null) {
            throw new AssertionError(missing);
        }
        long possible =
                fates.stream()
                        .filter(fate -> !fate.over && fate.isPossible())
                        .mapToInt(fate -> fate.most)
                        .sum();
        long now = world.total(Counter.WILLS_PUBLISHED);
        if (now - published > possible) {
            throw new AssertionError(
                    "%d wills were published, %d at most could be"
                            .formatted(now - published, possible));
        }
        published = now;
        uncertain = world.total(Counter.CLUSTER_WILLS_UNCERTAIN);
        doubted.clear();
        unanswered.clear();
        fates.forEach(fate -> fate.over |= fate.seen || !fate.isConnected());
    }

    private boolean isRunning(Fate fate) {
        return !fate.over && fate.isRunning(world.now());
    }

    /** Wills that are due and nobody saw; null if as many were published where no witness was. */
    private @Nullable String missing() {
        List<Fate> missing =
                fates.stream()
                        .filter(fate -> !fate.over && !fate.seen && fate.isOwed(world.now()))
                        .toList();
        long seen = fates.stream().filter(fate -> !fate.over && fate.seen).count();
        long unseen = world.total(Counter.WILLS_PUBLISHED) - published - seen;
        // At QoS 0 no session keeps it for a witness that is away.
        boolean unkept = missing.stream().allMatch(fate -> fate.will.qos() == 0);
        long counted = world.total(Counter.CLUSTER_WILLS_UNCERTAIN) - uncertain;
        return missing.size() - counted <= (isRough() || unkept ? Math.max(0, unseen) : 0)
                ? null
                : "wills that were not published: " + missing;
    }

    /** All come once more, so that their sessions can end, and tidy up. */
    void gather(Runnable settle) {
        for (Device device : testators) {
            if (device.wire() == null) {
                device.connect(world.host(0), true, 10, null);
            }
        }
        settle.run();
        // Some of the wills were retained.
        for (Device device : testators) {
            device.publish(new Message(-1, "w/" + device.id, 1, true));
        }
        settle.run();
    }
}
