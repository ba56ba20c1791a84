package io.rotamq.core.plaingroup.choice;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.ClusterClient;
import io.rotamq.core.ClusterWorld;
import io.rotamq.core.plaingroup.Group;
import io.rotamq.core.port.GroupSettings;
import io.rotamq.core.port.GroupSettings.StrategyName;
import io.rotamq.core.port.RoutingKey;
import io.rotamq.mqtt.topic.TopicFilter;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Workers choose a plain group's type on three nodes. */
class ClusterChoiceTest {
    private static final String GROUP = "$share/g/jobs";
    private static final TopicFilter JOBS = Objects.requireNonNull(TopicFilter.parse("jobs"));
    private static final String GRANTED = "SUBACK 1";
    private static final String CONFLICT = "SUBACK 131";
    private static final String TAKEN = "SUBACK 151";
    private static final List<String> NODES = List.of("a", "b", "c");

    private ClusterWorld world = world(1);

    private static ClusterWorld world(long seed) {
        return new ClusterWorld(seed, 2, GroupSettings.DEFAULTS, true, "a", "b", "c");
    }

    static IntStream seeds() {
        return IntStream.range(0, 40);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void oneOfThoseWhoRaceForExclusiveIsGrantedAndNoOtherGetsAMessage(int seed) {
        List<ClusterClient> rivals = race(seed, "exclusive", "exclusive", "exclusive", "exclusive");
        List<String> answers = rivals.stream().map(ClusterChoiceTest::answer).toList();

        assertThat(answers).containsExactlyInAnyOrder(GRANTED, TAKEN, TAKEN, TAKEN);
        ClusterClient winner = rivals.remove(answers.indexOf(GRANTED));
        NODES.forEach(node -> client(node, "late-" + node).publish("jobs", 1, node));
        world.pass(100);
        assertThat(winner.received).containsAll(NODES);
        assertThat(rivals).allSatisfy(loser -> assertThat(loser.received).isEmpty());
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void oneWhoAsksForNothingDoesNotEndUpBesideAnExclusiveWorker(int seed) {
        assertThat(race(seed, "exclusive", "").stream().map(ClusterChoiceTest::answer))
                .containsOnlyOnce(GRANTED);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void allWhoAreGrantedHaveWhatTheyAskedForOnEveryNode(int seed) {
        String[] types = {"key_shared", "failover", "key_shared", "failover", ""};
        List<ClusterClient> rivals = race(seed, types);
        StrategyName inForce = choice("a").strategy();

        assertThat(NODES).allSatisfy(node -> assertThat(choice(node)).isEqualTo(choice("a")));
        for (int i = 0; i < types.length; i++) {
            boolean met = types[i].isEmpty() || types[i].equalsIgnoreCase(inForce.name());
            // A request may also be refused for the silent worker, if it meets that one first.
            List<String> allowed =
                    List.of(met ? GRANTED : CONFLICT, types[i].isEmpty() ? GRANTED : CONFLICT);
            assertThat(answer(rivals.get(i))).as(types[i]).isIn(allowed);
        }
        // It holds without those who asked.
        rivals.subList(0, 4).forEach(each -> each.unsubscribe(GROUP));
        world.pass(100);
        assertThat(NODES)
                .allSatisfy(node -> assertThat(choice(node).strategy()).isEqualTo(inForce));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void allWhoAskForTheWinningTypeAreGranted(int seed) {
        List<ClusterClient> rivals = race(seed, "key_shared", "failover", "key_shared", "failover");
        boolean keyed = choice("c").strategy() == StrategyName.KEY_SHARED;

        assertThat(rivals.stream().map(ClusterChoiceTest::answer))
                .isEqualTo(
                        keyed
                                ? List.of(GRANTED, CONFLICT, GRANTED, CONFLICT)
                                : List.of(CONFLICT, GRANTED, CONFLICT, GRANTED));
    }

    @Test
    void theChoiceOutlastsItsChooserARestartAndAMigration() {
        ClusterClient chooser = client("a", "chooser").ask(GROUP, "subscription-key", "topic");
        world.settle();
        ClusterClient silent = client("b", "silent").ask(GROUP);
        world.settle();
        chooser.unsubscribe(GROUP);
        silent.drop();
        world.settle();

        List<ClusterWorld.Box> all = world.boxes();
        NODES.forEach(world::kill);
        world.registries.wipe();
        all.forEach(box -> world.restart(box.name, box));
        world.pass(5_000);
        assertKeySharedByTopic();

        client("c", "silent");
        world.pass(1_000);
        world.kill("b");
        world.start("b");
        world.pass(60_000);
        assertKeySharedByTopic();
        ClusterClient other = client("a", "other").ask(GROUP, "subscription-type", "failover");
        world.settle();
        assertThat(answer(other)).isEqualTo(CONFLICT);
    }

    @Test
    void theChoiceHoldsWhileTheOnlyWorkersNodeIsDown() {
        client("a", "chooser").ask(GROUP, "subscription-key", "topic");
        world.settle();
        world.kill("a");
        world.pass(10_000);

        assertThat(choice("b").key()).isEqualTo(RoutingKey.BY_TOPIC);
    }

    @Test
    void withoutTheRegistryANewChoiceIsRefusedAndAKnownOneGranted() {
        client("a", "first").ask(GROUP, "subscription-type", "failover");
        ClusterClient second = client("b", "second");
        ClusterClient elsewhere = client("b", "elsewhere");
        world.registries.halt();

        second.ask(GROUP, "subscription-type", "failover");
        elsewhere.ask("$share/new/jobs", "subscription-type", "exclusive");
        world.pass(2_500);

        assertThat(answer(second)).isEqualTo(GRANTED);
        assertThat(answer(elsewhere)).isEqualTo(TAKEN);
        assertThat(world.box("b").node.group("new", JOBS)).isNull();
    }

    @Test
    void aPersistentSessionThatDropsDuringTheRaceStillGetsItsPlace() {
        client("a", "brief").ask(GROUP, "subscription-type", "exclusive").drop();
        world.pass(100);
        client("b", "p").publish("jobs", 1, "kept");
        ClusterClient back = client("a", "brief");
        world.pass(100);

        assertThat(back.received).containsExactly("kept");
    }

    private void assertKeySharedByTopic() {
        for (String node : NODES) {
            assertThat(choice(node).strategy()).as(node).isEqualTo(StrategyName.KEY_SHARED);
            assertThat(choice(node).key()).as(node).isEqualTo(RoutingKey.BY_TOPIC);
        }
    }

    /** They subscribe in any order, a few steps apart, while every node publishes. */
    private List<ClusterClient> race(int seed, String... types) {
        world = world(seed);
        Random random = new Random(seed);
        List<ClusterClient> publishers = NODES.stream().map(each -> client(each, each)).toList();
        List<ClusterClient> rivals = new ArrayList<>();
        List<Integer> order = new ArrayList<>();
        for (int i = 0; i < types.length; i++) {
            rivals.add(client(NODES.get(i % NODES.size()), "rival" + i));
            order.add(i);
        }
        Collections.shuffle(order, random);
        for (int i : order) {
            String name = types[i].isEmpty() ? "unrelated" : "subscription-type";
            rivals.get(i).ask(GROUP, name, types[i]);
            publishers.forEach(each -> each.publish("jobs", 1, "early"));
            world.work(random.nextInt(4));
        }
        world.pass(100);
        return rivals;
    }

    private ClusterClient client(String node, String id) {
        ClusterClient client = world.box(node).client(0, id);
        world.settle();
        return client;
    }

    private static String answer(ClusterClient client) {
        return String.join(", ", client.answers);
    }

    private GroupSettings.Choice choice(String node) {
        Group group = world.box(node).node.group("g", JOBS);
        return Objects.requireNonNull(group, node).settings().choice();
    }
}
