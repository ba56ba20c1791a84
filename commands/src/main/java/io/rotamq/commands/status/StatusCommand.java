package io.rotamq.commands.status;

import io.rotamq.commands.remote.AdminClient;
import io.rotamq.commands.remote.RemoteCommand;
import io.rotamq.commands.terminal.CommandContext;
import io.rotamq.commands.terminal.Figures;
import io.rotamq.commands.terminal.JsonTables;
import io.rotamq.commands.terminal.Table;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** {@code rotamq status}. */
@Command(
        name = "status",
        description =
                "Shows what needs attention, and the health, counters and drops of all nodes.")
public final class StatusCommand extends RemoteCommand implements Callable<Integer> {
    @Mixin private JsonOptions api = new JsonOptions();

    @Option(
            names = "--dismiss-losses",
            description =
                    "Show the lost messages once more, then only new ones. Needs the admin role.")
    private boolean dismiss;

    public StatusCommand(CommandContext context) {
        super(context);
    }

    @Override
    public Integer call() {
        return run(api.admin, this::execute);
    }

    private void execute(AdminClient broker) throws AdminClient.Failed {
        JsonNode overview = broker.get("/api/v1/overview", Map.of());
        ArrayNode attention = ((ObjectNode) overview).putArray("attention");
        for (Attention.Problem problem : Attention.of(broker)) {
            attention
                    .addObject()
                    .put("where", problem.where())
                    .put("text", problem.text())
                    .put("fix", problem.fix());
        }
        print(overview, api.json, this::table);
        if (dismiss) {
            JsonNode answer =
                    broker.delete(
                            "/api/v1/losses", Map.of("until", overview.path("time").asString()));
            if (!api.json) {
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

    private void table(JsonNode answer) {
        printAttention(answer);
        JsonTables.rows(
                answer.path("nodes"),
                context.out(),
                "node",
                "version",
                "uptime-seconds",
                "connections",
                "sessions",
                "backlog",
                "health");
        printResources(answer.path("nodes"));
        printLine("");
        JsonTables.fields(answer, context.out(), "groups", "retained");
        JsonTables.counts(answer.path("counters"), context.out(), "COUNTER");
        JsonTables.counts(answer.path("dropped"), context.out(), "DROPPED");
    }

    private void printAttention(JsonNode answer) {
        if (answer.path("attention").isEmpty() && answer.path("losses").isEmpty()) {
            printLine("Nothing needs attention.");
        } else {
            printLine("Needs attention:");
        }
        for (JsonNode problem : answer.path("attention")) {
            printLine("");
            printLine(problem.path("where").asString() + ": " + problem.path("text").asString());
            if (!problem.path("fix").asString().isEmpty()) {
                printLine("  " + problem.path("fix").asString());
            }
        }
        answer.path("losses").forEach(this::printLoss);
        printLine("");
    }

    private void printResources(JsonNode nodes) {
        Table table = new Table("NODE", "CPU", "MEMORY", "DISK", "QUEUES OUTSIDE STREAMS");
        for (JsonNode node : nodes) {
            JsonNode all = node.path("resources");
            table.add(
                    node.path("node").asString(),
                    percent(all, "cpu"),
                    share(all, "memory"),
                    share(all, "disk"),
                    queues(node));
        }
        printLine("");
        table.print(context.out());
    }

    /** Of sessions and plain groups; a durable group's backlog is not among them. */
    private static String queues(JsonNode node) {
        long inMemory = node.path("memory-bytes").asLong(0);
        long onDisk = node.path("disk-bytes").asLong(0);
        if (inMemory + onDisk == 0) {
            return "empty";
        }
        return Figures.size(inMemory)
                + " in memory"
                + (onDisk == 0 ? "" : ", " + Figures.size(onDisk) + " on disk");
    }

    private static String share(JsonNode resources, String name) {
        String used = percent(resources, name);
        return used.equals("-")
                ? used
                : used + " of " + Figures.size(resources.path(name + "-total"));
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
