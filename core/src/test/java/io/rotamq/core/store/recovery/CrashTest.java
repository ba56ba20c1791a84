package io.rotamq.core.store.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.DurableBroker;
import io.rotamq.core.DurableBroker.Peer;
import io.rotamq.core.memory.paging.TinyPages;
import io.rotamq.core.port.CoreSettings;
import io.rotamq.core.port.GroupOptions;
import io.rotamq.core.port.GroupSettings;
import io.rotamq.core.port.GroupSettings.Choice;
import io.rotamq.core.port.GroupSettings.OfflineWorkers;
import io.rotamq.core.port.GroupSettings.StrategyName;
import io.rotamq.core.port.RetryPolicy;
import io.rotamq.core.port.SharingSettings;
import io.rotamq.core.port.Store.Kind;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * A publisher, two subscribers and a group, all but one worker with durable sessions, while shards
 * and store work in any order, connections break and the process ends at any moment. What was
 * acknowledged arrives: once at QoS 2, at least once at QoS 1, in order; what is sent again has the
 * identifier that it had; and in the end nothing is left in the store.
 */
class CrashTest {
    private static final int SEEDS =
            Integer.getInteger("rotamq.crash.seeds", Boolean.getBoolean("rotamq.full") ? 400 : 150);
    private static final int MESSAGES = 12;
    private static final String GROUP = "$share/g/t";

    @Test
    void whatWasAcknowledgedArrivesWhateverCrashes() {
        int from = Integer.getInteger("rotamq.crash.from", 0);
        for (int seed = from; seed < from + SEEDS; seed++) {
            try {
                new Run(seed).go();
            } catch (AssertionError e) {
                throw new AssertionError("seed " + seed, e);
            }
        }
    }

    private static final class Run {
        private final Random random;
        private final DurableBroker broker;
        private final Publisher publisher = new Publisher();
        private final List<Subscriber> subscribers = new ArrayList<>();
        private final List<Subscriber> group = new ArrayList<>();
        private final int shards;
        private final int workers;

        /** Whether the group has a worker whose session ends with its connection. */
        private final boolean passing;

        /** Whether it has one that unsubscribes, and ends its durable session. */
        private final boolean leaving;

        Run(int seed) {
            random = new Random(seed);
            shards = 1 + random.nextInt(3);
            StrategyName[] strategies = StrategyName.values();
            Choice choice = Choice.of(strategies[random.nextInt(strategies.length)]);
            GroupSettings group =
                    new GroupSettings(
                            "test",
                            choice,
                            random.nextBoolean() ? OfflineWorkers.SKIP : OfflineWorkers.KEEP,
                            GroupSettings.DEFAULTS.backlog(),
                            GroupSettings.DEFAULTS.maximumWorkers(),
                            GroupOptions.DEFAULTS.with(RetryPolicy.IMMEDIATE));
            CoreSettings defaults = CoreSettings.defaults(shards);
            broker =
                    new DurableBroker(
                            new CoreSettings(
                                            shards,
                                            defaults.protocol(),
                                            defaults.limits(),
                                            defaults.sessions(),
                                            SharingSettings.of(group))
                                    .with(TinyPages.of(seed)));
            leaving = random.nextBoolean() && choice.strategy() != StrategyName.EXCLUSIVE;
            passing = random.nextBoolean() && choice.strategy() != StrategyName.EXCLUSIVE;
            workers = choice.strategy() == StrategyName.EXCLUSIVE ? 1 : 1 + random.nextInt(2);
        }

        void go() {
            subscribers.add(new Subscriber("a", 2));
            subscribers.add(new Subscriber("b", 1 + random.nextInt(2)));
            int groupQos = 1 + random.nextInt(2);
            for (int i = 0; i < workers; i++) {
                group.add(new Subscriber("member" + i, groupQos));
            }
            for (Subscriber subscriber : subscribers) {
                subscriber.connect();
                peer(subscriber).subscribe("t", subscriber.qos);
            }
            for (Subscriber worker : group) {
                worker.connect();
                peer(worker).subscribe(GROUP, groupQos);
            }
            subscribers.addAll(group);
            if (leaving) {
                Subscriber quitter = new Quitter(groupQos);
                group.add(quitter);
                subscribers.add(quitter);
            }
            if (passing) {
                Subscriber visitor = new Visitor(groupQos);
                group.add(visitor);
                subscribers.add(visitor);
            }
            broker.settle();
            for (int step = 0; step < 400; step++) {
                step();
            }
            finish();
        }

        private Peer peer(Participant participant) {
            Peer peer = participant.peer;
            assertThat(peer).isNotNull();
            return peer;
        }

        private void step() {
            int choice = random.nextInt(100);
            if (choice < 30) {
                broker.shard(random.nextInt(shards)).run();
            } else if (choice < 45) {
                broker.store().step();
            } else if (choice < 60) {
                publisher.publishNext();
            } else if (choice < 95) {
                any().handleNext();
            } else if (choice < 98) {
                any().drop();
            } else {
                crash();
            }
        }

        private Participant any() {
            int which = random.nextInt(subscribers.size() + 1);
            return which == subscribers.size() ? publisher : subscribers.get(which);
        }

        /** At times after everything has become safe: then every resend is known beforehand. */
        private void crash() {
            boolean quiet = random.nextBoolean();
            if (quiet) {
                broker.settle();
            }
            for (Subscriber subscriber : subscribers) {
                boolean alone = !group.contains(subscriber) || group.size() == 1;
                subscriber.crashes(quiet && alone);
            }
            broker.crash();
            publisher.peer = null;
            subscribers.forEach(subscriber -> subscriber.peer = null);
        }

        private void finish() {
            for (int round = 0; round < 200; round++) {
                publisher.publishNext();
                broker.settle();
                publisher.handleAll();
                subscribers.forEach(Participant::handleAll);
            }
            broker.settle();
            assertThat(publisher.open).isEmpty();
            subscribers.get(0).check();
            subscribers.get(1).check();
            checkGroup();
            assertThat(broker.entries(Kind.BACKLOG)).as("backlog").isZero();
            assertThat(broker.entries(Kind.LOG)).as("pages").isZero();
            assertThat(broker.entries(Kind.DELIVERY)).as("deliveries").isZero();
            assertThat(broker.entries(Kind.MESSAGE)).as("messages").isZero();
            assertThat(broker.entries(Kind.INBOUND)).as("inbound").isZero();
            nothingComesBack();
        }

        private void nothingComesBack() {
            crash();
            subscribers.forEach(Participant::connect);
            broker.settle();
            for (Subscriber subscriber : subscribers) {
                assertThat(peer(subscriber).received)
                        .as(subscriber.id)
                        .noneMatch(packet -> packet.contains("/") || packet.contains("PUBREL"));
            }
        }

        private void checkGroup() {
            List<Integer> exactlyOnce = new ArrayList<>();
            Set<Integer> atLeastOnce = new HashSet<>();
            for (Subscriber worker : group) {
                exactlyOnce.addAll(worker.exactlyOnce);
                atLeastOnce.addAll(worker.atLeastOnce);
            }
            assertThat(exactlyOnce).as("group: never twice").doesNotHaveDuplicates();
            Set<Integer> got = new HashSet<>(exactlyOnce);
            got.addAll(atLeastOnce);
            for (int number = 1; number <= MESSAGES; number++) {
                boolean mayBeLost = (passing || leaving) && publisher.qos(number) == 2;
                assertThat(got.contains(number) || mayBeLost).as("group: %s", number).isTrue();
            }
        }

        /** A client that comes back whenever it has lost its connection. */
        private abstract class Participant {
            final String id;
            @Nullable Peer peer;

            Participant(String id) {
                this.id = id;
            }

            void connect() {
                peer = broker.peer(random.nextInt(shards), id).connect();
            }

            void drop() {
                Peer connected = peer;
                peer = null;
                if (connected != null) {
                    connected.drop();
                }
            }

            void handleNext() {
                Peer connected = peer;
                if (connected == null || connected.isClosed()) {
                    connect();
                } else if (!connected.received.isEmpty()) {
                    handle(connected, connected.received.removeFirst());
                }
            }

            void handleAll() {
                handleNext();
                Peer connected = peer;
                while (connected != null && !connected.received.isEmpty()) {
                    handleNext();
                }
            }

            abstract void handle(Peer connected, String packet);
        }

        private final class Publisher extends Participant {
            /** By packet identifier: whether PUBREC was received. */
            private final Map<Integer, Boolean> open = new LinkedHashMap<>();

            private boolean ready;
            private int last;

            Publisher() {
                super("p");
            }

            /** Of messages: every third has QoS 1. */
            private int qos(int number) {
                return number % 3 == 0 ? 1 : 2;
            }

            void publishNext() {
                Peer connected = peer;
                if (connected == null || connected.isClosed() || !ready || last == MESSAGES) {
                    return;
                }
                open.put(++last, false);
                connected.publish("t", qos(last), last);
            }

            @Override
            void connect() {
                ready = false;
                super.connect();
            }

            @Override
            void handle(Peer connected, String packet) {
                String[] words = packet.split(" ", 2);
                switch (words[0]) {
                    case "NEW", "RESUMED" -> resend(connected);
                    case "PUBACK", "PUBCOMP" -> open.remove(Integer.valueOf(words[1]));
                    case "PUBREC" -> {
                        int number = Integer.parseInt(words[1]);
                        open.put(number, true);
                        connected.pubrel(number);
                    }
                    default -> throw new AssertionError(packet);
                }
            }

            private void resend(Peer connected) {
                ready = true;
                for (Map.Entry<Integer, Boolean> entry : List.copyOf(open.entrySet())) {
                    int number = entry.getKey();
                    if (entry.getValue()) {
                        connected.pubrel(number);
                    } else {
                        connected.publish("t", qos(number), number);
                    }
                }
            }
        }

        /** A worker of the group that unsubscribes, and at times begins anew. */
        private final class Quitter extends Subscriber {
            private boolean forgetful;

            Quitter(int qos) {
                super("quitter", qos);
            }

            @Override
            void connect() {
                // Who has forgotten its session may not resume it [MQTT-3.2.2-4].
                boolean clean = forgetful || random.nextInt(3) == 0;
                forgetful = clean;
                Peer connected = broker.peer(random.nextInt(shards), id);
                peer = connected;
                connected.connect(clean, 3_600, null);
                connected.subscribe(GROUP, qos);
            }

            @Override
            void handle(Peer connected, String packet) {
                if (packet.equals("NEW")) {
                    forgetful = false;
                    unreleased.clear();
                }
                super.handle(connected, packet);
            }

            @Override
            void handleNext() {
                Peer connected = peer;
                if (connected != null && random.nextInt(30) == 0) {
                    connected.unsubscribe(GROUP);
                    connected.subscribe(GROUP, qos);
                }
                super.handleNext();
            }
        }

        /** A worker of the group whose session ends with its connection. */
        private final class Visitor extends Subscriber {
            Visitor(int qos) {
                super("visitor", qos);
            }

            @Override
            void connect() {
                unreleased.clear();
                Peer connected = broker.peer(random.nextInt(shards), id);
                peer = connected;
                connected.connect(true, 0, null);
                connected.subscribe(GROUP, qos);
            }
        }

        private class Subscriber extends Participant {
            final int qos;
            private final List<Integer> atLeastOnce = new ArrayList<>();
            private final List<Integer> exactlyOnce = new ArrayList<>();
            final Set<Integer> unreleased = new HashSet<>();

            /** The identifiers under which it was sent each message. */
            private final Map<String, Set<String>> identifiers = new HashMap<>();

            /** What it was sent at QoS 1 and has not acknowledged, by identifier. */
            private final Map<String, String> unacknowledged = new LinkedHashMap<>();

            /** What has to come again first, after a crash that left everything safe. */
            private final Deque<String> again = new ArrayDeque<>();

            /** Whether it knows what the broker knows. */
            private boolean isCertain;

            Subscriber(String id, int qos) {
                super(id);
                this.qos = qos;
            }

            @Override
            void connect() {
                super.connect();
                isCertain = true;
            }

            @Override
            void drop() {
                absorb();
                again.clear();
                super.drop();
            }

            /** What it was sent and did not look at. */
            private void absorb() {
                Peer connected = peer;
                if (connected != null) {
                    connected.received.stream().filter(p -> p.contains("/")).forEach(this::see);
                    connected.received.clear();
                }
            }

            private void crashes(boolean quiet) {
                absorb();
                again.clear();
                if (quiet && isCertain) {
                    unacknowledged.forEach((id, number) -> again.add(number + "/1/" + id + "!"));
                }
                unacknowledged.clear();
                isCertain = false;
            }

            private void see(String publish) {
                String[] parts = publish.replace("!", "").split("/", 3);
                Set<String> known = identifiers.computeIfAbsent(parts[0], n -> new HashSet<>());
                boolean waitsForNothing = qos == 1; // else one may be on record and not be sent
                if (publish.endsWith("!") && waitsForNothing) {
                    assertThat(known).as("%s: %s", id, publish).contains(parts[2]);
                }
                known.add(parts[2]);
                if (parts[1].equals("1")) {
                    unacknowledged.putIfAbsent(parts[2], parts[0]);
                }
            }

            @Override
            void handle(Peer connected, String packet) {
                if (packet.contains("/1/") && !again.isEmpty()) {
                    assertThat(packet).as("%s: again", id).isEqualTo(again.remove());
                }
                if (packet.startsWith("PUBREL")) {
                    int packetId = Integer.parseInt(packet.substring(7));
                    unreleased.remove(packetId);
                    connected.pubcomp(packetId);
                } else if (packet.contains("/")) {
                    see(packet);
                    String[] parts = packet.replace("!", "").split("/", 3);
                    receive(connected, Integer.parseInt(parts[0]), parts[1], parts[2]);
                }
            }

            private void receive(Peer connected, int number, String qos, String id) {
                int packetId = Integer.parseInt(id);
                if (qos.equals("2")) {
                    if (unreleased.add(packetId)) {
                        exactlyOnce.add(number);
                    }
                    connected.pubrec(packetId);
                } else {
                    if (!atLeastOnce.contains(number)) {
                        atLeastOnce.add(number);
                    }
                    unacknowledged.remove(id);
                    connected.puback(packetId);
                }
            }

            void check() {
                List<Integer> once = new ArrayList<>();
                List<Integer> rest = new ArrayList<>();
                for (int number = 1; number <= MESSAGES; number++) {
                    boolean exactly = qos == 2 && publisher.qos(number) == 2;
                    (exactly ? once : rest).add(number);
                }
                assertThat(exactlyOnce).as("%s: exactly once", id).isEqualTo(once);
                assertThat(atLeastOnce).as("%s: at least once", id).isEqualTo(rest);
            }
        }
    }
}
