package io.rotamq.server.cli;

import io.rotamq.commands.remote.AdminClient;
import io.rotamq.commands.remote.JsonApiCommand;
import io.rotamq.commands.terminal.CommandContext;
import io.rotamq.commands.terminal.ExitStatus;
import io.rotamq.core.port.StoreException;
import io.rotamq.formats.text.FileErrors;
import io.rotamq.tools.client.OptionValues;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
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
                    + " directory of it."
        })
final class BackupCommand extends JsonApiCommand {
    /** The answer follows the last byte, which may come from another node. */
    static final Duration PATIENCE = Duration.ofHours(24);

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
        if (!download) {
            print(broker.post("/api/v1/backup", Map.of("directory", path.toString()), PATIENCE));
            return;
        }
        if (Files.exists(path)) {
            throw new AdminClient.Failed(
                    path + " exists: nothing is overwritten", ExitStatus.FAILED);
        }
        try {
            JsonNode manifest = new BackupDownload(broker, idleTimeout(), context).to(path);
            print(manifest);
            manifest.path("warnings").forEach(each -> context.warn(each.asString()));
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
