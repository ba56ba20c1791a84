package io.rotamq.server.security.record;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class PullScheduleTest {
    private final PullSchedule schedule = new PullSchedule();

    /** One character per tick: x for a comparison. */
    private String ticks(int count, boolean changing, boolean current, boolean allAnswer) {
        StringBuilder pulls = new StringBuilder();
        for (int i = 0; i < count; i++) {
            boolean due = schedule.isDue(changing, current);
            if (due && allAnswer) {
                schedule.answeredByAll();
            }
            pulls.append(due ? 'x' : '.');
        }
        return pulls.toString();
    }

    @Test
    void anIdleNodeComparesAtEveryFifthTick() {
        assertThat(ticks(11, false, true, true)).isEqualTo("x....x....x");
    }

    @Test
    void aNodeThatLosesEtcdComparesAtEveryTick() {
        assertThat(ticks(2, false, true, true)).isEqualTo("x.");
        assertThat(ticks(3, false, false, true)).isEqualTo("xxx");
    }

    @Test
    void anUnansweredComparisonIsRepeatedAtTheNextTick() {
        assertThat(ticks(2, false, true, true)).isEqualTo("x.");
        assertThat(ticks(6, false, true, false)).isEqualTo("...xxx");
    }

    @Test
    void aChangeIsFollowedByAComparison() {
        assertThat(ticks(1, false, true, true)).isEqualTo("x");
        assertThat(ticks(1, true, true, true)).isEqualTo(".");
        assertThat(ticks(2, false, true, true)).isEqualTo("x.");
    }

    @Test
    void continualChangesPutAComparisonOffForFourTicksAtMost() {
        assertThat(ticks(10, true, false, true)).isEqualTo("....x....x");
    }
}
