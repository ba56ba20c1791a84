package io.rotamq.core.paging;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.DurableBroker;
import io.rotamq.core.port.GroupSettings.StrategyName;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** A paged {@code key_shared} backlog whose slow member has more keys than fit in the window. */
class SlowMemberPagingTest {
    private static final int KEYS = 40 * PagingRig.RESIDENT;

    @Test
    void theOtherMemberGetsAllOfItsKeys() {
        PagingRig rig =
                new PagingRig(PagingRig.PAGING, PagingRig.group(StrategyName.KEY_SHARED, Set.of()));
        DurableBroker.Peer slow = rig.subscribe("slow", "$share/g/#", 1);
        DurableBroker.Peer fast = rig.subscribe("fast", "$share/g/#", 1);
        for (int key = 1; key <= KEYS; key++) {
            rig.publish("key" + key, 1, key, key);
        }
        assertThat(rig.broker.node().pageBudget().messages()).isPositive();

        int beforeTheSlowOneAnswers = rig.drain(fast).size();

        assertThat(rig.drain(slow)).hasSize(KEYS - beforeTheSlowOneAnswers);
        assertThat(rig.drain(fast)).isEmpty();
        rig.assertEmpty();
    }
}
