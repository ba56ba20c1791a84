package io.rotamq.packaging;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rotamq.formats.Numbers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The chart, the units and the Compose file kill nothing that would still end in order. */
class LongJobsIT {
    /** What a process allows itself after SIGTERM, besides a runner's drain time-out. */
    private static final Duration OWN_LIMIT = Duration.ofMinutes(1);

    private static final Duration LONGEST_DRAIN = Duration.ofHours(24);

    @TempDir private static Path directory;
    private static Chart chart;

    @BeforeAll
    static void findHelm() throws Exception {
        chart = Chart.in(directory);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    --http, http://localhost/                  | 20s
                    --drain-timeout=30m, --, ./job             | 30m
                    --drain-timeout, 1H05m30s, --, ./job       | 3930s
                    --at-least-once, --drain-timeout=600s      | 10m
                    --drain-timeout=0, --, ./job               | 0s
                    --, ./job, --drain-timeout=1h, --config=x  | 20s
                    --drain-timeout=1.5h, --, ./job            | 24h
                    --drain-timeout=$(DRAIN), --, ./job        | 24h
                    --config, /etc/work.yaml                   | 24h
                    """)
    void aWorkersPodMayTakeItsDrainTimeoutToStop(String arguments, String drain) throws Exception {
        String workers =
                chart.render(
                        "workers",
                        "workers: {enabled: true, group: $share/a/b, loginSecret: login, args: ['%s']}"
                                .formatted(arguments.replace(", ", "', '")));

        Duration needed = Numbers.duration(drain).plus(OWN_LIMIT);
        assertThat(time(workers, "terminationGracePeriodSeconds: "))
                .isBetween(needed.plusSeconds(1), needed.plusSeconds(30));
    }

    @Test
    void aRolloutWaitsForEachNodeToCatchUpAndToStop() throws Exception {
        String nodes = chart.render("nodes", "{}");

        assertThat(nodes)
                .containsPattern("readinessProbe:\\s+httpGet: \\{path: /health/caught-up,");
        assertThat(time(nodes, "terminationGracePeriodSeconds: ")).isGreaterThan(OWN_LIMIT);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    {}                                              | 180 | --job-timeout=20s
                    drain: {deadlineSeconds: 900, jobTimeout: 10m} | 900 | --job-timeout=10m
                    drain: null                                     | 180 | "mq-token", optional: true
                    drain: {tokenSecret: ops}                       | 180 | "ops", optional: true
                    """)
    void aNodeIsDrainedWithinADeadlineAndThenHasItsTimeToStop(
            String values, int deadline, String part) throws Exception {
        String nodes = chart.render("nodes", values);

        assertThat(nodes)
                .contains("preStop:", "timeout " + deadline + " rotamq cluster drain", part);
        assertThat(time(nodes, "terminationGracePeriodSeconds: "))
                .isGreaterThan(OWN_LIMIT.plusSeconds(deadline));
    }

    @ParameterizedTest
    @ValueSource(strings = {"nodes: 1", "drain: {deadlineSeconds: 0}"})
    void aSingleNodeIsNotDrainedNorOneWhoseDrainIsOff(String values) throws Exception {
        assertThat(chart.render("nodes", values)).doesNotContain("preStop", "mq-token");
    }

    @ParameterizedTest
    @ValueSource(strings = {"drain: {delay: 10}", "drain: {jobTimeout: '600'}"})
    void aTimeWithoutAUnitIsRefusedBeforeItCanFailADrain(String values) {
        assertThatThrownBy(() -> chart.render("nodes", values)).hasMessageContaining("schema");
    }

    @Test
    void systemdAndComposeWaitUntilAProcessHasEndedByItself() throws Exception {
        assertThat(time(source("packaging/debian/rotamq-work@.service"), "TimeoutStopSec="))
                .isGreaterThan(LONGEST_DRAIN.plus(OWN_LIMIT));
        assertThat(time(source("packaging/debian/rotamq.service"), "TimeoutStopSec="))
                .isGreaterThan(OWN_LIMIT);
        assertThat(time(source("deploy/compose.yaml"), "stop_grace_period: "))
                .isGreaterThan(OWN_LIMIT);
    }

    @ParameterizedTest
    @ValueSource(strings = {"rotamq.service", "rotamq-work@.service"})
    void systemdLeavesAJobOrEtcdToItsParent(String unit) throws IOException {
        String text = source("packaging/debian/" + unit);
        String service = text.substring(text.indexOf("[Service]"), text.indexOf("[Install]"));

        assertThat(service.lines()).contains("OOMPolicy=continue", "KillMode=mixed");
    }

    private static String source(String file) throws IOException {
        return Files.readString(Shell.SOURCES.resolve(file));
    }

    private static Duration time(String text, String key) throws Numbers.Malformed {
        List<String> lines =
                text.lines().map(String::strip).filter(line -> line.startsWith(key)).toList();
        assertThat(lines).as(key).hasSize(1);
        return Numbers.duration(Numbers.inSeconds(lines.getFirst().substring(key.length())));
    }
}
