package io.rotamq.commands.stream;

import io.rotamq.commands.group.PurgeOptions;
import io.rotamq.commands.remote.AdminClient;
import io.rotamq.commands.remote.JsonApiCommand;
import io.rotamq.commands.terminal.CommandContext;
import io.rotamq.commands.terminal.JobCounts;
import io.rotamq.commands.terminal.Table;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** {@code rotamq streams purge}. */
@Command(
        name = "purge",
        headerHeading = "Example:%n  rotamq streams purge meters --key m17%n%n",
        description = {
            "Removes the messages of one key up to now, finished or not, and their dead letters.",
            "It reads through the key's partition. If it is interrupted, run it again."
        })
final class PurgeCommand extends JsonApiCommand {
    private static final List<String> COUNTS = List.of("messages", "unfinished", "dead-letters");
    private static final String GROUPS = "unfinished-by-group";

    @Mixin private StreamArguments stream = new StreamArguments();

    @Option(
            names = "--key",
            required = true,
            paramLabel = "KEY",
            description = "The key, such as the name of a device.")
    private String key = "";

    @Mixin private PurgeOptions options = new PurgeOptions();

    PurgeCommand(CommandContext context) {
        super(context);
    }

    @Override
    protected void execute(AdminClient broker) throws AdminClient.Failed {
        options.confirm(() -> losses(run(broker, true)));
        print(run(broker, options.isDryRun()));
    }

    /** Repeats the request to its end, and adds up the counts. */
    private JsonNode run(AdminClient broker, boolean dryRun) throws AdminClient.Failed {
        String path = stream.path() + "/purge";
        Map<String, Object> body = new HashMap<>(Map.of("key", key));
        if (dryRun) {
            body.put("dry-run", true); // An earlier release refuses the field.
        }
        ObjectNode total = (ObjectNode) broker.post(path, body);
        while (total.hasNonNull("next-cursor")) {
            context.err()
                    .println(
                            "%s %s so far, with %s left to scan..."
                                    .formatted(
                                            dryRun ? "Found" : "Purged",
                                            total.path("messages"),
                                            JobCounts.of(
                                                    total.path("remaining").asLong(0), "message")));
            context.err().flush();
            body.put("cursor", total.path("next-cursor").asString());
            ObjectNode step = (ObjectNode) broker.post(path, body);
            add(total, step, COUNTS);
            add(
                    total.path(GROUPS),
                    step.withObjectProperty(GROUPS),
                    total.path(GROUPS).propertyNames());
            total = step;
        }
        return total;
    }

    private static void add(JsonNode earlier, ObjectNode step, Collection<String> counts) {
        counts.forEach(
                each -> step.put(each, step.path(each).asLong(0) + earlier.path(each).asLong(0)));
    }

    /** The warnings may say that another stream or key was meant, so they cannot wait. */
    private static String losses(JsonNode answer) {
        if (answer.path("unfinished").asLong(0) == 0) {
            return "";
        }
        List<String> lines = new ArrayList<>();
        answer.path("warnings").forEach(each -> lines.add("Warning: " + each.asString("")));
        lines.add("This drops " + jobsByGroup(answer) + ".");
        return lines.stream()
                .map(Table::escapeControls)
                .collect(Collectors.joining(System.lineSeparator()));
    }

    private static String jobsByGroup(JsonNode answer) {
        return answer.path(GROUPS)
                .propertyStream()
                .map(
                        each ->
                                JobCounts.of(each.getValue().asLong(0), "unfinished job")
                                        + " of "
                                        + each.getKey())
                .collect(Collectors.joining(", and "));
    }

    @Override
    protected void table(JsonNode answer) {
        printLine(
                "%s %s of the key %s, with %s and %s."
                        .formatted(
                                options.isDryRun() ? "Would purge" : "Purged",
                                JobCounts.of(answer.path("messages").asLong(0), "message"),
                                key,
                                JobCounts.of(answer.path("unfinished").asLong(0), "unfinished job"),
                                JobCounts.of(
                                        answer.path("dead-letters").asLong(0), "dead letter")));
        if (options.isDryRun() && !answer.path(GROUPS).isEmpty()) {
            printLine("That drops " + jobsByGroup(answer) + ".");
        }
    }
}
