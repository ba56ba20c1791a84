package io.rotamq.workers.contract;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;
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
    private final WorkerKind kind;
    private final Path directory;

    ContractWorker(WorkerKind kind, Path parent, String group, List<String> options)
            throws IOException {
        this(kind, group, options, Files.createTempDirectory(parent, kind.name()));
    }

    private ContractWorker(WorkerKind kind, String group, List<String> options, Path directory)
            throws IOException {
        this.kind = kind;
        this.directory = directory;
        Files.writeString(directory.resolve("events"), "", CREATE, APPEND);
        ProcessBuilder command =
                kind.command(directory, group, options).directory(directory.toFile());
        command.environment().remove("ROTAMQ_CONTEXT");
        command.environment().put("XDG_CONFIG_HOME", directory.getParent().toString());
        process = new Child(command, Files.createTempFile(directory, "log", ""));
    }

    /** Starts another in the same directory, so that the events show who was first. */
    ContractWorker startPeer(String group, List<String> options) throws IOException {
        return new ContractWorker(kind, group, options, directory);
    }

    List<String> events() throws IOException {
        return Files.readAllLines(directory.resolve("events"));
    }

    /** The events without the numbers of attempts. */
    List<String> steps() throws IOException {
        return events().stream().map(each -> each.replaceAll(" \\d+$", "")).toList();
    }

    void await(String... events) {
        process.await(
                List.of(events) + " in " + directory, () -> events().containsAll(List.of(events)));
    }

    void awaitLog(String text) {
        process.await("'" + text + "' in " + directory, () -> process.output().contains(text));
    }

    /** Waits until it has joined its group so many times. */
    void awaitJoins(int times) {
        process.await(
                times + " joins in " + directory,
                () -> process.output().split("working on ", -1).length > times);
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
