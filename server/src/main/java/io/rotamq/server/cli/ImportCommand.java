package io.rotamq.server.cli;

import io.rotamq.commands.terminal.CommandContext;
import io.rotamq.commands.terminal.ExitStatus;
import io.rotamq.commands.terminal.Table;
import io.rotamq.config.ConfigurationReader;
import io.rotamq.config.parser.ConfigurationException;
import io.rotamq.server.cli.mosquitto.MosquittoImport;
import io.rotamq.server.security.SecretFile;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Translates another broker's configuration. */
@Command(name = "import", description = "Translates another broker's configuration.")
record ImportCommand(CommandContext context) {
    @Command(
            name = "mosquitto",
            description = {
                "Writes rotamq.yaml and users from a mosquitto.conf with its password and ACL"
                        + " files and its bridges.",
                "Lists each line that is not carried over. A listener that would become more open"
                        + " is disabled."
            })
    int mosquitto(
            @Parameters(paramLabel = "FILE", description = "The mosquitto.conf.") Path file,
            @Option(
                            names = {"-o", "--output"},
                            paramLabel = "DIR",
                            defaultValue = ".",
                            description = "Where to write. Default: the working directory.")
                    Path directory,
            @Option(
                            names = "--root",
                            paramLabel = "DIR",
                            description =
                                    "Look for the paths in FILE under this directory, as for a"
                                            + " container: /mosquitto/config/passwd is read from"
                                            + " DIR/mosquitto/config/passwd.")
                    @Nullable Path root,
            @Option(names = "--force", description = "Replace existing files.") boolean force) {
        Path yaml = directory.resolve("rotamq.yaml");
        MosquittoImport imported;
        try {
            if (root != null && !Files.isDirectory(root)) {
                throw new IOException("--root " + root + ": not a directory");
            }
            imported = MosquittoImport.of(file, root);
            write(imported, yaml, force);
        } catch (IOException | InvalidPathException e) {
            context.printError(e);
            return ExitStatus.USAGE;
        }
        PrintWriter out = context.out();
        out.println(
                imported.notes().isEmpty()
                        ? "Every line was carried over."
                        : "Not carried over as written:");
        imported.notes().forEach(note -> out.println("  " + Table.escapeControls(note)));
        out.println(
                "Some defaults differ, such as the limit of 1 MiB per packet; see \"What behaves"
                        + " differently\" in docs/get-started/migrating.md.");
        out.println(
                "The admin port is off, and with it the dashboard, metrics, health checks and"
                        + " commands such as rotamq status. To turn it on, set admin.enabled.");
        return check(imported, yaml);
    }

    private int check(MosquittoImport imported, Path yaml) {
        if (!imported.missingFiles().isEmpty()) {
            imported.missingFiles().forEach(context::printError);
            return ExitStatus.FAILED;
        }
        try {
            ConfigurationReader.read(yaml, Map.of(), List.of()).warnings().forEach(context::warn);
        } catch (ConfigurationException e) {
            context.printError("the result needs editing: " + e.getMessage());
            return ExitStatus.FAILED;
        }
        if (!imported.listening()) {
            context.printError("no listener is enabled; resolve the lines above and import again");
            return ExitStatus.FAILED;
        }
        return ExitStatus.OK;
    }

    private void write(MosquittoImport imported, Path yaml, boolean force) throws IOException {
        Map<Path, String> files = new LinkedHashMap<>();
        imported.secrets().forEach((name, text) -> files.put(yaml.resolveSibling(name), text));
        files.put(yaml, imported.yaml());
        for (Path file : files.keySet()) {
            if (!force && Files.exists(file)) {
                throw new IOException(
                        file + " exists; choose another --output, or replace it with --force");
            }
        }
        Files.createDirectories(yaml.toAbsolutePath().getParent());
        for (Map.Entry<Path, String> file : files.entrySet()) {
            SecretFile.write(file.getKey(), file.getValue());
            context.out().println("Wrote " + Table.escapeControls(file.getKey().toString()));
        }
    }
}
