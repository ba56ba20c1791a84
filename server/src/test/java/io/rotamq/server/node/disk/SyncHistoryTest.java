package io.rotamq.server.node.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.storage.integrity.SyncTimer.Reading;
import java.time.Duration;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class SyncHistoryTest {
    private static final long MILLI = 1_000_000;

    private final SyncHistory history = new SyncHistory();
    private long now;
    private long count;
    private long nanos;

    SyncHistoryTest() {
        seconds(1, 0, 0);
    }

    /** In each of these seconds, so many syncs of that length end. */
    private void seconds(int seconds, int syncs, long millis) {
        for (int i = 0; i < seconds; i++) {
            count += syncs;
            nanos += syncs * millis * MILLI;
            sample(1_000, List.of());
        }
    }

    private void sample(long afterMillis, List<Long> pending) {
        now += afterMillis * MILLI;
        history.add(new Reading(now, count, nanos, pending));
    }

    private boolean compareWith(long... peersMillis) {
        return history.compareWith(
                LongStream.concat(
                                LongStream.of(history.latest().toMillis()),
                                LongStream.of(peersMillis))
                        .mapToObj(Duration::ofMillis)
                        .toList());
    }

    @Test
    void isSlowAfterThreeSecondsAndWellAfterACalmMinute() {
        seconds(2, 2, 500);
        assertThat(history.isSlow()).isFalse();
        seconds(1, 2, 500);
        assertThat(history.isSlow()).isTrue();
        assertThat(compareWith(2, 3)).isTrue();

        seconds(59, 100, 1);
        assertThat(history.isSlow()).isTrue();
        assertThat(history.isOutlier()).isTrue();
        assertThat(history.slowest()).isEqualTo(Duration.ofMillis(500));
        seconds(1, 100, 1);
        assertThat(history.isSlow()).isFalse();
        assertThat(history.isOutlier()).isFalse();
    }

    @Test
    void aRelapseBeginsTheCalmMinuteAgain() {
        seconds(3, 2, 500);
        compareWith(2, 3);
        seconds(50, 100, 1);
        seconds(3, 2, 500);
        seconds(50, 100, 1);
        assertThat(history.isOutlier()).isTrue();
    }

    @Test
    void rareSyncsCountTooButNotThoseOfLongAgo() {
        for (int i = 0; i < 3; i++) {
            seconds(1, 1, 500);
            seconds(40, 0, 0);
        }
        assertThat(history.isSlow()).isFalse();
        for (int i = 0; i < 2; i++) {
            seconds(1, 1, 500);
            seconds(5, 0, 0);
        }
        assertThat(history.isSlow()).isTrue();

        seconds(60, 0, 0);
        assertThat(history.isSlow()).isFalse();
        assertThat(history.latest()).isZero();
    }

    @Test
    void aBusyMachineThatDelaysAFewSyncsInEverySecondIsNoSlowDisk() {
        for (int i = 0; i < 30; i++) {
            count += 3;
            nanos += 3 * 700 * MILLI;
            seconds(1, 30, 5);
        }
        assertThat(history.isSlow()).isFalse();
    }

    @Test
    void aPauseOfTheWholeProcessIsNeitherSlowNorFrozen() {
        seconds(5, 100, 1);
        sample(30_000, List.of(now));
        seconds(1, 1, 30_000);
        seconds(1, 100, 1);
        assertThat(history.isSlow()).isFalse();
        assertThat(history.isFrozen()).isFalse();
    }

    @Test
    void aSyncThatNeverEndsIsSlowAndThenFrozen() {
        List<Long> hung = List.of(now);
        for (int i = 0; i < 4; i++) {
            sample(1_000, hung);
        }
        assertThat(history.latest()).isEqualTo(Duration.ofSeconds(4));
        assertThat(history.isSlow()).isTrue();
        assertThat(history.isFrozen()).isFalse();
        sample(1_000, hung);
        assertThat(history.isFrozen()).isTrue();
    }

    @Test
    void isAnOutlierOnlyIfMostNodesAreTenTimesFaster() {
        seconds(3, 2, 500);
        assertThat(compareWith()).as("standalone").isFalse();
        assertThat(compareWith(450, 600)).as("all are slow").isFalse();
        assertThat(compareWith(60, 70)).as("all are busy").isFalse();
        assertThat(compareWith(2, 500)).as("a commit needs a slow disk anyway").isFalse();
        assertThat(compareWith(2)).as("the third node is down").isFalse();
        assertThat(history.isOutlier()).isFalse();

        assertThat(compareWith(2, 2, 2, 500)).isTrue();
        assertThat(history.isOutlier()).isTrue();
    }
}
