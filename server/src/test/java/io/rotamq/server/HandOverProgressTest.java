package io.rotamq.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class HandOverProgressTest {
    private long now;
    private int sessions = 100;
    private final HandOverProgress progress =
            new HandOverProgress(Duration.ofSeconds(5), () -> now);

    private boolean goesOn(int second, long left) {
        now = Duration.ofSeconds(second).toNanos();
        return progress.goesOn(sessions, left);
    }

    @Test
    void waitsForAsLongAsLessAndLessIsLeft() {
        for (int second = 0; second < 20; second += 4) {
            assertThat(goesOn(second, 100 - second)).isTrue();
        }
    }

    @Test
    void givesUpWhenWhatIsLeftOnlyComesAndGoes() {
        assertThat(goesOn(0, 100)).isTrue();
        assertThat(goesOn(3, 200)).isTrue();
        assertThat(goesOn(6, 100)).isFalse();
    }

    @Test
    void waitsWhileSessionsGoThoughTheirQueuesGrowButNotForEver() {
        for (int second = 0; second < 60; second += 4, sessions--) {
            assertThat(goesOn(second, second)).isEqualTo(second <= 45);
        }
    }
}
