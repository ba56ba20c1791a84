package io.rotamq.workers.trial;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.config.Assignment;
import io.rotamq.server.cli.Main;
import io.rotamq.testkit.process.BrokerLauncher;
import io.rotamq.testkit.process.Child;
import io.rotamq.testkit.process.Commands;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The examples, with their job filled in as a user would, and both modes of the runner. */
enum ShippedWorker implements WorkerProgram {
    PYTHON {
        @Override
        public ProcessBuilder command(Assignment to) throws IOException {
            String environment =
                    new Child(
                                    new ProcessBuilder("../scripts/install/python-environment")
                                            .redirectError(ProcessBuilder.Redirect.INHERIT),
                                    Files.createTempFile(to.directory(), "python", ".txt"))
                            .awaitExit()
                            .strip();
            Path script =
                    withJob(
                            to,
                            "python/worker.py",
                            ".py",
                            "from urllib.request import urlopen; urlopen('%s', payload).close()");
            return new ProcessBuilder(
                    Commands.of(
                            environment + "/bin/python",
                            script,
                            "127.0.0.1",
                            to.ports().getFirst(),
                            to.filter()));
        }
    },
    NODE {
        @Override
        public ProcessBuilder command(Assignment to) throws IOException {
            return node(
                    to,
                    withJob(
                            to,
                            "node/worker.js",
                            ".mjs",
                            "if (!(await fetch('%s', { method: 'POST', body: payload })).ok) throw"
                                    + " new Error();"));
        }
    },
    RUNNER_HTTP {
        @Override
        public ProcessBuilder command(Assignment to) {
            return runner(to, "--http", to.endpoint());
        }
    },
    RUNNER_COMMAND {
        @Override
        public ProcessBuilder command(Assignment to) {
            return runner(to, "--", "curl", "-fsS", "--data-binary", "@-", to.endpoint());
        }
    };

    /** Runs a script that imports MQTT.js. */
    static ProcessBuilder node(Assignment to, Path script) throws IOException {
        Path modules = to.directory().resolve("node_modules");
        if (!Files.isSymbolicLink(modules)) {
            Files.createSymbolicLink(modules, Path.of("src/test/js/node_modules").toAbsolutePath());
        }
        return new ProcessBuilder(
                Commands.of(
                        "node", script, "mqtt://127.0.0.1:" + to.ports().getFirst(), to.filter()));
    }

    private static Path withJob(Assignment to, String example, String suffix, String job)
            throws IOException {
        String source = Files.readString(Path.of("../examples", example));
        String filled = source.replaceFirst("\\S.* Your job\\..*", job.formatted(to.endpoint()));
        assertThat(filled).isNotEqualTo(source);
        return Files.writeString(Files.createTempFile(to.directory(), "worker", suffix), filled);
    }

    /** Starts at the node that may be killed, so that it has to move to another. */
    private static ProcessBuilder runner(Assignment to, Object... handler) {
        List<String> brokers =
                to.ports().reversed().stream().map(port -> "--broker=127.0.0.1:" + port).toList();
        return Commands.builder(
                BrokerLauncher.forTests(Main.class)
                        .command(
                                "work", to.filter(), brokers, "--concurrency=8", List.of(handler)));
    }
}
