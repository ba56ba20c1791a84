package io.rotamq.workers.runner;

import static io.rotamq.workers.runner.RunningWork.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.server.cli.Main;
import io.rotamq.testkit.TestBroker;
import io.rotamq.testkit.process.BrokerLauncher;
import io.rotamq.testkit.process.Workspace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What the runner tells the broker about a failed job, and a job about its past. */
@Execution(ExecutionMode.CONCURRENT)
class FailureCauseIT {
    @TempDir private static Path store;
    @AutoClose private static TestBroker broker;

    @TempDir private Path directory;

    @BeforeAll
    static void start() {
        broker =
                TestBroker.durable(
                        store,
                        "admin.enabled=true",
                        "admin.port=0",
                        "mqtt.control-characters=refuse");
    }

    @ParameterizedTest
    @EnumSource
    void aDeadLetterHasTheExitStatusAndTheEndOfStandardError(Pool.Kind kind) {
        Pool pool = new Pool(broker, kind, "--max-attempts=2", "--dead-letter-topic=dead/" + kind);
        try (var letters = broker.v5();
                var work =
                        pool.work(
                                "--",
                                "sh",
                                "-c",
                                "{ seq 1000; printf 'no\\0route\\377\\n'; } >&2; exit 2")) {
            letters.subscribe("dead/" + kind, 0);
            pool.publish(List.of("job"));

            assertThat(
                            letters.receive().properties().users().stream()
                                    .filter(each -> each.name().equals("dead-letter-detail"))
                                    .findFirst()
                                    .orElseThrow()
                                    .value())
                    .startsWith("exit status 2: ...")
                    .endsWith("999 1000 no route\uFFFD")
                    .hasSizeBetween(1_000, 1_024);
            assertThat(work.log()).doesNotContain("trying again");
        }
    }

    @Test
    void aDeadLetterHasTheHttpStatusAndTheStartOfTheBody() throws IOException {
        Pool pool = new Pool(broker, Pool.Kind.PLAIN).create("--max-attempts=1");
        pool.publish(List.of("job"));
        try (var endpoint = new ScriptedEndpoint((_, _) -> 500)) {
            pool.drain(endpoint.option());
        }
        pool.awaitDeadLetter("HTTP 500 no such order");
    }

    @Test
    void aDeadLetterSaysThatTheJobTimedOut() {
        Pool pool = new Pool(broker, Pool.Kind.PLAIN).create("--max-attempts=1");
        pool.publish(List.of("job"));

        pool.drain("--timeout=200ms", "--", "sleep", "600");

        pool.awaitDeadLetter("it ran for longer than --timeout");
    }

    @Test
    void standardErrorStillReachesTheRunnersOwn() throws IOException {
        Pool pool = new Pool(broker, Pool.Kind.PLAIN).create();
        pool.publish(List.of("a line of the job's"));
        try (Workspace workspace = new Workspace(directory)) {
            List<String> work =
                    BrokerLauncher.forTests(Main.class)
                            .command(
                                    "work",
                                    "--group",
                                    pool.name,
                                    "--broker=127.0.0.1:" + broker.port(),
                                    "--until-empty",
                                    "--",
                                    "sh",
                                    "-c",
                                    "cat >/dev/stderr");

            assertThat(workspace.run(work)).contains("a line of the job's");
        }
    }

    @Test
    void whatASuccessfulCommandLeavesBehindMayGoOnWritingToStandardError() throws IOException {
        Pool pool = new Pool(broker, Pool.Kind.PLAIN).create();
        pool.publish(List.of("job"));

        pool.drain(
                "--",
                "sh",
                "-c",
                "cd \"$0\"; timeout 90 sh -c 'until [ -e go ]; do sleep 0.05; done; echo >&2; sleep"
                        + " 0.1; echo >&2 && touch written' &",
                directory);
        Files.createFile(directory.resolve("go"));

        eventually(() -> assertThat(directory.resolve("written")).exists());
    }

    @Test
    void aRedrivenJobKeepsItsIdTimeAndPublisherAndItsSuccessorNamesIt() throws IOException {
        Pool pool = new Pool(broker, Pool.Kind.PLAIN).create("--key=topic");
        Instant before = Instant.now().minusSeconds(1);
        pool.publish(List.of("65", "0"));
        Path seen = directory.resolve("seen");
        String record =
                "echo \"$JOB_ID $JOB_TIME $JOB_PUBLISHER ${JOB_AFTER_DEAD_LETTER-none}\" >>\"$0\"";

        pool.drain("--", "sh", "-c", record + "; exit $(cat)", seen);
        pool.awaitDeadLetter("exit status 65");
        pool.rotamq("groups", "dead-letters", pool.name, "--redrive=all");
        try (var endpoint = new ScriptedEndpoint((_, _) -> 200)) {
            pool.drain(endpoint.option());

            List<String[]> runs =
                    Files.readAllLines(seen).stream().map(line -> line.split(" ")).toList();
            String[] first = runs.getFirst();
            assertThat(Instant.parse(first[1])).isBetween(before, Instant.now());
            assertThat(first).endsWith(pool.name, "none");
            assertThat(runs.get(1)[3]).isEqualTo(first[0]);
            assertThat(List.of("Job-Id", "Job-Time", "Job-Publisher"))
                    .map(endpoint.requests.getFirst()::header)
                    .containsExactly(first[0], first[1], first[2]);
        }
    }
}
