package io.rotamq.commands.status;

import io.rotamq.commands.remote.AdminClient;
import io.rotamq.commands.remote.ApiCommand;
import io.rotamq.commands.terminal.CommandContext;
import io.rotamq.commands.terminal.ExitStatus;
import io.rotamq.commands.terminal.Table;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;

/** {@code rotamq cluster rebalance}. */
@Command(
        name = "rebalance",
        description = {
            "Disconnects the surplus clients of the fullest nodes at a set pace, so that they"
                    + " spread over all nodes. The newest connections go first, and workers stay.",
            "Makes one pass, and then shows how the clients are spread; interrupting it does not"
                    + " end the pass."
        })
final class RebalanceCommand extends ApiCommand {
    private static final String PATH = "/api/v1/cluster/rebalance";
    private static final Duration POLL = Duration.ofSeconds(1);

    /** A busy node may miss a few polls. */
    private static final int MAX_MISSED = 10;

    @Option(
            names = "--rate",
            paramLabel = "RATE",
            description =
                    "Clients to disconnect, on all nodes together (default: 100/s). It also changes"
                            + " a running rebalance.")
    private String rate = "";

    @Option(names = "--no-wait", description = "Return once the rebalance has begun.")
    private boolean noWait;

    @Option(names = "--cancel", description = "Disconnect no further clients.")
    private boolean cancel;

    RebalanceCommand(CommandContext context) {
        super(context);
    }

    @Override
    protected void execute(AdminClient broker) throws AdminClient.Failed {
        if (cancel) {
            cancel(broker);
            return;
        }
        JsonNode first = broker.post(PATH, Map.of("rate", rate));
        for (JsonNode node : first.path("nodes")) {
            if (node.hasNonNull("left-out")) {
                printLine("%s is left out: it %s.".formatted(name(node), text(node, "left-out")));
            }
        }
        if (text(first, "outcome").equals("even")) {
            Table table = new Table("NODE", "CLIENTS");
            first.path("nodes").forEach(node -> table.add(name(node), text(node, "clients")));
            table.print(context.out());
            printLine("The clients are spread evenly, so none is disconnected.");
            return;
        }
        printLine(opening(first));
        if (!noWait) {
            report(follow(broker, first));
        }
    }

    private void cancel(AdminClient broker) throws AdminClient.Failed {
        if (!rate.isEmpty()) {
            throw new AdminClient.Failed("--cancel takes no --rate", ExitStatus.USAGE);
        }
        JsonNode answer = broker.delete(PATH, Map.of());
        printLine(
                text(answer, "outcome").equals("cancelled")
                        ? "The rebalance is cancelled."
                        : "No rebalance is running.");
    }

    private static String opening(JsonNode pass) {
        if (text(pass, "outcome").equals("running")) {
            return "A rebalance is running already, at %s.".formatted(text(pass, "rate"));
        }
        long planned = pass.path("disconnected").asLong() + pass.path("left").asLong();
        return "Disconnecting %s at %s. To stop that, run: rotamq cluster rebalance --cancel"
                .formatted(clients(planned), text(pass, "rate"));
    }

    private JsonNode follow(AdminClient broker, JsonNode first) throws AdminClient.Failed {
        String shown = "";
        JsonNode pass = first;
        while (!text(pass, "state").equals("idle")) {
            String now = progress(pass);
            if (!now.equals(shown)) {
                printLine(now);
                context.out().flush();
                shown = now;
            }
            pass = next(broker, names(pass, node -> node.path("left").asInt() > 0));
        }
        return pass;
    }

    private static String progress(JsonNode pass) {
        return text(pass, "state").equals("waiting")
                ? "Waiting for %s to connect again"
                        .formatted(clients(pass.path("missing").asLong()))
                : counts(pass);
    }

    static String partOf(String node, JsonNode part) {
        return Table.escapeControls(node) + ": " + counts(part);
    }

    private static String counts(JsonNode pass) {
        return "%s disconnected, %s left".formatted(text(pass, "disconnected"), text(pass, "left"));
    }

    /** Without the answer of a node that was still disconnecting, the pass would seem finished. */
    private static JsonNode next(AdminClient broker, List<String> unfinished)
            throws AdminClient.Failed {
        List<String> lost = List.of();
        for (int missed = 0; missed < MAX_MISSED; missed++) {
            LockSupport.parkNanos(POLL.toNanos());
            JsonNode pass = broker.get(PATH, Map.of());
            List<String> known = names(pass, node -> node.hasNonNull("before"));
            lost = unfinished.stream().filter(node -> !known.contains(node)).toList();
            if (lost.isEmpty()) {
                return pass;
            }
        }
        throw new AdminClient.Failed(
                "node %s has stopped, or does not reply; the other nodes finish their parts"
                        .formatted(String.join(", ", lost)),
                ExitStatus.FAILED);
    }

    private void report(JsonNode pass) throws AdminClient.Failed {
        Table table = new Table("NODE", "BEFORE", "DISCONNECTED", "NOW");
        for (JsonNode node : pass.path("nodes")) {
            table.add(
                    name(node),
                    text(node, "before"),
                    text(node, "disconnected"),
                    text(node, "clients"));
        }
        printLine("");
        table.print(context.out());
        if (pass.path("cancelled").asBoolean()) {
            throw new AdminClient.Failed(
                    "the rebalance was cancelled, or one of its nodes began to drain",
                    ExitStatus.FAILED);
        }
        List<String> spared = names(pass, node -> node.path("spared").asInt() > 0);
        spared.forEach(node -> printLine(node + " keeps more than its share, since workers stay."));
        long missing = pass.path("missing").asLong();
        if (missing > 0) {
            printLine("These nodes have %s fewer than before.".formatted(clients(missing)));
        }
        if (pass.path("even").asBoolean()) {
            printLine("The clients are spread evenly.");
        } else if (spared.isEmpty()) {
            printLine(
                    "The spread is still uneven, since the clients or their load balancer choose"
                            + " the node. If it has improved, run this again.");
        }
    }

    private static List<String> names(JsonNode pass, Predicate<JsonNode> which) {
        return pass.path("nodes").valueStream().filter(which).map(RebalanceCommand::name).toList();
    }

    private static String clients(long count) {
        return count + (count == 1 ? " client" : " clients");
    }

    private static String name(JsonNode node) {
        return text(node, "node");
    }

    private static String text(JsonNode node, String field) {
        return node.hasNonNull(field) ? Table.escapeControls(node.path(field).asString()) : "-";
    }
}
