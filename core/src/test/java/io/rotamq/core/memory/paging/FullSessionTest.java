package io.rotamq.core.memory.paging;

import static io.rotamq.core.memory.paging.PagingRig.range;
import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.DurableBroker;
import io.rotamq.core.port.CoreSettings;
import io.rotamq.core.port.DropReason;
import io.rotamq.core.port.GroupSettings;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A session's queue keeps everything up to its quota, and then the session ends. */
class FullSessionTest {
    private static final long DISK = 400_000;

    private PagingRig rig = new PagingRig(PagingRig.PAGING, GroupSettings.DEFAULTS);

    private static PagingRig small() {
        return PagingRig.withLittleMemory(
                new CoreSettings.Paging(DISK, 1_000, 4, false, false, false, false),
                GroupSettings.DEFAULTS);
    }

    private DurableBroker.Peer subscribeClean(String id, String filter) {
        DurableBroker.Peer peer = rig.broker.peer(1, id).connect(true, 0, null);
        peer.subscribe(filter, 1);
        rig.broker.settle();
        peer.news();
        return peer;
    }

    /** Returns how many messages were published, all of them acknowledged. */
    private int publishUntilASessionEnds(String topic) {
        int published = 0;
        while (rig.dropped(DropReason.QUEUE_FULL) == 0) {
            assertThat(published).isLessThan(5_000);
            rig.publish(topic, 1, published + 1, ++published);
        }
        return published;
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 10, 300})
    void anOfflineSessionMissesNothingHoweverLongItIsAway(int queued) {
        DurableBroker.Peer backEnd = rig.subscribe("back-end", "t", 1);
        rig.publish("t", 1, 1, queued);
        backEnd.drop();
        rig.broker.pass(20 * 60_000);
        rig.publish("t", 1, queued + 1, 400);

        rig.broker.crash(20 * 60_000);
        rig.publish("t", 1, 401, 500);

        assertThat(rig.broker.node().pageBudget().messages()).isGreaterThan(450);
        assertThat(rig.drain(rig.connect("back-end"))).isEqualTo(range(1, 500));
        rig.assertEmpty();
    }

    @Test
    void aStalledCleanSessionMissesNothing() {
        DurableBroker.Peer stalled = subscribeClean("stalled", "t");
        rig.publish("t", 1, 1, 100);
        rig.passSeconds(20);
        rig.publish("t", 1, 101, 500);

        assertThat(rig.drain(stalled)).isEqualTo(range(1, 500));
    }

    @Test
    void aLimitThatTheOperatorHasSetHolds() {
        rig =
                new PagingRig(
                        new CoreSettings.Paging(1L << 30, 1_000, 4, true, false, false, false),
                        GroupSettings.DEFAULTS);
        rig.subscribe("back-end", "t", 1).drop();
        rig.publish("t", 1, 1, 100);

        assertThat(rig.drain(rig.connect("back-end"))).isEqualTo(range(81, 100));
    }

    @Test
    void aCleanSessionAtItsQuotaIsDisconnected() {
        rig = small();
        DurableBroker.Peer stalled = subscribeClean("stalled", "t");

        int published = publishUntilASessionEnds("t");

        assertThat(stalled.news()).containsExactly("1/1/1", "2/1/2", "DISCONNECT");
        assertThat(rig.dropped(DropReason.QUEUE_FULL)).isEqualTo(published).isGreaterThan(500);
        rig.assertEmpty();
    }

    @Test
    void anAbandonedSessionEndsAndStopsNeitherPublishersNorOtherSessions() {
        rig = small();
        rig.subscribe("abandoned", "all", 1).drop();
        rig.subscribe("back-end", "t", 1).drop();
        rig.publish("t", 1, 1, 100);

        int published = publishUntilASessionEnds("all");
        rig.publish("t", 1, 101, 200);

        assertThat(rig.dropped(DropReason.QUEUE_FULL)).isEqualTo(published).isGreaterThan(2_000);
        assertThat(rig.drain(rig.connect("back-end"))).isEqualTo(range(1, 200));
        rig.broker.crash();
        assertThat(rig.connect("abandoned").news()).containsExactly("NEW");
        rig.assertEmpty();
    }

    @Test
    void aQueueBeyondItsQuotaOfDiskIsReportedAndStillWhole() {
        rig = small();
        rig.subscribe("back-end", "t", 1).drop();
        rig.publish("t", 1, 1, 500);
        assertThat(rig.broker.node().pageBudget().problem()).isEmpty();

        rig.publish("t", 1, 501, 1_900);
        assertThat(rig.broker.node().pageBudget().used()).isLessThan(DISK * 2 / 3);
        assertThat(rig.broker.node().pageBudget().messages()).isLessThan(1_800);
        assertThat(rig.broker.node().pageBudget().problem()).contains("storage.queues.max-bytes");
        rig.broker.crash();

        assertThat(rig.drain(rig.connect("back-end"))).isEqualTo(range(1, 1_900));
        rig.assertEmpty();
    }

    @Test
    void aSleepingFleetLeavesAPartOfTheDiskToConnectedConsumers() {
        rig = small();
        range(1, 20).forEach(i -> rig.subscribe("device" + i, "fleet", 1).drop());
        rig.publish("fleet", 1, 1, 150);
        long ofFleet = rig.broker.node().pageBudget().used();
        assertThat(ofFleet).isBetween(DISK * 3 / 4, DISK * 7 / 8);

        DurableBroker.Peer slow = rig.subscribe("slow", "t", 1);
        rig.publish("t", 1, 1, 200);

        assertThat(rig.broker.node().pageBudget().used()).isGreaterThan(ofFleet + DISK / 20);
        assertThat(rig.drain(slow)).isEqualTo(range(1, 200));
        assertThat(rig.drain(rig.connect("device1"))).isEqualTo(range(1, 150));
    }

    @Test
    void onlyAsManySessionsEndAsMemoryRequires() {
        rig = small();
        List<DurableBroker.Peer> stalled =
                range(0, 7).stream().map(i -> subscribeClean("s" + i, "t" + i)).toList();

        for (int n = 0; n < 5_000 && rig.dropped(DropReason.QUEUE_FULL) == 0; n++) {
            rig.publish("t" + n % 8, 1, n + 1, n + 1);
        }

        assertThat(stalled).filteredOn(peer -> peer.received.contains("DISCONNECT")).hasSize(1);
    }
}
