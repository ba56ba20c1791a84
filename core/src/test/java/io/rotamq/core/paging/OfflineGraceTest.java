package io.rotamq.core.paging;

import static io.rotamq.core.paging.PagingRig.range;
import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.DurableBroker;
import io.rotamq.core.port.CoreSettings;
import io.rotamq.core.port.DropReason;
import io.rotamq.core.port.GroupSettings;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An offline session's queue goes on growing for a while. */
class OfflineGraceTest {
    private static final int GRACE_SECONDS = 60;
    private static final long DISK = 400_000;

    private PagingRig rig = rig(PagingRig.PAGING);

    private static PagingRig rig(CoreSettings.Paging paging) {
        return new PagingRig(
                paging.withOfflineGrace(GRACE_SECONDS * 1_000L), GroupSettings.DEFAULTS);
    }

    private static PagingRig withSmallDisk(boolean fixed) {
        return rig(new CoreSettings.Paging(DISK, 1_000, 4, false, false, fixed));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 10, 300})
    void missesNothingThroughACrashWhateverItHadQueued(int queued) {
        DurableBroker.Peer backEnd = rig.subscribe("back-end", "t", 1);
        rig.publish("t", 1, 1, queued);
        backEnd.drop();
        rig.publish("t", 1, queued + 1, 400);
        rig.passSeconds(GRACE_SECONDS / 2);

        rig.broker.crash();
        rig.publish("t", 1, 401, 500);

        assertThat(rig.broker.node().pageBudget().messages()).isGreaterThan(450);
        assertThat(rig.drain(rig.connect("back-end"))).isEqualTo(range(1, 500));
        rig.assertEmpty();
        assertThat(rig.broker.node().pageBudget().offline()).isZero();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void keepsItsLengthButStopsGrowingWhenTheGraceEnds(boolean crash) {
        rig.subscribe("back-end", "t", 1).drop();
        rig.publish("t", 1, 1, 300);
        rig.passSeconds(GRACE_SECONDS + 5);
        if (crash) {
            rig.broker.crash();
            rig.passSeconds(2);
        }
        assertThat(rig.dropped(DropReason.QUEUE_FULL)).isZero();

        rig.publish("t", 1, 301, 330);

        assertThat(rig.drain(rig.connect("back-end"))).isEqualTo(range(31, 330));
        assertThat(rig.dropped(DropReason.QUEUE_FULL)).isEqualTo(30);
    }

    @Test
    void eachDisconnectBeginsANewGrace() {
        rig.subscribe("back-end", "t", 1).drop();
        rig.passSeconds(GRACE_SECONDS + 5);
        rig.connect("back-end").drop();
        rig.publish("t", 1, 1, 100);

        assertThat(rig.drain(rig.connect("back-end"))).isEqualTo(range(1, 100));
    }

    @Test
    void aLimitThatTheOperatorHasSetHolds() {
        rig = rig(new CoreSettings.Paging(1L << 30, 1_000, 4, true, false, false));
        rig.subscribe("back-end", "t", 1).drop();
        rig.publish("t", 1, 1, 100);

        assertThat(rig.drain(rig.connect("back-end"))).isEqualTo(range(81, 100));
    }

    @Test
    void keepsTheQuotaOfAConnectedSession() {
        rig = withSmallDisk(true);
        DurableBroker.Peer backEnd = rig.subscribe("back-end", "t", 1);
        rig.publish("t", 1, 1, 1_650);
        assertThat(rig.broker.node().pageBudget().used()).isGreaterThan(DISK * 21 / 32);
        backEnd.drop();
        rig.broker.crash();
        rig.publish("t", 1, 1_651, 1_750);

        assertThat(rig.drain(rig.connect("back-end"))).isEqualTo(range(1, 1_750));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aSleepingFleetLeavesHalfOfTheDiskToConnectedConsumers(boolean fixed) {
        rig = withSmallDisk(fixed);
        range(1, 20).forEach(i -> rig.subscribe("device" + i, "fleet", 1).drop());
        rig.publish("fleet", 1, 1, 300);
        assertThat(rig.broker.node().pageBudget().used())
                .as("half, and what replaces the messages that each device had in memory")
                .isBetween(DISK / 2, DISK / 2 + 20 * 5 * 200);

        DurableBroker.Peer slow = rig.subscribe("slow", "t", 1);
        rig.publish("t", 1, 1, 800);

        assertThat(rig.broker.node().pageBudget().used()).isGreaterThan(DISK * 3 / 4);
        assertThat(rig.drain(slow)).isEqualTo(range(1, 800));
        List<Integer> kept = rig.drain(rig.connect("device1"));
        assertThat(kept).hasSizeGreaterThan(2 * PagingRig.QUEUE_LIMIT).isSorted().endsWith(300);
    }

    @Test
    void oneForgottenSessionDoesNotEndTheGraceOfOthers() {
        rig = withSmallDisk(true);
        rig.subscribe("forgotten", "all", 1).drop();
        rig.publish("all", 1, 1, 2_000);
        rig.subscribe("back-end", "t", 1).drop();
        rig.publish("t", 1, 1, 150);

        assertThat(rig.drain(rig.connect("back-end"))).isEqualTo(range(1, 150));
    }
}
