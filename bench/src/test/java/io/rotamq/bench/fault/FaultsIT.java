package io.rotamq.bench.fault;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.rotamq.testkit.process.Child;
import io.rotamq.testkit.process.Commands;
import io.rotamq.testkit.process.Wait;
import io.rotamq.testkit.process.Workspace;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs scripts/faults. Its logs stay under target/faults. */
@Timeout(value = 60, unit = TimeUnit.MINUTES)
class FaultsIT {
    @BeforeAll
    static void requireNamespaces() throws Exception {
        assumeThat(new ProcessBuilder(Commands.of(Network.ISOLATE, "true")).start().waitFor())
                .as("exit status of unshare")
                .isZero();
    }

    @Test
    void noGuaranteeBreaksThroughAPartition() throws Exception {
        assertThat(run(0, "--rounds 1 --rate 10 --devices 10 --faults partition"))
                .containsPattern("the clients of N\\d, N\\d: longest wait [\\d.]+ s, \\d+ refusals")
                .containsPattern("PASSED 1 rounds: [1-9]\\d+ acknowledged.*; 10 devices");
    }

    @Test
    @Tag("full")
    void noGuaranteeBreaksThroughAPauseAPartitionAndAWipedDisk() throws Exception {
        assertThat(run(0, "--rounds 3 --rate 30 --faults pause,partition,wipe"))
                .containsPattern(
                        "PASSED 3 rounds: [1-9]\\d+ acknowledged.* [1-3] faults hit paged");
    }

    @Test
    @Tag("full")
    void noGuaranteeBreaksThroughAnyFaultOrRestore() throws Exception {
        assertThat(run(0, "--rounds " + Fault.values().length))
                .contains(Stream.of(Fault.values()).map(fault -> ": " + fault).toList())
                .contains("PASSED");
    }

    @Test
    @Tag("full")
    void noGuaranteeBreaksWhenAnExternalEtcdAndANodeComeBackEmpty() throws Exception {
        assertThat(
                        run(
                                0,
                                "--external-etcd --rounds 3 --faults"
                                        + " partition,kill-all-etcd-and-disk-wipe,lost-majority"))
                .contains("PASSED");
    }

    @Test
    @Tag("full")
    void acknowledgingBeforeReplicationIsDetected() throws Exception {
        assertThat(run(1, "--plant-early-ack --rounds 5 --faults kill-all --workloads streams"))
                .contains("round 1/5")
                .containsPattern("messages are missing|offset reused");
    }

    private static String run(int expectedStatus, String options) throws Exception {
        // A distribution's AOT cache shortens every start of a node.
        String jar = System.getProperty("rotamq.test.jar");
        List<String> broker =
                jar == null || options.contains("--plant")
                        ? List.of()
                        : List.of("--broker=" + Path.of(jar).getParent().getParent());
        try (Workspace workspace = new Workspace(Path.of("target/faults"))) {
            Child run =
                    workspace.spawn(
                            "faults",
                            Faults.command(
                                    Path.of(".."),
                                    Commands.of(
                                            broker,
                                            "--seed=1",
                                            "--out=.",
                                            Commands.words(options))));
            awaitEnd(run);
            assertThat(run.exitStatus()).as(run.output()).isEqualTo(expectedStatus);
            return run.output();
        }
    }

    /** The limit is on each line of progress, since the total depends on the machine's load. */
    private static void awaitEnd(Child run) throws IOException {
        while (run.isAlive()) {
            String printed = run.output();
            Wait.until(
                    "the run to continue after\n" + printed,
                    Duration.ofMinutes(10),
                    Duration.ofMillis(500),
                    () -> !run.isAlive() || run.output().length() > printed.length());
        }
    }
}
