package io.rotamq.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.ClusterWorld.Box;
import io.rotamq.core.cluster.registry.RegistryKey;
import io.rotamq.core.cluster.rule.Rule;
import io.rotamq.core.cluster.rule.RuleStore;
import io.rotamq.core.port.GroupSettings;
import io.rotamq.core.port.GroupSettings.StrategyName;
import io.rotamq.mqtt.topic.TopicFilter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Rules of share groups that hold on all nodes. */
class ClusterRulesTest {
    private static final List<StrategyName> SOME =
            List.of(StrategyName.RANDOM, StrategyName.STICKY, StrategyName.LOCAL);
    private static final String MARK = new RegistryKey.OfRules().text();

    /** What became of changes. */
    private final List<String> outcomes = new ArrayList<>();

    private static Rule rule(String share, StrategyName strategy) {
        return new Rule(share, "*", Map.of("strategy", strategy.name()));
    }

    private void set(Box box, String share, StrategyName strategy) {
        change(box, share, present -> Map.of("strategy", strategy.name()));
    }

    private void reset(Box box, String share) {
        change(box, share, present -> null);
    }

    private void change(Box box, String share, RuleStore.Change change) {
        box.ruleStore().change(share, "*", change, new Noted(box));
    }

    private final class Noted implements RuleStore.Changed {
        private final Box box;

        Noted(Box box) {
            this.box = box;
        }

        @Override
        public void changed() {
            box.obey();
            outcomes.add("changed");
        }

        @Override
        public void unchanged() {
            outcomes.add("unchanged");
        }

        @Override
        public void refused(String reason) {
            outcomes.add("refused: " + reason);
        }

        @Override
        public void failed(String reason) {
            outcomes.add("failed: " + reason);
        }
    }

    private static List<String> shares(Box box) {
        return box.rules.stream().map(Rule::share).toList();
    }

    private static StrategyName strategy(Box box, String share) {
        TopicFilter filter = Objects.requireNonNull(TopicFilter.parse("t"));
        GroupSettings settings =
                Objects.requireNonNull(box.node.group(share, filter), "group").settings();
        return settings.choice().strategy();
    }

    @Test
    void groupsOfAllNodesObeyARuleThatIsSetOnOneOfThem() {
        ClusterWorld world = new ClusterWorld(2, "n1", "n2", "n3");
        ClusterClient a = world.box("n1").client(0, "a").subscribe("$share/g/t", 1);
        ClusterClient b = world.box("n2").client(1, "b").subscribe("$share/g/t", 1);
        world.settle();
        set(world.box("n3"), "g", StrategyName.FAILOVER);
        world.settle();
        assertThat(outcomes).containsExactly("changed");
        assertThat(world.boxes()).allMatch(box -> strategy(box, "g") == StrategyName.FAILOVER);
        ClusterClient publisher = world.box("n2").client(0, "p");
        for (int i = 0; i < 6; i++) {
            publisher.publish("t", 1, "m" + i);
            world.settle();
        }
        assertThat(List.of(a.received.size(), b.received.size())).containsExactlyInAnyOrder(0, 6);
        reset(world.box("n1"), "g");
        world.settle();
        GroupSettings standard = GroupSettings.DEFAULTS;
        assertThat(world.boxes())
                .allMatch(box -> strategy(box, "g") == standard.choice().strategy());
    }

    @Test
    void groupsThatBeginLaterAndNodesThatJoinLaterObeyToo() {
        ClusterWorld world = new ClusterWorld(2, "n1");
        set(world.box("n1"), "g", StrategyName.STICKY);
        world.settle();
        Box late = world.start("n2");
        world.settle();
        late.client(0, "a").subscribe("$share/g/t", 1);
        world.settle();
        assertThat(strategy(late, "g")).isEqualTo(StrategyName.STICKY);
        assertThat(strategy(world.box("n1"), "g")).isEqualTo(StrategyName.STICKY);
    }

    @Test
    void aRuleThatIsSetAgainComesBeforeTheOthersOnAllNodes() {
        ClusterWorld world = new ClusterWorld(1, "n1", "n2");
        for (String share : List.of("g", "*", "h", "g")) {
            set(world.box("n1"), share, StrategyName.RANDOM);
            world.settle();
        }
        assertThat(world.boxes())
                .allSatisfy(b -> assertThat(shares(b)).containsExactly("*", "h", "g"));
    }

    @Test
    void aChangeThatFindsNothingSaysSo() {
        ClusterWorld world = new ClusterWorld(1, "n1", "n2");
        reset(world.box("n1"), "g");
        world.settle();
        assertThat(outcomes).containsExactly("unchanged");
    }

    @Test
    void withoutTheRegistryAChangeIsRefusedAndTheRulesStay() {
        ClusterWorld world = new ClusterWorld(1, "n1", "n2");
        set(world.box("n1"), "g", StrategyName.RANDOM);
        world.settle();
        world.registries.halt();
        set(world.box("n1"), "h", StrategyName.RANDOM);
        reset(world.box("n2"), "g");
        world.pass(5_000);
        assertThat(outcomes).hasSize(3).filteredOn(o -> o.startsWith("refused")).hasSize(2);
        assertThat(world.boxes()).allSatisfy(b -> assertThat(shares(b)).containsExactly("g"));
        world.registries.resume();
        world.pass(5_000);
        assertThat(world.boxes()).allSatisfy(b -> assertThat(shares(b)).containsExactly("g"));
    }

    @Test
    void aNodeThatHasNotHeardTheRegistryObeysItsOwnRulesAndChangesNone() {
        ClusterWorld world = new ClusterWorld(1);
        world.registries.halt();
        world.earlierRules.put("n1", List.of(rule("g", StrategyName.STICKY)));
        Box box = world.start("n1");
        set(box, "h", StrategyName.RANDOM);
        world.settle();
        assertThat(outcomes).singleElement().asString().contains("not known yet");
        assertThat(shares(box)).containsExactly("g");
    }

    @Test
    void whatChangedWhileANodeWasAwayHoldsWhenItIsBack() {
        ClusterWorld world = new ClusterWorld(1, "n1", "n2");
        set(world.box("n1"), "g", StrategyName.RANDOM);
        world.settle();
        world.earlierRules.put("n2", world.box("n2").rules);
        world.kill("n2");
        reset(world.box("n1"), "g");
        set(world.box("n1"), "h", StrategyName.STICKY);
        world.settle();
        assertThat(shares(world.start("n2"))).containsExactly("g");
        world.settle();
        assertThat(shares(world.box("n2"))).containsExactly("h");
    }

    @Test
    void theFirstNodeOfAClusterBringsItsRulesAndALaterOneLosesThem() {
        ClusterWorld world = new ClusterWorld(1);
        world.earlierRules.put(
                "n1", List.of(rule("g", StrategyName.STICKY), rule("*", StrategyName.RANDOM)));
        world.earlierRules.put(
                "n2", List.of(rule("other", StrategyName.STICKY), rule("g", StrategyName.LOCAL)));
        world.start("n1");
        world.settle();
        world.start("n2");
        world.settle();
        for (Box box : world.boxes()) {
            assertThat(box.rules)
                    .containsExactly(
                            rule("g", StrategyName.STICKY), rule("*", StrategyName.RANDOM));
        }
        assertThat(world.registries.values().keySet())
                .filteredOn(key -> key.startsWith(MARK))
                .hasSize(3)
                .contains(MARK);
    }

    @Test
    void rulesThatWereAllTakenBackDoNotComeAgainWithANodeThatWasAway() {
        ClusterWorld world = new ClusterWorld(1, "n1", "n2");
        set(world.box("n1"), "g", StrategyName.RANDOM);
        world.settle();
        world.earlierRules.put("n2", world.box("n2").rules);
        world.kill("n2");
        reset(world.box("n1"), "g");
        world.settle();
        world.start("n2");
        world.settle();
        assertThat(world.boxes()).allSatisfy(box -> assertThat(box.rules).isEmpty());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10})
    void aRegistryThatLostItsDataGetsTheRulesFromTheNodesInTheirOrder(int seed) {
        ClusterWorld world =
                new ClusterWorld(seed, 1, GroupSettings.DEFAULTS, true, "n1", "n2", "n3");
        for (String share : List.of("g", "*", "h")) {
            set(world.box("n1"), share, StrategyName.RANDOM);
            world.settle();
        }
        world.registries.wipe();
        world.pass(5_000);
        assertThat(world.registries.values()).containsKey(MARK);
        assertThat(world.boxes())
                .allSatisfy(b -> assertThat(shares(b)).containsExactly("g", "*", "h"));
    }

    /** Whatever is lost and whoever changes what at the same time. */
    @Test
    void allNodesEndWithTheSameRulesInTheSameOrder() {
        for (int seed = 1; seed <= 100; seed++) {
            ClusterWorld world =
                    new ClusterWorld(seed, 1, GroupSettings.DEFAULTS, true, "n1", "n2", "n3");
            Random random = new Random(seed);
            outcomes.clear();
            int changes = 40;
            for (int i = 0; i < changes; i++) {
                Box box = world.boxes().get(random.nextInt(3));
                String share = "g" + random.nextInt(5);
                if (random.nextInt(4) == 0) {
                    reset(box, share);
                } else {
                    set(box, share, SOME.get(random.nextInt(SOME.size())));
                }
                if (random.nextInt(10) == 0) {
                    box.registry.disconnect();
                }
                world.work(random.nextInt(30));
            }
            world.pass(6_000);
            assertThat(outcomes).as("seed %s", seed).hasSize(changes).contains("changed");
            List<Rule> first = world.box("n1").rules;
            assertThat(world.boxes())
                    .as("seed %s", seed)
                    .allSatisfy(box -> assertThat(box.rules).isEqualTo(first));
            Box fresh = world.start("n4");
            world.settle();
            assertThat(fresh.rules).as("seed %s", seed).isEqualTo(first);
        }
    }
}
