package io.rotamq.commands.stream;

import io.rotamq.commands.remote.AdminClient;
import io.rotamq.commands.remote.JsonApiCommand;
import io.rotamq.commands.terminal.CommandContext;
import io.rotamq.commands.terminal.ExitStatus;
import io.rotamq.commands.terminal.Figures;
import io.rotamq.commands.terminal.Table;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;

/** {@code rotamq streams gaps}. */
@Command(
        name = "gaps",
        description =
                "Lists the keys of a stream that wait for a missing sequence number, skips a gap,"
                        + " or sets a checkpoint.")
final class GapsCommand extends JsonApiCommand {
    @Mixin private StreamArguments stream = new StreamArguments();

    @Option(
            names = "--skip",
            paramLabel = "KEY",
            description =
                    "Give up the key's missing numbers, and release its parked messages up to the"
                            + " next gap.")
    private @Nullable String skip;

    @Option(
            names = "--set",
            arity = "2",
            paramLabel = "KEY NUMBER",
            hideParamSyntax = true,
            description =
                    "Make this the next number of the key. Parked messages below it are rejected as"
                            + " late.")
    private @Nullable List<String> set;

    @Option(
            names = "--generation",
            paramLabel = "G",
            description = "For --skip and --set (default: those of the key that wait).")
    private @Nullable String generation;

    @Option(names = "--key", paramLabel = "KEY", description = "List only this key.")
    private @Nullable String key;

    @Option(
            names = "--limit",
            paramLabel = "N",
            description = "List at most this many (default: 100).")
    private @Nullable String limit;

    GapsCommand(CommandContext context) {
        super(context);
    }

    @Override
    protected void execute(AdminClient broker) throws AdminClient.Failed {
        if (Stream.of(skip, set, key == null ? limit : key).filter(Objects::nonNull).count() > 1
                || (set != null && set.size() > 2)) {
            throw new AdminClient.Failed(
                    "give --skip once, or --set once, or options for the list", ExitStatus.USAGE);
        }
        if (generation != null && skip == null && set == null) {
            throw new AdminClient.Failed("--generation needs --skip or --set", ExitStatus.USAGE);
        }
        String path = stream.path() + "/gaps";
        Map<String, String> request = new HashMap<>();
        put(request, "generation", generation);
        if (set != null) {
            request.putAll(Map.of("key", set.getFirst(), "number", set.getLast()));
            print(broker.post(path + "/set", request));
        } else if (skip != null) {
            request.put("key", skip);
            print(broker.post(path + "/skip", request));
        } else {
            put(request, "key", key);
            put(request, "limit", limit);
            print(broker.get(path, request));
        }
    }

    private static void put(Map<String, String> request, String name, @Nullable String value) {
        if (value != null) {
            request.put(name, value);
        }
    }

    @Override
    protected void table(JsonNode answer) {
        if (skip == null && set == null) {
            list(answer);
            return;
        }
        for (JsonNode gap : answer.path("items")) {
            String of = gap.path("generation").asString("");
            String name =
                    "key "
                            + gap.path("key").asString("")
                            + (of.isEmpty() ? "" : " of generation " + of);
            if (set != null) {
                printLine("The next number of " + name + " is " + gap.path("next").asLong() + ".");
            } else {
                printLine(
                        gap.path("missing").asLong() == 0
                                ? "Resumed " + name + "; nothing was missing."
                                : "Skipped " + missing(gap) + " of " + name + ".");
            }
        }
    }

    private void list(JsonNode answer) {
        JsonNode gaps = answer.path("items");
        Table table = new Table("KEY", "GENERATION", "MISSING", "PARKED", "AGE", "STATE");
        for (JsonNode gap : gaps) {
            String of = gap.path("generation").asString("");
            table.add(
                    gap.path("key").asString(""),
                    of.isEmpty() ? "-" : of,
                    missing(gap),
                    gap.path("parked").asLong(),
                    Figures.time(gap.path("age-seconds")),
                    gap.path("stopped").asBoolean() ? "stopped" : "waiting");
        }
        if (gaps.isEmpty()) {
            printLine(key == null ? "No key waits." : "This key does not wait.");
        } else {
            table.print(context.out());
        }
        if (answer.path("total").asLong() > gaps.size()) {
            printLine(gaps.size() + " of " + answer.path("total").asLong());
        }
        if (!answer.path("unavailable-partitions").isEmpty()) {
            printLine(
                    "The list lacks the partitions without a leader: "
                            + answer.path("unavailable-partitions"));
        }
    }

    private static String missing(JsonNode gap) {
        long first = gap.path("next").asLong();
        long count = gap.path("missing").asLong();
        return count == 0
                ? "-"
                : count == 1 ? Long.toString(first) : first + " to " + (first + count - 1);
    }
}
