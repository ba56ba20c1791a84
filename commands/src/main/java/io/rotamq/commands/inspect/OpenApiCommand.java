package io.rotamq.commands.inspect;

import io.rotamq.commands.remote.RemoteCommand;
import io.rotamq.commands.terminal.CommandContext;
import io.rotamq.commands.terminal.Table;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import tools.jackson.databind.JsonNode;

/** {@code rotamq openapi}. */
@Command(
        name = "openapi",
        description = "Lists a broker's API routes; --json prints the OpenAPI document.")
public final class OpenApiCommand extends RemoteCommand implements Callable<Integer> {
    @Mixin private JsonOptions options = new JsonOptions();

    public OpenApiCommand(CommandContext context) {
        super(context);
    }

    @Override
    public Integer call() {
        return run(options, broker -> broker.get("/api/v1/openapi.json", Map.of()), this::table);
    }

    private void table(JsonNode answer) {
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
