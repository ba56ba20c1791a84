package io.rotamq.server.node.tuning;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

/** The heap is trimmed when that returns memory and slows nobody. */
class TrimScheduleTest {
    private static final long MIB = 1 << 20;
    private static final long NEVER = -1;

    private final TrimSchedule schedule = new TrimSchedule();
    private long allocated;

    @Test
    void trimsAfterTwentySecondsOfLightLoad() {
        assertThat(secondsUntilDue(6, 400)).isEqualTo(20);
    }

    @Test
    void leavesABusyBrokerItsHeap() {
        assertThat(secondsUntilDue(300, 400)).isEqualTo(NEVER);
        assertThat(secondsUntilDue(0, 400)).isEqualTo(20);
    }

    @Test
    void doesNotMarkAnIdleHeapAgain() {
        trimTo(80, Duration.ofMillis(100));
        assertThat(secondsUntilDue(0, 80)).isEqualTo(NEVER);
    }

    @Test
    void trimsAgainSoonOnlyIfTheHeapHasGrown() {
        trimTo(80, Duration.ofMillis(100));
        assertThat(secondsUntilDue(6, 160)).isEqualTo(20);
        trimTo(80, Duration.ofMillis(100));
        assertThat(secondsUntilDue(6, 80)).isEqualTo(600);
    }

    @Test
    void trimsALargeHeapRarely() {
        trimTo(8_000, Duration.ofSeconds(10));
        assertThat(secondsUntilDue(6, 12_000)).isEqualTo(500);
    }

    private void trimTo(long committedMib, Duration took) {
        assertThat(secondsUntilDue(6, 16_000)).isPositive();
        schedule.trimmed(committedMib * MIB, took.toNanos());
    }

    private long secondsUntilDue(long mibPerSecond, long committedMib) {
        long period = TrimSchedule.PERIOD.toSeconds();
        for (long seconds = period; seconds < 86_400; seconds += period) {
            allocated += mibPerSecond * MIB * period;
            if (schedule.isDue(allocated, committedMib * MIB)) {
                return seconds;
            }
        }
        return NEVER;
    }
}
