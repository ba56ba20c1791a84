package io.rotamq.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class HandOverProgressTest {
    private long now;
    private int sessions = 100;
    private final HandOverProgress progress =
            new HandOverProgress(Duration.ofSeconds(5), () -> now);

    private boolean shouldContinue(int second, long left) {
        now = Duration.ofSeconds(second).toNanos();
        return progress.shouldContinue(sessions, left);
    }

    @Test
    void waitsForAsLongAsLessAndLessIsLeft() {
        for (int second = 0; second < 20; second += 4) {
            assertThat(shouldContinue(second, 100 - second)).isTrue();
        }
    }

    @Test
    void givesUpWhenWhatIsLeftOnlyComesAndGoes() {
        assertThat(shouldContinue(0, 100)).isTrue();
        assertThat(shouldContinue(3, 200)).isTrue();
        assertThat(shouldContinue(6, 100)).isFalse();
    }

    @Test
    void waitsWhileSessionsGoThoughTheirQueuesGrowButNotForEver() {
        for (int second = 0; second < 60; second += 4, sessions--) {
            assertThat(shouldContinue(second, second)).isEqualTo(second <= 45);
        }
    }
}
