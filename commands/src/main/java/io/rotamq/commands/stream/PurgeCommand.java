package io.rotamq.commands.stream;

import io.rotamq.commands.remote.AdminClient;
import io.rotamq.commands.remote.DiscardOption;
import io.rotamq.commands.remote.DiscardOption.Consent;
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

    @Option(names = "--dry-run", description = "Only count what would be purged.")
    private boolean onlyCounts;

    @Mixin private DiscardOption discard = new DiscardOption();

    PurgeCommand(CommandContext context) {
        super(context);
    }

    @Override
    protected void execute(AdminClient broker) throws AdminClient.Failed {
        Consent consent = new Consent("");
        if (!discard.isGiven() && !onlyCounts) {
            JsonNode counted = run(broker, true, consent);
            if (counted.path("messages").asLong(0) + counted.path("dead-letters").asLong(0) > 0) {
                DiscardOption.confirm(question(counted));
            }
            consent = new Consent(counted.path("confirm").asString(""));
        }
        print(run(broker, onlyCounts, consent));
    }

    /** Repeats the request to its end, and adds up the counts. */
    private JsonNode run(AdminClient broker, boolean dryRun, Consent consent)
            throws AdminClient.Failed {
        Map<String, Object> body = new HashMap<>(Map.of("key", key, "dry-run", dryRun));
        ObjectNode total = (ObjectNode) broker.post(consent.addTo(stream.path() + "/purge"), body);
        // All steps of a count end at the time of the first.
        String path =
                new Consent(total.path("confirm").asString(consent.value()))
                        .addTo(stream.path() + "/purge");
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
    private static String question(JsonNode answer) {
        List<String> lines = new ArrayList<>();
        answer.path("warnings").forEach(each -> lines.add("Warning: " + each.asString("")));
        lines.add(
                "This gives up %s and %s.%s"
                        .formatted(
                                JobCounts.of(answer.path("messages").asLong(0), "message"),
                                JobCounts.of(answer.path("dead-letters").asLong(0), "dead letter"),
                                answer.path(GROUPS).isEmpty()
                                        ? ""
                                        : " That drops " + jobsByGroup(answer) + "."));
        return lines.stream()
                .map(Table::escapeControls)
                .collect(Collectors.joining(System.lineSeparator()));
    }

    private static String jobsByGroup(JsonNode answer) {
        return answer.path(GROUPS)
                .propertyStream()
                .map(each ->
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
                                onlyCounts ? "Would purge" : "Purged",
                                JobCounts.of(answer.path("messages").asLong(0), "message"),
                                key,
                                JobCounts.of(answer.path("unfinished").asLong(0), "unfinished job"),
                                JobCounts.of(
                                        answer.path("dead-letters").asLong(0), "dead letter")));
        if (onlyCounts && !answer.path(GROUPS).isEmpty()) {
            printLine("That drops " + jobsByGroup(answer) + ".");
        }
    }
}
