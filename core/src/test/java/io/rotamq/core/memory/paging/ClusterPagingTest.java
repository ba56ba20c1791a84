package io.rotamq.core.memory.paging;

import static io.rotamq.core.memory.paging.PagingRig.range;
import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.ClusterClient;
import io.rotamq.core.ClusterWorld;
import io.rotamq.core.port.Authorizer;
import io.rotamq.core.port.Authorizer.Decision;
import io.rotamq.core.port.Counter;
import io.rotamq.core.port.DropReason;
import io.rotamq.core.port.GroupSettings.StrategyName;
import io.rotamq.core.port.Identity;
import io.rotamq.mqtt.ReasonCode;
import io.rotamq.mqtt.topic.TopicFilter;
import io.rotamq.mqtt.topic.TopicName;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Paged queues that change nodes. */
class ClusterPagingTest {
    private static final int COUNT = 300;

    private final Set<String> denied = new HashSet<>();
    private final ClusterWorld world =
            new ClusterWorld(1, 2, PagingRig.group(StrategyName.KEY_SHARED, Set.of()), true);

    @BeforeEach
    void startNodes() {
        world.paging = PagingRig.PAGING;
        world.statefulNodes = Set.of("n1", "n2", "n3");
        world.authorizer =
                new Authorizer() {
                    @Override
                    public Decision publish(Identity client, TopicName topic) {
                        return Decision.ALLOWED;
                    }

                    @Override
                    public Decision subscribe(Identity client, TopicFilter filter) {
                        return denied.contains(filter.toString())
                                ? new Decision.Denied("revoked")
                                : Decision.ALLOWED;
                    }
                };
        List.of("n1", "n2", "n3").forEach(world::start);
        world.pass(1_100);
    }

    private ClusterClient connect(String node, String id) {
        return new ClusterClient(world.box(node).node, 0, id).connect(1, 3_600);
    }

    private void publish(String node, String topic, int qos, int first, int last) {
        ClusterClient publisher =
                new ClusterClient(world.box(node).node, 1, "publisher").connect(100, 0);
        world.settle();
        for (int number = first; number <= last; number++) {
            publisher.publish(topic, qos, String.valueOf(number));
            world.settle();
        }
        publisher.drop();
    }

    private ClusterClient fallBehind(int qos) {
        ClusterClient slow = connect("n1", "slow");
        world.settle();
        slow.subscribe("t", qos).subscribe("u", qos).stuck();
        world.settle();
        publish("n1", "t", qos, 1, COUNT);
        assertThat(paged("n1")).isGreaterThan(COUNT - 2 * PagingRig.RESIDENT);
        return slow;
    }

    /** Moves the session, and stops the world when the first pages have followed it. */
    private ClusterClient beginMove(String to) {
        ClusterClient moved = connect(to, "slow").stuck();
        while (world.box(to).total(Counter.PAGED_OUT) == 0) {
            world.work(1);
        }
        assertThat(paged("n1")).isGreaterThan(COUNT / 2);
        return moved;
    }

    private long paged(String node) {
        return world.box(node).node.pageBudget().messages();
    }

    private List<Integer> drain(ClusterClient client) {
        client.unstuck();
        world.pass(500);
        return client.news().stream().map(text -> Integer.valueOf(text.replace("!", ""))).toList();
    }

    @Test
    void anOfflineSessionMissesNothingAndResumesOnAnotherNode() {
        ClusterClient backEnd = connect("n1", "back-end");
        world.settle();
        backEnd.subscribe("t", 1);
        world.settle();
        backEnd.drop();
        publish("n2", "t", 1, 1, 1_200);

        assertThat(drain(connect("n3", "back-end"))).isEqualTo(PagingRig.range(1, 1_200));
    }

    /** Queues numbered messages with two after each that expire, and waits until those could go. */
    private void fallBehindExpiringMessages() {
        fallBehind(2);
        ClusterClient publisher =
                new ClusterClient(world.box("n1").node, 1, "mixed").connect(100, 0);
        world.settle();
        for (int number = COUNT + 1; number <= 2 * COUNT; number++) {
            publisher.publish("t", 2, String.valueOf(number));
            publisher.publish("t", 2, "0", false, 1);
            publisher.publish("t", 2, "0", false, 1);
            world.settle();
        }
        world.pass(63_000);
    }

    @Test
    void pagesWithHolesFollowTheirSessionOnceAndInOrder() {
        fallBehindExpiringMessages();
        assertThat(paged("n1")).isLessThan(2 * COUNT);

        connect("n2", "slow").stuck();
        while (paged("n1") > COUNT / 2) {
            world.work(1);
        }
        ClusterClient last = connect("n3", "slow");

        assertThat(drain(last)).isEqualTo(PagingRig.range(1, 2 * COUNT));
        assertThat(paged("n1") + paged("n2") + paged("n3")).isZero();
    }

    @Test
    void newerMessagesWaitBehindThePagesOfTwoPreviousOwners() {
        fallBehind(2);
        beginMove("n2");
        world.pause("n1");
        world.pass(100);
        publish("n2", "t", 2, COUNT + 1, COUNT + 50);
        ClusterClient last = connect("n3", "slow").stuck();
        world.pass(500);
        publish("n3", "t", 2, COUNT + 51, COUNT + 60);
        world.resume("n1");
        world.pass(2_000);

        assertThat(drain(last)).isEqualTo(range(1, COUNT + 60));
        assertThat(world.dropped() + paged("n1") + paged("n2") + paged("n3")).isZero();
    }

    @Test
    void aPageThatIsSentAgainAfterACrashIsNotDuplicated() {
        fallBehind(2);
        ClusterClient moved = beginMove("n2");
        ClusterWorld.Box previous = world.box("n1");
        world.kill("n1");
        world.pass(4_000);
        world.restart("n1", previous);
        world.pass(3_000);

        assertThat(drain(moved)).isEqualTo(range(1, COUNT));
    }

    @Test
    void newerMessagesWaitForThePagesOfADeadNode() {
        fallBehind(2);
        ClusterClient moved = beginMove("n2");
        ClusterWorld.Box previous = world.box("n1");
        world.kill("n1");
        world.pass(130_000);
        publish("n2", "t", 2, COUNT + 1, COUNT + 1);
        List<Integer> received = new ArrayList<>(drain(moved));
        assertThat(received).doesNotContain(COUNT + 1);

        world.restart("n1", previous);
        world.pass(3_000);
        received.addAll(drain(moved));

        assertThat(received).isEqualTo(range(1, COUNT + 1));
    }

    @Test
    void pagesWaitForAnOwnerThatStartsLaterWithAnEmptyRegistry() {
        ClusterWorld.Box owner = restartPreviousNodeAloneWithAnEmptyRegistry();
        world.pass(10 * world.cluster.peerWait());
        world.restart("n2", owner);
        world.start("n3");
        world.pass(3_000);

        ClusterClient returned = connect("n2", "slow").stuck();
        world.settle();
        assertThat(drain(returned)).isEqualTo(range(1, COUNT));
        assertThat(world.dropped()).isZero();
    }

    @Test
    void aClientThatReturnsBeforeTheOwnerIsRefused() {
        restartPreviousNodeAloneWithAnEmptyRegistry();
        world.pass(60_000);

        assertThat(connect("n1", "slow").connack.reasonCode())
                .isEqualTo(ReasonCode.SERVER_UNAVAILABLE);
    }

    @Test
    void pagesAreDroppedOnceAllNodesAreBackAndNoneHasTheSession() {
        restartPreviousNodeAloneWithAnEmptyRegistry();
        long left = paged("n1");
        List.of("n2", "n3").forEach(world::start);

        world.pass(world.cluster.peerWait() + 6_000);

        assertThat(paged("n1")).isZero();
        assertThat(world.box("n1").dropped(DropReason.SESSION_ENDED)).isPositive().isEqualTo(left);
    }

    /** Returns the killed node that the session was moving to. */
    private ClusterWorld.Box restartPreviousNodeAloneWithAnEmptyRegistry() {
        fallBehind(2);
        beginMove("n2");
        ClusterWorld.Box previous = world.box("n1");
        ClusterWorld.Box owner = world.box("n2");
        List.of("n1", "n2", "n3").forEach(world::kill);
        world.registries.wipe();
        world.restart("n1", previous);
        world.pass(500);
        return owner;
    }

    @Test
    void aFullAutomaticBudgetDoesNotEndTheWaitForASilentNode() {
        world.paging = PagingRig.SMALL_DISK;
        world.start("n4");
        world.pass(1_100);
        fallBehind(2);
        ClusterClient moved = beginMove("n4");
        ClusterWorld.Box previous = world.box("n1");
        world.kill("n1");
        world.pass(17_000);
        publish("n4", "t", 2, COUNT + 1, COUNT + 1_000);
        world.pass(3_000);

        world.restart("n1", previous);
        world.pass(3_000);

        assertThat(drain(moved)).containsExactlyInAnyOrderElementsOf(range(1, COUNT + 1_000));
    }

    @Test
    void aCleanStartGetsNoPagesOfTheEarlierSession() {
        fallBehind(1);
        beginMove("n2");
        ClusterWorld.Box previous = world.box("n1");
        world.kill("n1");
        world.pass(4_000);
        ClusterClient fresh =
                new ClusterClient(world.box("n2").node, 0, "slow").connect(1, 3_600, true, null);
        world.pass(200);
        fresh.subscribe("t", 1);
        world.restart("n1", previous);
        world.pass(2_000);

        assertThat(drain(fresh)).isEmpty();
        assertThat(paged("n1") + paged("n2")).isZero();
    }

    @Test
    void pagedMessagesOfARevokedTopicAreNotDelivered() {
        ClusterClient slow = fallBehind(1);
        publish("n1", "u", 1, 1_001, 1_020);

        denied.add("t");
        world.box("n1").node.reauthorize();
        world.settle();

        assertThat(drain(slow))
                .startsWith(1)
                .endsWith(range(1_001, 1_020).toArray(Integer[]::new))
                .hasSize(21);
        assertThat(world.box("n1").dropped(DropReason.NOT_AUTHORIZED)).isEqualTo(COUNT - 1);
    }

    @Test
    void keyQueuesStayPagedAndInOrderWhileTheirOwnersStop() {
        ClusterClient worker = connect("n3", "worker");
        world.settle();
        worker.subscribe("$share/g/t", 1).stuck();
        world.pass(1_000);
        publish("n1", "t", 1, 1, COUNT);

        world.stop("n1");
        world.pass(1_000);
        world.stop("n2");
        world.pass(1_000);
        publish("n3", "t", 1, COUNT + 1, COUNT + 20);

        assertThat(paged("n3")).isGreaterThan(COUNT - 2 * PagingRig.RESIDENT);
        assertThat(drain(worker)).isEqualTo(range(1, COUNT + 20));
    }
}
