package io.rotamq.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.memory.paging.TinyPages;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs the whole core under seeds. A failure names its seed; {@code -Dsim.seed=N} runs that one
 * alone, {@code -Dsim.first=N -Dsim.seeds=N} others, {@code -Dsim.steps=N} makes each run longer,
 * {@code -Dsim.trace=N} tells more of what happened before a failure.
 */
class SimulationTest {
    private static final long FIRST = Long.getLong("sim.first", 1);
    private static final int SEEDS =
            Integer.getInteger("sim.seeds", Boolean.getBoolean("rotamq.full") ? 900 : 200);
    private static final int STEPS = Integer.getInteger("sim.steps", 600);

    @Test
    void keepsItsPromisesWhateverHappensInWhateverOrder() {
        Long only = Long.getLong("sim.seed");
        long first = only == null ? FIRST : only;
        int seeds = only == null ? SEEDS : 1;
        long deliveries = 0;
        for (long seed = first; seed < first + seeds; seed++) {
            deliveries += SimulationRun.run(seed, STEPS).ledger.deliveries;
        }
        assertThat(deliveries).as("deliveries, lest nothing was tried").isGreaterThan(seeds);
    }

    /** Among them a change of rules between the two connections of a takeover. */
    @ParameterizedTest
    @ValueSource(longs = {3_011_790, 4_005_895, 1_798_174_569})
    void keepsThemUnderSeedsThatOnceFoundAFault(long seed) {
        SimulationRun.run(seed, 600);
    }

    @Test
    void aWillThatFindsNoMemoryArrivesAtQos0() {
        SimulationRun.run(611, 600);
    }

    /**
     * A retained copy survives the crash that takes the live one; and a worker that has
     * unsubscribed and then disconnects gives its messages back, although offline workers keep
     * theirs.
     */
    @ParameterizedTest
    @ValueSource(longs = {-2_906, TinyPages.ODD_PAGING_SEED})
    void theModelAllowsWhatTheManualPromises(long seed) {
        SimulationRun.run(seed, 1_200);
    }
}
