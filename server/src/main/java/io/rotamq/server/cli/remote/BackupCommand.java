package io.rotamq.server.cli.remote;

import io.rotamq.server.cli.terminal.CommandContext;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;

/** Has a running broker copy what it stores. */
@Command(
        name = "backup",
        description = {
            "Copies what a running broker, or its whole cluster, stores to a directory on its"
                    + " machine.",
            "The broker goes on; the copy is as of one moment. rotamq restore makes a data"
                    + " directory of it."
        })
final class BackupCommand extends GroupsCommand.JsonApiCommand {
    /** The answer follows the last byte, which may come from another node. */
    private static final Duration PATIENCE = Duration.ofHours(24);

    @Parameters(
            index = "0",
            paramLabel = "DIR",
            description = "The target directory; must be new or empty.")
    private Path target = Path.of("");

    BackupCommand(CommandContext context) {
        super(context);
    }

    @Override
    void execute(AdminClient broker) throws AdminClient.Failed {
        String directory = target.toAbsolutePath().normalize().toString();
        print(broker.post("/backup", Map.of("directory", directory), PATIENCE));
    }

    @Override
    void table(JsonNode answer) {
        printLine("Backed up to " + answer.path("directory").asString(""));
        if (answer.has("stores")) {
            printLine(
                    "  "
                            + answer.path("stores")
                                    .valueStream()
                                    .map(JsonNode::asString)
                                    .collect(Collectors.joining(", ")));
        }
    }
}
