package io.rotamq.commands.group;

import io.rotamq.commands.remote.AdminClient;
import io.rotamq.commands.remote.JsonApiCommand;
import io.rotamq.commands.terminal.CommandContext;
import io.rotamq.commands.terminal.GroupTables;
import io.rotamq.commands.terminal.JobCounts;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;

/** {@code rotamq groups replay}. */
@Command(
        name = "replay",
        headerHeading = "Example:%n  rotamq groups replay billing --since 2h%n%n",
        description = {
            "Runs the finished jobs of a durable group again. It never drops an unfinished job.",
            "The stream must still have them: see --keep in groups set."
        })
final class ReplayCommand extends JsonApiCommand {
    @Mixin private GroupArguments group = new GroupArguments();

    @Option(
            names = "--since",
            required = true,
            paramLabel = "TIME",
            description =
                    "Replay the jobs that were published from then on: an age such as 2h, a time"
                            + " such as 2026-01-31 08:00 (UTC if it has no zone), or earliest.")
    private String since = "";

    @Option(names = "--partition", paramLabel = "N", description = "Default: all.")
    private @Nullable String partition;

    @Option(names = "--dry-run", description = "Count the jobs, and change nothing.")
    private boolean dryRun;

    ReplayCommand(CommandContext context) {
        super(context);
    }

    @Override
    protected void execute(AdminClient broker) throws AdminClient.Failed {
        Map<String, Object> body = new HashMap<>(Map.of("since", since, "dry-run", dryRun));
        if (partition != null) {
            body.put("partition", partition);
        }
        print(broker.post(group.path("/replay"), body));
    }

    @Override
    protected void table(JsonNode answer) {
        printLine(
                "%s %s since %s."
                        .formatted(
                                dryRun ? "Would replay" : "Replaying",
                                JobCounts.moved(answer, "replayed", "finished job"),
                                answer.path("to").asString("")));
        printLine(GroupTables.state(answer));
    }
}
