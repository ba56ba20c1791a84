package io.rotamq.workers.runner;

import static io.rotamq.workers.runner.RunningWork.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.server.cli.Main;
import io.rotamq.testkit.TestBroker;
import io.rotamq.testkit.process.BrokerLauncher;
import io.rotamq.testkit.process.Child;
import io.rotamq.testkit.process.Commands;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Nothing that a job has started runs beside its retry. */
@Execution(ExecutionMode.CONCURRENT)
class JobProcessesIT {
    /** Notes its process id in the directory $0, and stays. */
    private static final String CHILD = "sh -c 'echo $$ >pid.new; mv pid.new pid; exec sleep 600'";

    private static final String AWAIT_CHILD = "until [ -e pid ]; do sleep 0.01; done; ";

    @TempDir private Path directory;
    @AutoClose private static final TestBroker broker = TestBroker.administered();
    private final Pool pool = new Pool(broker, Pool.Kind.PLAIN);

    @AfterEach
    void endTheChild() throws IOException {
        if (Files.exists(directory.resolve("pid"))) {
            ProcessHandle.of(Long.parseLong(child())).ifPresent(ProcessHandle::destroyForcibly);
        }
    }

    private String child() throws IOException {
        return Files.readString(directory.resolve("pid")).strip();
    }

    private boolean childRuns() throws IOException {
        Path stat = Path.of("/proc", child(), "stat");
        try {
            return !Files.readString(stat).contains(") Z");
        } catch (IOException gone) {
            return false;
        }
    }

    /** A script whose child has lost its parent by the time that it goes on with {@code rest}. */
    private List<String> script(String beforeChild, String rest) {
        String script =
                "cd \"$0\"; if [ -e pid ]; then cat /proc/$(cat pid)/stat >seen 2>&1; exit 0; fi; "
                        + "(%s %s &); ".formatted(beforeChild, CHILD)
                        + AWAIT_CHILD
                        + rest;
        return List.of("--", "sh", "-c", script, directory.toString());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            textBlock =
                    """
                    1h | ""            | exit 1
                    2s | ""            | sleep 600
                    1h | timeout 600   | kill -9 $$
                    1h | trap '' TERM; | exit 1
                    """)
    void aChildEndsBeforeTheRetryBegins(String timeout, String beforeChild, String rest) {
        try (var work = pool.work("--timeout", timeout, script(beforeChild, rest))) {
            pool.publish(List.of("job"));
            work.awaitLog("retry");

            eventually(() -> assertThat(directory.resolve("seen")).isNotEmptyFile());
        }
        assertThat(directory.resolve("seen")).content().containsAnyOf("No such", ") Z");
    }

    @Test
    void aStopEndsItWhenTheDrainTimesOut() throws IOException {
        try (var work = pool.work("--drain-timeout=0", script("", "touch ready; sleep 600"))) {
            pool.publish(List.of("job"));
            eventually(() -> assertThat(directory.resolve("ready")).exists());

            assertThat(work.requestStop().exitStatus()).isEqualTo(1);
        }
        assertThat(childRuns()).isFalse();
    }

    @Test
    void aJobThatSucceedsMayLeaveItRunning() throws IOException {
        try (var work = pool.work("--status-interval=50ms", script("", "exit 0"))) {
            pool.publish(List.of("job"));
            work.awaitLog("1 done");
        }
        assertThat(childRuns()).isTrue();
    }

    @ParameterizedTest
    @CsvSource(
            quoteCharacter = '"',
            value = {"timeout 600", "trap '' TERM;"})
    void itEndsWhenTheRunnerIsKilled(String beforeChild) throws Exception {
        List<String> work =
                BrokerLauncher.forTests(Main.class)
                        .command(
                                "work",
                                pool.filter,
                                "--broker=127.0.0.1:" + broker.port(),
                                script(beforeChild, "touch ready; sleep 600"));
        Child runner = new Child(Commands.builder(work), directory.resolve("log"));
        try {
            runner.awaitOutput("working on");
            pool.publish(List.of("job"));
            runner.await("the job", () -> Files.exists(directory.resolve("ready")));

            runner.handle().destroyForcibly();

            eventually(() -> assertThat(childRuns()).isFalse());
        } finally {
            runner.kill();
        }
    }
}
