package io.rotamq.storage;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class CommitPacerTest {
    private static final long MILLISECOND = 1_000_000;
    private static final long NOW = -5_000 * MILLISECOND;

    private final CommitPacer pacer = new CommitPacer(true);

    @Test
    void theFirstWriteIsDueAtOnce() {
        assertThat(pacer.delay(false, 1, System.nanoTime())).isNotPositive();
    }

    @Test
    void aLoneClientIsNeverDelayed() {
        pacer.committed(1, NOW - MILLISECOND, NOW);

        assertThat(pacer.delay(true, 1, NOW)).isNotPositive();
    }

    @Test
    void thePauseAfterASharedCommitGrowsWithItsDurationUpToALimit() {
        pacer.committed(2, NOW - MILLISECOND, NOW);
        long afterFastCommit = pacer.delay(true, 1, NOW);
        assertThat(pacer.delay(true, 1, NOW + afterFastCommit)).isNotPositive();

        pacer.committed(2, NOW - 5_000 * MILLISECOND, NOW);

        assertThat(afterFastCommit).isPositive().isLessThan(CommitPacer.MAX_PAUSE);
        assertThat(pacer.delay(true, 1, NOW)).isEqualTo(CommitPacer.MAX_PAUSE);
    }

    @Test
    void aFullGroupEndsThePause() {
        pacer.committed(2, NOW - MILLISECOND, NOW);

        assertThat(pacer.delay(true, CommitPacer.FULL_BYTES, NOW)).isNotPositive();
    }

    @Test
    void aWriteThatNoClientAwaitsIsDeferredForALimitedTime() {
        pacer.committed(1, NOW - MILLISECOND, NOW);

        assertThat(pacer.delay(false, 1, NOW)).isEqualTo(CommitPacer.MAX_DEFERRAL);
    }

    @Test
    void anUnreplicatedStoreIsNotPaced() {
        CommitPacer disabled = new CommitPacer(false);
        disabled.committed(2, NOW - MILLISECOND, NOW);

        assertThat(disabled.delay(false, 1, NOW)).isNotPositive();
    }
}
