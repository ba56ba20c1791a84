package io.rotamq.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.cluster.link.Channels;
import io.rotamq.core.cluster.link.Frame;
import io.rotamq.core.port.Counter;
import io.rotamq.core.port.GroupSettings;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a SUBACK at one node promises about the publishers at the others. */
class ClusterSubackTest {
    private static final long LIMIT = ClusterWorld.SETTINGS.agreementWait();

    private ClusterWorld world = new ClusterWorld(2, "n1", "n2", "n3");

    private ClusterClient client(String node, String id) {
        ClusterClient client = world.box(node).client(1, id);
        world.settle();
        return client;
    }

    private void delayWatch(String node) {
        world.box(node).registry.partition();
    }

    private void resumeWatch(String node) {
        world.box(node).registry.heal();
        world.settle();
    }

    /** Stops at the very step in which the client is answered. */
    private void workUntilAnswered(ClusterClient client, String answer) {
        List<String> answers = client.answers();
        for (int i = 0; i < 1_000 && answers.isEmpty(); i++) {
            world.work(1);
            answers = client.answers();
        }
        assertThat(answers).containsExactly(answer);
    }

    private long late() {
        return world.total(Counter.CLUSTER_SUBACKS_LATE);
    }

    @ParameterizedTest
    @ValueSource(strings = {"t/#", "$share/g/t/#"})
    void aPublishAtAnyNodeRightAfterItIsDelivered(String filter) {
        for (int seed = 0; seed < 40; seed++) {
            world = new ClusterWorld(seed, 2, GroupSettings.DEFAULTS, seed % 2 == 0, "n1", "n2");
            ClusterClient publisher = client("n1", "publisher");
            ClusterClient subscriber = client("n2", "subscriber");

            workUntilAnswered(subscriber.subscribe(filter, 1), "SUBACK 1");
            publisher.publish("t/1", 1, "first");
            world.settle();

            assertThat(subscriber.news()).as("seed %d", seed).containsExactly("first");
            assertThat(late()).isZero();
        }
    }

    @Test
    void aSecondSubscriberWaitsForTheRouteThatTheFirstHasWritten() {
        ClusterClient first = client("n2", "first");
        ClusterClient second = client("n2", "second");
        delayWatch("n1");
        first.subscribe("t", 1);
        world.settle();
        second.subscribe("t", 1);
        world.settle();
        assertThat(first.answers()).isEmpty();
        assertThat(second.answers()).isEmpty();

        resumeWatch("n1");

        assertThat(first.answers()).containsExactly("SUBACK 1");
        assertThat(second.answers()).containsExactly("SUBACK 1");
        assertThat(late()).isZero();
    }

    @Test
    void aRouteThatAllNodesKnowIsGrantedAtOnce() {
        client("n2", "first").subscribe("t", 1);
        ClusterClient second = client("n2", "second");
        delayWatch("n1");
        client("n2", "other").subscribe("u", 1);
        world.settle();

        second.subscribe("t", 1);
        world.settle();

        assertThat(second.answers()).containsExactly("SUBACK 1");
    }

    @Test
    void aSlowNodeDelaysOneSubackAndIsAwaitedAgainOnceItHasCaughtUp() {
        ClusterClient subscriber = client("n2", "subscriber");
        world.links.hold("n1", "n2");
        subscriber.subscribe("a", 1);
        world.pass(LIMIT - 100);
        assertThat(subscriber.answers()).isEmpty();
        world.pass(400);
        assertThat(subscriber.answers()).containsExactly("SUBACK 1");

        workUntilAnswered(subscriber.subscribe("b", 1), "SUBACK 1");
        assertThat(late()).isEqualTo(2);

        world.links.release("n1", "n2");
        world.settle();
        delayWatch("n1");
        subscriber.subscribe("c", 1);
        world.settle();
        assertThat(subscriber.answers()).isEmpty();
        resumeWatch("n1");
        assertThat(subscriber.answers()).containsExactly("SUBACK 1");
        assertThat(late()).isEqualTo(2);
    }

    @Test
    void anUnsubackMeansThatTheWorkersPlaceIsFreeAtEveryNode() {
        ClusterClient leaver = client("n2", "leaver");
        workUntilAnswered(leaver.ask("$share/g/t", "subscription-type", "exclusive"), "SUBACK 1");
        ClusterClient successor = client("n1", "successor");
        delayWatch("n1");
        leaver.unsubscribe("$share/g/t");
        world.settle();
        assertThat(leaver.answers()).isEmpty();

        world.box("n1").registry.heal();
        workUntilAnswered(leaver, "UNSUBACK");

        workUntilAnswered(
                successor.ask("$share/g/t", "subscription-type", "exclusive"), "SUBACK 1");
    }

    @Test
    void aDeadNodeIsNotAwaited() {
        ClusterClient subscriber = client("n2", "subscriber");
        world.kill("n1");
        world.settle();

        workUntilAnswered(subscriber.subscribe("t", 1), "SUBACK 1");
    }

    @Test
    void aRestartedNodeIsAwaitedAndAnswers() {
        ClusterClient subscriber = client("n2", "subscriber");
        ClusterWorld.Box before = world.box("n1");
        world.stop("n1");
        world.restart("n1", before);
        world.settle();
        ClusterClient publisher = client("n1", "publisher");

        workUntilAnswered(subscriber.subscribe("t", 1), "SUBACK 1");
        publisher.publish("t", 1, "first");
        world.settle();

        assertThat(subscriber.news()).containsExactly("first");
        assertThat(late()).isZero();
    }

    @Test
    void aLostReportIsRepeatedOnTheNewStream() {
        ClusterClient subscriber = client("n2", "subscriber");
        world.links.hold("n1", "n2");
        subscriber.subscribe("t", 1);
        world.settle();
        world.links.cutOneWay("n1", "n2");
        world.links.release("n1", "n2");
        world.links.heal("n1", "n2");
        world.settle();

        assertThat(subscriber.answers()).containsExactly("SUBACK 1");
        assertThat(late()).isZero();
    }

    @Test
    void revisionsFromBeforeAWipeDoNotCount() {
        IntStream.range(0, 30).forEach(i -> client("n2", "old" + i).subscribe("old", 1));
        ClusterClient subscriber = client("n2", "subscriber");
        world.pass(500);
        world.registries.wipe();
        world.pass(5_000);

        delayWatch("n1");
        subscriber.subscribe("t", 1);
        world.settle();
        assertThat(subscriber.answers()).isEmpty();
        resumeWatch("n1");
        assertThat(subscriber.answers()).containsExactly("SUBACK 1");
    }

    @Test
    void subscriptionsOfOneRevisionShareAReportAndAnIdleClusterSendsNone() {
        List<ClusterClient> fleet =
                IntStream.range(0, 200).mapToObj(i -> client("n2", "d" + i)).toList();
        world.pass(500);
        reports();
        long revision = world.box("n1").cluster().membership().revision();

        IntStream.range(0, fleet.size()).forEach(i -> fleet.get(i).subscribe("d/" + i, 1));
        world.settle();

        fleet.forEach(each -> assertThat(each.answers()).containsExactly("SUBACK 1"));
        long revisions = world.box("n1").cluster().membership().revision() - revision;
        assertThat(reports()).isLessThanOrEqualTo(2 * revisions).isLessThan(2 * 200);
        world.pass(500);
        reports();
        world.pass(5_000);
        assertThat(reports()).isZero();
    }

    /** Since the last call. */
    private long reports() {
        return world.links.sent(Frame.Opaque.class).stream()
                .filter(frame -> frame.channel() == Channels.REVISIONS)
                .count();
    }

    @Test
    void aRetainedMessageThatAnotherNodeHasAcknowledgedIsReplayed() {
        ClusterClient publisher = client("n1", "publisher");
        ClusterClient subscriber = client("n2", "subscriber");
        publisher.retain("t/removed", 1, "stale");
        publisher.retain("t/changed", 1, "old");
        world.settle();
        publisher.answers();
        world.links.hold("n1", "n2");
        publisher.retain("t/removed", 1, "");
        publisher.retain("t/changed", 1, "new");
        world.settle();
        assertThat(publisher.answers()).hasSize(2);

        subscriber.subscribe("t/#", 1);
        world.settle();
        world.links.release("n1", "n2");
        world.settle();

        assertThat(subscriber.news()).containsExactly("new");
    }

    @Test
    void aRetainedMessageThatIsPublishedBeforeTheSubackArrivesOnce() {
        ClusterClient unaware = client("n1", "unaware");
        ClusterClient aware = client("n3", "aware");
        ClusterClient subscriber = client("n2", "subscriber");
        delayWatch("n1");
        subscriber.subscribe("t/#", 1);
        world.settle();

        unaware.retain("t/1", 1, "from n1");
        subscriber.retain("t/2", 1, "from n2");
        aware.retain("t/3", 1, "from n3");
        world.settle();
        resumeWatch("n1");

        assertThat(subscriber.news()).containsExactlyInAnyOrder("from n1", "from n2", "from n3");
    }

    @Test
    void aClientThatLeavesBeforeItsSubackGetsTheRetainedMessagesWhenItReturns() {
        client("n1", "publisher").retain("t", 1, "state");
        ClusterClient subscriber = client("n2", "subscriber");
        delayWatch("n1");
        subscriber.subscribe("t", 1);
        world.settle();
        subscriber.drop();
        resumeWatch("n1");

        assertThat(client("n2", "subscriber").news()).containsExactly("state");
    }
}
