package io.rotamq.core.cluster.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * {@link SeveralNodesTest} with a {@link RoamingWorkload}; it takes the same options.
 *
 * <p>It has found these planted faults: a held message is paged; a session that moves again forgets
 * its wait for the earlier owner; the wait of an idle session runs out while its previous owner is
 * away; the previous owner withdraws its route before it has committed the end of its
 * subscriptions; a CONNACK does not wait for the previous connection's will.
 */
class RoamingTest {
    private static final long FIRST = Long.getLong("sim.seed", Long.getLong("sim.first", 1));
    private static final int SEEDS =
            Long.getLong("sim.seed") != null
                    ? 1
                    : Integer.getInteger("sim.seeds", Boolean.getBoolean("rotamq.full") ? 150 : 12);
    private static final int STEPS = Integer.getInteger("sim.steps", 500);

    @Test
    @Timeout(900) // a soak's seeds take minutes
    void keepsMessagesAndWillsInOrderWhileClientsMove() {
        long receptions =
                LongStream.range(FIRST, FIRST + SEEDS)
                        .parallel()
                        .map(seed -> SeedRunner.run(Plan.roaming(seed), STEPS))
                        .sum();
        assertThat(receptions).isGreaterThan(SEEDS);
    }

    /** Each of these has once had a message lost, late or out of order, or a late will. */
    @ParameterizedTest
    @ValueSource(longs = {60, 942, 1123, 4259, 228_324, 236_226, 240_739})
    void keepsThatOrderUnderRareFaults(long seed) {
        assertThat(SeedRunner.run(Plan.roaming(seed), 500)).isPositive();
    }
}
