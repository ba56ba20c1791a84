package io.rotamq.server.cli.remote;

import io.rotamq.server.cli.terminal.CommandContext;
import io.rotamq.server.cli.terminal.Table;
import java.util.Locale;
import java.util.Map;
import picocli.CommandLine.Command;
import tools.jackson.databind.JsonNode;

/** {@code rotamq openapi}. */
@Command(
        name = "openapi",
        description = "Lists a broker's API routes; --json prints the OpenAPI document.")
final class OpenApiCommand extends GroupsCommand.JsonApiCommand {
    OpenApiCommand(CommandContext context) {
        super(context);
    }

    @Override
    void execute(AdminClient broker) throws AdminClient.Failed {
        print(broker.get("/api/v1/openapi.json", Map.of()));
    }

    @Override
    void table(JsonNode answer) {
        Table table = new Table("METHOD", "PATH", "ROLE", "SUMMARY");
        for (var path : answer.path("paths").properties()) {
            for (var method : path.getValue().properties()) {
                JsonNode operation = method.getValue();
                table.add(
                        method.getKey().toUpperCase(Locale.ROOT),
                        path.getKey(),
                        operation.at("/security/0/token/0").asString("-"),
                        operation.path("summary").asString(""));
            }
        }
        table.print(context.out());
    }
}
