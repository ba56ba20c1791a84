package io.rotamq.commands.client;

import io.rotamq.commands.remote.AdminClient;
import io.rotamq.commands.remote.DiscardOption;
import io.rotamq.commands.remote.ListOptions;
import io.rotamq.commands.remote.RemoteCommand;
import io.rotamq.commands.terminal.CommandContext;
import io.rotamq.commands.terminal.JsonTables;
import io.rotamq.commands.terminal.WidthOption;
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
        description = "Lists, disconnects, deletes and bans the clients of all nodes.",
        addMethodSubcommands = false)
public final class ClientsCommand extends RemoteCommand {
    private ClientsCommand(CommandContext context) {
        super(context);
    }

    public static CommandLine commandLine(CommandContext context) {
        ClientsCommand command = new ClientsCommand(context);
        return command.withSubcommands(
                "list",
                "show",
                "subscriptions",
                "refusals",
                "disconnect",
                "delete",
                "bans",
                "ban",
                "unban");
    }

    @Command(
            name = "list",
            description = "Lists sessions; a search also matches user names and addresses.")
    int list(
            @Mixin JsonOptions api,
            @Mixin WidthOption width,
            @Mixin ListOptions list,
            @Option(
                            names = "--state",
                            paramLabel = "STATE",
                            description = "connected, offline, rate-limited or all (default).",
                            defaultValue = "all")
                    String state) {
        return run(
                api,
                broker -> list.fetch(broker, "/api/v1/clients", Map.of("state", state), "items"),
                page(
                        width.listing().optional("REMOTE-ADDRESS", "PROTOCOL"),
                        "client-id",
                        "node",
                        "connected",
                        "username",
                        "remote-address",
                        "protocol",
                        "subscriptions",
                        "queued",
                        "in-flight"));
    }

    @Command(
            name = "show",
            description = "Shows a session with its subscriptions, traffic, drops and refusals.")
    int show(
            @Mixin JsonOptions api,
            @Parameters(index = "0", paramLabel = "CLIENT", description = "The client identifier.")
                    String id) {
        return run(
                api, broker -> broker.get("/api/v1/client", Map.of("id", id)), this::printSession);
    }

    @Command(name = "subscriptions", description = "Lists the subscriptions of all clients.")
    int subscriptions(
            @Mixin JsonOptions api,
            @Mixin ListOptions list,
            @Option(
                            names = "--topic",
                            paramLabel = "TOPIC",
                            description = "Only those whose filter matches this topic.",
                            defaultValue = "")
                    String topic) {
        return run(
                api,
                broker ->
                        list.fetch(
                                broker, "/api/v1/subscriptions", Map.of("topic", topic), "items"),
                page("filter", "client-id", "node", "connected", "qos"));
    }

    private void printSession(JsonNode answer) {
        ObjectNode fields = (ObjectNode) answer.deepCopy();
        if (answer.hasNonNull("limit")) {
            fields.put("limit", JsonTables.limit(answer.path("limit")));
        }
        if (answer.hasNonNull("rate-limit")) {
            fields.put("rate-limit", JsonTables.rateLimit(answer.path("rate-limit")));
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
                    "detail",
                    "remedy");
        }
    }

    @Command(
            name = "refusals",
            description = "Lists recent refusals and forced disconnects, with their remedies.")
    int refusals(
            @Mixin JsonOptions api,
            @Mixin WidthOption width,
            @Option(
                            names = "--operation",
                            paramLabel = "NAME",
                            description =
                                    "connect, subscribe, publish, connection or all (default).",
                            defaultValue = "all")
                    String operation,
            @Option(
                            names = "--search",
                            paramLabel = "TEXT",
                            description = "Only clients, users or addresses that contain this.",
                            defaultValue = "")
                    String search,
            @Option(
                            names = "--limit",
                            paramLabel = "N",
                            description = "At most this many (default: 100).",
                            defaultValue = "100")
                    int limit) {
        return run(
                api,
                broker ->
                        broker.get(
                                "/api/v1/refusals",
                                Map.of(
                                        "operation",
                                        operation,
                                        "search",
                                        search,
                                        "limit",
                                        String.valueOf(limit))),
                items(
                        width.listing()
                                .optional("NODE", "OPERATION")
                                .freeText("REASON", "DETAIL", "REMEDY"),
                        "time",
                        "node",
                        "operation",
                        "client-id",
                        "username",
                        "address",
                        "reason",
                        "count",
                        "detail",
                        "remedy"));
    }

    @Command(
            name = "disconnect",
            description = "Closes a client's connection. A persistent session stays.")
    int disconnect(
            @Mixin JsonOptions api,
            @Parameters(index = "0", paramLabel = "CLIENT", description = "The client identifier.")
                    String id) {
        return run(
                api,
                broker ->
                        broker.post(
                                "/api/v1/client/disconnect" + AdminClient.query(Map.of("id", id)),
                                Map.of()),
                _ -> printLine("Disconnected " + id));
    }

    @Command(name = "delete", description = "Disconnects a client and deletes its session.")
    int delete(
            @Mixin JsonOptions api,
            @Parameters(index = "0", paramLabel = "CLIENT", description = "The client identifier.")
                    String id,
            @Mixin DiscardOption discard) {
        return run(
                api,
                broker ->
                        discard.send(consent ->
                                broker.delete("/api/v1/client", consent.addTo(Map.of("id", id)))),
                _ -> printLine("Deleted the session of " + id));
    }

    @Command(name = "bans", description = "Lists the bans in force.")
    int bans(@Mixin JsonOptions api) {
        return run(
                api,
                broker -> broker.get("/api/v1/bans", Map.of()),
                items("kind", "value", "created-at", "until", "reason"));
    }

    /** Names one ban. */
    static final class BanArguments {
        @Parameters(index = "0", paramLabel = "KIND", description = "client-id, user or address.")
        private String kind = "";

        @Parameters(
                index = "1",
                paramLabel = "VALUE",
                description = "The exact name, or an IP address or range such as 10.1.0.0/16.")
        private String value = "";

        Map<String, String> query() {
            return Map.of("kind", kind, "value", value);
        }

        static String describe(JsonNode ban) {
            return "the " + ban.path("kind").asString() + " " + ban.path("value").asString();
        }
    }

    @Command(
            name = "ban",
            description = "Disconnects and refuses clients, on all nodes. Their sessions stay.")
    int ban(
            @Mixin JsonOptions api,
            @Mixin BanArguments subject,
            @Option(
                            names = "--for",
                            paramLabel = "DURATION",
                            description = "Such as 30m or 7d (default: until it is lifted).",
                            defaultValue = "")
                    String duration,
            @Option(
                            names = "--reason",
                            paramLabel = "TEXT",
                            description = "A note for operators.",
                            defaultValue = "")
                    String reason) {
        return run(
                api,
                broker -> {
                    Map<String, String> ban = new HashMap<>(subject.query());
                    ban.put("duration", duration);
                    ban.put("reason", reason);
                    JsonNode answer = broker.post("/api/v1/bans", ban);
                    if (ban.getOrDefault("value", "").contains("*")) {
                        context.warn(
                                "names match exactly: * is no wildcard, so this bans only a name"
                                        + " that contains the * itself; lift it with rotamq clients"
                                        + " unban");
                    }
                    return answer;
                },
                answer ->
                        printLine(
                                "Banned "
                                        + BanArguments.describe(answer)
                                        + " until "
                                        + answer.path("until").stringValue("it is lifted")
                                        + (answer.has("disconnected")
                                                ? ". Clients disconnected: "
                                                        + answer.path("disconnected")
                                                        + "."
                                                : "")));
    }

    @Command(name = "unban", description = "Lifts a ban on all nodes.")
    int unban(@Mixin JsonOptions api, @Mixin BanArguments subject) {
        return run(
                api,
                broker -> broker.delete("/api/v1/bans", subject.query()),
                answer -> printLine("Lifted the ban of " + BanArguments.describe(answer)));
    }
}
