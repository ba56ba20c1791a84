package io.rotamq.workers.runner;

import static io.rotamq.workers.runner.RunningWork.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.server.cli.Cli;
import io.rotamq.testkit.Fresh;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.process.Commands;
import io.rotamq.workers.trial.TrialBrokers;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What signals, dead jobs and a mistyped name look like to the operator of a durable group. */
@Execution(ExecutionMode.CONCURRENT)
class OperatorViewIT {
    @TempDir private static Path data;
    @AutoClose private static TrialBrokers brokers;

    @TempDir private Path directory;
    private final String stream = Fresh.topic();
    private String filter;

    @BeforeAll
    static void start() {
        brokers = TrialBrokers.standalone(data);
    }

    @ParameterizedTest
    @ValueSource(ints = {130, 143})
    void aCommandThatTheStopSignalEndsLosesNoAttempt(int status) {
        declare("--max-attempts", "1");
        Path out = directory.resolve("out");
        publish("a", "job");
        String script = "echo $JOB_ATTEMPT >>\"$0\"; exit " + status;
        try (var work = work("--", "sh", "-c", script, out)) {
            eventually(() -> assertThat(out).hasContent("1"));
            assertThat(work.requestStop().exitStatus()).isZero();
            assertThat(work.log()).contains("0 retried, 0 dead, 1 abandoned");
        }
        try (var _ = work("--", "sh", "-c", "echo $JOB_ATTEMPT >>\"$0\"", out)) {
            awaitNoLag();
        }
        assertThat(out).as("delivered again in spite of max-attempts").hasContent("1\n1");
    }

    @Test
    void aCommandThatASignalEndsWithoutAStopIsRetried() {
        declare("--max-attempts", "1");
        publish("a", "job");
        try (var work = work("--", "sh", "-c", "kill $$")) {
            awaitNoLag();
            assertThat(work.log()).contains("retry " + stream, "exit status 143");
        }
    }

    @Test
    void anExplicitDeadIsNotReportedAsDiscarded() {
        declare();
        publish("a", "job");
        try (var _ = work("--", "sh", "-c", "exit 65")) {
            awaitNoLag();
            assertThat(groups("show", filter))
                    .contains("dead/" + stream)
                    .doesNotContain("are discarded");
            assertThat(groups("set", filter, "--max-attempts=3")).doesNotContain("are discarded");
        }
        assertThat(groups("show", filter)).doesNotContain("are discarded");
    }

    @Test
    void aMistypedShareNameIsToldTheDurableGroupsOfItsFilter() {
        declare();
        try (var work =
                new RunningWork(
                                brokers.broker().port(),
                                filter.replace("workers", "wokers"),
                                "--",
                                "true")
                        .awaitSubscribed()) {
            assertThat(work.log())
                    .contains("did you mean '" + filter + "'?")
                    .doesNotContain("make-durable");
        }
    }

    private static String groups(String... arguments) {
        Cli result =
                Cli.run(
                        Commands.of(
                                        "groups",
                                        List.of(arguments),
                                        "--admin",
                                        brokers.broker().admin().url())
                                .toArray(String[]::new));
        assertThat(result.status()).as(result.err()).isZero();
        return result.out() + result.err();
    }

    private void declare(String... options) {
        filter =
                brokers.declare(
                        stream,
                        Commands.of(List.of(options), "--dead-letter-topic", "dead/" + stream)
                                .toArray(String[]::new));
    }

    private void publish(String key, String payload) {
        try (RawClient publisher = brokers.broker().v5()) {
            publisher.publish(stream + "/" + key, payload, 1);
        }
    }

    private RunningWork work(Object... arguments) {
        return new RunningWork(brokers.broker().port(), filter, arguments);
    }

    private void awaitNoLag() {
        eventually(() -> assertThat(brokers.lag(stream)).isZero());
    }
}
