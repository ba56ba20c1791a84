package io.rotamq.server.cli.remote;

import io.rotamq.server.cli.terminal.CommandContext;
import java.nio.file.Path;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;

/** Has a running broker copy what it stores. */
@Command(
        name = "backup",
        description = {
            "Copies what a running broker stores to a directory on its machine.",
            "The broker goes on; the copy is as of one moment. rotamq restore makes a data"
                    + " directory of it."
        })
final class BackupCommand extends GroupsCommand.JsonApiCommand {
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
        print(broker.post("/backup", Map.of("directory", directory)));
    }

    @Override
    void table(JsonNode answer) {
        printLine("Backed up to " + answer.path("directory").asString(""));
    }
}
