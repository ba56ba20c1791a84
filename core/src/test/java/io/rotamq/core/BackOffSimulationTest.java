package io.rotamq.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.port.Counter;
import org.junit.jupiter.api.Test;

/** The whole core with delayed retries, which negative seeds switch on. */
class BackOffSimulationTest {
    private static final int SEEDS =
            Integer.getInteger("sim.seeds", Boolean.getBoolean("rotamq.full") ? 900 : 60);

    @Test
    void backOffKeepsOrderAndLosesNothing() {
        long delayed = 0;
        for (long seed = 1; seed <= SEEDS; seed++) {
            delayed += SimulationRun.run(-seed, 1_200).node().total(Counter.SHARED_RETRIES_DELAYED);
        }
        assertThat(delayed).as("delayed retries").isPositive();
    }
}
