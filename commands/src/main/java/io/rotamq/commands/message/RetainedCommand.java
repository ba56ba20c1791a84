package io.rotamq.commands.message;

import io.rotamq.commands.remote.ListOptions;
import io.rotamq.commands.remote.RemoteCommand;
import io.rotamq.commands.terminal.CommandContext;
import io.rotamq.commands.terminal.JsonTables;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code rotamq retained}. */
@Command(
        name = "retained",
        description = "Lists, shows and deletes retained messages.",
        addMethodSubcommands = false)
public final class RetainedCommand extends RemoteCommand {
    private RetainedCommand(CommandContext context) {
        super(context);
    }

    public static CommandLine commandLine(CommandContext context) {
        RetainedCommand command = new RetainedCommand(context);
        return command.withSubcommands("list", "show", "delete");
    }

    @Command(name = "list", description = "Lists retained messages.")
    int list(
            @Mixin JsonOptions api,
            @Mixin ListOptions list,
            @Parameters(
                            index = "0",
                            arity = "0..1",
                            paramLabel = "FILTER",
                            description = "A topic filter (default: #).",
                            defaultValue = "")
                    String filter) {
        return run(
                api,
                broker -> list.fetch(broker, "/api/v1/retained", Map.of("filter", filter), "items"),
                page("topic", "qos", "bytes", "preview"));
    }

    @Command(name = "show", description = "Shows a retained message.")
    int show(
            @Mixin JsonOptions api,
            @Parameters(index = "0", paramLabel = "TOPIC", description = "The topic name.")
                    String topic) {
        return run(
                api,
                broker -> broker.get("/api/v1/retained/message", Map.of("topic", topic)),
                answer ->
                        JsonTables.fields(
                                answer,
                                context.out(),
                                "topic",
                                "qos",
                                "bytes",
                                "expires-in",
                                "payload-format",
                                "content-type",
                                "response-topic",
                                "correlation-data-base64",
                                "user-properties",
                                "payload",
                                "payload-base64"));
    }

    @Command(
            name = "delete",
            description = "Deletes a retained message without notifying subscribers.")
    int delete(
            @Mixin JsonOptions api,
            @Parameters(index = "0", paramLabel = "TOPIC", description = "The topic name.")
                    String topic) {
        return run(
                api,
                broker -> broker.delete("/api/v1/retained/message", Map.of("topic", topic)),
                _ -> printLine("Deleted the retained message of " + topic));
    }
}
