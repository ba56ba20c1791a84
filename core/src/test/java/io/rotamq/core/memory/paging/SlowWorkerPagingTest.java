package io.rotamq.core.memory.paging;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.DurableBroker;
import io.rotamq.core.port.Counter;
import io.rotamq.core.port.GroupSettings.StrategyName;
import io.rotamq.core.port.Store.Kind;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A paged backlog whose slow worker has more keys than fit in the window. */
class SlowWorkerPagingTest {
    private static final int KEYS = 40 * PagingRig.RESIDENT;

    private static PagingRig rig(StrategyName strategy) {
        return new PagingRig(PagingRig.PAGING, PagingRig.group(strategy, Set.of()));
    }

    private static void publishOnePerKey(PagingRig rig) {
        for (int key = 1; key <= KEYS; key++) {
            rig.publish("key" + key, 1, key, key);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"KEY_SHARED", "HASH_TOPIC"})
    void theOtherWorkerGetsAllOfItsKeysWhileTheSlowOnesStayOnDisk(StrategyName strategy) {
        PagingRig rig = rig(strategy);
        DurableBroker.Peer slow = rig.subscribe("slow", "$share/g/#", 1);
        DurableBroker.Peer fast = rig.subscribe("fast", "$share/g/#", 1);
        publishOnePerKey(rig);

        int beforeTheSlowOneAnswers = rig.drain(fast).size();

        assertThat(rig.broker.entries(Kind.MESSAGE)).isLessThan(2 * PagingRig.RESIDENT);
        assertThat(rig.drain(slow)).hasSize(KEYS - beforeTheSlowOneAnswers);
        assertThat(rig.drain(fast)).isEmpty();
        rig.assertEmpty();
    }

    @Test
    void aNewWorkerGetsItsKeysFromTheSlowWorkersPages() {
        PagingRig rig = rig(StrategyName.KEY_SHARED);
        DurableBroker.Peer slow = rig.subscribe("slow", "$share/g/#", 1);
        DurableBroker.Peer fast = rig.subscribe("fast", "$share/g/#", 1);
        publishOnePerKey(rig);
        int done = rig.drain(fast).size();

        DurableBroker.Peer joined = rig.connect("joined");
        joined.subscribe("$share/g/#", 1);
        int moved = rig.drain(joined).size();

        assertThat(moved).isPositive();
        assertThat(rig.drain(slow)).hasSize(KEYS - done - moved);
        rig.assertEmpty();
    }

    @Test
    void theSlowWorkersMessagesAreMovedOnce() {
        PagingRig rig = rig(StrategyName.KEY_SHARED);
        DurableBroker.Peer slow = rig.subscribe("slow", "$share/g/#", 1);
        DurableBroker.Peer fast = rig.subscribe("fast", "$share/g/#", 1);
        publishOnePerKey(rig);

        rig.drain(fast);
        rig.passSeconds(3);
        rig.drain(slow);

        assertThat(rig.broker.node().total(Counter.PAGED_OUT)).isLessThan(2 * KEYS);
    }
}
