package io.rotamq.core.cluster.migration;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.ClusterClient;
import io.rotamq.core.ClusterWorld;
import io.rotamq.core.cluster.migration.snapshot.Deduplicator;
import io.rotamq.core.port.Counter;
import io.rotamq.core.port.GroupSettings;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A session moves from n1 to n2 and on, and n1 forwards messages that n2 has delivered. */
class LateForwardingTest {
    private final ClusterWorld world =
            new ClusterWorld(1, 1, GroupSettings.DEFAULTS, true, "n1", "n2", "n3", "n4");

    private ClusterClient client(String node, String id) {
        ClusterClient client = world.box(node).client(0, id);
        world.settle();
        return client;
    }

    /** n1 stays subscribed until it hears from n3, and gets the messages of n4 late. */
    private ClusterClient moveToN2() {
        client("n1", "a").subscribe("t", 2);
        world.settle();
        world.links.hold("n3", "n1");
        world.links.hold("n4", "n1");
        return client("n2", "a");
    }

    private void publishBoth() {
        ClusterClient publisher = client("n4", "publisher");
        publisher.publish("t", 1, "one");
        publisher.publish("t", 2, "two");
        world.settle();
    }

    /** The client gets both messages once it has stopped waiting for n1, which seems alive. */
    private void receiveBoth(ClusterClient client, long silence) {
        world.links.jam("n1", "n2");
        world.pass(silence);
        publishBoth();
        assertThat(client.news()).containsExactly("one", "two");
    }

    private void letN1Forward() {
        world.links.release("n1", "n2");
        world.links.release("n4", "n1");
        world.pass(1_000);
        world.links.release("n3", "n1");
        world.pass(1_000);
    }

    private void assertOnlyQos1IsRepeatedAndCounted(ClusterClient client, String node) {
        assertThat(client.news()).containsExactly("one");
        assertThat(world.box(node).total(Counter.CLUSTER_UNCERTAIN)).isEqualTo(1);
        assertThat(world.dropped()).isZero();
    }

    @Test
    void theNextNodeKnowsThatTheSessionHadStoppedRemembering() {
        receiveBoth(moveToN2(), 2 * Deduplicator.MEMORY + 1_000);
        ClusterClient last = client("n3", "a");
        letN1Forward();
        assertOnlyQos1IsRepeatedAndCounted(last, "n3");
    }

    @ParameterizedTest
    @ValueSource(strings = {"n2", "n3"})
    void theSessionKnowsThatACrashErasedWhatItRemembered(String next) {
        receiveBoth(moveToN2(), Deduplicator.MEMORY + 1_000);
        ClusterWorld.Box killed = world.box("n2");
        world.kill("n2");
        world.restart("n2", killed);
        world.pass(5_000);
        ClusterClient last = client(next, "a");
        letN1Forward();
        assertOnlyQos1IsRepeatedAndCounted(last, next);
    }

    @ParameterizedTest
    @CsvSource({"n2, false", "n2, true", "n3, false", "n3, true"})
    void aQos2MessageThatOnlyThePreviousOwnerHasArrivesAfterAGap(String next, boolean crashes) {
        client("n1", "a").subscribe("t", 2);
        world.settle();
        world.links.hold("n3", "n1");
        world.links.hold("n4", "n1");
        client("n4", "early").publish("t", 2, "only forwarded");
        receiveBoth(client("n2", "a"), 2 * Deduplicator.MEMORY + 1_000);
        if (crashes) {
            ClusterWorld.Box killed = world.box("n2");
            world.kill("n2");
            world.restart("n2", killed);
            world.pass(4_000);
        }
        ClusterClient last = client(next, "a");

        letN1Forward();

        assertThat(last.news()).containsExactly("only forwarded", "one");
        assertThat(world.dropped()).isZero();
    }

    @Test
    void aSilenceInWhichTheSessionGotNothingLeavesNoDoubt() {
        moveToN2();
        world.links.jam("n1", "n2");
        world.links.hold("n4", "n2");
        publishBoth();
        world.pass(2 * Deduplicator.MEMORY + 1_000);
        ClusterClient last = client("n3", "a");
        world.links.release("n4", "n2");
        letN1Forward();
        assertThat(last.news()).containsExactly("one", "two");
        assertThat(world.total(Counter.CLUSTER_UNCERTAIN)).isZero();
    }

    @Test
    void aCrashBeforeTheMoveLeavesNoDoubt() {
        client("n1", "a").subscribe("t", 2);
        world.settle();
        ClusterWorld.Box killed = world.box("n1");
        world.kill("n1");
        world.restart("n1", killed);
        world.pass(5_000);
        world.links.hold("n4", "n1");
        publishBoth();
        client("n2", "a").drop();
        ClusterClient last = client("n3", "a");
        world.links.release("n4", "n1");
        world.pass(5_000);
        assertThat(last.news()).containsExactly("one", "two");
        assertThat(world.total(Counter.CLUSTER_UNCERTAIN)).isZero();
    }

    /**
     * n1 was removed although it runs. Its copy was left behind, and has the second message before
     * the session does.
     */
    @Test
    void aMessageOfAStaleCopyDoesNotOvertakeHeldOnes() {
        ClusterClient publisher = client("n4", "publisher");
        client("n1", "a").subscribe("t", 1).drop();
        world.pass(1_100);
        world.links.cut("n1", "n2");
        world.links.cut("n1", "n3");
        world.box("n1").registry.partition();
        world.pass(5_000);
        world.remove("n1");
        ClusterClient second = client("n2", "a");
        world.pass(2_000);
        assertThat(second.connack.sessionPresent()).isFalse();
        second.subscribe("t", 1);
        world.settle();
        world.links.jam("n4", "n2");
        ClusterClient last = client("n3", "a");
        publisher.publish("t", 1, "1");
        world.settle();
        world.links.jam("n4", "n3");
        publisher.publish("t", 1, "2");
        world.settle();

        world.links.heal("n1", "n2");
        world.links.heal("n1", "n3");
        world.box("n1").registry.heal();
        world.pass(6_000);
        world.links.release("n4", "n2");
        world.links.release("n4", "n3");
        world.pass(1_000);

        assertThat(last.received).containsExactly("1", "2");
    }
}
