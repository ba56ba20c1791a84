package io.rotamq.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.plaingroup.Group;
import io.rotamq.core.plaingroup.GroupSnapshot.WorkerSnapshot;
import io.rotamq.core.port.GroupSettings;
import io.rotamq.core.port.GroupSettings.OfflineWorkers;
import io.rotamq.core.port.GroupSettings.Overflow;
import io.rotamq.core.port.GroupSettings.StrategyName;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** Strategies over several nodes. */
class ClusterOrderTest {
    private static final String GROUP = "$share/g/#";

    private ClusterWorld world = world(StrategyName.ROUND_ROBIN_PER_GROUP);

    private static ClusterWorld world(StrategyName strategy) {
        GroupSettings settings =
                SharedWorld.settings(strategy, OfflineWorkers.SKIP, Overflow.SLOW, 1_000);
        return new ClusterWorld(1, 2, settings, true, "n1", "n2", "n3");
    }

    private ClusterClient worker(String node, String id, int window) {
        ClusterClient worker = new ClusterClient(world.box(node).node, 0, id);
        worker.connect(window, 3_600).subscribe(GROUP, 1);
        world.settle();
        return worker;
    }

    private ClusterClient publisher(String node, String id) {
        ClusterClient publisher = world.box(node).client(1, id);
        world.settle();
        return publisher;
    }

    private Group group(String node) {
        Group[] found = new Group[1];
        world.box(node).node.forEachGroup(group -> found[0] = group);
        return Objects.requireNonNull(found[0]);
    }

    @Test
    void localPrefersWorkersOfThisNodeAndTurnsToOthersOnlyWhenThereAreNone() {
        world = world(StrategyName.LOCAL);
        ClusterClient here = worker("n1", "here", 5);
        ClusterClient there = worker("n2", "there", 100);
        ClusterClient publisher = publisher("n1", "p");
        for (int i = 0; i < 20; i++) {
            publisher.publish("t", 1, "a" + i);
            world.settle();
        }
        assertThat(here.news()).hasSize(20);
        here.stuck();
        for (int i = 0; i < 20; i++) {
            publisher.publish("t", 1, "b" + i);
            world.settle();
        }
        assertThat(here.news()).hasSize(5);
        assertThat(there.news()).hasSize(15);
    }

    @Test
    void allNodesAgreeWhoOwnsATopic() {
        world = world(StrategyName.HASH_TOPIC);
        List<ClusterClient> workers =
                List.of(worker("n3", "x", 100), worker("n1", "y", 100), worker("n2", "z", 100));
        List<ClusterClient> publishers =
                List.of(publisher("n1", "p1"), publisher("n2", "p2"), publisher("n3", "p3"));
        for (int topic = 0; topic < 60; topic++) {
            for (ClusterClient publisher : publishers) {
                publisher.publish("t" + topic, 1, "topic " + topic);
            }
        }
        world.settle();
        int total = 0;
        for (ClusterClient worker : workers) {
            assertThat(worker.received).isNotEmpty();
            for (String message : List.copyOf(worker.received)) {
                assertThat(worker.received.stream().filter(message::equals)).hasSize(3);
            }
            total += worker.received.size();
        }
        assertThat(total).isEqualTo(180);
    }

    @Test
    void aPublisherStaysWithItsWorkerOnAnotherNodeInOrderThroughRefusals() {
        world = world(StrategyName.STICKY);
        ClusterClient only = worker("n2", "only", 3).stuck();
        ClusterClient publisher = publisher("n1", "p");
        ClusterClient plain = publisher("n3", "q");
        only.subscribe("plain", 1);
        world.settle();
        List<String> expected = new ArrayList<>();
        for (int i = 0; i < 60; i++) {
            // Others take from its window, so that this node is wrong about it.
            plain.publish("plain", 1, "x" + i);
            publisher.publish("t", 1, "m" + i);
            expected.add("m" + i);
            if (i % 3 == 0) {
                world.settle();
            }
            if (i % 5 == 4) {
                only.unstuck();
                only.stuck();
            }
        }
        only.unstuck();
        world.settle();
        world.pass(1_000);
        assertThat(only.received.stream().filter(m -> m.startsWith("m")).toList())
                .isEqualTo(expected);
    }

    @Test
    void theSuccessorOfALostWorkerBeginsWithWhatComesBack() {
        world = world(StrategyName.FAILOVER);
        ClusterClient first = worker("n2", "first", 100);
        ClusterClient second = worker("n3", "second", 100);
        ClusterClient publisher = publisher("n1", "p");
        for (int i = 0; i < 5; i++) {
            publisher.publish("t", 1, "m" + i);
        }
        world.settle();
        assertThat(first.news()).hasSize(5);
        world.links.hold("n1", "n2");
        for (int i = 5; i < 10; i++) {
            publisher.publish("t", 1, "m" + i);
        }
        world.settle();
        first.drop();
        world.settle();
        for (int i = 10; i < 15; i++) {
            publisher.publish("t", 1, "m" + i);
        }
        world.settle();
        assertThat(second.received).isEmpty();
        world.links.release("n1", "n2");
        world.settle();
        assertThat(second.received)
                .containsExactly("m5", "m6", "m7", "m8", "m9", "m10", "m11", "m12", "m13", "m14");
    }

    @Test
    void oneWorkerIsActiveForAllNodesTheOneThatIsThereForTheLongestTime() {
        world = world(StrategyName.FAILOVER);
        ClusterClient a = worker("n2", "a", 100);
        ClusterClient b = worker("n1", "b", 100);
        List<ClusterClient> publishers =
                List.of(publisher("n1", "p1"), publisher("n2", "p2"), publisher("n3", "p3"));
        publishers.forEach(p -> p.publish("t", 1, "1"));
        world.settle();
        assertThat(a.news()).hasSize(3);
        a.drop();
        world.settle();
        publishers.forEach(p -> p.publish("t", 1, "2"));
        world.settle();
        assertThat(b.news()).hasSize(3);
        ClusterClient again = world.box("n2").client(0, "a");
        world.settle();
        publishers.forEach(p -> p.publish("t", 1, "3"));
        world.settle();
        assertThat(b.news()).hasSize(3);
        assertThat(again.news()).isEmpty();
        // Who comes now has heard nothing of all that.
        world.start("n4");
        world.settle();
        publisher("n4", "p4").publish("t", 1, "4");
        world.settle();
        assertThat(b.news()).hasSize(1);
    }

    @Test
    void anExclusiveGroupHasOneWorkerInTheCluster() {
        world = world(StrategyName.EXCLUSIVE);
        ClusterClient first = worker("n1", "first", 100);
        ClusterClient second = worker("n2", "second", 100);
        assertThat(first.answers()).containsExactly("SUBACK 1");
        assertThat(second.answers()).containsExactly("SUBACK 151");
        first.unsubscribe(GROUP);
        world.settle();
        second.subscribe(GROUP, 1);
        world.settle();
        assertThat(second.answers()).containsExactly("SUBACK 1");
    }

    @Test
    void twoThatJoinAnExclusiveGroupAtOnceDoNotBothGetMessages() {
        world = world(StrategyName.EXCLUSIVE);
        ClusterClient one = world.box("n1").client(0, "one");
        ClusterClient two = world.box("n2").client(0, "two");
        world.settle();
        one.subscribe(GROUP, 1);
        two.subscribe(GROUP, 1);
        world.settle();
        for (String node : List.of("n1", "n2", "n3")) {
            ClusterClient publisher = publisher(node, "p-" + node);
            for (int i = 0; i < 5; i++) {
                publisher.publish("t", 1, node + i);
            }
            world.settle();
        }
        assertThat(one.received.size() + two.received.size()).isEqualTo(15);
        assertThat(List.of(one.received.size(), two.received.size())).contains(0);
    }

    @Test
    void aGroupShowsWhichNodeAWorkerIsOn() {
        worker("n1", "a", 100);
        worker("n2", "b", 7);
        List<WorkerSnapshot> workers = group("n1").snapshot().workers();
        assertThat(workers).extracting(WorkerSnapshot::clientId).containsExactly("a", "b");
        assertThat(workers).extracting(WorkerSnapshot::node).containsExactly(null, "n2");
        assertThat(workers.get(1).connection()).isNotNull();
        assertThat(group("n2").snapshot().workers())
                .extracting(WorkerSnapshot::clientId)
                .containsExactly("b", "a");
    }

    @Test
    void aNodeThatLostItsLeaseIsKnownAgainWithAllItsWorkers() {
        ClusterClient a = worker("n1", "a", 100);
        ClusterClient b = worker("n2", "b", 100);
        world.box("n2").registry.expireLease();
        world.settle();
        world.pass(500);
        assertThat(group("n1").snapshot().workers()).hasSize(2);
        ClusterClient publisher = publisher("n1", "p");
        for (int i = 0; i < 10; i++) {
            publisher.publish("t", 1, "m" + i);
            world.settle();
        }
        assertThat(a.news()).hasSize(5);
        assertThat(b.news()).hasSize(5);
    }

    @Test
    void subackWaitsForTheRegistryButNotForEver() {
        ClusterClient a = world.box("n1").client(0, "a");
        ClusterClient b = world.box("n1").client(1, "b");
        world.settle();
        world.registries.halt();
        a.subscribe(GROUP, 1);
        b.subscribe("plain", 1);
        world.settle();
        assertThat(a.answers()).isEmpty();
        assertThat(b.answers()).isEmpty();
        world.pass(2_100);
        assertThat(a.answers()).containsExactly("SUBACK 1");
        assertThat(b.answers()).containsExactly("SUBACK 1");
        world.registries.resume();
        world.pass(5_000);
        assertThat(group("n2").snapshot().workers()).hasSize(1);
        publisher("n2", "p").publish("plain", 1, "m");
        world.settle();
        assertThat(b.news()).containsExactly("m");
    }
}
