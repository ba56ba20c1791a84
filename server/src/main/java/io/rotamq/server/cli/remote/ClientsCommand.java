package io.rotamq.server.cli.remote;

import io.rotamq.server.cli.terminal.CommandContext;
import io.rotamq.server.cli.terminal.JsonTables;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;

/** {@code rotamq clients}. */
@Command(
        name = "clients",
        description = "Lists, disconnects and deletes the sessions of all nodes.")
final class ClientsCommand {
    private ClientsCommand() {}

    static CommandLine commandLine(CommandContext context) {
        return new CommandLine(new ClientsCommand())
                .addSubcommand(new Listing(context))
                .addSubcommand(new Show(context))
                .addSubcommand(new Disconnect(context))
                .addSubcommand(new Delete(context));
    }

    @Command(name = "list", description = "Lists sessions.")
    static final class Listing extends GroupsCommand.JsonApiCommand {
        @Mixin private ListOptions list = new ListOptions();

        @Option(
                names = "--state",
                paramLabel = "STATE",
                description = "connected, offline or all (default).")
        private String state = "all";

        Listing(CommandContext context) {
            super(context);
        }

        @Override
        void execute(AdminClient broker) throws AdminClient.Failed {
            print(list.fetch(broker, "/api/v1/clients", Map.of("state", state), "items"));
        }

        @Override
        void table(JsonNode answer) {
            JsonTables.rows(
                    answer.path("items"),
                    context.out(),
                    "client-id",
                    "node",
                    "connected",
                    "username",
                    "remote-address",
                    "protocol",
                    "subscriptions",
                    "queued",
                    "in-flight");
            printLine(ListOptions.footer(answer));
        }
    }

    @Command(name = "show", description = "Shows a session and its subscriptions.")
    static final class Show extends GroupsCommand.JsonApiCommand {
        @Parameters(index = "0", paramLabel = "CLIENT", description = "The client identifier.")
        private String id = "";

        Show(CommandContext context) {
            super(context);
        }

        @Override
        void execute(AdminClient broker) throws AdminClient.Failed {
            print(broker.get("/api/v1/client", Map.of("id", id)));
        }

        @Override
        void table(JsonNode answer) {
            JsonTables.fields(
                    answer,
                    context.out(),
                    "client-id",
                    "node",
                    "connected",
                    "username",
                    "remote-address",
                    "protocol",
                    "session-expiry",
                    "queued",
                    "in-flight",
                    "window");
            printLine("");
            JsonTables.rows(
                    answer.path("subscriptions"),
                    context.out(),
                    "filter",
                    "qos",
                    "identifier",
                    "generation",
                    "no-local",
                    "retain-as-published");
        }
    }

    @Command(
            name = "disconnect",
            description = "Closes a client's connection. A persistent session stays.")
    static final class Disconnect extends GroupsCommand.JsonApiCommand {
        @Parameters(index = "0", paramLabel = "CLIENT", description = "The client identifier.")
        private String id = "";

        Disconnect(CommandContext context) {
            super(context);
        }

        @Override
        void execute(AdminClient broker) throws AdminClient.Failed {
            print(
                    broker.post(
                            "/api/v1/client/disconnect" + AdminClient.query(Map.of("id", id)),
                            Map.of()));
        }

        @Override
        void table(JsonNode answer) {
            printLine("Disconnected " + id);
        }
    }

    @Command(name = "delete", description = "Disconnects a client and deletes its session.")
    static final class Delete extends GroupsCommand.JsonApiCommand {
        @Parameters(index = "0", paramLabel = "CLIENT", description = "The client identifier.")
        private String id = "";

        Delete(CommandContext context) {
            super(context);
        }

        @Override
        void execute(AdminClient broker) throws AdminClient.Failed {
            print(broker.delete("/api/v1/client", Map.of("id", id)));
        }

        @Override
        void table(JsonNode answer) {
            printLine("Deleted the session of " + id);
        }
    }
}
