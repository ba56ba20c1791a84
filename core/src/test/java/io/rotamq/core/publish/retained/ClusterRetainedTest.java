package io.rotamq.core.publish.retained;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.ClusterClient;
import io.rotamq.core.ClusterWorld;
import io.rotamq.core.NodeInternals;
import io.rotamq.core.cluster.link.Frame;
import io.rotamq.core.port.GroupSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The last message of a topic is the same on all nodes, whatever happens to them. */
class ClusterRetainedTest {
    private static final String SMALL = "s".repeat(100);
    private static final String LARGE = "l".repeat(5_000);
    private static final long DAY = 24 * 3_600_000L;

    private int clients;

    private static ClusterWorld world(boolean durable) {
        return new ClusterWorld(1, 2, GroupSettings.DEFAULTS, durable, "n1", "n2", "n3");
    }

    private static ClusterClient publisher(ClusterWorld world, String node) {
        ClusterClient publisher = world.box(node).client(1, "publisher-" + node);
        world.settle();
        return publisher;
    }

    /** What a new subscriber of a node is sent at once. */
    private List<String> replayed(ClusterWorld world, String node, String filter) {
        ClusterClient reader = world.box(node).client(0, "reader" + clients++);
        reader.subscribe(filter, 1);
        world.settle();
        List<String> received = reader.news();
        reader.unsubscribe(filter);
        world.settle();
        return received;
    }

    private void assertEverywhere(ClusterWorld world, String filter, String... payloads) {
        for (ClusterWorld.Box box : world.boxes()) {
            assertThat(replayed(world, box.name, filter))
                    .as(box.name)
                    .containsExactlyInAnyOrder(payloads);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void theNewestValueIsOnEveryNodeAndGroupsGetNoReplay(int qos) {
        ClusterWorld world = world(false);
        ClusterClient publisher = publisher(world, "n1");
        for (String value : List.of(SMALL, LARGE, SMALL)) {
            publisher.retain("t", qos, value);
            world.settle();
            assertEverywhere(world, "t", value);
            assertEverywhere(world, "$share/g/t");
        }
        publisher.retain("t", qos, "");
        world.settle();
        assertEverywhere(world, "#");
        assertThat(world.boxes()).allSatisfy(box -> assertThat(box.node.retained()).isZero());
    }

    @Test
    void subscribersOfOtherNodesGetAChangeOnceAndAsALiveMessage() {
        ClusterWorld world = world(false);
        ClusterClient reader = world.box("n2").client(0, "reader").subscribe("t", 1);
        world.settle();
        publisher(world, "n1").retain("t", 1, "a");
        world.settle();
        assertThat(reader.news()).containsExactly("a");
        assertThat(world.links.sent(Frame.Retained.class)).hasSize(2);
        assertThat(world.links.sent(Frame.RetainedWanted.class)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aNodeThatWasKilledCatchesUpAndLearnsOfRemovals(boolean durable) {
        ClusterWorld world = world(durable);
        ClusterClient publisher = publisher(world, "n1");
        publisher.retain("changed", 1, SMALL);
        publisher.retain("removed", 1, SMALL);
        publisher.retain("same", 1, "same");
        world.settle();
        ClusterWorld.Box killed = world.box("n3");
        world.kill("n3");
        publisher.retain("changed", 1, LARGE);
        publisher.retain("removed", 1, "");
        publisher.retain("new", 1, "new");
        world.pass(20_000);
        world.restart("n3", killed);
        world.pass(1_000);
        assertThat(world.boxes()).hasSize(3);
        assertEverywhere(world, "#", LARGE, "same", "new");
    }

    @Test
    void aRemovalIsRememberedByANodeThatStartedAnewMeanwhile() {
        ClusterWorld world = world(true);
        ClusterClient publisher = publisher(world, "n1");
        publisher.retain("t", 1, SMALL);
        world.settle();
        ClusterWorld.Box n3 = world.box("n3");
        world.kill("n3");
        publisher.retain("t", 1, "");
        world.pass(1_000);
        for (String node : List.of("n1", "n2")) {
            ClusterWorld.Box box = world.box(node);
            world.kill(node);
            world.restart(node, box);
            world.pass(20_000);
        }
        world.restart("n3", n3);
        world.pass(1_000);
        assertEverywhere(world, "#");
    }

    @Test
    void whatExpiredOnTheOthersDoesNotBringBackWhatItReplaced() {
        ClusterWorld world = world(true);
        ClusterClient publisher = publisher(world, "n1");
        publisher.retain("t", 1, "old");
        world.settle();
        ClusterWorld.Box n3 = world.box("n3");
        world.kill("n3");
        publisher.publish("t", 1, "brief", true, 5);
        world.pass(60_000);
        assertThat(replayed(world, "n1", "t")).isEmpty();
        world.restart("n3", n3);
        world.pass(1_000);
        assertEverywhere(world, "#");
    }

    @Test
    void aMessageExpiresAtTheSameTimeOnEveryNode() {
        ClusterWorld world = world(false);
        publisher(world, "n1").publish("t", 1, "brief", true, 5);
        world.settle();
        world.pass(4_900);
        assertEverywhere(world, "t", "brief");
        world.pass(100);
        assertEverywhere(world, "t");
    }

    @Test
    void aRemovalIsForgottenAfterADay() {
        ClusterWorld world = world(true);
        ClusterClient publisher = publisher(world, "n1");
        publisher.retain("t", 1, "x");
        publisher.retain("t", 1, "");
        world.settle();
        RetainedStore retained = NodeInternals.retainedStore(world.box("n2").node);
        assertThat(retained.known("t")).isNotNull();
        world.skip(DAY - 1_000);
        world.pass(500);
        assertThat(retained.known("t")).isNotNull();
        world.skip(1_000);
        world.pass(1_500);
        assertThat(retained.known("t")).isNull();
        assertThat(retained.evictedEarly()).isZero();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void conflictingChangesOfNodesThatCouldNotMeetConverge(boolean removes) {
        ClusterWorld world = world(false);
        ClusterClient one = publisher(world, "n1");
        ClusterClient two = publisher(world, "n2");
        one.retain("t", 1, "before");
        world.settle();
        for (String other : List.of("n2", "n3")) {
            world.links.cut("n1", other);
        }
        world.settle();
        one.retain("t", 1, "one");
        world.settle();
        world.pass(50);
        two.retain("t", 1, removes ? "" : "two");
        world.settle();
        assertThat(replayed(world, "n1", "t")).containsExactly("one");
        world.links.heal("n1", "n2");
        world.links.heal("n1", "n3");
        world.pass(1_000);
        assertEverywhere(world, "t", removes ? new String[0] : new String[] {"two"});
    }

    @Test
    void changesOfOneMillisecondAreDecidedAlikeByTheNameOfTheNode() {
        ClusterWorld world = world(false);
        ClusterClient one = publisher(world, "n1");
        ClusterClient two = publisher(world, "n2");
        for (String node : List.of("n1", "n2", "n3")) {
            for (String other : List.of("n1", "n2", "n3")) {
                world.links.hold(node, other);
            }
        }
        two.retain("t", 1, "two");
        one.retain("t", 1, "one");
        world.settle();
        for (String node : List.of("n1", "n2", "n3")) {
            for (String other : List.of("n1", "n2", "n3")) {
                world.links.release(node, other);
            }
        }
        world.settle();
        assertEverywhere(world, "t", "two");
    }

    @Test
    void aChangeThatReachedOneNodeOfTwoBeforeItsNodeWasLostReachesTheOther() {
        ClusterWorld world = world(false);
        ClusterClient publisher = publisher(world, "n1");
        world.links.cut("n1", "n3");
        world.settle();
        publisher.retain("t", 1, "last");
        world.settle();
        assertThat(replayed(world, "n3", "t")).isEmpty();
        world.kill("n1");
        world.pass(30_000);
        assertThat(world.boxes()).hasSize(2);
        assertEverywhere(world, "t", "last");
    }

    @Test
    void aNodeThatLostEverythingLearnsItAndTellsWhoeverLacksIt() {
        ClusterWorld world = world(false);
        ClusterClient publisher = publisher(world, "n1");
        world.links.cut("n2", "n3");
        world.links.cut("n1", "n3");
        world.settle();
        publisher.retain("t", 1, "a");
        world.settle();
        ClusterWorld.Box killed = world.box("n1");
        world.kill("n1");
        world.restart("n1", killed);
        world.links.heal("n1", "n3");
        world.pass(1_000);
        assertThat(replayed(world, "n3", "t")).containsExactly("a");
    }

    @Test
    void whatAFullStreamDidNotTakeIsSentLater() {
        ClusterWorld world = world(false);
        ClusterClient publisher = publisher(world, "n1");
        world.links.bound(2);
        for (int i = 0; i < 20; i++) {
            publisher.retain("t" + i, 1, "v" + i);
        }
        publisher.retain("t3", 1, "");
        world.pass(2_000);
        world.links.bound(Integer.MAX_VALUE);
        assertThat(replayed(world, "n2", "#")).hasSize(19);
        assertThat(replayed(world, "n3", "#")).hasSize(19);
    }

    @Test
    void aNodeWithAFullDiskHasTheChangesOfTheOthersAndStoresThemLater() {
        ClusterWorld world = world(true);
        ClusterClient publisher = publisher(world, "n1");
        publisher.retain("changed", 1, "old");
        publisher.retain("removed", 1, "old");
        world.settle();
        ClusterWorld.Box full = world.box("n3");
        full.store.setFreeBytes(0);
        publisher.retain("changed", 1, "changed");
        publisher.retain("removed", 1, "");
        publisher.retain("twice", 1, "first");
        world.pass(2_000);
        full.store.setFreeBytes(Long.MAX_VALUE);
        publisher.retain("twice", 1, "second");
        world.settle();
        assertEverywhere(world, "#", "changed", "second");

        world.pass(2_000);
        world.links.lose(Frame.Retained.class::isInstance);
        world.kill("n3");
        world.restart("n3", full);
        world.pass(1_000);

        assertThat(versions(world, "n3")).hasSize(3).isEqualTo(versions(world, "n1"));
    }

    @Test
    void aQuestionThatWasLostIsAskedAgain() {
        ClusterWorld world = world(false);
        world.links.cut("n1", "n2");
        world.links.cut("n2", "n3");
        world.settle();
        publisher(world, "n1").retain("t", 1, "a");
        world.settle();
        world.links.lose(Frame.RetainedWanted.class::isInstance);
        world.links.heal("n1", "n2");
        world.settle();
        assertThat(replayed(world, "n2", "t")).isEmpty();
        world.links.lose(null);
        world.links.heal("n2", "n3");
        world.settle();
        world.links.cut("n1", "n2");
        world.settle();
        assertThat(replayed(world, "n2", "t")).containsExactly("a");
    }

    /** Changes, cuts and kills in an order that a seed chooses. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12})
    void allNodesAgreeInTheEndWhateverTheOrder(long seed) {
        Random random = new Random(seed);
        boolean durable = seed % 2 == 0;
        ClusterWorld world = world(durable);
        List<String> names = List.of("n1", "n2", "n3");
        Map<String, ClusterClient> publishers = new TreeMap<>();
        names.forEach(name -> publishers.put(name, publisher(world, name)));
        for (int i = 0; i < 150; i++) {
            String node = names.get(random.nextInt(3));
            String other = names.get(random.nextInt(3));
            switch (random.nextInt(12)) {
                case 0 -> world.links.cut(node, other);
                case 1 -> world.links.heal(node, other);
                case 2 -> world.links.hold(node, other);
                case 3 -> world.links.release(node, other);
                case 4 -> world.settle();
                case 5 -> world.pass(random.nextInt(200));
                case 6 -> {
                    if (random.nextInt(4) == 0) {
                        ClusterWorld.Box killed = world.box(node);
                        world.kill(node);
                        world.pass(random.nextInt(1_000));
                        world.restart(node, killed);
                        publishers.put(node, publisher(world, node));
                    }
                }
                default -> {
                    String value = random.nextInt(3) == 0 ? "" : "v" + i;
                    String topic = "t" + random.nextInt(5);
                    publishers.get(node).retain(topic, random.nextInt(2), value);
                }
            }
        }
        for (String node : names) {
            for (String other : names) {
                world.links.release(node, other);
                world.links.heal(node, other);
            }
        }
        world.pass(3_000);
        List<List<String>> all = new ArrayList<>();
        for (String node : names) {
            all.add(versions(world, node));
        }
        assertThat(all.get(1)).isEqualTo(all.getFirst());
        assertThat(all.get(2)).isEqualTo(all.getFirst());
        assertThat(all.getFirst()).isNotEmpty();
    }

    /** What every topic has, with its version. */
    private List<String> versions(ClusterWorld world, String node) {
        RetainedStore store = NodeInternals.retainedStore(world.box(node).node);
        List<String> all = new ArrayList<>();
        store.known("", 1 << 20)
                .forEach(known -> all.add(known + " " + replayed(world, node, known.topic())));
        return all;
    }

    @ParameterizedTest(name = "QoS {0}, with stores: {1}")
    @CsvSource({"0,false", "0,true", "1,false", "1,true"})
    void anUnfinishedReplayMovesWithItsSession(int qos, boolean durable) {
        ClusterWorld nodes =
                new ClusterWorld(1, 1, GroupSettings.DEFAULTS, durable, "n1", "n2", "n3");
        ClusterClient publisher = nodes.box("n3").client(0, "publisher");
        List<String> all = IntStream.range(0, 12).mapToObj(String::valueOf).toList();
        for (String each : all) {
            // One message of QoS 1 fills the window, so that the replay stops there.
            publisher.retain("r/" + each, Integer.parseInt(each) % 2 == 0 ? 1 : qos, each);
        }
        nodes.pass(500);
        ClusterClient device =
                new ClusterClient(nodes.box("n1").node, 0, "a").stuck().connect(1, 3_600);
        nodes.settle();
        device.subscribe("r/#", 1);
        nodes.settle();
        List<String> received = new ArrayList<>(device.news());

        device = new ClusterClient(nodes.box("n2").node, 0, "a").stuck().connect(2, 3_600);
        nodes.pass(500);
        received.addAll(device.news());
        assertThat(received).hasSizeLessThan(all.size());
        if (durable) {
            ClusterWorld.Box dead = nodes.box("n2");
            nodes.kill("n2");
            nodes.restart("n2", dead);
            nodes.pass(500);
        }
        device = nodes.box("n3").client(0, "a");
        nodes.pass(500);
        received.addAll(device.news());

        assertThat(received)
                .filteredOn(each -> !each.endsWith("!"))
                .containsExactlyInAnyOrderElementsOf(all);
    }
}
