package io.rotamq.commands.group;

import io.rotamq.commands.remote.AdminClient;
import io.rotamq.commands.terminal.Confirmation;
import io.rotamq.commands.terminal.ExitStatus;
import io.rotamq.commands.terminal.JobCounts;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;

/** The options and the request of {@code groups seek}. */
public final class SeekOptions {
    @Option(names = "--partition", paramLabel = "N", description = "Default: all.")
    private @Nullable String partition;

    @Option(
            names = {"-y", "--yes"},
            description = "On a terminal, do not ask before unfinished jobs are dropped.")
    private boolean yes;

    /** Seeks. On a terminal it counts first, and asks if jobs would be dropped. */
    public JsonNode send(AdminClient broker, String path, String position)
            throws AdminClient.Failed {
        Map<String, Object> body = new HashMap<>(Map.of("to", position));
        if (partition != null) {
            body.put("partition", partition);
        }
        Confirmation terminal = yes ? null : Confirmation.ofTerminal().orElse(null);
        if (terminal != null) {
            body.put("dry-run", true);
            JsonNode plan = broker.post(path, body);
            confirm(terminal, plan);
            body.remove("dry-run");
            // An age would be a later time by now.
            body.put("to", plan.path("to").asString(position));
        }
        return broker.post(path, body);
    }

    private static void confirm(Confirmation terminal, JsonNode plan) throws AdminClient.Failed {
        if (plan.at("/moved/dropped").asLong(0) > 0
                && !terminal.ask(
                        "This drops "
                                + JobCounts.moved(plan, "dropped", "unfinished job")
                                + ". Go on?")) {
            throw new AdminClient.Failed(
                    "nothing was changed; to run finished jobs again without dropping any, use"
                            + " rotamq groups replay",
                    ExitStatus.FAILED);
        }
    }
}
