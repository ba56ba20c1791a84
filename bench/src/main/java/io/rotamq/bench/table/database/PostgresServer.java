package io.rotamq.bench.table.database;

import io.rotamq.bench.measure.Harness;
import io.rotamq.testkit.process.Child;
import io.rotamq.testkit.process.Commands;
import io.rotamq.testkit.process.FreePort;
import io.rotamq.testkit.process.Workspace;
import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** Debian's PostgreSQL with its default settings, on the disk that the brokers use. */
final class PostgresServer implements AutoCloseable {
    private static final Path VERSIONS = Path.of("/usr/lib/postgresql");

    /** PostgreSQL refuses to run as root. */
    private static final boolean ROOT = System.getProperty("user.name").equals("root");

    private final int port = FreePort.take();
    private final Path data;
    private final Child process;

    PostgresServer(Harness harness) throws IOException {
        // Beside the harness's directory, which only its owner may enter.
        data = Files.createTempDirectory(harness.directory().getParent(), "rotamq-postgres-");
        if (ROOT) {
            var users = FileSystems.getDefault().getUserPrincipalLookupService();
            Files.setOwner(data, users.lookupPrincipalByName("nobody"));
        }
        String setUp = "--no-sync --auth=trust --username=bench --encoding=UTF8 --no-locale";
        harness.spawn("initdb", command("initdb", Commands.words(setUp))).awaitExit();
        process =
                harness.spawn(
                        "postgres", command("postgres", "-k", "", "-h127.0.0.1", "-p" + port));
        process.awaitOutput("ready to accept connections");
    }

    private List<String> command(String program, Object... arguments) throws IOException {
        try (Stream<Path> versions = Files.list(VERSIONS)) {
            return Commands.of(
                    ROOT ? Commands.words("/usr/sbin/runuser -u nobody --") : List.of(),
                    versions.max(Comparator.naturalOrder()).orElseThrow().resolve("bin/" + program),
                    "-D",
                    data,
                    Commands.of(arguments));
        }
    }

    String url() {
        return "jdbc:postgresql://127.0.0.1:" + port + "/postgres?user=bench";
    }

    @Override
    public void close() throws IOException {
        process.kill();
        Workspace.delete(data);
    }
}
