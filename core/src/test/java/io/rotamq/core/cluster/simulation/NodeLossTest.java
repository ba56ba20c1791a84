package io.rotamq.core.cluster.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * {@link SeveralNodesTest} with replicated stores and lost machines; it takes the same options.
 *
 * <p>It has found these planted faults: persistent routes are leased; copies for other nodes stay
 * in memory; receipts are not recovered; a client does not wait for adoption; a will is published
 * without winning its record; a repeated message is not recognised; uncertain messages are not
 * counted; a moved session does not wait for the flush; a new {@code key_shared} owner ignores held
 * keys; a snapshot does not announce its pages.
 */
class NodeLossTest {
    private static final long FIRST = Long.getLong("sim.seed", Long.getLong("sim.first", 1));
    private static final int SEEDS =
            Long.getLong("sim.seed") != null
                    ? 1
                    : Integer.getInteger(
                            "sim.seeds", Boolean.getBoolean("rotamq.full") ? 3_000 : 32);
    private static final int STEPS = Integer.getInteger("sim.steps", 500);

    @Test
    @Timeout(900) // the seeds of the full check take minutes
    void losesNoSessionAndNoAcknowledgedMessage() {
        long receptions =
                LongStream.range(FIRST, FIRST + SEEDS)
                        .parallel()
                        .map(seed -> SeedRunner.run(Plan.replicated(seed), STEPS))
                        .sum();
        assertThat(receptions).isGreaterThan(SEEDS);
    }

    /** A session with a paged queue is adopted while its previous owner is still forwarding. */
    @Test
    void countsTheRepeatsOfAForwardingThatOutlastsTheNewOwner() {
        assertThat(SeedRunner.run(Plan.replicated(1958), 500)).isPositive();
    }

    /** The client has waited for a dead node, and its new one dies just after the CONNACK. */
    @Test
    void publishesTheWillOfAClientThatWasAcceptedAfterALongWait() {
        assertThat(SeedRunner.run(Plan.replicated(1530), 500)).isPositive();
    }

    /** The group ends and begins again while an adopted owner's backlog still waits for it. */
    @Test
    void keepsTheOrderOfABacklogThatIsAdoptedTwice() {
        assertThat(SeedRunner.run(Plan.replicated(215_045), 500)).isPositive();
    }

    @Test
    void aSeedRepeatsExactly() {
        assertThat(SeedRunner.trace(Plan.replicated(1297), 500))
                .isEqualTo(SeedRunner.trace(Plan.replicated(1297), 500));
    }
}
