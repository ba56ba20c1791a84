package io.rotamq.server.cli.remote;

import io.rotamq.server.cli.terminal.CommandContext;
import io.rotamq.server.cli.terminal.JsonTables;
import java.util.Map;
import picocli.CommandLine.Command;
import tools.jackson.databind.JsonNode;

/** {@code rotamq status}. */
@Command(name = "status", description = "Shows the health, counters and drops of all nodes.")
final class StatusCommand extends GroupsCommand.JsonApiCommand {
    StatusCommand(CommandContext context) {
        super(context);
    }

    @Override
    void execute(AdminClient broker) throws AdminClient.Failed {
        print(broker.get("/api/v1/overview", Map.of()));
    }

    @Override
    void table(JsonNode answer) {
        JsonTables.rows(
                answer.path("nodes"),
                context.out(),
                "node",
                "version",
                "uptime-seconds",
                "connections",
                "sessions",
                "backlog",
                "memory-bytes",
                "disk-bytes",
                "health");
        printLine("");
        JsonTables.fields(answer, context.out(), "groups", "retained");
        JsonTables.counts(answer.path("counters"), context.out(), "COUNTER");
        JsonTables.counts(answer.path("dropped"), context.out(), "DROPPED");
    }
}
