package io.rotamq.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Everything that a release offered is still there; additions are free. */
@Timeout(180)
class ReleasedInterfaceIT {
    @Test
    void settingsKeepTheirKeysAndDefaults() throws Exception {
        Set<String> current = CommandSurface.settings();
        for (Release release : Release.values()) {
            release.assertNothingLost("settings.txt", current);
        }
    }

    @Test
    void settingsKeepTheirVariablesKeywordsAndRanges() throws Exception {
        Set<String> released = new TreeSet<>();
        for (Release release : Release.values()) {
            released.addAll(release.lines("setting-values.txt"));
        }

        assertThat(released).map(CommandSurface::refusal).containsOnly("");
    }

    @Test
    void commandsKeepTheirFlags() throws Exception {
        Set<String> current = CommandSurface.flags();
        for (Release release : Release.values()) {
            release.assertNothingLost("flags.txt", current);
        }
    }

    @Test
    void routesJsonFieldsMetricsAndExitStatusesRemain(@TempDir Path directory) throws Exception {
        Set<String> current = RunningSurface.probe(directory);
        for (Release release : Release.values()) {
            release.assertNothingLost("running.txt", current);
        }
    }

    @Test
    void theVersionedApiKeepsItsOperationsFieldsAndRoles(@TempDir Path directory) throws Exception {
        Set<String> current = ApiSurface.probe(directory);
        for (Release release : EnumSet.complementOf(EnumSet.of(Release.FIRST))) {
            release.assertNothingLost("api.txt", current);
        }
    }

    @Test
    void theRoutesOfGroupsDeadLettersAndBansRemain(@TempDir Path directory) throws Exception {
        Set<String> current = GroupsSurface.probe(directory);
        for (Release release : EnumSet.complementOf(EnumSet.of(Release.FIRST, Release.SECOND))) {
            release.assertNothingLost("groups-api.txt", current);
        }
    }

    @Test
    void theRunnerKeepsItsVariablesHeadersMetricsAndExitStatuses(@TempDir Path directory)
            throws Exception {
        Set<String> current = RunnerSurface.probe(directory);
        for (Release release : EnumSet.complementOf(EnumSet.of(Release.FIRST, Release.SECOND))) {
            release.assertNothingLost("runner.txt", current);
        }
    }

    @Test
    void theRoutesOfPoolsTheGateDelaysBridgesAndAccessRemain(@TempDir Path directory)
            throws Exception {
        Set<String> current = OperationsSurface.probe(directory);
        for (Release release : Release.FOURTH.andLater()) {
            release.assertNothingLost("operations-api.txt", current);
        }
    }

    @Test
    void theRoutesAndCommandsOfJobsArchivesContextsAndBatchesRemain(@TempDir Path directory)
            throws Exception {
        Set<String> current = JobsSurface.probe(directory);
        for (Release release : Release.FIFTH.andLater()) {
            release.assertNothingLost("jobs-api.txt", current);
        }
    }

    @ParameterizedTest
    @EnumSource(from = "FOURTH")
    void theChartKeepsItsValuesAndDefaults(Release release) throws Exception {
        release.assertNothingLost("chart.txt", ChartSurface.of(Path.of("../deploy/helm")));
    }

    @Test
    void theWorkerLibraryKeepsWhatItsManualShowed() throws Exception {
        assertThat(
                        Files.readAllLines(
                                Path.of(
                                        "src/test/resources/compatibility/89f44887/worker-api.txt")))
                .isNotEmpty()
                .allMatch(WorkerApi::holds);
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
}
