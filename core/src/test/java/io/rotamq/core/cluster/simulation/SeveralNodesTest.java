package io.rotamq.core.cluster.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Several nodes under seeds (docs/internals/simulation.md). A failure names its seed; {@code
 * -Dsim.seed=N} runs that one alone, {@code -Dsim.first=N -Dsim.seeds=N} others, {@code
 * -Dsim.steps=N} makes each round longer, {@code -Dsim.trace=N} tells more of what happened before
 * a failure.
 *
 * <p>It has found a planted fault by which a stop does not wait for its backlogs.
 */
class SeveralNodesTest {
    private static final long FIRST = Long.getLong("sim.first", 1);
    private static final int SEEDS =
            Integer.getInteger("sim.seeds", Boolean.getBoolean("rotamq.full") ? 3_000 : 40);
    private static final int STEPS = Integer.getInteger("sim.steps", 500);

    @Test
    @Timeout(900)
    void keepTheGuaranteesUnderRandomFaults() {
        Long only = Long.getLong("sim.seed");
        long first = only == null ? FIRST : only;
        int seeds = only == null ? SEEDS : 1;
        long receptions =
                LongStream.range(first, first + seeds)
                        .parallel()
                        .map(seed -> SeedRunner.run(Plan.of(seed), STEPS))
                        .sum();
        assertThat(receptions).as("messages received").isGreaterThan(seeds);
    }

    /** A commit releases a key's next message after the link has broken and come back. */
    @Test
    void keepsAKeysOrderWhenTheLinkReturnsBeforeItsShardHasHeardOfTheBreak() {
        assertThat(SeedRunner.run(Plan.of(211), 500)).isPositive();
    }

    /** A restarted node gives up its copy while the record, with a will, names its dead process. */
    @Test
    void publishesTheWillOfARecordWhoseCopyIsGivenUp() {
        assertThat(SeedRunner.run(Plan.of(745), 500)).isPositive();
    }

    /** Each of these has once broken a key's order. */
    @ParameterizedTest
    @ValueSource(longs = {17_148, 23_656})
    void keepsEachKeysOrderWhileLeasesAreLost(long seed) {
        assertThat(SeedRunner.run(Plan.of(seed), 500)).isPositive();
    }
}
