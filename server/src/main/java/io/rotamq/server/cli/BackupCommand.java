package io.rotamq.server.cli;

import io.rotamq.commands.remote.AdminClient;
import io.rotamq.commands.remote.JsonApiCommand;
import io.rotamq.commands.terminal.CommandContext;
import io.rotamq.commands.terminal.ExitStatus;
import io.rotamq.core.port.StoreException;
import io.rotamq.formats.text.FileErrors;
import io.rotamq.server.monitoring.status.Durability;
import io.rotamq.tools.client.OptionValues;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;

/** Has a running broker copy what it stores. */
@Command(
        name = "backup",
        description = {
            "Copies what a running broker, or its whole cluster, stores.",
            "",
            "  rotamq backup --download monday.zip",
            "",
            "The broker goes on; the copy is as of one moment. rotamq restore makes a data"
                    + " directory of it. A cluster's backup that may lack messages is kept, but the"
                    + " exit status is 1."
        })
final class BackupCommand extends JsonApiCommand {
    /** The answer follows the last byte, which may come from another node. */
    private static final Duration PATIENCE = Duration.ofHours(24);

    @Parameters(
            index = "0",
            paramLabel = "TARGET",
            description =
                    "A new or empty directory on the broker's machine; with --download, a new file"
                            + " on this one.")
    private Path target = Path.of("");

    @Option(names = "--download", description = "Fetch the backup, as one ZIP archive.")
    private boolean download;

    @Option(
            names = "--idle-timeout",
            paramLabel = "TIME",
            description = "Give a download up when nothing has come for this long (default: 1m).")
    private String idleTimeout = "1m";

    BackupCommand(CommandContext context) {
        super(context);
    }

    @Override
    protected void execute(AdminClient broker) throws AdminClient.Failed {
        Path path = target.toAbsolutePath().normalize();
        JsonNode backup =
                download
                        ? download(broker, path)
                        : broker.post(
                                "/api/v1/backup", Map.of("directory", path.toString()), PATIENCE);
        List<String> warnings =
                backup.path("warnings").valueStream().map(JsonNode::asString).toList();
        if (!warnings.isEmpty()) {
            throw new AdminClient.Failed(Durability.incomplete(path, warnings), ExitStatus.FAILED);
        }
        print(backup);
    }

    private JsonNode download(AdminClient broker, Path file) throws AdminClient.Failed {
        if (Files.exists(file)) {
            throw new AdminClient.Failed(
                    file + " exists: nothing is overwritten", ExitStatus.FAILED);
        }
        try {
            return new BackupDownload(broker, idleTimeout(), context).to(file);
        } catch (IOException | StoreException e) {
            throw new AdminClient.Failed(
                    "the backup was not saved: " + FileErrors.describe(e), ExitStatus.FAILED);
        }
    }

    private Duration idleTimeout() throws AdminClient.Failed {
        try {
            Duration time = OptionValues.time("--idle-timeout", idleTimeout);
            OptionValues.require(time.toSeconds() > 0, "--idle-timeout must be at least 1s");
            return Duration.ofSeconds(time.toSeconds());
        } catch (IllegalArgumentException e) {
            throw new AdminClient.Failed(String.valueOf(e.getMessage()), ExitStatus.USAGE);
        }
    }

    @Override
    protected void table(JsonNode answer) {
        printLine("Backed up to " + answer.path(download ? "file" : "directory").asString(""));
        if (!answer.path("stores").isEmpty()) {
            printLine(
                    "  "
                            + answer.path("stores")
                                    .valueStream()
                                    .map(JsonNode::asString)
                                    .collect(Collectors.joining(", ")));
        }
    }
}
