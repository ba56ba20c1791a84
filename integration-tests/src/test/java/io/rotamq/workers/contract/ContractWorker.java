package io.rotamq.workers.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.testkit.TestCluster;
import io.rotamq.testkit.process.Child;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The process of one {@link WorkerKind}, in a directory of its own. */
final class ContractWorker implements AutoCloseable {
    final Child process;
    private final Path directory;

    ContractWorker(WorkerKind kind, Path parent, String group, List<String> options)
            throws IOException {
        directory = Files.createTempDirectory(parent, kind.name());
        Files.createFile(directory.resolve("events"));
        ProcessBuilder command =
                kind.command(directory, group, options).directory(directory.toFile());
        command.environment().remove("ROTAMQ_CONTEXT");
        command.environment().put("XDG_CONFIG_HOME", parent.toString());
        process = new Child(command, directory.resolve("log"));
    }

    List<String> events() throws IOException {
        return Files.readAllLines(directory.resolve("events"));
    }

    void await(String... events) {
        process.await(
                List.of(events) + " in " + directory, () -> events().containsAll(List.of(events)));
    }

    void awaitLog(String text) {
        process.await("'" + text + "' in " + directory, () -> process.output().contains(text));
    }

    /** Lets a job end that waits for this. */
    void release(String payload) throws IOException {
        Files.createFile(directory.resolve(payload));
    }

    void assertExits(int status, String... logged) throws IOException {
        assertThat(process.awaitStatus(TestCluster.PATIENCE))
                .as(process.output())
                .isEqualTo(status);
        for (String text : logged) {
            assertThat(process.output()).containsIgnoringCase(text);
        }
    }

    @Override
    public void close() {
        process.kill();
    }
}
