package io.rotamq.compatibility;

import io.rotamq.server.cli.Cli;
import io.rotamq.testkit.process.Commands;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Has the build on the class path write a tokens file, and keeps each token as {@code NAME.token}.
 */
final class SampleTokens {
    private SampleTokens() {}

    static List<String> write(Path directory) throws IOException {
        create(directory, "ops", "admin");
        create(directory, "revoked", "admin");
        create(directory, "monitor", "viewer");
        create(directory, "sensor", "publisher", "--topic=sensors/#");
        Cli.output("token", "revoke", "revoked", "--file=" + directory.resolve("tokens"));
        return List.of("tokens", "ops.token", "revoked.token", "monitor.token", "sensor.token");
    }

    private static void create(Path directory, String name, String role, String... more)
            throws IOException {
        String file = "--file=" + directory.resolve("tokens");
        List<String> command =
                Commands.of("token", "create", name, "--role=" + role, file, List.of(more));
        Files.writeString(
                directory.resolve(name + ".token"), Cli.output(command.toArray(String[]::new)));
    }
}
