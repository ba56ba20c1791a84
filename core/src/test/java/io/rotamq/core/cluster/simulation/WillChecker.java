package io.rotamq.core.cluster.simulation;

import io.rotamq.core.NodeInternals;
import io.rotamq.core.cluster.registry.RecordFields;
import io.rotamq.core.cluster.registry.Registry;
import io.rotamq.core.cluster.registry.RegistryKey;
import io.rotamq.core.cluster.simulation.Device.Wanted;
import io.rotamq.core.cluster.simulation.Messages.Message;
import io.rotamq.core.cluster.simulation.Messages.Reception;
import io.rotamq.core.cluster.simulation.Plan.Fault;
import io.rotamq.core.cluster.simulation.SimConnection.Arrival;
import io.rotamq.core.port.Counter;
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
 * Clients that lose their connections, with and without a will, and subscribers at every node: each
 * will is published once in the cluster, or not at all.
 */
final class WillChecker implements Checker, ClientObserver, NodeObserver {
    private static final long[] EXPIRIES = {0, 2, 3_600, 3_600};

    /** Time in which what is due has to be published after a repair, in milliseconds. */
    private static final long TIMEOUT_MILLIS = 20_000;

    private final World world;
    private final Ledger ledger;
    private final Predicate<Host> refuses;
    private final Random random;
    private final List<Device> clients = new ArrayList<>();
    private final List<Device> subscribers = new ArrayList<>();
    private final List<ExpectedWill> expectations = new ArrayList<>();
    private final Map<SimConnection, Connect> connects = new HashMap<>();

    /** With a CONNECT that was not answered: it may have its effect at any time. */
    private final Set<SimConnection> unanswered = new HashSet<>();

    /** Machines that others may have taken for dead since the last quiescence. */
    private final Set<Host> suspected = new HashSet<>();

    /** How many wills were published until the last quiescence. */
    private long published;

    private long uncertain;

    /**
     * @param refuses whether nobody can connect to a machine that is at work
     */
    WillChecker(World world, Ledger ledger, Predicate<Host> refuses) {
        this.world = world;
        this.ledger = ledger;
        this.refuses = refuses;
        this.random = new Random(world.plan.seed() + 3);
        for (Host host : world.hosts()) {
            Device subscriber = new Device(world, this, "witness-" + host, 3_600, host);
            subscriber.wanted.put(1, new Wanted("w/#", 2));
            subscribers.add(subscriber);
        }
        for (int i = 1 + random.nextInt(3); i >= 0; i--) {
            long expiry = EXPIRIES[random.nextInt(EXPIRIES.length)];
            clients.add(new Device(world, this, "mortal-" + i, expiry, null));
        }
        world.observers.add(this);
        world.registries.observe(change -> {
            if (change instanceof Registry.Change.Written(var entry)
                    && RegistryKey.parse(entry.key())
                            instanceof RegistryKey.OfOwner(var clientId)) {
                expectations.stream()
                        .filter(each -> !each.over && each.device.id.equals(clientId))
                        .forEach(each -> each.recorded |= holds(entry.value(), each));
            }
        });
    }

    @Override
    public List<Device> devices() {
        List<Device> devices = new ArrayList<>(subscribers);
        devices.addAll(clients);
        return devices;
    }

    // ---- what they do

    @Override
    public void step() {
        int choice = random.nextInt(40);
        if (choice < 3) {
            act(clients.get(random.nextInt(clients.size())));
        } else if (choice < 9) {
            List<Device> all = devices();
            Device device = all.get(random.nextInt(all.size()));
            device.read();
            device.acknowledge();
        } else if (choice == 9) {
            settle();
        }
    }

    /** Connects the subscribers. */
    @Override
    public void settle() {
        for (Device subscriber : subscribers) {
            Host home = subscriber.home;
            if (subscriber.connection() == null && home != null && isOpen(home)) {
                subscriber.connect(home, false, 10, null);
            }
        }
    }

    private boolean isOpen(Host host) {
        return host.isWorking() && !refuses.test(host);
    }

    private void act(Device device) {
        int choice = random.nextInt(8);
        if (device.connection() == null || choice < 2) {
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
        int number = expectations.size() + 1;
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
        SimConnection connection = device.connection();
        if (connection != null) {
            expectations.add(new ExpectedWill(number, device, connection, will, skew()));
            world.log(() -> "expected: " + expectations.getLast());
        }
    }

    /** How much clocks differ that a will may go by: it is handed over with its session. */
    private long skew() {
        return world.plan.faults().contains(Fault.STOP) ? world.skew() : 0;
    }

    // ---- what becomes of their connections

    @Override
    public boolean isFaulty() {
        return ledger.isFaulty();
    }

    private List<ExpectedWill> expectations(Device device) {
        return expectations.stream()
                .filter(expected -> expected.device == device && !expected.over)
                .toList();
    }

    @Override
    public void beforeReceive(SimConnection open, Packet packet) {
        beforeTimePasses();
        if (packet instanceof Connect connect) {
            connects.put(open, connect);
            boolean alone =
                    unanswered.stream().noneMatch(connection -> connection.device == open.device);
            unanswered.add(open);
            for (ExpectedWill expected : expectations(open.device)) {
                if (expected.connection == open && !alone) {
                    expected.open();
                } else if (expected.connection != open
                        && connects.containsKey(expected.connection)) {
                    expected.connectReceived(connect.cleanStart(), !isFaulty(), world.now());
                }
            }
        } else if (packet instanceof Disconnect && open.isServed()) {
            for (ExpectedWill expected : expectations(open.device)) {
                if (expected.connection == open) {
                    expected.disconnected();
                    if (isFaulty()) {
                        // Whether the registry hears in time is not known.
                        expected.open();
                    }
                }
            }
        }
    }

    @Override
    public void accepted(SimConnection open) {
        beforeTimePasses();
        unanswered.remove(open);
        Connect connect = connects.get(open);
        for (ExpectedWill expected : expectations(open.device)) {
            if (expected.connection == open) {
                expected.accept(world.now());
                if (suspected.contains(open.host)
                        || !open.host.name.equals(world.owner(open.device.id))) {
                    expected.open();
                }
            } else if (connect != null) {
                expected.connectAccepted(connect.cleanStart(), !isFaulty(), world.now());
            }
        }
    }

    @Override
    public void beforeTimePasses() {
        for (ExpectedWill expected : expectations) {
            if (!expected.over && !expected.isGone() && expected.connection.isEnded()) {
                expected.gone(world.now());
            }
        }
    }

    @Override
    public void beforeFault(Fault fault, Host host) {
        beforeTimePasses();
        boolean doubtful = fault == Fault.PAUSE || fault == Fault.LEASE || fault == Fault.REGISTRY;
        if (doubtful) {
            suspected.add(host);
        }
        for (ExpectedWill expected : expectations) {
            boolean thought =
                    doubtful && expected.isConnected() && expected.connection.host == host;
            boolean unheard = expected.isForbidden() && !expected.over && isRecorded(expected);
            if (thought || unheard) {
                expected.open();
            }
        }
    }

    /** Whether the registry still has it. */
    private boolean isRecorded(ExpectedWill expected) {
        String key = new RegistryKey.OfOwner(expected.device.id).text();
        return holds(world.registries.value(key), expected);
    }

    private static boolean holds(@Nullable String record, ExpectedWill expected) {
        String payload =
                Base64.getUrlEncoder().withoutPadding().encodeToString(expected.will.payload());
        return record != null
                && RecordFields.parse(record).all().entrySet().stream()
                        .anyMatch(each ->
                                each.getKey().endsWith("-payload")
                                        && each.getValue().equals(payload));
    }

    /** A will that the process had claimed may be published again, but is never lost. */
    @Override
    public void beforeExit(Host host) {
        beforeTimePasses();
        for (ExpectedWill expected : expectations) {
            // A client that connects again at the same node does not wait for the registry.
            if (!expected.over
                    && !expected.recorded
                    && expected.connection.host == host
                    && !NodeInternals.isAtRest(host.node())) {
                expected.open();
            }
            if (!expected.over && isClaimed(expected, host)) {
                expected.most++;
            }
        }
    }

    private boolean isClaimed(ExpectedWill expected, Host host) {
        String record = world.registries.value(new RegistryKey.OfOwner(expected.device.id).text());
        return record != null && host.name.equals(RecordFields.parse(record).text("claimed-by"));
    }

    // ---- what subscribers see

    @Override
    public void received(
            int number, Arrival arrival, Reception reception, @Nullable Reception before) {
        if (number == 0 || arrival.retain()) {
            return;
        }
        beforeTimePasses();
        ExpectedWill expected = expectations.get(number - 1);
        world.log(() -> reception.device.id + " got " + expected);
        if (before != null) {
            if (expected.most < 2 && (reception.qos == 2 || !isFaulty())) {
                throw new AssertionError("%s gets twice: %s".formatted(reception, expected));
            }
            return;
        }
        if (expected.seen) {
            return;
        }
        if (expected.isForbidden() || expected.over) {
            throw new AssertionError(
                    "%s gets a will that must not be published: %s".formatted(reception, expected));
        }
        if (expected.isEarly(world.now())) {
            throw new AssertionError("%s gets too early: %s".formatted(reception, expected));
        }
        expected.seen = true;
    }

    // ---- at quiescence

    /**
     * All that is due is published.
     *
     * @param settle lets everything happen that can without time passing
     */
    @Override
    public void check(Runnable settle) {
        long least = world.now() + 1_000;
        long most = world.now() + TIMEOUT_MILLIS;
        settle.run();
        while (world.now() < least
                || (world.now() < most
                        && (missing() != null
                                || expectations.stream().anyMatch(each -> isRunning(each))))) {
            world.pass(250);
            settle.run();
        }
        String missing = missing();
        if (missing != null) {
            throw new AssertionError(missing);
        }
        long possible =
                expectations.stream()
                        .filter(expected -> !expected.over && expected.isPossible())
                        .mapToInt(expected -> expected.most)
                        .sum();
        long now = world.total(Counter.WILLS_PUBLISHED);
        if (now - published > possible) {
            throw new AssertionError(
                    "%d wills were published, %d at most could be"
                            .formatted(now - published, possible));
        }
        published = now;
        uncertain = world.total(Counter.CLUSTER_WILLS_UNCERTAIN);
        suspected.clear();
        unanswered.clear();
        expectations.forEach(expected -> expected.over |= expected.seen || !expected.isConnected());
    }

    private boolean isRunning(ExpectedWill expected) {
        return !expected.over && expected.isRunning(world.now());
    }

    /**
     * Wills that are due and nobody saw; null if as many were published where no subscriber was.
     */
    private @Nullable String missing() {
        List<ExpectedWill> missing =
                expectations.stream()
                        .filter(expected ->
                                !expected.over
                                        && !expected.seen
                                        && expected.isRequired(world.now()))
                        .toList();
        long seen =
                expectations.stream().filter(expected -> !expected.over && expected.seen).count();
        long unseen = world.total(Counter.WILLS_PUBLISHED) - published - seen;
        // At QoS 0 no session keeps it for a subscriber that is away.
        boolean unkept = missing.stream().allMatch(expected -> expected.will.qos() == 0);
        long counted = world.total(Counter.CLUSTER_WILLS_UNCERTAIN) - uncertain;
        return missing.size() - counted <= (isFaulty() || unkept ? Math.max(0, unseen) : 0)
                ? null
                : "wills that were not published: " + missing;
    }

    /** All come once more, so that their sessions can end, and tidy up. */
    @Override
    public void clear(Runnable settle) {
        for (Device device : clients) {
            if (device.connection() == null) {
                device.connect(world.host(0), true, 10, null);
            }
        }
        settle.run();
        // Some of the wills were retained.
        for (Device device : clients) {
            device.publish(new Message(-1, "w/" + device.id, 1, true));
        }
        settle.run();
    }
}
