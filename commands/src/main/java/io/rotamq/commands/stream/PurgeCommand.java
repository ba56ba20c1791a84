package io.rotamq.commands.stream;

import io.rotamq.commands.remote.AdminClient;
import io.rotamq.commands.remote.JsonApiCommand;
import io.rotamq.commands.terminal.CommandContext;
import io.rotamq.commands.terminal.JobCounts;
import java.util.List;
import java.util.Map;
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

    @Mixin private StreamArguments stream = new StreamArguments();

    @Option(
            names = "--key",
            required = true,
            paramLabel = "KEY",
            description = "The key, such as the name of a device.")
    private String key = "";

    PurgeCommand(CommandContext context) {
        super(context);
    }

    @Override
    protected void execute(AdminClient broker) throws AdminClient.Failed {
        String path = stream.path() + "/purge";
        ObjectNode total = (ObjectNode) broker.post(path, Map.of("key", key));
        while (total.hasNonNull("next-cursor")) {
            context.err()
                    .println(
                            "Purged %s so far, with %s left to scan..."
                                    .formatted(
                                            total.path("messages"),
                                            JobCounts.of(
                                                    total.path("remaining").asLong(0), "message")));
            context.err().flush();
            ObjectNode step =
                    (ObjectNode)
                            broker.post(
                                    path,
                                    Map.of(
                                            "key",
                                            key,
                                            "cursor",
                                            total.path("next-cursor").asString()));
            for (String count : COUNTS) {
                step.put(count, step.path(count).asLong(0) + total.path(count).asLong(0));
            }
            total = step;
        }
        print(total);
    }

    @Override
    protected void table(JsonNode answer) {
        printLine(
                "Purged %s of the key %s, with %s and %s."
                        .formatted(
                                JobCounts.of(answer.path("messages").asLong(0), "message"),
                                key,
                                JobCounts.of(answer.path("unfinished").asLong(0), "unfinished job"),
                                JobCounts.of(
                                        answer.path("dead-letters").asLong(0), "dead letter")));
    }
}
