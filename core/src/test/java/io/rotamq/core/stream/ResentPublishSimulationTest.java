package io.rotamq.core.stream;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.Node;
import io.rotamq.core.durablegroup.change.NewDefinition;
import io.rotamq.core.port.GroupOptions;
import io.rotamq.core.port.MemoryLog;
import io.rotamq.core.port.RoutingKey;
import io.rotamq.core.stream.model.Callback;
import io.rotamq.core.stream.model.GateOptions;
import io.rotamq.core.stream.model.GroupType;
import io.rotamq.core.stream.model.Retention;
import io.rotamq.core.stream.model.SlotMap;
import io.rotamq.core.stream.model.StreamDefinition;
import io.rotamq.core.stream.model.StreamException;
import io.rotamq.mqtt.ProtocolVersion;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * QoS 2 devices publish to two streams through crashes, failed writes, elections and a group's
 * change. One sends the same bytes every time, so only the broker's numbers tell its new messages
 * from its resends. Even seeds run standalone, odd ones on a cluster.
 */
class ResentPublishSimulationTest {
    private static final int SEEDS =
            Integer.getInteger("stream.seeds", Boolean.getBoolean("rotamq.full") ? 200 : 8);
    private static final int STEPS = 20_000;

    private final List<Qos2Device> devices =
            List.of(
                    new Qos2Device("constant", ProtocolVersion.MQTT_3_1_1),
                    new Qos2Device("a", ProtocolVersion.MQTT_3_1_1),
                    new Qos2Device("b", ProtocolVersion.MQTT_3_1_1));
    private final List<String> homes = new ArrayList<>(StreamCluster.NAMES);
    private Random random;
    private StreamWorld world;
    private int published;

    static IntStream seeds() {
        Integer only = Integer.getInteger("stream.seed");
        return only == null ? IntStream.range(0, SEEDS) : IntStream.of(only);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void eachStreamStoresEachMessageOnce(int seed) throws StreamException {
        random = new Random(seed * 0x9E3779B97F4A7C15L);
        world = seed % 2 == 0 ? new StreamWorld() : new StreamCluster(random);
        world.declare(GroupType.KEY_SHARED, 3, GroupOptions.DEFAULTS);
        world.declare(
                new StreamDefinition(
                        0,
                        "audit",
                        List.of(StreamWorld.filter("orders/+")),
                        1,
                        new RoutingKey.Topic(),
                        Retention.FOREVER,
                        false,
                        List.of(),
                        GateOptions.NONE,
                        SlotMap.NONE));
        finish();
        for (int i = 0; i < STEPS; i++) {
            act(random.nextInt(1_000));
            if (i == STEPS / 2) {
                changeGroup();
            }
        }
        finish();

        List<String> accepted = devices.stream().flatMap(each -> each.accepted.stream()).toList();
        assertThat(accepted).hasSize(published).hasSizeGreaterThan(20);
        for (StreamDefinition stream : world.node.streams().catalog().streams()) {
            List<String> stored =
                    new GateRig(world)
                            .all(stream.name()).stream()
                                    .map(each -> each.topic() + " " + StreamWorld.payload(each))
                                    .toList();
            if (List.of(StreamWorld.STREAM, "audit").contains(stream.name())) {
                assertThat(stored)
                        .as("seed %d", seed)
                        .containsExactlyInAnyOrderElementsOf(accepted);
            } else {
                assertThat(stored)
                        .as("seed %d", seed)
                        .filteredOn(each -> !each.endsWith(" on"))
                        .doesNotHaveDuplicates();
            }
        }
    }

    private void changeGroup() throws StreamException {
        NewDefinition next =
                new NewDefinition(
                        StreamWorld.filter("orders/#"),
                        new RoutingKey.Topic(),
                        2,
                        GroupType.KEY_SHARED);
        world.node
                .streams()
                .changes()
                .begin(StreamWorld.group(), next, true, Callback.of(_ -> {}, _ -> {}));
    }

    private void act(int lot) {
        int index = random.nextInt(devices.size());
        if (lot < 800) {
            world.step(random, "");
        } else if (lot < 930) {
            online(index).step();
        } else if (lot < 980) {
            publish(online(index));
        } else if (lot < 996) {
            world.tick(random.nextInt(100));
        } else if (lot < 997) {
            devices.get(index).connect(nodeOf(index), false);
        } else if (world instanceof StreamCluster cluster) {
            fail(cluster, index);
        } else if (random.nextInt(3) > 0) {
            world.crash();
        } else {
            MemoryLog log = pick(List.copyOf(world.logs.values()));
            log.fail("the disk has failed");
            IntStream.range(0, 40).forEach(_ -> world.step(random, ""));
            log.recover();
        }
    }

    private void fail(StreamCluster cluster, int index) {
        String node = homes.get(index);
        int lot = random.nextInt(6);
        if (lot == 0) {
            cluster.network.breakStream(node, pick(StreamCluster.NAMES));
        } else if (lot == 1) {
            cluster.slots.tellDeposed();
        } else if (lot < 4) {
            cluster.slots.elect(index, pick(StreamCluster.NAMES));
        } else {
            cluster.kill(node);
            cluster.start(node);
            cluster.await(() -> cluster.instances.get(node).ready);
            move(index);
        }
    }

    /** Without replicas, a kill in the middle of the move could end the session. */
    private void move(int index) {
        world.pass(1_000);
        homes.set(index, pick(StreamCluster.NAMES));
        world.await(() -> {
            online(index).step();
            return devices.get(index).isConnected();
        });
        world.pass(1_000);
    }

    private void publish(Qos2Device device) {
        if (device.isConnected() && device.unfinished() < 6) {
            published++;
            if (device.id.equals("constant")) {
                device.publish("orders/switch", "on");
            } else {
                device.publish("orders/k" + random.nextInt(5), Integer.toString(published));
            }
        }
    }

    private Qos2Device online(int index) {
        Qos2Device device = devices.get(index);
        if (!device.isAt(nodeOf(index))) {
            device.connect(nodeOf(index), false);
        }
        return device;
    }

    private Node nodeOf(int index) {
        return world instanceof StreamCluster cluster
                ? cluster.instances.get(homes.get(index)).core
                : world.node;
    }

    private void finish() {
        if (world instanceof StreamCluster cluster) {
            cluster.slots.tellDeposed();
        }
        for (int i = 0;
                i < 1_000 && (i < 10 || devices.stream().anyMatch(each -> each.unfinished() > 0));
                i++) {
            IntStream.range(0, devices.size()).forEach(index -> online(index).step());
            world.pass(50);
        }
    }

    private <T> T pick(List<T> from) {
        return from.get(random.nextInt(from.size()));
    }
}
