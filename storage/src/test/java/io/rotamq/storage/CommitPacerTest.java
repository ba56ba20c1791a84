package io.rotamq.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class CommitPacerTest {
    private static final long MILLISECOND = 1_000_000;
    private static final long COMMIT = 3 * MILLISECOND;
    private static final long ROUND_TRIP = MILLISECOND;

    private CommitPacer pacer = new CommitPacer(true);
    private double load = CommitPacer.HIGH_LOAD;
    private long now = System.nanoTime() + MILLISECOND;

    private void commit(int waiters, long duration) {
        pacer.add(1, waiters, false, now);
        now += pacer.delay(now);
        pacer.begin();
        now += duration;
        pacer.end(now - duration, now, load);
    }

    /** The delay of a client's write. */
    private long write() {
        pacer.add(1, 1, false, now);
        return pacer.delay(now);
    }

    /** How many commits pause, of clients that each write when their last write is answered. */
    private int pausesOfSynchronous(int clients, int commits) {
        int pauses = 0;
        for (int i = 0; i < commits; i++) {
            now += ROUND_TRIP;
            pauses += write() > 0 ? 1 : 0;
            commit(clients - 1, COMMIT);
        }
        return pauses;
    }

    @Test
    void theFirstWriteOfAClientIsDueAtOnce() {
        assertThat(write()).isZero();
    }

    @Test
    void theCursorsOfAnIdleStoreShareOneCommit() {
        pacer.add(1, 0, true, now);
        pacer.add(1, 0, true, now + MILLISECOND);

        assertThat(pacer.delay(now)).isEqualTo(CommitPacer.MIN_DEFERRAL);
    }

    @Test
    void aLoneClientIsNeverDelayed() {
        assertThat(pausesOfSynchronous(1, 1_000)).isZero();
    }

    @Test
    void pausesEndWhenOneClientIsLeft() {
        commit(2, COMMIT);

        assertThat(pausesOfSynchronous(1, 1_000)).isEqualTo(CommitPacer.MAX_USELESS_PAUSES);
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 5, 20})
    void synchronousClientsAreSeldomDelayed(int clients) {
        assertThat(pausesOfSynchronous(clients, 1_000)).isBetween(1, 100);
    }

    @Test
    void independentClientsShareCommitsAfterSynchronousOnesEndedThePauses() {
        pausesOfSynchronous(2, CommitPacer.MAX_USELESS_PAUSES + 1);
        Random random = new Random(1);
        int writes = 30_000;
        int commits = 0;
        long arrival = now;
        for (int left = writes; left > 0; commits++) {
            do {
                now = Math.max(now, arrival);
                pacer.add(1, 1, false, arrival);
                arrival += (long) (random.nextExponential() * 1_000 * MILLISECOND / 300);
            } while (--left > 0 && arrival - now <= pacer.delay(now));
            commit(0, COMMIT);
        }

        assertThat(commits).isLessThan(writes / 3);
    }

    @Test
    void thePauseGrowsWithTheDurationOfACommitUpToALimit() {
        commit(2, MILLISECOND);
        assertThat(write()).isPositive().isLessThan(CommitPacer.MAX_PAUSE);

        commit(2, 5_000 * MILLISECOND);
        assertThat(write()).isEqualTo(CommitPacer.MAX_PAUSE);
    }

    @Test
    void thePauseAfterAFullGroupIsShorter() {
        commit(CommitPacer.FULL_WAITERS, COMMIT);

        assertThat(write()).isEqualTo(CommitPacer.MAX_PAUSE_AFTER_FULL);
    }

    @Test
    void enoughBytesEndThePause() {
        commit(2, COMMIT);
        write();

        assertThat(pacer.add(1, 0, false, now)).isFalse();
        assertThat(pacer.add(CommitPacer.FULL_BYTES, 0, false, now)).isTrue();
        assertThat(pacer.delay(now)).isZero();
    }

    @Test
    void enoughWaitersEndThePause() {
        commit(2, COMMIT);
        write();

        assertThat(pacer.add(1, CommitPacer.FULL_WAITERS - 1, false, now)).isTrue();
        assertThat(pacer.delay(now)).isZero();
    }

    @Test
    void aDeferrableWriteWaitsForALimitedTimeOrTheNextClient() {
        commit(1, COMMIT);
        pacer.add(1, 0, true, now);
        assertThat(pacer.delay(now)).isEqualTo(CommitPacer.MAX_DEFERRAL);

        assertThat(pacer.add(1, 1, false, now)).isTrue();
        assertThat(pacer.delay(now)).isZero();
    }

    @ParameterizedTest
    @CsvSource({"0, 0", "0.3, 0", "0.6, 5", "0.9, 10", "1, 10"})
    void aPauseIsAsLongAsTheMachineIsBusy(double busy, long millis) {
        load = busy;

        commit(2, COMMIT);

        assertThat(write()).isEqualTo(millis * MILLISECOND);
    }

    @Test
    void anUnreplicatedStoreIsNotPaced() {
        pacer = new CommitPacer(false);
        commit(2, COMMIT);
        pacer.add(1, 0, true, now);

        assertThat(pacer.delay(now)).isZero();
    }
}
