package io.rotamq.tools.bench.load;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.tools.bench.report.GroupResult;
import java.time.Duration;
import java.util.Collections;
import org.junit.jupiter.api.Test;

/** Evaluates schedules that are written down in seconds. */
class JobLogTest {
    private static final long SECOND = 1_000_000_000;

    private JobLog log = log(true, 2, 0);
    private int sequence;

    @Test
    void countsAWorkerAsIdleWhileAnotherKeysJobWaits() {
        run(0, 0, 0, 4);
        run(1, 0, 4, 5);

        GroupResult result = log.result(0, false);

        assertThat(result.workers()).isEqualTo(new GroupResult.WorkerTime(50, 40, 4));
        assertThat(result.waitMs()).isEqualTo(new GroupResult.Wait(2_000, 0, 4_000, 4_000));
        assertThat(result.backlog()).isNull();
    }

    @Test
    void countsNoWorkerAsIdleWhileAJobWaitsForItsOwnKey() {
        run(0, 0, 0, 4);
        run(0, 0, 4, 5);

        assertThat(log.result(0, false).workers().idleSeconds()).isZero();
    }

    @Test
    void countsOneIdleWorkerForEachJobOfAGroupWithoutOrder() {
        log = log(false, 8, 0);
        run(0, 0, 0, 4);
        run(0, 0, 4, 5);

        assertThat(log.result(0, false).workers().idleSeconds()).isEqualTo(4);
    }

    @Test
    void countsNoWorkerAsIdleWhileAllAreBusy() {
        run(0, 0, 0, 4);
        run(1, 0, 0, 4);
        run(2, 0, 4, 5);

        assertThat(log.result(0, false).workers().idleSeconds()).isZero();
    }

    @Test
    void leavesOutTheWarmUpAndTheWaitsOfDuplicates() {
        run(0, 0, 3, 4);
        run(1, 2, 3, 4);
        log.add(new JobLog.Run(1, 1, SECOND, 2 * SECOND, 9 * SECOND, 10 * SECOND, true));

        GroupResult result = log.result(2 * SECOND, false);

        assertThat(result.jobs()).isOne();
        assertThat(result.waitMs().max()).isEqualTo(1_000);
        assertThat(result.workers().idleSeconds()).isEqualTo(2);
    }

    @Test
    void findsAJobThatStartsBeforeItsKeysPreviousOneEnds() {
        run(0, 0, 0, 4);
        run(0, 0, 3, 5);

        assertThat(log.result(0, false).startedEarly()).isOne();
    }

    @Test
    void boundsABacklogByItsLongestKey() {
        run(0, 0, 1, 4);
        run(0, 0, 4, 5);
        run(1, 0, 5, 6);

        assertThat(log.result(SECOND, true).backlog())
                .isEqualTo(new GroupResult.Backlog(5, 4, 1.25));
    }

    @Test
    void boundsABacklogByTheSpeedOfAllWorkers() {
        log = log(true, 2, 1);
        for (int key = 0; key < 6; key++) {
            run(key, 0, key, key + 1);
        }

        assertThat(log.result(0, true).backlog()).isEqualTo(new GroupResult.Backlog(6, 4, 1.5));
    }

    @Test
    void reportsZeroWithoutJobs() {
        GroupResult result = log.result(SECOND, true);

        assertThat(result.workers()).isEqualTo(new GroupResult.WorkerTime(0, 0, 0));
        assertThat(result.waitMs()).isEqualTo(new GroupResult.Wait(0, 0, 0, 0));
    }

    private void run(int key, long sent, long started, long ended) {
        log.add(
                new JobLog.Run(
                        key,
                        sequence++,
                        (ended - started) * SECOND,
                        sent * SECOND,
                        started * SECOND,
                        ended * SECOND,
                        false));
    }

    private static JobLog log(boolean ordered, int workers, int halfAsFast) {
        return new JobLog(
                new Workload.Group(Collections.nCopies(workers, "t/#"), ordered),
                new Jobs(Duration.ofSeconds(1), false, new Seed(1), 1, halfAsFast, 2));
    }
}
