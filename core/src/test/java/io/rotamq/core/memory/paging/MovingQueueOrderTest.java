package io.rotamq.core.memory.paging;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.ClusterClient;
import io.rotamq.core.ClusterWorld;
import io.rotamq.core.cluster.ClusterSettings;
import io.rotamq.core.port.GroupSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.StringJoiner;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A session with a paged queue changes nodes under traffic, while the publisher's messages reach
 * its previous owner late. Even seeds use QoS 1, odd ones QoS 2.
 */
class MovingQueueOrderTest {
    private final List<String> received = new ArrayList<>();
    private ClusterWorld world;
    private Random random;
    private ClusterClient publisher;
    private ClusterClient device;
    private int qos;
    private int published;

    static LongStream seeds() {
        return LongStream.range(
                0, Integer.getInteger("sim.seeds", Boolean.getBoolean("rotamq.full") ? 200 : 8));
    }

    private void start(long seed, boolean replicated) {
        random = new Random(seed * 7_919);
        qos = 1 + (int) (seed % 2);
        world = new ClusterWorld(seed, 2, GroupSettings.DEFAULTS, true);
        world.cluster =
                new ClusterSettings(2_000, 1_000, 30_000, 2_000, 1_500, 1_000_000, replicated);
        world.paging = PagingRig.PAGING;
        List.of("n1", "n2", "n3", "n4").forEach(world::start);
        world.pass(1_100);
        publisher = world.box("n2").client(1, "publisher");
        device = connect("n1");
        world.pass(100);
        device.subscribe("t", 2);
        world.pass(100);
        publish(100);
        assertThat(world.box("n1").node.pageBudget().messages()).isPositive();
    }

    private ClusterClient connect(String node) {
        return new ClusterClient(world.box(node).node, 0, "device").stuck().connect(2, 3_600);
    }

    private void moveTo(String node) {
        ClusterClient before = device;
        device = connect(node);
        while (device.connack == null) {
            publish(1);
        }
        received.addAll(before.news());
        assertThat(device.connack.sessionPresent()).isTrue();
    }

    private void publish(int count) {
        for (int i = 0; i < count; i++) {
            publisher.publish("t", qos, String.valueOf(++published));
            world.work(random.nextInt(6));
            world.pass(random.nextInt(3) * 10L);
        }
    }

    private ClusterWorld.Box kill(String node) {
        ClusterWorld.Box box = world.box(node);
        world.kill(node);
        return box;
    }

    /** The first arrivals as runs of consecutive numbers, such as {@code 1-20 31-40 21-30}. */
    private static String runs(List<String> texts) {
        List<Integer> numbers =
                texts.stream()
                        .map(text -> Integer.valueOf(text.replace("!", "")))
                        .distinct()
                        .toList();
        StringJoiner runs = new StringJoiner(" ");
        int from = 0;
        for (int i = 0; i < numbers.size(); i++) {
            if (i + 1 == numbers.size() || numbers.get(i + 1) != numbers.get(i) + 1) {
                runs.add(numbers.get(from) + "-" + numbers.get(i));
                from = i + 1;
            }
        }
        return runs.toString();
    }

    private void assertAllArriveInOrder() {
        world.pass(2_000);
        device.unstuck();
        world.pass(2_000);
        received.addAll(device.news());
        assertThat(runs(received)).isEqualTo("1-" + published);
        if (qos == 2) {
            assertThat(received).filteredOn(text -> !text.endsWith("!")).doesNotHaveDuplicates();
        }
        assertThat(world.dropped()).isZero();
    }

    /** Half of the seeds move it once more, as a bridge does that starts on a third node. */
    @ParameterizedTest
    @MethodSource("seeds")
    void anAdoptedQueueKeepsItsOrder(long seed) {
        start(seed, true);
        ClusterWorld.Box dead = kill("n1");
        publish(20);
        world.pass(4_000);
        world.adopt(dead, "n3");
        world.links.hold("n2", "n1");
        moveTo("n3");
        publish(30);
        if (seed % 4 >= 2) {
            moveTo("n4");
            publish(30);
        }
        world.links.release("n2", "n1");
        publish(30);
        world.stop("n1");

        assertAllArriveInOrder();
    }

    /** The first owner and the second are both still forwarding, and either may finish first. */
    @ParameterizedTest
    @MethodSource("seeds")
    void aQueueThatMovesTwiceKeepsItsOrder(long seed) {
        start(seed, seed % 4 >= 2);
        world.links.hold("n2", "n1");
        publish(20);
        moveTo("n3");
        publish(20);
        world.links.hold("n2", "n3");
        publish(20);
        moveTo("n4");
        publish(20);
        // The publisher needs its acknowledgements to stay within its quota.
        world.pass(1_100);
        boolean oldestFirst = seed % 8 >= 4;
        world.links.release("n2", oldestFirst ? "n1" : "n3");
        publish(40);
        world.links.release("n2", oldestFirst ? "n3" : "n1");
        publish(20);

        assertAllArriveInOrder();
    }

    /** Older messages are still on their way through the first owner, and newer ones are stored. */
    @ParameterizedTest
    @MethodSource("seeds")
    void aQueueKeepsItsOrderIfItsNewOwnerCrashesDuringTheForwarding(long seed) {
        start(seed, seed % 4 >= 2);
        world.links.hold("n2", "n1");
        publish(20);
        moveTo("n3");
        publish(20);
        world.pass(1_100);

        world.restart("n3", kill("n3"));
        world.pass(1_000);
        moveTo(seed % 8 >= 4 ? "n4" : "n3");
        publish(20);
        world.links.release("n2", "n1");
        publish(20);

        assertAllArriveInOrder();
    }

    /** Messages that were loaded from pages must not be taken for held ones after the restart. */
    @ParameterizedTest
    @MethodSource("seeds")
    void aQueueKeepsItsOrderIfItsNewOwnerCrashesAfterLoadingPages(long seed) {
        start(seed, seed % 4 >= 2);
        world.links.hold("n4", "n1");
        moveTo("n3");
        publish(20);
        world.pass(1_100);
        for (int i = 0; i < 40; i++) {
            device.acknowledgeOne();
            world.pass(10);
        }

        world.restart("n3", kill("n3"));
        world.pass(1_000);
        moveTo("n2");
        publish(20);
        world.links.release("n4", "n1");

        assertAllArriveInOrder();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void aQueueKeepsItsOrderWhileItsPreviousOwnerIsCutOffOrRestarts(long seed) {
        start(seed, seed % 4 >= 2);
        world.links.hold("n2", "n1");
        publish(20);
        moveTo("n3");
        device.unstuck();
        world.pass(2_000);
        ClusterWorld.Box dead = seed % 8 >= 4 ? kill("n1") : null;
        world.links.cut("n1", "n3");
        world.links.release("n2", "n1");
        publish(20);
        world.pass(dead == null ? 100_000 : 25_000);
        publish(20);

        if (dead != null) {
            world.restart("n1", dead);
        }
        world.links.heal("n1", "n3");
        publish(20);

        assertAllArriveInOrder();
    }
}
