package io.rotamq.commands.group;

import io.rotamq.commands.remote.AdminClient;
import io.rotamq.commands.remote.JsonApiCommand;
import io.rotamq.commands.terminal.CommandContext;
import io.rotamq.commands.terminal.ExitStatus;
import io.rotamq.commands.terminal.GroupTables;
import io.rotamq.commands.terminal.JobCounts;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;

/** {@code rotamq groups pause}. */
@Command(
        name = "pause",
        description = "Stops a group's deliveries; its messages wait, and its running jobs go on.")
final class PauseCommand extends JsonApiCommand {
    private static final Duration POLL = Duration.ofMillis(250);

    @Mixin private GroupArguments group = new GroupArguments();

    @Option(names = "--wait", description = "Return only when no job is running any more.")
    private boolean waits;

    PauseCommand(CommandContext context) {
        super(context);
    }

    @Override
    protected void execute(AdminClient broker) throws AdminClient.Failed {
        JsonNode paused = broker.post(group.path("/pause"), Map.of());
        print(waits ? awaitIdle(broker) : paused);
    }

    /** Looks only after a delay, in which the other nodes of a cluster learn of the pause. */
    private JsonNode awaitIdle(AdminClient broker) throws AdminClient.Failed {
        String shown = "";
        while (true) {
            LockSupport.parkNanos(POLL.toNanos());
            JsonNode view = broker.get(GroupsCommand.GROUP, group.query());
            if (!view.path("paused").asBoolean(true)) {
                throw new AdminClient.Failed(
                        "the group has been resumed meanwhile", ExitStatus.FAILED);
            }
            String awaited = awaited(view);
            if (awaited.isEmpty()) {
                return view;
            }
            if (!awaited.equals(shown)) {
                context.err().println("Waiting for " + awaited + "...");
                context.err().flush();
                shown = awaited;
            }
        }
    }

    /** Empty if no job is running. */
    private static String awaited(JsonNode view) {
        if (view.path("problems").findValuesAsString("kind").contains("partitions_unavailable")) {
            return "partitions whose jobs cannot be counted now";
        }
        return running(view) == 0 ? "" : JobCounts.of(running(view), "running job");
    }

    private static long running(JsonNode view) {
        return view.path("in-flight").asLong(0);
    }

    @Override
    protected void table(JsonNode answer) {
        printLine(GroupTables.state(answer));
        long running = running(answer);
        if (running > 0) {
            printLine(
                    "%s %s still running; add --wait to return only when none is."
                            .formatted(JobCounts.of(running, "job"), running == 1 ? "is" : "are"));
        }
    }
}
