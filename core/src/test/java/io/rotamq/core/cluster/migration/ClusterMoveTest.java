package io.rotamq.core.cluster.migration;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.ClusterClient;
import io.rotamq.core.ClusterWorld;
import io.rotamq.core.NodeInternals;
import io.rotamq.core.cluster.link.Frame;
import io.rotamq.core.port.Counter;
import io.rotamq.core.port.GroupOptions;
import io.rotamq.core.port.GroupSettings;
import io.rotamq.core.port.GroupSettings.Choice;
import io.rotamq.core.port.GroupSettings.OfflineWorkers;
import io.rotamq.core.port.RetryPolicy;
import io.rotamq.mqtt.ReasonCode;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Sessions and backlogs that change their node while streams lag, answers get lost and processes
 * end.
 */
class ClusterMoveTest {
    private static final String GROUP = "$share/g/t";

    private ClusterWorld world = world(OfflineWorkers.KEEP);

    private static ClusterWorld world(OfflineWorkers offline) {
        GroupSettings settings =
                new GroupSettings(
                        "test",
                        Choice.DEFAULT,
                        offline,
                        GroupSettings.DEFAULTS.backlog(),
                        100,
                        GroupOptions.DEFAULTS.with(RetryPolicy.IMMEDIATE));
        return new ClusterWorld(1, 1, settings, true, "n1", "n2", "n3");
    }

    private ClusterClient client(String node, String id) {
        ClusterClient client = world.box(node).client(0, id);
        world.settle();
        return client;
    }

    private ClusterClient subscriber(String node, String id, String filter) {
        ClusterClient client = client(node, id).subscribe(filter, 2);
        world.settle();
        return client;
    }

    private void publish(int qos, String payload) {
        client("n3", "publisher of " + payload).publish("t", qos, payload);
        world.settle();
    }

    /**
     * The session of {@code a} holds a message of each QoS for its group; returns another worker.
     */
    private ClusterClient keepForAnAbsentWorker() {
        subscriber("n1", "a", GROUP).drop();
        world.settle();
        publish(1, "one");
        publish(2, "two");
        return subscriber("n3", "b", GROUP);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void whatWasDeliveredBeforeTheMoveIsNotDeliveredAgainWhenItReachesTheNewNodeLate(int qos) {
        subscriber("n2", "other", "t");
        ClusterClient before = subscriber("n1", "a", "t");
        world.links.hold("n3", "n2");
        publish(qos, "early");
        assertThat(before.news()).containsExactly("early");

        ClusterClient after = client("n2", "a");
        world.links.release("n3", "n2");
        publish(qos, "late");
        world.pass(2_000);
        assertThat(after.news()).containsExactly("late");
    }

    @Test
    void whatReachesTheOldNodeLongAfterTheMoveFollowsItsSessionOnceAndInOrder() {
        subscriber("n1", "a", "t");
        world.links.hold("n3", "n1");
        publish(2, "to the old node");
        ClusterClient after = client("n2", "a");
        publish(2, "to both");
        world.pass(20_000);
        world.links.release("n3", "n1");
        world.pass(2_000);
        assertThat(after.news()).containsExactly("to the old node", "to both");
        assertThat(world.box("n1").node.sessionMemoryUsed()).isZero();
        assertThat(world.dropped()).isZero();
    }

    @Test
    void aMovedSessionWaitsForWhatANodeThatIsCutOffHasStoredForIt() {
        subscriber("n1", "a", "t");
        world.links.cut("n3", "n1");
        publish(2, "stored at n3");
        ClusterClient after = client("n2", "a");
        world.pass(ClusterWorld.SETTINGS.peerWait() + 1_000);

        world.links.heal("n3", "n1");
        world.pass(2_000);

        assertThat(after.news()).containsExactly("stored at n3");
        assertThat(world.box("n1").node.sessionMemoryUsed()).isZero();
    }

    @Test
    void theOldCopyWaitsForADeadNodeUntilThatIsRemoved() {
        subscriber("n1", "a", "t");
        world.pass(1_000);
        world.kill("n3");
        client("n2", "a");
        world.pass(ClusterWorld.SETTINGS.peerWait() + 5_000);
        assertThat(world.box("n1").node.sessionMemoryUsed()).isPositive();

        world.remove("n3");
        world.pass(1_000);

        assertThat(world.total(Counter.CLUSTER_MOVES_UNHEARD)).isZero();
        assertThat(world.box("n1").node.sessionMemoryUsed()).isZero();
    }

    @Test
    void aNodeThatMissesTheWordThatASessionHasArrivedAsksAgainAndGivesNothingBack() {
        ClusterClient other = keepForAnAbsentWorker();
        world.links.lose(Frame.Moved.class::isInstance);
        ClusterClient after = client("n2", "a");
        world.pass(3_000);
        world.links.lose(null);
        world.pass(60_000);
        assertThat(after.news()).containsExactly("one", "two");
        assertThat(other.news()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"n1", "n2"})
    void ifEitherNodeIsKilledBeforeThatWordTheRecordDecidesAndNothingIsRepeated(String node) {
        ClusterClient other = keepForAnAbsentWorker();
        world.links.lose(Frame.Moved.class::isInstance);
        ClusterClient after = client("n2", "a");
        assertThat(after.news()).containsExactly("one", "two");
        after.unsubscribe(GROUP);
        world.settle();

        ClusterWorld.Box killed = world.box(node);
        world.kill(node);
        world.pass(5_000);
        world.restart(node, killed);
        world.pass(10_000);

        assertThat(other.news()).isEmpty();
        assertThat(world.total(Counter.CLUSTER_UNCERTAIN)).isZero();
        assertThat(world.dropped()).isZero();
        assertThat(world.box("n1").node.sessionMemoryUsed()).isZero();
    }

    @Test
    void aSessionThatNoHeirGotGoesOnWhenItsNodeIsBack() {
        keepForAnAbsentWorker();
        world.links.lose(Frame.Session.class::isInstance);
        ClusterWorld.Box stopped = world.box("n1");
        stopped.shard(0).handOver();
        world.pass(1_000);
        world.kill("n1");
        world.restart("n1", stopped);
        world.pass(5_000);
        assertThat(client("n1", "a").news()).containsExactly("one", "two");
    }

    @Test
    void aSessionThatMovedForAClientThatDidNotStayExpires() {
        new ClusterClient(world.box("n1").node, 0, "a").connect(100, 5);
        world.settle();
        world.box("n2").client(0, "a").drop();
        world.pass(1_000);
        assertThat(world.box("n2").node.sessions()).isEqualTo(1);
        world.pass(5_000);
        assertThat(world.box("n2").node.sessions()).isZero();
    }

    @Test
    void aSessionIsFoundWheneverTheAnswerOfTheRegistryIsLost() {
        for (int steps = 0; steps < 12; steps++) {
            world = world(OfflineWorkers.KEEP);
            keepForAnAbsentWorker();
            world.box("n2").client(0, "a").drop();
            world.work(steps);
            world.box("n2").registry.disconnect();
            world.pass(10_000);
            assertThat(client("n3", "a").news())
                    .as("after %d steps", steps)
                    .containsExactly("one", "two");
        }
    }

    @Test
    void sessionsAreOwnedAgainAfterTheRegistryHasLostItsData() {
        ClusterClient other = keepForAnAbsentWorker();
        world.registries.wipe();
        world.pass(5_000);
        assertThat(other.isClosed()).isFalse();
        assertThat(client("n2", "a").news()).containsExactly("one", "two");
    }

    @Test
    void theBacklogOfANodeThatStopsWaitsAtAnotherInItsOrder() {
        world = world(OfflineWorkers.SKIP);
        subscriber("n1", "a", GROUP).drop();
        List<String> all = IntStream.range(0, 50).mapToObj(String::valueOf).toList();
        all.forEach(payload -> publish(2, payload));
        world.stop("n3");
        assertThat(client("n2", "a").news()).isEqualTo(all);
        assertThat(world.dropped()).isZero();
    }

    @Test
    void aMessageOfQos2ThatWaitedLeavesItsNodeOnlyWhenThatIsOnTheDisk() {
        world = world(OfflineWorkers.SKIP);
        subscriber("n1", "a", GROUP).drop();
        publish(2, "once");
        world.box("n3").storing = false;
        ClusterClient back = client("n1", "a");
        assertThat(back.news()).isEmpty();
        world.box("n3").storing = true;
        world.settle();
        assertThat(back.news()).containsExactly("once");
    }

    @Test
    void nothingIsLostWhenAllNodesAreStoppedAtNearlyTheSameMoment() {
        for (int lead = 0; lead < 20; lead++) {
            world = world(OfflineWorkers.KEEP);
            keepForAnAbsentWorker().drop();
            List<ClusterWorld.Box> all = world.boxes();
            world.goesOnStopping("n1");
            world.work(lead);
            for (int looks = 0; looks < 200; looks++) {
                world.boxes().forEach(box -> world.goesOnStopping(box.name));
                if (looks < 100) {
                    world.work(1);
                } else {
                    world.pass(50);
                }
            }
            assertThat(world.boxes()).isEmpty();
            all.forEach(box -> world.restart(box.name, box));
            world.pass(10_000);
            assertThat(client("n2", "a").news())
                    .as("%d steps ahead", lead)
                    .containsExactly("one", "two");
        }
    }

    @Test
    void aMoveThatTheRegistryCannotCommitLosesNothing() {
        subscriber("n1", "a", "t");
        ClusterClient publisher = client("n3", "publisher");
        world.links.hold("n1", "n2");
        ClusterClient refused = client("n2", "a");
        world.registries.halt();
        world.links.release("n1", "n2");
        world.pass(20_000);
        publisher.publish("t", 2, "still");
        world.pass(1_000);
        assertThat(refused.connack.reasonCode()).isEqualTo(ReasonCode.SERVER_UNAVAILABLE);

        world.registries.resume();
        world.pass(5_000);

        assertThat(client("n2", "a").news()).containsExactly("still");
    }

    @Test
    void aNodeWhoseDiskHasFailedLeavesTheSessionWhereItIs() {
        world = new ClusterWorld(1, 1, GroupSettings.DEFAULTS, false, "n1", "n2", "n3");
        subscriber("n1", "a", "t").drop();
        publish(2, "kept");
        world.box("n2").store.fail("broken");

        ClusterClient refused = client("n2", "a");
        world.pass(2_000);

        assertThat(refused.connack.reasonCode()).isEqualTo(ReasonCode.SERVER_UNAVAILABLE);
        world.kill("n2");
        assertThat(client("n1", "a").news()).containsExactly("kept");
    }

    @ParameterizedTest
    @ValueSource(strings = {"n2", "n3"})
    void aNodeThatStopsPassesOverAnHeirWhoseDiskIsFull(String full) {
        passesOver(full, box -> box.store.setFreeBytes(0));
    }

    @ParameterizedTest
    @ValueSource(strings = {"n2", "n3"})
    void aNodeThatStopsPassesOverAnHeirWhoseMemoryIsFull(String full) {
        passesOver(
                full,
                box ->
                        NodeInternals.memory(box.node)
                                .charge(NodeInternals.memory(box.node).limit()));
    }

    /** With a session that has a message, and with a backlog. */
    private void passesOver(String full, Consumer<ClusterWorld.Box> fill) {
        world = world(OfflineWorkers.SKIP);
        subscriber("n1", "a", GROUP).subscribe("own", 2).drop();
        ClusterClient publisher = client("n1", "publisher");
        publisher.publish("own", 2, "queued");
        publisher.publish("t", 2, "in the backlog");
        world.settle();
        fill.accept(world.box(full));
        world.stop("n1");
        assertThat(world.box(full).node.sessions()).isZero();
        assertThat(client(full.equals("n2") ? "n3" : "n2", "a").news())
                .containsExactly("queued", "in the backlog");
        assertThat(world.dropped()).isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {"n2", "n3"})
    void aNodeThatStopsPassesOverAnHeirWhoseBacklogIsFull(String full) {
        world = world(OfflineWorkers.SKIP);
        subscriber("n2", "a", GROUP).drop();
        int most = GroupSettings.DEFAULTS.backlog().maximumMessages();
        fill(full, most);
        client("n1", "publisher").publish("t", 2, "last");
        world.settle();
        world.stop("n1");
        assertThat(client("n2", "a").news()).hasSize(most + 1).contains("last");
    }

    @Test
    void aLongBacklogGoesToOneHeirThoughThatIsSlow() {
        world = world(OfflineWorkers.SKIP);
        subscriber("n2", "a", GROUP).drop();
        List<String> all = fill("n1", 5_000);
        List<ClusterWorld.Box> heirs = List.of(world.box("n2"), world.box("n3"));
        heirs.forEach(heir -> heir.storing = false);
        for (int looks = 0; looks < 30; looks++) {
            world.goesOnStopping("n1");
            world.pass(50);
        }
        heirs.forEach(heir -> heir.storing = true);
        world.stop("n1");
        assertThat(client("n2", "a").news()).isEqualTo(all);
    }

    /** By many publishers, for each is slowed. */
    private List<String> fill(String node, int messages) {
        List<String> all = IntStream.range(0, messages).mapToObj(String::valueOf).toList();
        for (int i = 0; i < messages; i += 50) {
            ClusterClient filler = client(node, "filler" + i);
            all.subList(i, i + 50).forEach(payload -> filler.publish("t", 1, payload));
        }
        world.settle();
        return all;
    }
}
