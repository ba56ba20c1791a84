package io.rotamq.commands.remote;

import io.rotamq.commands.terminal.CommandContext;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;

/** A command whose result is a table or, with {@code --json}, JSON. */
public abstract class JsonApiCommand extends ApiCommand {
    @Option(names = "--json", description = JsonOptions.JSON)
    private boolean json;

    protected JsonApiCommand(CommandContext context) {
        super(context);
    }

    protected boolean printsJson() {
        return json;
    }

    protected void print(JsonNode answer) {
        print(answer, json, this::table);
    }

    protected abstract void table(JsonNode answer);
}
