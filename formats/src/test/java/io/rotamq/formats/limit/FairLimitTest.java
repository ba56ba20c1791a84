package io.rotamq.formats.limit;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class FairLimitTest {
    private final FairLimit limit = new FairLimit(10);
    private final List<String> evicted = new ArrayList<>();

    private FairLimit.Claim hold(String caller, String name, int amount) {
        FairLimit.Claim claim = limit.claim(() -> evicted.add(name));
        claim.hold(caller, amount);
        return claim;
    }

    @Test
    void theCallerThatHoldsMostLosesWhatHasBeenSilentForLongest() {
        hold("modest", "oldest", 3);
        FairLimit.Claim active = hold("greedy", "active", 3);
        hold("greedy", "silent", 3);
        active.hold("greedy", 3);

        hold("new", "newest", 2);

        assertThat(evicted).containsExactly("silent");
    }

    @Test
    void amongEqualCallersTheEarliestGoes() {
        for (int i = 0; i < 12; i++) {
            hold("caller " + i, "claim " + i, 1);
        }

        assertThat(evicted).containsExactly("claim 0", "claim 1");
    }

    @Test
    void aClaimAboveTheLimitEvictsOnlyItselfAndHoldsNothingAgain() {
        hold("modest", "small", 4);
        FairLimit.Claim huge = hold("greedy", "huge", 11);
        huge.hold("greedy", 6);

        hold("other", "fits", 6);

        assertThat(evicted).containsExactly("huge");
    }

    @Test
    void aClaimCountsForItsLatestCallerUntilItIsReleased() {
        hold("address", "moved", 4).hold("token", 4);
        hold("address", "released", 5).release();
        hold("address", "stranger", 3);

        assertThat(List.of(limit.evictOne(), limit.evictOne(), limit.evictOne()))
                .containsExactly(true, true, false);
        assertThat(evicted).containsExactly("moved", "stranger");
    }
}
