package io.rotamq.core.stream;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.cluster.registry.Registry;
import io.rotamq.core.port.DropReason;
import io.rotamq.core.port.RoutingKey;
import io.rotamq.core.stream.model.GateOptions;
import io.rotamq.core.stream.model.Retention;
import io.rotamq.core.stream.model.SlotMap;
import io.rotamq.core.stream.model.StreamDefinition;
import io.rotamq.core.stream.model.StreamRecord;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Seeded reconnects, takeovers and crashes, checked against the stream that stores the events. */
class PresenceSimulationTest {
    private static final int SEEDS =
            Integer.getInteger("stream.seeds", Boolean.getBoolean("rotamq.full") ? 300 : 9);
    private static final Pattern NUMBER = Pattern.compile("\"connection\":(\\d+)");

    @ParameterizedTest(name = "cluster: {0}")
    @ValueSource(booleans = {false, true})
    void eventsAlternateEncloseTheClientsMessagesAndEndInTheTruth(boolean cluster) {
        for (int seed = 0; seed < SEEDS; seed++) {
            Random random = new Random(seed * 0x9E3779B97F4A7C15L);
            try {
                play(cluster ? cluster(random) : standalone(), random, seed % 3 > 0);
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
            }
        }
    }

    @ParameterizedTest(name = "registry wiped: {0}")
    @ValueSource(booleans = {false, true})
    void aConnectionThatLosesItsRecordIsAnnouncedAgain(boolean wiped) {
        StreamCluster world = cluster(new Random(1));
        declare(world);
        StreamClient device = world.at("n2").connect("device", 1, 0);
        world.pass(500);

        if (wiped) {
            world.etcd.wipe();
        } else {
            world.instances.get("n2").registry.partition();
            world.pass(15_000);
            world.instances.get("n2").registry.heal();
        }
        world.pass(15_000);
        if (device.isClosed()) {
            world.connect("device", 1, 0);
        }

        List<StreamRecord> events = world.at("n1").read(StreamWorld.STREAM, 0);
        assertThat(online(events, true)).containsExactly("device");
        assertThat(events)
                .extracting(StreamWorld::payload)
                .anyMatch(each -> each.contains("node_lost"));
    }

    @ParameterizedTest(name = "all nodes die: {0}")
    @ValueSource(booleans = {false, true})
    void aNodeThatDiesWhileTheRegistryLosesItsDataReportsItsConnectionsOnItsReturn(boolean all) {
        StreamCluster world = cluster(new Random(1));
        declare(world);
        world.at("n2").connect("device", 1, 0);
        world.pass(500);
        List<String> dead = all ? StreamCluster.NAMES : List.of("n2");

        dead.forEach(world::kill);
        world.etcd.wipe();
        world.pass(5_000);
        dead.forEach(world::start);
        world.pass(15_000);

        assertThat(online(world.at("n1").read(StreamWorld.STREAM, 0), true, 2)).isEmpty();
    }

    @Test
    void numbersRiseAndConnectionsEndAfterTheRegistryIsRestoredWhileAllNodesAreDown() {
        StreamCluster world = cluster(new Random(1));
        declare(world);
        world.connect("device", 1, 0).cut();
        world.pass(500);
        Runnable restore = world.etcd.backUp();
        for (int i = 0; i < 20; i++) {
            world.connect("device", 1, 0).cut();
            world.pass(100);
        }
        world.connect("other", 1, 0);
        world.pass(1_500);

        StreamCluster.NAMES.forEach(world::kill);
        restore.run();
        StreamCluster.NAMES.forEach(world::start);
        world.pass(5_000);
        world.connect("device", 1, 0);

        assertThat(online(world.read(StreamWorld.STREAM, 0), true)).containsExactly("device");
    }

    @ParameterizedTest
    @ValueSource(strings = {"0", "damaged", "-5"})
    void aDamagedBaseIsReplaced(String value) {
        StreamCluster world = cluster(new Random(1));
        declare(world);
        world.connect("device", 1, 0).kill();
        world.pass(500);
        world.instances
                .get("n1")
                .registry
                .write(
                        Registry.Write.put("p", value, false),
                        new Registry.Answer() {
                            @Override
                            public void written(long revision) {}

                            @Override
                            public void conflicted(Registry.Entry present) {}

                            @Override
                            public void failed(String reason) {}
                        });
        world.pass(500);

        world.connect("device", 1, 0);

        assertThat(online(world.read(StreamWorld.STREAM, 0), false)).containsExactly("device");
    }

    @Test
    void workersCanLogInWhileTheDiskIsFull() {
        StreamWorld world = standalone();
        declare(world);
        world.store.setFreeBytes(0);

        StreamClient worker = world.connect("worker", 1, 0);
        world.pass(3_000);

        assertThat(worker.connected).isTrue();
        assertThat(world.node.dropped(DropReason.STORAGE)).isZero();
    }

    @ParameterizedTest(name = "crash meanwhile: {0}")
    @ValueSource(booleans = {false, true})
    void theEventsOfAFullDiskComeOnceThereIsRoom(boolean crash) {
        StreamWorld world = standalone();
        declare(world);
        List<StreamClient> leaving =
                Stream.of("a", "b", "back").map(id -> world.connect(id, 1, 0)).toList();
        world.pass(500);
        assertThat(online(world.read(StreamWorld.STREAM, 0), false)).hasSize(3);
        world.store.setFreeBytes(0);

        leaving.forEach(StreamClient::cut);
        StreamClient brief = world.connect("brief", 1, 0);
        world.pass(3_000);
        brief.cut();
        List<StreamClient> coming =
                Stream.of("c", "back").map(id -> world.connect(id, 1, 0)).toList();
        world.pass(90_000);
        assertThat(coming).allMatch(each -> each.connected && !each.isClosed());
        if (crash) {
            world.crash();
        }
        world.store.setFreeBytes(Long.MAX_VALUE);
        world.pass(5_000);

        assertThat(online(world.read(StreamWorld.STREAM, 0), crash))
                .isEqualTo(crash ? Set.of() : Set.of("c", "back"));
        assertThat(world.node.dropped(DropReason.STORAGE)).isZero();
    }

    @Test
    void ofManyConnectionsThatComeAndGoDuringAGapOnlySomeAreKept() {
        StreamWorld world = standalone();
        declare(world);
        StreamClient leaving = world.connect("leaving", 1, 0);
        world.store.setFreeBytes(0);

        for (int round = 0; round < 16; round++) {
            List<StreamClient> brief = new ArrayList<>();
            for (int i = 0; i < 500; i++) {
                brief.add(world.connect(round + "-" + i, 1, 0));
            }
            world.pass(2_500);
            brief.forEach(StreamClient::cut);
        }
        leaving.cut();
        world.connect("staying", 1, 0);
        world.pass(3_000);
        long dropped = world.node.dropped(DropReason.STORAGE);
        world.store.setFreeBytes(Long.MAX_VALUE);
        world.pass(10_000);

        List<StreamRecord> events = world.read(StreamWorld.STREAM, 0);
        assertThat(online(events, false)).containsExactly("staying");
        assertThat(dropped).isPositive().isEqualTo(2 * 8_000 + 3 - events.size());
    }

    @ParameterizedTest(name = "cluster: {0}")
    @ValueSource(booleans = {false, true})
    void theTruthIsRestoredAfterGapsAmidReconnectsAndCrashes(boolean cluster) {
        for (int seed = 0; seed < SEEDS; seed++) {
            Random random = new Random(seed * 0x9E3779B97F4A7C15L);
            StreamWorld world = cluster ? cluster(random) : standalone();
            declare(world);
            List<StreamClient> devices = new ArrayList<>();
            for (int step = 0; step < 150; step++) {
                if (step % 15 == 0) {
                    setFreeBytes(world, step / 15 % 2 == 0 ? Long.MAX_VALUE : 0);
                }
                act(world, random, devices, seed % 2 > 0);
                world.pass(random.nextInt(700));
            }
            setFreeBytes(world, Long.MAX_VALUE);
            world.pass(30_000);

            // During a gap, a client's messages can precede its event.
            List<StreamRecord> events =
                    world.read(StreamWorld.STREAM, 0).stream()
                            .filter(each -> each.topic().startsWithDollar())
                            .toList();
            assertThat(online(events, true)).as("seed %d", seed).isEqualTo(truth(devices));
        }
    }

    private static void setFreeBytes(StreamWorld world, long bytes) {
        if (world instanceof StreamCluster nodes) {
            nodes.instances.values().forEach(each -> each.disk.setFreeBytes(bytes));
        } else {
            world.store.setFreeBytes(bytes);
        }
    }

    private static Set<String> truth(List<StreamClient> devices) {
        return devices.stream()
                .filter(each -> each.connected && !each.isClosed())
                .map(each -> each.id)
                .collect(Collectors.toSet());
    }

    private static void declare(StreamWorld world) {
        world.declare(
                new StreamDefinition(
                        0,
                        StreamWorld.STREAM,
                        List.of(
                                StreamWorld.filter("$SYS/brokers/+/clients/#"),
                                StreamWorld.filter("orders/#")),
                        1,
                        RoutingKey.BY_CLIENT_ID,
                        Retention.FOREVER,
                        false,
                        List.of(),
                        GateOptions.NONE,
                        SlotMap.NONE));
    }

    private static StreamWorld standalone() {
        return new StreamWorld() {
            @Override
            boolean hasPresence() {
                return true;
            }
        };
    }

    private static StreamCluster cluster(Random random) {
        return new StreamCluster(random) {
            @Override
            boolean hasPresence() {
                return true;
            }
        };
    }

    private static void play(StreamWorld world, Random random, boolean crashes) {
        declare(world);
        List<StreamClient> devices = new ArrayList<>();
        for (int step = 0; step < 300; step++) {
            act(world, random, devices, crashes);
            if (random.nextBoolean()) {
                world.pass(random.nextInt(150));
            }
        }
        world.pass(30_000);

        assertThat(online(world.read(StreamWorld.STREAM, 0), crashes)).isEqualTo(truth(devices));
    }

    private static void act(
            StreamWorld world, Random random, List<StreamClient> devices, boolean crashes) {
        int lot = random.nextInt(100);
        List<StreamClient> open = devices.stream().filter(each -> !each.isClosed()).toList();
        if (lot < 35 || open.isEmpty()) {
            String id = "d" + random.nextInt(6);
            long expiry = random.nextBoolean() ? 0 : 3_600;
            devices.add(
                    world instanceof StreamCluster nodes
                            ? nodes.open(id, 1, expiry)
                            : world.connect(id, 1, expiry));
            return;
        }
        StreamClient device = open.get(random.nextInt(open.size()));
        if (lot < 50) {
            device.cut();
        } else if (lot < 98 && device.connected) {
            device.publish("orders/" + device.id, "message", 1, -1);
        } else if (lot >= 98 && crashes && world instanceof StreamCluster nodes) {
            String name = StreamCluster.NAMES.get(random.nextInt(3));
            nodes.kill(name);
            nodes.pass(random.nextInt(15_000));
            nodes.start(name);
            nodes.await(() -> nodes.instances.get(name).ready);
        } else if (lot >= 98 && crashes) {
            world.crash();
        }
    }

    /** Checks the order of the events, and returns who is online after them. */
    private static Set<String> online(List<StreamRecord> records, boolean repeats) {
        return online(records, repeats, 3);
    }

    private static Set<String> online(List<StreamRecord> records, boolean repeats, int least) {
        Map<String, Long> latest = new HashMap<>();
        Set<String> seen = new HashSet<>();
        Set<String> online = new TreeSet<>();
        for (StreamRecord record : records) {
            String client = record.key();
            Matcher number = NUMBER.matcher(StreamWorld.payload(record));
            if (!number.find()) {
                assertThat(online).as(() -> history(records, record)).contains(client);
                continue;
            }
            long connection = Long.parseLong(number.group(1));
            boolean connected = record.topic().toString().endsWith("/connected");
            if (!seen.add(client + connection + connected)) {
                assertThat(repeats).as("a repeat without a crash: %s", record.topic()).isTrue();
            } else if (connected) {
                assertThat(online.add(client)).as("offline before %s", record.topic()).isTrue();
                assertThat(connection).isGreaterThan(latest.getOrDefault(client, 0L));
                latest.put(client, connection);
            } else {
                assertThat(online.remove(client)).as("online before %s", record.topic()).isTrue();
                assertThat(connection).isEqualTo(latest.get(client));
            }
        }
        assertThat(seen).hasSizeGreaterThanOrEqualTo(least);
        return online;
    }

    private static String history(List<StreamRecord> records, StreamRecord failed) {
        return "at offset "
                + failed.offset()
                + " of "
                + records.stream()
                        .filter(each ->
                                each.key().equals(failed.key())
                                        && each.offset() < failed.offset() + 30)
                        .map(each ->
                                "\n"
                                        + each.offset()
                                        + " "
                                        + each.topic()
                                        + " "
                                        + StreamWorld.payload(each).replaceFirst(".*\"ts\"", ""))
                        .toList();
    }
}
