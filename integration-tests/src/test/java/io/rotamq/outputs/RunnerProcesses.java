package io.rotamq.outputs;

import io.rotamq.server.cli.Main;
import io.rotamq.testkit.process.BrokerLauncher;
import io.rotamq.testkit.process.Child;
import io.rotamq.testkit.process.Commands;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Runners in processes of their own, which a test can kill and freeze. */
public final class RunnerProcesses implements AutoCloseable {
    private final List<Child> started = new ArrayList<>();
    private final Path directory;

    public RunnerProcesses(Path directory) {
        this.directory = directory;
    }

    /** Returns once it has subscribed. */
    public Child start(List<String> arguments) throws IOException {
        Child runner =
                new Child(
                        Commands.builder(
                                BrokerLauncher.forTests(Main.class)
                                        .withJavaOptions(List.of("-Djava.io.tmpdir=" + temporary()))
                                        .command("work", arguments)),
                        directory.resolve("runner-" + started.size() + ".log"));
        started.add(runner);
        runner.awaitOutput("working on");
        return runner;
    }

    /** The temporary folder of all of them. */
    public Path temporary() throws IOException {
        return Files.createDirectories(directory.resolve("runner-tmp"));
    }

    /** What all of them have printed. */
    String logs() throws IOException {
        StringBuilder logs = new StringBuilder();
        for (Child runner : started) {
            logs.append("runner ").append(runner.pid()).append(":\n").append(runner.output());
        }
        return logs.toString();
    }

    @Override
    public void close() {
        started.forEach(Child::kill);
    }
}
