package io.rotamq.commands.status;

import io.rotamq.commands.remote.AdminClient;
import io.rotamq.commands.remote.ApiCommand;
import io.rotamq.commands.terminal.CommandContext;
import io.rotamq.commands.terminal.ExitStatus;
import io.rotamq.commands.terminal.Table;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/** {@code rotamq cluster drain}. */
@Command(
        name = "drain",
        description = {
            "Prepares a node for its restart. The node becomes unready, hands over its leadership,"
                + " and disconnects its clients at a set pace so that they move to the other nodes."
                + " Workers go last. Those without a lease finish their jobs first.",
            "Waits until that is done, and fails if a restart would cost a Raft group or etcd its"
                    + " majority. Neither that nor an interruption ends the drain: the node refuses"
                    + " clients until it is restarted or the drain is cancelled."
        })
final class DrainCommand extends ApiCommand {
    private static final Duration POLL = Duration.ofSeconds(1);

    /** A busy node may miss a few polls. */
    private static final int MAX_MISSED = 10;

    /** A replica may seem to lag for a moment, as after a change of leader. */
    private static final int MAX_UNSAFE = 5;

    @Parameters(index = "0", paramLabel = "NODE", description = "Its cluster.node.")
    private String node = "";

    @Option(
            names = "--rate",
            paramLabel = "RATE",
            description =
                    "Clients to disconnect (default: 100/s). It also changes a running drain.")
    private String rate = "";

    @Option(
            names = "--delay",
            paramLabel = "TIME",
            description =
                    "The time in which load balancers notice. Until it ends, the node keeps its"
                            + " clients and accepts new ones (default: 10s).")
    private String delay = "";

    @Option(
            names = "--job-timeout",
            paramLabel = "TIME",
            description =
                    "How long a worker may take to finish its jobs (default: 20s). It also changes"
                            + " a running drain.")
    private String jobTimeout = "";

    @Option(
            names = "--wait",
            description = "If a restart would cost a majority, wait until it does not.")
    private boolean untilSafe;

    @Option(names = "--no-wait", description = "Return once the drain has begun.")
    private boolean noWait;

    @Option(
            names = "--cancel",
            description = "End the drain, so that the node accepts clients again.")
    private boolean cancel;

    private String shown = "";

    DrainCommand(CommandContext context) {
        super(context);
    }

    @Override
    protected void execute(AdminClient broker) throws AdminClient.Failed {
        String path = ClusterCommand.pathOf(node) + "/drain";
        if (cancel) {
            cancel(broker, path);
            return;
        }
        if (untilSafe && noWait) {
            throw new AdminClient.Failed(
                    "--wait and --no-wait exclude each other", ExitStatus.USAGE);
        }
        Map<String, String> body = new HashMap<>(Map.of("rate", rate, "delay", delay));
        if (!jobTimeout.isEmpty()) {
            body.put("job-timeout", jobTimeout);
        }
        JsonNode drain = broker.post(path, body);
        String begun =
                drain.at("/restart/accepting").asBoolean(false)
                        ? "%s is unready. After its delay it refuses new clients, and disconnects"
                                + " the others at %s."
                        : "%s refuses new clients, and disconnects the others at %s.";
        printLine(begun.formatted(node, drain.path("rate").asString()));
        if (!noWait) {
            advise(broker, follow(broker, drain));
        }
    }

    private void cancel(AdminClient broker, String path) throws AdminClient.Failed {
        if (!rate.isEmpty() || !delay.isEmpty() || !jobTimeout.isEmpty() || untilSafe) {
            throw new AdminClient.Failed(
                    "--cancel takes neither --rate, --delay, --job-timeout nor --wait",
                    ExitStatus.USAGE);
        }
        boolean cancelled = broker.delete(path, Map.of()).path("cancelled").asBoolean();
        printLine(node + (cancelled ? " accepts clients again." : " is not draining."));
    }

    private JsonNode follow(AdminClient broker, JsonNode first) throws AdminClient.Failed {
        JsonNode drain = first;
        for (; !isDrained(drain); drain = next(broker)) {
            show(progress(drain));
        }
        return drain;
    }

    private static boolean isDrained(JsonNode drain) {
        return drain.at("/restart/drained").asBoolean(drain.path("clients").asInt() == 0);
    }

    private void advise(AdminClient broker, JsonNode drained) throws AdminClient.Failed {
        JsonNode drain = drained;
        for (int unsafe = 0; !drain.at("/restart/safe").asBoolean(false); drain = next(broker)) {
            String obstacles = joined(drain, "obstacles", "; ");
            if (obstacles.isEmpty()) {
                continue;
            }
            if (untilSafe) {
                show("Waiting: " + obstacles);
            } else if (++unsafe > MAX_UNSAFE) {
                throw failed(
                        "do not restart %1$s: %2$s. It stays drained. Run this again with --wait, or with --cancel"
                                .formatted(node, obstacles));
            }
        }
        String warnings = joined(drain, "warnings", "; ");
        if (!warnings.isEmpty()) {
            printLine("Warning: " + warnings + ".");
        }
        printLine(
                "%1$s is drained. Restart it, or run: rotamq cluster drain %1$s --cancel"
                        .formatted(node));
    }

    private void show(String line) {
        if (!line.equals(shown)) {
            printLine(line);
            context.out().flush();
            shown = line;
        }
    }

    static String progress(JsonNode drain) {
        int finishing = drain.path("finishing").asInt();
        String leads = joined(drain, "leads", ", ");
        String obstacles = joined(drain, "obstacles", "; ");
        return "%d disconnected, %d left%s%s%s"
                .formatted(
                        drain.path("disconnected").asLong(),
                        drain.path("clients").asInt(),
                        finishing == 0 ? "" : " (" + finishing + " finishing jobs)",
                        leads.isEmpty() ? "" : "; it still leads " + leads,
                        obstacles.isEmpty() ? "" : "; a restart is not safe now");
    }

    private static String joined(JsonNode drain, String field, String separator) {
        return drain.path("restart")
                .path(field)
                .valueStream()
                .map(each -> Table.escapeControls(each.asString()))
                .collect(Collectors.joining(separator));
    }

    private JsonNode next(AdminClient broker) throws AdminClient.Failed {
        for (int missed = 0; missed < MAX_MISSED; missed++) {
            LockSupport.parkNanos(POLL.toNanos());
            JsonNode drain =
                    broker.get("/api/v1/cluster", Map.of())
                            .path("nodes")
                            .valueStream()
                            .filter(each -> each.path("node").asString().equals(node))
                            .map(each -> each.path("drain"))
                            .findAny()
                            .orElse(MissingNode.getInstance());
            if (drain.path("draining").asBoolean(false)) {
                return drain;
            }
            if (!drain.isMissingNode()) {
                throw failed("the drain of " + node + " was cancelled, or the node has restarted");
            }
        }
        throw failed("node " + node + " has stopped, or does not reply");
    }

    private static AdminClient.Failed failed(String message) {
        return new AdminClient.Failed(message, ExitStatus.FAILED);
    }
}
