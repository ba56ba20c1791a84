package io.rotamq.workers.runner;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.server.cli.Main;
import io.rotamq.testkit.TestBroker;
import io.rotamq.testkit.process.BrokerLauncher;
import io.rotamq.testkit.process.Child;
import io.rotamq.testkit.process.Commands;
import io.rotamq.testkit.process.Workspace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;

/** A runner with batches as a process of its own, which has a small heap and can be killed. */
@Tag("full")
class BatchProcessIT {
    @TempDir private Path directory;
    @AutoClose private TestBroker broker;
    @AutoClose private Workspace workspace;
    private Pool pool;

    @BeforeEach
    void start() throws IOException {
        workspace = new Workspace(directory);
        broker =
                TestBroker.durable(directory.resolve("data"), "admin.enabled=true", "admin.port=0");
        pool =
                new Pool(broker, Pool.Kind.PLAIN)
                        .create("--type=failover", "--max-inflight=1000", "--lease=5s");
    }

    @Test
    void aWindowOfLargeJobsNeedNotFitIntoTheHeap() throws IOException {
        pool.publishInTurn(1, Collections.nCopies(400, "x".repeat(400_000)));

        Child runner = work("--batch=500", "--", "sleep", "0.2");

        assertThat(runner.awaitExit()).contains("400 done, 0 retried, 0 dead, 0 abandoned");
    }

    @Test
    void aFileGetsEveryJobInOrderThroughAKill() throws IOException {
        pool.publishInTurn(5, Pool.jobs(0, 200));
        Path file = directory.resolve("readings.jsonl");
        Child first =
                work(
                        "--batch=20",
                        "--",
                        "sh",
                        "-c",
                        "cat >>\"$0\"; [ $(wc -l <\"$0\") -lt 50 ] || { touch stuck; sleep 600; }",
                        file);
        first.await("a batch that stays unsettled", () -> Files.exists(directory.resolve("stuck")));
        first.kill();

        pool.drain("--batch=20", "--", "sh", "-c", "cat >>\"$0\"", file);

        List<String> lines = Files.readAllLines(file);
        assertThat(lines).hasSizeGreaterThan(200);
        assertThat(
                        lines.stream()
                                .map(line ->
                                        JsonMapper.shared()
                                                .readTree(line)
                                                .get("payload")
                                                .asString())
                                .distinct())
                .containsExactlyElementsOf(Pool.jobs(0, 200));
    }

    private Child work(Object... arguments) throws IOException {
        return workspace.spawn(
                "runner",
                BrokerLauncher.forTests(Main.class)
                        .withJavaOptions(List.of("-Xmx128m"))
                        .command(
                                "work",
                                "--group",
                                pool.name,
                                "--until-empty",
                                "--broker=127.0.0.1:" + broker.port(),
                                Commands.of(arguments)));
    }
}
