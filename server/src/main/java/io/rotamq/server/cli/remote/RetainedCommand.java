package io.rotamq.server.cli.remote;

import io.rotamq.server.cli.terminal.CommandContext;
import io.rotamq.server.cli.terminal.JsonTables;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;

/** {@code rotamq retained}. */
@Command(name = "retained", description = "Lists, shows and deletes retained messages.")
final class RetainedCommand {
    private RetainedCommand() {}

    static CommandLine commandLine(CommandContext context) {
        return new CommandLine(new RetainedCommand())
                .addSubcommand(new Listing(context))
                .addSubcommand(new Show(context))
                .addSubcommand(new Delete(context));
    }

    @Command(name = "list", description = "Lists retained messages.")
    static final class Listing extends GroupsCommand.JsonApiCommand {
        @Mixin private ListOptions list = new ListOptions();

        @Parameters(
                index = "0",
                arity = "0..1",
                paramLabel = "FILTER",
                description = "A topic filter (default: #).")
        private String filter = "";

        Listing(CommandContext context) {
            super(context);
        }

        @Override
        void execute(AdminClient broker) throws AdminClient.Failed {
            print(list.fetch(broker, "/api/v1/retained", Map.of("filter", filter), "items"));
        }

        @Override
        void table(JsonNode answer) {
            JsonTables.rows(
                    answer.path("items"), context.out(), "topic", "qos", "bytes", "preview");
            printLine(ListOptions.footer(answer));
        }
    }

    @Command(name = "show", description = "Shows a retained message.")
    static final class Show extends GroupsCommand.JsonApiCommand {
        @Parameters(index = "0", paramLabel = "TOPIC", description = "The topic name.")
        private String topic = "";

        Show(CommandContext context) {
            super(context);
        }

        @Override
        void execute(AdminClient broker) throws AdminClient.Failed {
            print(broker.get("/api/v1/retained/message", Map.of("topic", topic)));
        }

        @Override
        void table(JsonNode answer) {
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
                    "payload-base64");
        }
    }

    @Command(
            name = "delete",
            description = "Deletes a retained message without notifying subscribers.")
    static final class Delete extends GroupsCommand.JsonApiCommand {
        @Parameters(index = "0", paramLabel = "TOPIC", description = "The topic name.")
        private String topic = "";

        Delete(CommandContext context) {
            super(context);
        }

        @Override
        void execute(AdminClient broker) throws AdminClient.Failed {
            print(broker.delete("/api/v1/retained/message", Map.of("topic", topic)));
        }

        @Override
        void table(JsonNode answer) {
            printLine("Deleted the retained message of " + topic);
        }
    }
}
