package io.rotamq.compatibility;

import static io.rotamq.compatibility.ReleasedNames.assertKept;
import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.compatibility.ReleasedNames.Change;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Whatever the previous release offered is still there, unless it has an upgrade step. */
@Timeout(180)
class ReleasedInterfaceIT {
    @TempDir Path directory;

    @Test
    void settingsKeepTheirKeysAndDefaults() throws Exception {
        assertKept("settings.txt", CommandSurface.settings());
    }

    @Test
    void settingsKeepTheirVariablesKeywordsAndRanges() throws Exception {
        assertKept("setting-values.txt", line -> CommandSurface.refusal(line).isEmpty());
    }

    @Test
    void commandsKeepTheirFlags() throws Exception {
        assertKept("flags.txt", CommandSurface.flags());
    }

    @Test
    void routesJsonFieldsMetricsAndExitStatusesRemain() throws Exception {
        assertKept("running.txt", RunningSurface.probe(directory));
    }

    @Test
    void theVersionedApiKeepsItsOperationsFieldsAndRoles() throws Exception {
        assertKept("api.txt", ApiSurface.probe(directory));
    }

    @Test
    void theRoutesOfGroupsDeadLettersAndBansRemain() throws Exception {
        assertKept("groups-api.txt", GroupsSurface.probe(directory));
    }

    @Test
    void theRunnerKeepsItsVariablesHeadersMetricsAndExitStatuses() throws Exception {
        assertKept("runner.txt", RunnerSurface.probe(directory));
    }

    @Test
    void theRoutesOfPoolsTheGateDelaysBridgesAndAccessRemain() throws Exception {
        assertKept("operations-api.txt", OperationsSurface.probe(directory));
    }

    @Test
    void theRoutesAndCommandsOfJobsArchivesContextsAndBatchesRemain() throws Exception {
        assertKept("jobs-api.txt", JobsSurface.probe(directory));
    }

    @Test
    void theChartKeepsItsValuesAndDefaults() throws Exception {
        assertKept("chart.txt", ChartSurface.of(Path.of("../deploy/helm")));
    }

    @Test
    void theWorkerLibraryKeepsWhatItsManualShowed() throws Exception {
        assertKept("worker-api.txt", WorkerApi::holds);
    }

    @Test
    void aMissingClassOrSupertypeAChangedSignatureAndANewAbstractMethodAreNoticed() {
        assertThat(
                        List.of(
                                "io.rotamq.worker.Missing",
                                "io.rotamq.worker.gate.Effect extends java.lang.AutoCloseable",
                                "io.rotamq.worker.Worker await:()I",
                                "io.rotamq.worker.gate.Effect requires other:()J"))
                .noneMatch(WorkerApi::holds);
    }

    @Test
    void onlyAStepThatIsOnThePageExcusesALoss() {
        List<Change> changes =
                List.of(
                        Change.parse("written flags.txt old --.*"),
                        Change.parse("written flags.txt kept"),
                        Change.parse("unwritten flags.txt other"));
        List<String> lost = List.of("old --json", "other", "older --json");

        assertThat(ReleasedNames.problems(lost, changes, "\n| `written` | If | Then |"))
                .containsExactly(
                        "not lost: kept",
                        "no such upgrade step: unwritten",
                        "lost without a step: older --json");
    }
}
