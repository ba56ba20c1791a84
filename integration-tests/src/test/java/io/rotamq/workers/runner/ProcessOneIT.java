package io.rotamq.workers.runner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.rotamq.server.cli.Main;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.TestBroker;
import io.rotamq.testkit.process.BrokerLauncher;
import io.rotamq.testkit.process.Child;
import io.rotamq.testkit.process.Commands;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The runner as the first process of a PID namespace, as in a container. */
class ProcessOneIT {
    private static final List<String> UNSHARE =
            Commands.words("unshare --map-root-user --pid --fork --mount-proc --kill-child");

    @TempDir private Path directory;

    @Test
    void reapsWhatItsCommandsLeaveBehindAndStillSeesTheirStatus() throws Exception {
        assumeTrue(
                new ProcessBuilder(Commands.of(UNSHARE, "true")).start().waitFor() == 0,
                "this machine allows no PID namespace");
        try (TestBroker broker = TestBroker.start();
                RawClient publisher = broker.v5()) {
            List<String> work =
                    BrokerLauncher.forTests(Main.class)
                            .command(
                                    "work",
                                    "$share/pool/jobs",
                                    "--broker=127.0.0.1:" + broker.port(),
                                    List.of("-c4", "--status-interval=50ms", "--", "sh", "-c"),
                                    "sleep 0.1 & exit $(cat)");
            Child unshare =
                    new Child(
                            Commands.builder(Commands.of(UNSHARE, work)), directory.resolve("log"));
            try {
                unshare.awaitOutput("working on");
                for (int i = 0; i < 40; i++) {
                    publisher.publish("jobs", i % 2 == 0 ? "0" : "65", 1);
                }
                unshare.awaitOutput("20 done, 0 retried, 20 dead");
                ProcessHandle runner = unshare.handle().children().findAny().orElseThrow();

                RunningWork.eventually(() -> assertThat(runner.children()).isEmpty());
                runner.destroy();
                assertThat(unshare.awaitExit()).contains("stopped: 20 done");
            } finally {
                unshare.kill();
            }
        }
    }
}
