package io.rotamq.workers.trial;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.config.Assignment;
import io.rotamq.server.cli.Main;
import io.rotamq.testkit.process.BrokerLauncher;
import io.rotamq.testkit.process.Commands;
import io.rotamq.workers.contract.WorkerPackages;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The examples, with their job filled in as a user would, and both modes of the runner. */
enum ShippedWorker implements WorkerProgram {
    PYTHON {
        @Override
        public ProcessBuilder command(Assignment to) throws IOException {
            String job = "from urllib.request import urlopen; urlopen('%s', job.payload).close()";
            Path script = withJob(to, "../examples/python/worker.py", ".py", job);
            return WorkerPackages.python(script, to.filter(), "127.0.0.1:" + to.ports().getFirst());
        }
    },
    NODE {
        @Override
        public ProcessBuilder command(Assignment to) throws IOException {
            WorkerPackages.installNode(to.directory());
            Path script =
                    withJob(
                            to,
                            "../examples/node/worker.js",
                            ".mjs",
                            POST.replace("payload", "job.payload"));
            return new ProcessBuilder(
                    Commands.of("node", script, to.filter(), "127.0.0.1:" + to.ports().getFirst()));
        }
    },
    /** Follows the manual's steps for explicit settlement with MQTT.js alone. */
    BARE_NODE {
        @Override
        public ProcessBuilder command(Assignment to) throws IOException {
            return node(to, withJob(to, "src/test/resources/workers/bare-worker.js", ".mjs", POST));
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

    private static final String POST =
            "if (!(await fetch('%s', { method: 'POST', body: payload })).ok) throw new Error();";

    /** The packages work only in durable groups. */
    boolean takesPlainGroups() {
        return this != PYTHON && this != NODE;
    }

    /** Runs a script that imports MQTT.js. */
    static ProcessBuilder node(Assignment to, Path script) throws IOException {
        WorkerPackages.installNode(to.directory());
        return new ProcessBuilder(
                Commands.of(
                        "node", script, "mqtt://127.0.0.1:" + to.ports().getFirst(), to.filter()));
    }

    private static Path withJob(Assignment to, String example, String suffix, String job)
            throws IOException {
        String source = Files.readString(Path.of(example));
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
