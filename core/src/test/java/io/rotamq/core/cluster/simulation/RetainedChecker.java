package io.rotamq.core.cluster.simulation;

import io.rotamq.core.NodeInternals;
import io.rotamq.core.cluster.link.Frame;
import io.rotamq.core.cluster.link.Frame.Version;
import io.rotamq.core.cluster.simulation.Device.Wanted;
import io.rotamq.core.cluster.simulation.Messages.Message;
import io.rotamq.core.cluster.simulation.Messages.Reception;
import io.rotamq.core.cluster.simulation.SimConnection.Arrival;
import io.rotamq.mqtt.Packet;
import io.rotamq.mqtt.Publish;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Clients that change and remove retained messages at any node, and what every node has to hold of
 * them at quiescence.
 */
final class RetainedChecker implements Checker, ClientObserver, NodeObserver {
    private static final List<String> TOPICS = List.of("r/0", "r/1", "r/2");

    /** Time in which the nodes have to agree after a repair, in milliseconds. */
    private static final long TIMEOUT_MILLIS = 10_000;

    private final World world;
    private final Ledger ledger;
    private final Predicate<Host> refuses;
    private final Random random;
    private final List<Device> publishers = new ArrayList<>();
    private final List<Device> readers = new ArrayList<>();

    /** By topic, since the last quiescence; the first is what there was then. */
    private final Map<String, List<Change>> changes = new HashMap<>();

    /** What new subscribers get: by topic. */
    private final Map<Device, Map<String, Integer>> replays = new HashMap<>();

    /** What the node knew before it got a publish. */
    private @Nullable Version before;

    private int last;

    /** A message that became the last of its topic at some node, or its removal. */
    private static final class Change {
        final Version version;
        final int number;

        /** What its publisher sent; null if that is not known any more. */
        final @Nullable Message message;

        /** Whether it, or something newer, has to be there in the end. */
        boolean sure = true;

        /** It was there at the last quiescence. */
        boolean settled;

        Change(Version version, int number, @Nullable Message message) {
            this.version = version;
            this.number = number;
            this.message = message;
        }

        /** Whether it is on a disk if there is one: its publisher was told. */
        boolean isStored() {
            return settled || (message != null && message.acknowledged);
        }

        @Override
        public String toString() {
            String what = number > 0 ? String.valueOf(number) : "nothing";
            return "%s (%d of %s%s)"
                    .formatted(what, version.time(), version.node(), sure ? "" : ", may be lost");
        }
    }

    /**
     * @param refuses whether nobody can connect to a machine that is at work
     */
    RetainedChecker(World world, Ledger ledger, Predicate<Host> refuses) {
        this.world = world;
        this.ledger = ledger;
        this.refuses = refuses;
        this.random = new Random(world.plan.seed() + 4);
        for (int i = 0; i < 2; i++) {
            publishers.add(new Device(world, this, "editor-" + i, 0, null));
        }
        TOPICS.forEach(topic -> changes.put(topic, new ArrayList<>()));
        world.observers.add(this);
    }

    @Override
    public List<Device> devices() {
        List<Device> devices = new ArrayList<>(publishers);
        devices.addAll(readers);
        return devices;
    }

    // ---- what they do

    @Override
    public void step() {
        int choice = random.nextInt(40);
        Device publisher = publishers.get(random.nextInt(publishers.size()));
        if (choice < 4) {
            publisher.read();
        } else if (choice == 4 && random.nextInt(4) == 0) {
            publisher.drop();
        } else if (choice < 8) {
            edit(publisher, random.nextInt(3) == 0);
        }
    }

    private void edit(Device publisher, boolean removes) {
        if (publisher.isEstablished()) {
            int number = removes ? - ++last : ++last;
            String topic = TOPICS.get(random.nextInt(TOPICS.size()));
            publisher.publish(new Message(number, topic, random.nextInt(3), true));
        } else if (publisher.connection() == null) {
            Host host = world.host(random.nextInt(world.hosts().size()));
            if (host.isWorking() && !refuses.test(host)) {
                publisher.connect(host, true, 10, null);
            }
        }
    }

    // ---- what becomes of it

    @Override
    public boolean isFaulty() {
        return ledger.isFaulty();
    }

    private static @Nullable Version known(Host host, String topic) {
        Frame.Retained known = NodeInternals.retained(host.node(), topic);
        return known == null ? null : known.version();
    }

    @Override
    public void beforeReceive(SimConnection open, Packet packet) {
        if (packet instanceof Publish publish) {
            before = known(open.host, publish.topic().toString());
        }
    }

    /** The node has given the change a version, which is newer than all that it knew. */
    @Override
    public void afterReceive(SimConnection open, Packet packet) {
        if (!(packet instanceof Publish publish)) {
            return;
        }
        String topic = publish.topic().toString();
        Version made = known(open.host, topic);
        if (made == null || made.equals(before)) {
            return;
        }
        Change change =
                new Change(
                        made, Messages.number(publish), open.device.outgoing(publish.packetId()));
        world.log(() -> open.host + " has " + change + " for " + topic);
        Version known = before;
        if (known != null && made.compareTo(known) < 0) {
            throw new AssertionError(change + " is older than what was there: " + known);
        }
        Objects.requireNonNull(changes.get(topic)).add(change);
    }

    /** What no other node has is lost with a process, unless it was stored. */
    @Override
    public void beforeExit(Host host) {
        changes.forEach((topic, all) -> {
            Version elsewhere = null;
            for (Host other : world.hosts()) {
                Version there = other == host || !other.isRunning() ? null : known(other, topic);
                if (there != null && (elsewhere == null || there.compareTo(elsewhere) > 0)) {
                    elsewhere = there;
                }
            }
            for (Change change : all) {
                boolean known = elsewhere != null && elsewhere.compareTo(change.version) >= 0;
                change.sure &= known || change.isStored();
            }
        });
    }

    @Override
    public void received(
            int number, Arrival arrival, Reception reception, @Nullable Reception first) {
        Map<String, Integer> replay = replays.get(reception.device);
        if (replay != null && arrival.retain()) {
            replay.put(arrival.publish().topic().toString(), number);
        }
    }

    // ---- at quiescence

    /** All nodes have the same, the newest, and tell it to new subscribers. */
    @Override
    public void check(Runnable settle) {
        long most = world.now() + TIMEOUT_MILLIS;
        settle.run();
        while (differing() != null && world.now() < most) {
            world.pass(250);
            settle.run();
        }
        String differing = differing();
        if (differing != null) {
            throw new AssertionError(differing);
        }
        Map<String, Integer> expected = new TreeMap<>();
        for (String topic : TOPICS) {
            Change there = verify(topic);
            if (there != null && there.number > 0) {
                expected.put(topic, there.number);
            }
        }
        for (Host host : world.hosts()) {
            Map<String, Integer> replay = replay(host, settle);
            if (!replay.equals(expected)) {
                throw new AssertionError(
                        "a new subscriber at %s gets %s and not %s"
                                .formatted(host, replay, expected));
            }
        }
    }

    private @Nullable String differing() {
        for (String topic : TOPICS) {
            Host first = world.host(0);
            for (Host host : world.hosts()) {
                Version here = known(host, topic);
                if (!Objects.equals(here, known(first, topic))) {
                    return "%s has %s of %s, %s has %s"
                            .formatted(host, here, topic, first, known(first, topic));
                }
                if (host.node().retained() != first.node().retained()) {
                    return "%s and %s have different numbers of retained messages"
                            .formatted(host, first);
                }
            }
        }
        return null;
    }

    /** What there is has to be the newest change that cannot be lost, or a newer one. */
    private @Nullable Change verify(String topic) {
        List<Change> all = Objects.requireNonNull(changes.get(topic));
        Frame.Retained there = NodeInternals.retained(world.host(0).node(), topic);
        Change found = null;
        for (Change change : all) {
            if (there != null && change.version.equals(there.version())) {
                found = change;
            }
        }
        for (Change change : all) {
            if (change.sure && (found == null || found.version.compareTo(change.version) < 0)) {
                throw new AssertionError("%s has %s of %s".formatted(topic, there, all));
            }
        }
        if (there != null
                && (found == null || found.number != Messages.number(there.message().publish()))) {
            throw new AssertionError("%s has %s, not of %s".formatted(topic, there, all));
        }
        all.clear();
        if (found != null) {
            found.sure = true;
            found.settled = true;
            all.add(found);
        }
        return found;
    }

    private Map<String, Integer> replay(Host host, Runnable settle) {
        Device reader = new Device(world, this, "reader-" + host, 0, host);
        reader.wanted.put(1, new Wanted("r/#", 1));
        Map<String, Integer> replay = new TreeMap<>();
        replays.put(reader, replay);
        readers.add(reader);
        reader.connect(host, true, 10, null);
        settle.run();
        reader.disconnect(0);
        settle.run();
        readers.remove(reader);
        replays.remove(reader);
        return replay;
    }

    /** Nothing is to be left. */
    @Override
    public void clear(Runnable settle) {
        Device publisher = publishers.getFirst();
        publisher.connect(world.host(0), true, 10, null);
        settle.run();
        for (String topic : TOPICS) {
            publisher.publish(new Message(- ++last, topic, 1, true));
        }
        settle.run();
        check(settle);
        for (Host host : world.hosts()) {
            if (host.node().retained() > 0) {
                throw new AssertionError(host + " has retained messages that were removed");
            }
        }
    }
}
