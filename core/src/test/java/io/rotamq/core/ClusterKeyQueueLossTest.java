package io.rotamq.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.cluster.link.Frame;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Groups that keep order by key, when nodes are killed and frames get lost. */
class ClusterKeyQueueLossTest {
    private static final List<String> NODES = List.of("n1", "n2", "n3");
    private static final int KEYS = 12;

    private final KeyQueueCluster pool = new KeyQueueCluster(1, "n1", "n2", "n3");
    private final List<String> followers = new ArrayList<>(NODES);
    private String keeper = "";

    @BeforeEach
    void allWorkersHaveSomethingToDo() {
        NODES.forEach(node -> pool.worker(node, "at-" + node));
        keeper = pool.keeper();
        followers.remove(keeper);
        publishEachKey();
        assertThat(held("at-n1")).isNotEmpty();
        assertThat(held("at-n2")).isNotEmpty();
        assertThat(held("at-n3")).isNotEmpty();
    }

    private void publishEachKey() {
        for (int key = 0; key < KEYS; key++) {
            pool.publish(followers.getFirst(), "key" + key, 1);
        }
        pool.settle();
    }

    private List<String> held(String worker) {
        ClusterClient client = pool.workers.get(worker);
        return client == null ? List.of() : client.unacknowledged();
    }

    /** Workers that are left acknowledge one message after the other. */
    private void everyKeyGoesOn(int last) {
        pool.finish();
        assertThat(pool.received)
                .hasSize(KEYS)
                .allSatisfy((key, all) -> assertThat(all.getLast()).as(key).isEqualTo(last));
    }

    @Test
    void whatSurvivingMembersHaveHoldsItsKeyAfterTheNodeWithTheKeyQueuesIsKilled() {
        List<String> before = new ArrayList<>();
        followers.forEach(node -> before.addAll(held("at-" + node)));
        loseForGood(keeper);
        assertThat(pool.keeper()).isIn(followers);
        publishEachKey();
        List<String> after = new ArrayList<>();
        followers.forEach(node -> after.addAll(held("at-" + node)));
        // The keys of the dead node's worker are free, and no others.
        assertThat(after).hasSize(KEYS).containsAll(before);
        everyKeyGoesOn(2);
    }

    @Test
    void keysOfWorkersOnANodeThatIsKilledAreFree() {
        publishEachKey();
        loseForGood(followers.getLast());
        everyKeyGoesOn(2);
        assertThat(pool.keeper()).isEqualTo(keeper);
    }

    @Test
    void aNodeThatIsNotToldOfTheEndOfADeliveryAsksForIt() {
        publishEachKey();
        pool.world.links.lose(Frame.KeyReleased.class::isInstance);
        pool.finish();
        long lost = pool.received.values().stream().filter(all -> all.size() == 2).count();
        assertThat(lost).as("keys that wait in vain").isPositive();
        pool.world.links.lose(null);
        pool.pass(15_000);
        everyKeyGoesOn(2);
        assertThat(pool.repeats).isZero();
    }

    @Test
    void aNewOwnerWaitsForARegisteredNodeThatDoesNotReportItsKeys() {
        everyKeyGoesOn(1);
        pool.world.links.lose(Frame.KeyLockReport.class::isInstance);
        loseForGood(keeper);
        publishEachKey();
        pool.pass(30_000);
        assertThat(followers.stream().flatMap(node -> held("at-" + node).stream())).isEmpty();

        pool.world.links.lose(null);
        pool.pass(1_000);

        everyKeyGoesOn(2);
    }

    private void loseForGood(String node) {
        pool.kill(node);
        pool.pass(5_000);
        pool.world.remove(node);
        pool.pass(15_000);
    }

    /** Until then the others wait for it, since its store may have older jobs. */
    @ParameterizedTest
    @ValueSource(longs = {1_500, 15_000})
    void anOwnerThatRegistersLastAfterAllLeasesHaveEndedLearnsWhichKeysAreHeld(long later) {
        everyKeyGoesOn(1);
        NODES.forEach(this::loseLease);
        pool.pass(200);
        followers.forEach(this::allowRegistration);
        pool.pass(1_500);
        publishEachKey();
        pool.pass(later);
        assertThat(NODES.stream().flatMap(node -> held("at-" + node).stream())).isEmpty();
        allowRegistration(keeper);
        pool.pass(1_500);
        publishEachKey();

        assertThat(pool.keeper()).isEqualTo(keeper);
        assertThat(pool.received)
                .allSatisfy((key, all) -> assertThat(all).containsExactly(0, 1, 2));
        everyKeyGoesOn(3);
        assertThat(pool.repeats).isZero();
    }

    @Test
    void anOwnerThatCannotRegisterAgainPausesUntilItCan() {
        pool.publish(keeper, "local", 1);
        pool.settle();
        pool.finish();
        NODES.forEach(this::loseLease);
        pool.pass(200);
        pool.publish(keeper, "local", 1);
        pool.pass(20_000);
        assertThat(pool.received.get("local")).containsExactly(0, 1);

        NODES.forEach(this::allowRegistration);
        pool.pass(3_000);

        assertThat(pool.received.get("local")).containsExactly(0, 1, 2);
    }

    @Test
    void aGroupOfCleanSessionsWaitsForAnOwnerThatHasLostOnlyItsLease() {
        everyKeyGoesOn(1);
        List.copyOf(pool.workers.values()).forEach(each -> each.unsubscribe(KeyQueueCluster.GROUP));
        pool.workers.clear();
        pool.pass(1_000);
        ClusterClient worker = new ClusterClient(pool.world.box(followers.getFirst()).node, 0, "w");
        worker.connect(10, 0);
        pool.pass(500);
        pool.workers.put("w", worker.subscribe(KeyQueueCluster.GROUP, 1).stuck());
        pool.pass(1_000);
        pool.publish(followers.getFirst(), "late", 2);
        pool.settle();

        loseLease(keeper);
        pool.pass(1_000);
        pool.publish(followers.getFirst(), "late", 1);
        worker.acknowledgeOne();
        pool.pass(5_000);
        pool.finish();
        allowRegistration(keeper);
        pool.pass(5_000);
        pool.finish();

        assertThat(pool.received.get("late")).containsExactly(0, 1, 2, 3);
    }

    /** The node stays unregistered, because the registry refuses its writes. */
    private void loseLease(String node) {
        pool.world.box(node).registry.setFull(true);
        pool.world.box(node).registry.expireLease();
    }

    private void allowRegistration(String node) {
        pool.world.box(node).registry.setFull(false);
    }

    @Test
    void nothingIsHeldWhenEverythingIsDone() {
        everyKeyGoesOn(1);
        pool.world.boxes().forEach(box -> assertThat(box.open()).isZero());
        publishEachKey();
        assertThat(pool.received).allSatisfy((key, all) -> assertThat(all).hasSize(3));
    }
}
