package io.rotamq.server.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.config.lint.Problem;
import io.rotamq.core.port.GroupSettings;
import io.rotamq.server.group.GroupFigures.Delays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LongJobWarningsTest {
    private static final long HOUR = 3_600_000;

    @Test
    void aJobWhoseWorkerReportsIsNeitherStuckNorLagging() {
        assertThat(problems(100, new Delays(500, 0, null))).isEmpty();
    }

    @Test
    void theJobsThatWaitBehindItAreLagging() {
        assertThat(problems(100, new Delays(HOUR / 2, 0, null)))
                .map(Problem::text)
                .containsExactly(
                        "The oldest job that has not started is 30 minutes old, and 1 message"
                                + " waits");
    }

    @ParameterizedTest(name = "usually {0} ms: stuck after {1} ms")
    @CsvSource({"100,10000", "13000,130000", "-1,600000"})
    void aSilentWorkerIsStuckFarBeyondTheUsualTime(double jobTime, long limit) {
        assertThat(problems(jobTime, new Delays(0, limit - 1, "w"))).isEmpty();
        assertThat(problems(jobTime, new Delays(0, limit, "w")))
                .map(Problem::kind)
                .containsExactly("stuck_job");
    }

    /** Of a group with a job that has run for an hour, and another that waits. */
    private static List<Problem> problems(double jobTime, Delays delays) {
        GroupFigures load = new GroupFigures(1, 1, HOUR, HOUR, "w", jobTime, 2, delays);
        GroupName name = new GroupName("pool", "jobs/#");
        return new GroupProblems(
                        new GroupState(name, GroupSettings.DEFAULTS, null, null, load, null))
                .progress(1)
                .list();
    }
}
