package io.rotamq.server.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.config.lint.Problem;
import io.rotamq.core.port.GroupOptions;
import io.rotamq.core.port.GroupSettings;
import io.rotamq.core.stream.model.GroupDefinition;
import io.rotamq.core.stream.model.GroupStatus;
import io.rotamq.core.stream.model.GroupStatus.BlockedKeys;
import io.rotamq.core.stream.model.GroupStatus.Failing;
import io.rotamq.core.stream.model.GroupStatus.Progress;
import io.rotamq.core.stream.model.GroupType;
import io.rotamq.core.stream.model.JobStatus;
import io.rotamq.core.stream.model.Position;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class FailingJobsWarningTest {
    private static final GroupName NAME = new GroupName("pool", "jobs/#");

    @Test
    void aJobThatHasFailedForLessThanAMinuteIsNoWarning() {
        assertThat(problems(59_999, new Failing(1, 0, 0, 59_999, "refused"))).isEmpty();
    }

    @Test
    void afterAMinuteItWarnsWithTheErrorOfTheOldestInsteadOfAdviceOnScale() {
        List<Problem> problems =
                problems(
                        90_000,
                        new Failing(2, 0, 0, 5_000, "newer"),
                        new Failing(1, 0, 0, 60_000, "no database: 100%s"),
                        Failing.NONE);

        assertThat(problems).map(Problem::kind).containsExactly("failing_jobs");
        assertThat(problems.getFirst().line())
                .contains(
                        "3 jobs are failing, the oldest for 60 seconds. The last error: no"
                                + " database: 100%s",
                        "rotamq groups jobs '$share/pool/jobs/#' --state failing");
    }

    private static List<Problem> problems(long oldestJob, Failing... byPartition) {
        GroupStatus status =
                new GroupStatus(
                        new GroupDefinition(
                                1,
                                NAME.share(),
                                NAME.subscription().filter(),
                                GroupType.KEY_SHARED,
                                Position.EARLIEST,
                                GroupOptions.DURABLE,
                                false),
                        List.of("worker"),
                        Stream.of(byPartition)
                                .map(each ->
                                        new Progress(
                                                0,
                                                0,
                                                each.count(),
                                                0,
                                                oldestJob,
                                                null,
                                                BlockedKeys.NONE,
                                                each))
                                .toList(),
                        Map.of());
        GroupState state =
                new GroupState(
                        NAME,
                        GroupSettings.DEFAULTS,
                        null,
                        status,
                        GroupFigures.of(
                                status.with(JobStatus.NONE.withOldestWaiting(oldestJob)),
                                GroupFigures.NONE),
                        null);
        return new GroupProblems(state).failing().progress(1).list();
    }
}
