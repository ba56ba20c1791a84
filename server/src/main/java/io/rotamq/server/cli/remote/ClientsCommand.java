package io.rotamq.server.cli.remote;

import io.rotamq.server.cli.terminal.CommandContext;
import io.rotamq.server.cli.terminal.JsonTables;
import java.util.HashMap;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** {@code rotamq clients}. */
@Command(
        name = "clients",
        description = "Lists, disconnects, deletes and bans the clients of all nodes.")
final class ClientsCommand {
    private ClientsCommand() {}

    static CommandLine commandLine(CommandContext context) {
        return new CommandLine(new ClientsCommand())
                .addSubcommand(new Listing(context))
                .addSubcommand(new Show(context))
                .addSubcommand(new Refusals(context))
                .addSubcommand(new Disconnect(context))
                .addSubcommand(new Delete(context))
                .addSubcommand(new BanListing(context))
                .addSubcommand(new Ban(context))
                .addSubcommand(new Unban(context));
    }

    @Command(name = "list", description = "Lists sessions; a search also matches user names.")
    static final class Listing extends GroupsCommand.JsonApiCommand {
        @Mixin private ListOptions list = new ListOptions();

        @Option(
                names = "--state",
                paramLabel = "STATE",
                description = "connected, offline, rate-limited or all (default).")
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

    @Command(
            name = "show",
            description = "Shows a session with its subscriptions, traffic, drops and refusals.")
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
            ObjectNode fields = (ObjectNode) answer.deepCopy();
            if (answer.hasNonNull("limit")) {
                fields.put("limit", JsonTables.limit(answer.path("limit")));
            }
            JsonTables.fields(
                    fields,
                    context.out(),
                    "client-id",
                    "node",
                    "connected",
                    "username",
                    "remote-address",
                    "protocol",
                    "listener",
                    "login",
                    "certificate",
                    "connected-at",
                    "disconnected-at",
                    "disconnect-reason",
                    "disconnect-detail",
                    "rate-limited",
                    "rate-limit",
                    "session-expiry",
                    "queued",
                    "queued-bytes",
                    "limit",
                    "in-flight",
                    "window");
            JsonTables.counts(answer.path("disk"), context.out(), "ON DISK");
            JsonTables.counts(answer.path("traffic"), context.out(), "TRAFFIC");
            JsonTables.counts(answer.path("drops"), context.out(), "DROPPED");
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
            jobsAndRefusals(answer);
        }

        private void jobsAndRefusals(JsonNode answer) {
            if (!answer.path("jobs").isEmpty()) {
                printLine("");
                printLine("Unsettled jobs:");
                JsonTables.rows(
                        answer.path("jobs"),
                        context.out(),
                        "group",
                        "topic",
                        "partition",
                        "offset",
                        "attempt",
                        "running-seconds",
                        "overdue");
            }
            if (!answer.path("refusals").isEmpty()) {
                printLine("");
                JsonTables.rows(
                        answer.path("refusals"),
                        context.out(),
                        "time",
                        "operation",
                        "reason",
                        "count",
                        "detail");
            }
        }
    }

    @Command(
            name = "refusals",
            description = "Lists recent refused logins, subscriptions and publishes.")
    static final class Refusals extends GroupsCommand.JsonApiCommand {
        @Option(
                names = "--operation",
                paramLabel = "NAME",
                description = "connect, subscribe, publish or all (default).")
        private String operation = "all";

        @Option(
                names = "--search",
                paramLabel = "TEXT",
                description = "Only clients, users or addresses that contain this.")
        private String search = "";

        @Option(
                names = "--limit",
                paramLabel = "N",
                description = "At most this many (default: 100).")
        private int limit = 100;

        Refusals(CommandContext context) {
            super(context);
        }

        @Override
        void execute(AdminClient broker) throws AdminClient.Failed {
            print(
                    broker.get(
                            "/api/v1/refusals",
                            Map.of(
                                    "operation",
                                    operation,
                                    "search",
                                    search,
                                    "limit",
                                    String.valueOf(limit))));
        }

        @Override
        void table(JsonNode answer) {
            JsonTables.rows(
                    answer.path("items"),
                    context.out(),
                    "time",
                    "node",
                    "operation",
                    "client-id",
                    "username",
                    "address",
                    "reason",
                    "count",
                    "detail");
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

    @Command(name = "bans", description = "Lists the bans in force.")
    static final class BanListing extends GroupsCommand.JsonApiCommand {
        BanListing(CommandContext context) {
            super(context);
        }

        @Override
        void execute(AdminClient broker) throws AdminClient.Failed {
            print(broker.get("/api/v1/bans", Map.of()));
        }

        @Override
        void table(JsonNode answer) {
            JsonTables.rows(
                    answer.path("items"),
                    context.out(),
                    "kind",
                    "value",
                    "created-at",
                    "until",
                    "reason");
        }
    }

    /** A command about one ban. */
    abstract static class BanCommand extends GroupsCommand.JsonApiCommand {
        @Parameters(index = "0", paramLabel = "KIND", description = "client-id, user or address.")
        private String kind = "";

        @Parameters(
                index = "1",
                paramLabel = "VALUE",
                description = "The exact name, or an IP address or range such as 10.1.0.0/16.")
        private String value = "";

        BanCommand(CommandContext context) {
            super(context);
        }

        Map<String, String> subject() {
            return Map.of("kind", kind, "value", value);
        }

        static String subject(JsonNode ban) {
            return "the " + ban.path("kind").asString() + " " + ban.path("value").asString();
        }
    }

    @Command(
            name = "ban",
            description = "Disconnects and refuses clients, on all nodes. Their sessions stay.")
    static final class Ban extends BanCommand {
        @Option(
                names = "--for",
                paramLabel = "DURATION",
                description = "Such as 30m or 7d (default: until it is lifted).")
        private String duration = "";

        @Option(names = "--reason", paramLabel = "TEXT", description = "A note for operators.")
        private String reason = "";

        Ban(CommandContext context) {
            super(context);
        }

        @Override
        void execute(AdminClient broker) throws AdminClient.Failed {
            Map<String, String> ban = new HashMap<>(subject());
            ban.put("duration", duration);
            ban.put("reason", reason);
            print(broker.post("/api/v1/bans", ban));
            if (ban.getOrDefault("value", "").contains("*")) {
                context.warn(
                        "names match exactly: * is no wildcard, so this bans only a name that"
                                + " contains the * itself; lift it with rotamq clients unban");
            }
        }

        @Override
        void table(JsonNode answer) {
            printLine(
                    "Banned "
                            + subject(answer)
                            + " until "
                            + answer.path("until").stringValue("it is lifted"));
        }
    }

    @Command(name = "unban", description = "Lifts a ban on all nodes.")
    static final class Unban extends BanCommand {
        Unban(CommandContext context) {
            super(context);
        }

        @Override
        void execute(AdminClient broker) throws AdminClient.Failed {
            print(broker.delete("/api/v1/bans", subject()));
        }

        @Override
        void table(JsonNode answer) {
            printLine("Lifted the ban of " + subject(answer));
        }
    }
}
