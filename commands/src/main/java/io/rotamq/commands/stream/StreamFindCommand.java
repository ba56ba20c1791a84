package io.rotamq.commands.stream;

import io.rotamq.commands.remote.AdminClient;
import io.rotamq.commands.remote.JsonApiCommand;
import io.rotamq.commands.terminal.CommandContext;
import io.rotamq.commands.terminal.ExitStatus;
import io.rotamq.commands.terminal.StreamTables;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;

/** Searches a stream step by step, and reports its progress on standard error. */
@Command(
        name = "find",
        description = {
            "Finds stored messages by key, topic, publisher or time in all partitions, oldest"
                    + " first.",
            "Each line has partition, offset, time, topic and payload; --json prints an object"
                    + " each."
        })
final class StreamFindCommand extends JsonApiCommand {
    private static final long PAGE = 1_000;
    private static final long STEP = 100_000;
    private static final long PROGRESS_NANOS = 1_000_000_000;

    @Mixin private StreamArguments stream = new StreamArguments();

    @Option(
            names = "--key",
            paramLabel = "KEY",
            description = "The key, as the stream's option --key extracts it.")
    private @Nullable String key;

    @Option(
            names = "--topic",
            paramLabel = "FILTER",
            description = "A topic, or a filter with wildcards.")
    private @Nullable String topic;

    @Option(
            names = "--publisher",
            paramLabel = "CLIENT",
            description = "The publisher's client identifier.")
    private @Nullable String publisher;

    @Option(
            names = "--from",
            paramLabel = "TIME",
            description =
                    "An age such as 1h, or a time such as 08:00 or 2026-01-31 08:00 (UTC if it has"
                            + " no zone).")
    private @Nullable String from;

    @Option(names = "--to", paramLabel = "TIME", description = "The same; exclusive.")
    private @Nullable String to;

    @Option(names = "--newest-first", description = "Search backwards from the end.")
    private boolean newestFirst;

    @Option(
            names = "--limit",
            paramLabel = "N",
            description = "Stop after so many matches (default: 1000).")
    private long limit = PAGE;

    @Option(
            names = "--max-scanned",
            paramLabel = "N",
            description = "Stop after looking at so many messages (default: 10000000).")
    private long maxScanned = 10_000_000;

    @Option(
            names = "--cursor",
            paramLabel = "TEXT",
            description = "Continues a search that has stopped; repeat its other options.")
    private @Nullable String cursor;

    StreamFindCommand(CommandContext context) {
        super(context);
    }

    @Override
    protected void execute(AdminClient broker) throws AdminClient.Failed {
        if (limit < 1 || maxScanned < 1) {
            throw new AdminClient.Failed(
                    "--limit and --max-scanned must be at least 1", ExitStatus.USAGE);
        }
        StreamsCommand.explainTime(context, from);
        StreamsCommand.explainTime(context, to);
        long found = 0;
        long scanned = 0;
        long reportedAt = System.nanoTime();
        long remaining;
        do {
            JsonNode step = step(broker, limit - found, maxScanned - scanned);
            step.path("messages").forEach(this::print);
            found += step.path("messages").size();
            scanned += step.path("scanned").asLong();
            remaining = step.path("remaining").asLong();
            cursor = step.path("next-cursor").asString("");
            if (remaining > 0 && System.nanoTime() - reportedAt >= PROGRESS_NANOS) {
                reportedAt = System.nanoTime();
                context.err()
                        .println(
                                "Scanned "
                                        + scanned
                                        + " of "
                                        + (scanned + remaining)
                                        + " messages...");
                context.err().flush();
            }
        } while (remaining > 0
                && found < limit
                && scanned < maxScanned
                && !context.out().checkError());
        context.err()
                .println(
                        "Found "
                                + found
                                + " in "
                                + scanned
                                + " messages."
                                + (remaining == 0
                                        ? ""
                                        : " "
                                                + remaining
                                                + " are left; continue with --cursor="
                                                + cursor));
    }

    private JsonNode step(AdminClient broker, long matches, long messages)
            throws AdminClient.Failed {
        Map<String, String> query = new LinkedHashMap<>();
        query.put("key", key);
        query.put("topic", topic);
        query.put("publisher", publisher);
        query.put("from", from);
        query.put("to", to);
        query.put("order", newestFirst ? "newest" : null);
        query.put("cursor", cursor);
        query.put("limit", Long.toString(Math.min(matches, PAGE)));
        query.put("max-scanned", Long.toString(Math.min(messages, STEP)));
        query.values().removeIf(Objects::isNull);
        return broker.get(stream.path() + "/search", query);
    }

    @Override
    protected void table(JsonNode message) {
        printLine(StreamTables.message(message));
    }
}
