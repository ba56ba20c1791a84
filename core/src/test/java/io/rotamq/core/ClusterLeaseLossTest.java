package io.rotamq.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.ClusterWorld.Box;
import io.rotamq.core.cluster.Outcome;
import io.rotamq.core.cluster.link.Frame;
import io.rotamq.core.cluster.registry.Registry.Write;
import io.rotamq.core.cluster.registry.RegistryKey;
import io.rotamq.core.port.DropReason;
import io.rotamq.core.port.GroupSettings;
import io.rotamq.core.port.GroupSettings.StrategyName;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Subscriptions on n2, which loses its lease or dies, and messages for them at n1. */
class ClusterLeaseLossTest {
    private static final String GROUP = "$share/g/t";
    private static final long GRACE = ClusterWorld.SETTINGS.peerWait();
    private static final long PAST_LEASE = 5_000;

    private ClusterWorld world = world(GroupSettings.DEFAULTS);

    private static ClusterWorld world(GroupSettings settings) {
        return new ClusterWorld(1, 2, settings, true, "n1", "n2");
    }

    private ClusterClient subscriber(String node, String id, String filter, long expiry) {
        ClusterClient client =
                new ClusterClient(world.box(node).node, 0, id)
                        .connect(1, expiry)
                        .subscribe(filter, 1);
        world.pass(1_000);
        return client;
    }

    private void offlineWorker(long expiry) {
        subscriber("n2", "worker", GROUP, expiry).drop();
        world.settle();
    }

    private void publish(String... payloads) {
        ClusterClient publisher =
                new ClusterClient(world.box("n1").node, 1, "publisher").connect(100, 0);
        List.of(payloads).forEach(payload -> publisher.publish("t", 1, payload));
        world.settle();
    }

    private List<String> workerRecords() {
        return world.registries.values().keySet().stream()
                .filter(key -> RegistryKey.parse(key) instanceof RegistryKey.OfWorker)
                .toList();
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 3_600})
    void aLostLeaseDestroysNoBacklog(long expiry) {
        ClusterClient worker = subscriber("n2", "worker", GROUP, expiry).stuck();
        publish("1", "2");
        world.box("n2").registry.partition();
        world.pass(PAST_LEASE);
        assertThat(world.box("n1").cluster().isLive("n2")).isFalse();
        publish("3");
        world.box("n2").registry.heal();
        worker.unstuck();
        world.pass(PAST_LEASE);
        assertThat(worker.news()).containsExactly("1", "2", "3");
        assertThat(world.dropped()).isZero();
    }

    /** n2 cannot announce the worker, and so cannot commit the move. */
    @Test
    void anUnansweredMoveOfTheOnlyWorkerDestroysNoBacklog() {
        moveTheOnlyWorkerToANodeThatLosesItsLease();
        publish("3");
        world.pass(PAST_LEASE);
        world.box("n2").registry.setFull(false);
        world.links.lose(null);
        world.pass(PAST_LEASE);
        ClusterClient worker = world.box("n2").client(0, "worker");
        world.pass(PAST_LEASE);
        assertThat(worker.news()).containsExactly("1", "2", "3");
        assertThat(world.dropped()).isZero();
        assertThat(workerRecords()).hasSize(1);
    }

    @Test
    void theWorkerOfAnUnansweredMoveStaysWithItsBacklogIfItsNewNodeStaysAway() {
        moveTheOnlyWorkerToANodeThatLosesItsLease();
        world.kill("n2");
        world.pass(3 * GRACE);

        assertThat(subscriber("n1", "worker", GROUP, 3_600).news()).containsExactly("1", "2");
        assertThat(world.dropped()).isZero();
    }

    private void moveTheOnlyWorkerToANodeThatLosesItsLease() {
        world = new ClusterWorld(1, 2, GroupSettings.DEFAULTS, true, "n1", "n2");
        subscriber("n1", "worker", GROUP, 3_600).drop();
        publish("1", "2");
        world.links.hold("n1", "n2");
        world.box("n2").client(0, "worker");
        world.settle();
        world.box("n2").registry.setFull(true);
        world.links.lose(Frame.Moved.class::isInstance);
        world.links.release("n1", "n2");
        world.settle();
        world.box("n2").registry.expireLease();
        world.pass(2 * PAST_LEASE);
        assertThat(world.box("n1").cluster().isLive("n2")).isFalse();
    }

    @Test
    void aRegistryThatLosesItsDataDestroysNoBacklog() {
        offlineWorker(3_600);
        publish("1");
        world.registries.wipe();
        world.pass(2 * GRACE);
        assertThat(subscriber("n2", "worker", GROUP, 3_600).news()).containsExactly("1");
    }

    @ParameterizedTest
    @EnumSource
    void aGroupKeepsCollectingForAnyWorkerWhileItsWorkersNodeIsDead(StrategyName strategy) {
        world = world(SharedWorld.settings(strategy));
        offlineWorker(3_600);
        world.kill("n2");
        world.pass(2 * GRACE);
        publish("1", "2");
        assertThat(subscriber("n1", "other", GROUP, 0).news()).containsExactly("1", "2");
    }

    @Test
    void theBacklogSurvivesARestartOfTheCollectingNode() {
        offlineWorker(3_600);
        publish("1");
        Box first = world.box("n1");
        Box second = world.box("n2");
        world.kill("n2");
        world.pass(PAST_LEASE);
        publish("2");
        world.kill("n1");
        world.restart("n1", first);
        world.pass(3 * GRACE);
        publish("3");
        world.restart("n2", second);
        world.pass(PAST_LEASE);
        assertThat(subscriber("n2", "worker", GROUP, 3_600).news()).containsExactly("1", "2", "3");
    }

    @Test
    void aWorkerOfARemovedNodeHasTimeToSubscribeAndReplacesItsPlaceholder() {
        offlineWorker(3_600);
        publish("1");
        world.kill("n2");
        world.pass(2 * GRACE);
        world.remove("n2");
        ClusterClient worker = world.box("n1").client(0, "worker");
        world.pass(GRACE / 2);
        worker.subscribe(GROUP, 1);
        world.pass(1_000);
        assertThat(worker.news()).containsExactly("1");
        worker.unsubscribe(GROUP);
        world.settle();
        assertThat(world.box("n1").node.groups()).isZero();
        assertThat(workerRecords()).isEmpty();
    }

    @Test
    void aNodeThatComesBackWithoutItsStoreDoesNotEndTheGroupAtOnce() {
        offlineWorker(3_600);
        publish("1");
        world.kill("n2");
        world.pass(2 * GRACE);
        world.start("n2");
        world.pass(GRACE / 2);
        assertThat(subscriber("n2", "worker", GROUP, 3_600).news()).containsExactly("1");
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 100})
    void theGroupEndsAfterTheSessionAndTheGracePeriodAndItsBacklogIsCounted(long expiry) {
        subscriber("n2", "worker", GROUP, expiry);
        world.kill("n2");
        world.pass(PAST_LEASE);
        world.remove("n2");
        publish("1", "2");
        world.pass(expiry * 1_000 + GRACE - PAST_LEASE);
        assertThat(world.dropped()).isZero();
        world.pass(2 * PAST_LEASE);
        assertThat(world.box("n1").dropped(DropReason.GROUP_ENDED)).isEqualTo(2);
        assertThat(world.box("n1").node.groups()).isZero();
        assertThat(workerRecords()).isEmpty();
    }

    @Test
    void aPlainSubscriberGetsWhatWasPublishedWhileItsNodeHadNoLease() {
        ClusterClient plain = subscriber("n2", "plain", "t", 0);
        world.box("n2").registry.partition();
        world.pass(PAST_LEASE);
        publish("1", "2");
        world.box("n2").registry.heal();
        world.pass(2 * GRACE);
        publish("3");
        assertThat(plain.news()).containsExactly("1", "2", "3");
    }

    @Test
    void messagesForPlainSubscribersOfADeadNodeAreCountedDuringTheGracePeriod() {
        subscriber("n2", "plain", "t", 0);
        world.kill("n2");
        world.pass(PAST_LEASE);
        publish("1", "2");
        world.pass(GRACE + PAST_LEASE);
        publish("unmatched");
        assertThat(world.box("n1").dropped(DropReason.PEER_LOST)).isEqualTo(2);
        assertThat(world.box("n1").node.memoryUsed()).isZero();
    }

    @Test
    void aNodeRestoresARecordThatSomebodyElseDeleted() {
        ClusterClient plain = subscriber("n2", "plain", "t", 0);
        world.box("n1")
                .registry
                .write(Write.remove(new RegistryKey.OfRoute("n2", "t").text()), new Outcome());
        world.pass(2_000);
        publish("1");
        assertThat(plain.news()).containsExactly("1");
    }
}
