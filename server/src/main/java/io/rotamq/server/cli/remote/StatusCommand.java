package io.rotamq.server.cli.remote;

import io.rotamq.server.cli.terminal.CommandContext;
import io.rotamq.server.cli.terminal.JsonTables;
import io.rotamq.server.cli.terminal.Table;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;

/** {@code rotamq status}. */
@Command(
        name = "status",
        description = "Shows the health, lost messages, counters and drops of all nodes.")
final class StatusCommand extends GroupsCommand.JsonApiCommand {
    @Option(
            names = "--dismiss-losses",
            description =
                    "Show the lost messages once more, then only new ones. Needs the admin role.")
    private boolean dismiss;

    StatusCommand(CommandContext context) {
        super(context);
    }

    @Override
    void execute(AdminClient broker) throws AdminClient.Failed {
        JsonNode overview = broker.get("/api/v1/overview", Map.of());
        print(overview);
        if (dismiss) {
            JsonNode answer =
                    broker.delete(
                            "/api/v1/losses", Map.of("until", overview.path("time").asString()));
            if (!printsJson()) {
                long messages =
                        answer.path("dismissed")
                                .valueStream()
                                .mapToLong(loss -> loss.path("messages").asLong())
                                .sum();
                printLine("");
                printLine("Lost messages dismissed: " + messages);
            }
        }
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
        for (JsonNode down : answer.path("down")) {
            printLine(
                    "DOWN: %s, since %s"
                            .formatted(
                                    down.path("node").asString(),
                                    down.path("since").asString("before this node started")));
        }
        printResources(answer.path("nodes"));
        answer.path("losses").forEach(this::printLoss);
        printLine("");
        JsonTables.fields(answer, context.out(), "groups", "retained");
        JsonTables.counts(answer.path("counters"), context.out(), "COUNTER");
        JsonTables.counts(answer.path("dropped"), context.out(), "DROPPED");
    }

    private void printResources(JsonNode nodes) {
        Table table = new Table("NODE", "CPU", "MEMORY", "DISK");
        for (JsonNode node : nodes) {
            JsonNode all = node.path("resources");
            table.add(
                    node.path("node").asString(),
                    percent(all, "cpu"),
                    percent(all, "memory"),
                    percent(all, "disk"));
        }
        printLine("");
        table.print(context.out());
    }

    private static String percent(JsonNode resources, String name) {
        double total = resources.path(name + "-total").asDouble(0);
        return resources.hasNonNull(name + "-used") && total > 0
                ? Math.round(100 * resources.path(name + "-used").asDouble() / total) + "%"
                : "-";
    }

    private void printLoss(JsonNode loss) {
        long messages = loss.path("messages").asLong();
        Instant last = Instant.ofEpochMilli(loss.path("last-at").asLong());
        printLine("");
        printLine(
                "LOST: %s acknowledged %s of %s (%s), last at %s"
                        .formatted(
                                messages,
                                messages == 1 ? "message" : "messages",
                                subject(loss),
                                loss.path("reason").asString(),
                                last.truncatedTo(ChronoUnit.SECONDS)));
        printLine("  Cause: " + loss.path("cause").asString());
        printLine("  Fix: " + loss.path("fix").asString());
    }

    private static String subject(JsonNode loss) {
        String kind = loss.path("kind").asString();
        if (loss.hasNonNull("name")) {
            return kind + " " + loss.path("name").asString();
        }
        return kind.equals("node") ? "the broker" : "other " + kind + "s";
    }
}
