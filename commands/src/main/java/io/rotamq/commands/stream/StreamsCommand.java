package io.rotamq.commands.stream;

import io.rotamq.commands.remote.AdminClient;
import io.rotamq.commands.remote.DiscardOption;
import io.rotamq.commands.remote.JsonApiCommand;
import io.rotamq.commands.remote.ListOptions;
import io.rotamq.commands.remote.OptionFlags;
import io.rotamq.commands.remote.RemoteCommand;
import io.rotamq.commands.terminal.CommandContext;
import io.rotamq.commands.terminal.ExitStatus;
import io.rotamq.commands.terminal.JobCounts;
import io.rotamq.commands.terminal.StreamTables;
import io.rotamq.commands.terminal.Table;
import io.rotamq.config.settings.StreamOption;
import io.rotamq.core.port.GroupOption;
import io.rotamq.core.port.GroupOptions;
import io.rotamq.core.stream.model.Position;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;
import tools.jackson.databind.JsonNode;

/** Declares, shows and reads the streams of a running broker. */
@Command(
        name = "streams",
        description =
                "Manages the streams of a running broker. For their durable groups, see also rotamq"
                        + " groups.",
        addMethodSubcommands = false)
public final class StreamsCommand extends RemoteCommand.WithUsage {

    private static final Duration MOVE_POLL = Duration.ofMillis(500);

    private StreamsCommand(CommandContext context) {
        super(context);
    }

    public static CommandLine commandLine(CommandContext context, String asked) {
        StreamsCommand command = new StreamsCommand(context);
        Map<String, Supplier<Object>> all = new LinkedHashMap<>();
        all.put(
                "create",
                () ->
                        OptionFlags.addOfStream(
                                CommandSpec.forAnnotatedObject(command.method("create")),
                                StreamOption.ALL));
        all.put("list", () -> "list");
        all.put("show", () -> "show");
        all.put(
                "update",
                () ->
                        OptionFlags.addOfStream(
                                CommandSpec.forAnnotatedObject(command.method("update")),
                                StreamOption.ALL.stream()
                                        .filter(each ->
                                                !each.isFixed() || each.equals(StreamOption.KEY))
                                        .toList()));
        all.put("delete", () -> "delete");
        all.put("read", () -> new Read(context));
        all.put("find", () -> new StreamFindCommand(context));
        all.put("purge", () -> new PurgeCommand(context));
        all.put("gaps", () -> new GapsCommand(context));
        all.put(
                "subscribe",
                () ->
                        OptionFlags.add(
                                command.method("subscribe"),
                                GroupOption.OF_DURABLE_GROUPS,
                                GroupOptions.DURABLE));
        all.put("unsubscribe", () -> "unsubscribe");
        return command.withNeeded(all, asked);
    }

    /** Names the zone in which a time is understood, unless it is given in UTC. */
    static void explainTime(CommandContext context, @Nullable String position) {
        if (position != null
                && Position.parse(position, System.currentTimeMillis()).orElse(null)
                        instanceof Position.Time time
                && !position.endsWith("Z")) {
            context.err().println(Table.escapeControls(position) + " is " + time + " (UTC).");
        }
    }

    private static void put(Map<String, Object> request, String key, @Nullable Object value) {
        if (value != null) {
            request.put(key, value);
        }
    }

    /** The broker checks the values, as it does those of the API. */
    @Command
    static final class StreamFlags {
        @Spec(Spec.Target.MIXEE)
        private CommandSpec command = CommandSpec.create();

        Map<String, Object> request() {
            return OptionFlags.givenOfStream(command);
        }
    }

    @Command(name = "create", description = "Creates a stream.")
    int create(@Mixin JsonOptions api, @Mixin StreamArguments stream, @Mixin StreamFlags flags) {
        return run(
                api,
                broker -> {
                    Map<String, Object> request = flags.request();
                    put(request, "name", stream.name);
                    return broker.post(StreamArguments.STREAMS, request);
                },
                _ -> printLine("Created stream " + stream.name + "."));
    }

    @Command(name = "update", description = "Changes the given options of a stream.")
    int update(
            @Mixin JsonOptions api,
            @Mixin StreamArguments stream,
            @Mixin StreamFlags flags,
            @Option(
                            names = "--no-wait",
                            description = "Do not wait until --slots has moved the partitions.")
                    boolean noWait,
            @Option(
                            names = "--dry-run",
                            description =
                                    "Change nothing, and count the messages that lower"
                                            + " limits would give up.")
                    boolean dryRun,
            @Mixin DiscardOption discard) {
        return run(
                api,
                broker -> {
                    Map<String, Object> request = new LinkedHashMap<>(flags.request());
                    if (dryRun) {
                        request.put("dry-run", true);
                    }
                    JsonNode answer =
                            discard.send(
                                    consent -> broker.patch(consent.addTo(stream.path()), request));
                    return !request.containsKey(StreamOption.SLOTS.key()) || noWait || dryRun
                            ? answer
                            : awaitMoves(broker, stream.path(), answer);
                },
                answer -> {
                    if (!dryRun) {
                        StreamTables.stream(answer, context.out());
                    } else {
                        printLine(
                                answer.has("losses")
                                        ? "Nothing was changed."
                                        : "Nothing was changed. The update would give up nothing.");
                    }
                });
    }

    /** The moves go on if the command is interrupted. */
    private JsonNode awaitMoves(AdminClient broker, String path, JsonNode first)
            throws AdminClient.Failed {
        JsonNode stream = first;
        String shown = "";
        for (String now = StreamTables.moving(stream);
                !now.isEmpty();
                now = StreamTables.moving(stream)) {
            if (!now.equals(shown)) {
                context.err().println(now);
                context.err().flush();
                shown = now;
            }
            LockSupport.parkNanos(MOVE_POLL.toNanos());
            stream = broker.get(path, Map.of());
        }
        return stream;
    }

    @Command(name = "list", description = "Lists all streams.")
    int list(@Mixin JsonOptions api, @Mixin ListOptions list) {
        return run(
                api,
                broker ->
                        list.isSet()
                                ? list.fetch(broker, StreamArguments.STREAMS, Map.of(), "streams")
                                : broker.get(StreamArguments.STREAMS, Map.of()),
                answer -> {
                    JsonNode streams = answer.path("streams");
                    if (!list.isSet() || !streams.isEmpty()) {
                        StreamTables.list(streams, context.out());
                    }
                    if (list.isSet()) {
                        context.out()
                                .println(streams.size() + " of " + answer.path("total").asLong(0));
                    }
                });
    }

    @Command(
            name = "show",
            description = "Shows a stream, and the backlog and blocked keys of its groups.")
    int show(@Mixin JsonOptions api, @Mixin StreamArguments stream) {
        return run(
                api,
                broker -> broker.get(stream.path(), Map.of()),
                answer -> StreamTables.stream(answer, context.out()));
    }

    @Command(
            name = "delete",
            description = "Deletes a stream with its groups. Its messages go only with consent.")
    int delete(
            @Mixin JsonOptions api, @Mixin StreamArguments stream, @Mixin DiscardOption discard) {
        return run(
                api,
                broker ->
                        discard.send(
                                consent -> broker.delete(stream.path(), consent.addTo(Map.of()))),
                answer ->
                        printLine(
                                "Deleted stream "
                                        + stream.name
                                        + "."
                                        + JobCounts.ofDeletion(answer)));
    }

    @Command(
            name = "read",
            description = {
                "Prints stored messages without consuming them, partition by partition.",
                "Each line has partition, offset, time, topic and payload, and a rejected message"
                        + " also its reason and key; --json prints an object each."
            })
    static final class Read extends JsonApiCommand {
        private static final long PAGE = 1_000;

        @Mixin private StreamArguments stream = new StreamArguments();

        @Option(names = "--partition", paramLabel = "N", description = "Default: all.")
        private @Nullable Integer partition;

        @Option(
                names = "--from",
                paramLabel = "POSITION",
                description = Position.ALLOWED + ". Default: earliest.")
        private String from = "earliest";

        @Option(names = "--limit", paramLabel = "N", description = "Stop after so many messages.")
        private long limit = Long.MAX_VALUE;

        Read(CommandContext context) {
            super(context);
        }

        @Override
        protected void execute(AdminClient broker) throws AdminClient.Failed {
            if (limit < 1) {
                throw new AdminClient.Failed("--limit must be at least 1", ExitStatus.USAGE);
            }
            explainTime(context, from);
            JsonNode offsets = broker.get(stream.path(), Map.of()).path("offsets");
            for (int index :
                    partition == null
                            ? IntStream.range(0, offsets.size()).toArray()
                            : new int[] {partition}) {
                read(broker, index, offsets.path(index).path("end").asLong(0));
            }
        }

        /**
         * Stops near the end that the partition had at the start, so that it ends under load too.
         */
        private void read(AdminClient broker, int index, long end) throws AdminClient.Failed {
            String next = from;
            while (limit > 0 && !context.out().checkError()) {
                JsonNode page =
                        broker.get(
                                        stream.path() + "/messages",
                                        Map.of(
                                                "partition",
                                                Integer.toString(index),
                                                "from",
                                                next,
                                                "limit",
                                                Long.toString(Math.min(limit, PAGE))))
                                .path("messages");
                page.forEach(this::print);
                limit -= page.size();
                long after =
                        page.isEmpty()
                                ? end
                                : page.get(page.size() - 1).path("offset").asLong() + 1;
                if (after >= end) {
                    return;
                }
                next = Long.toString(after);
            }
        }

        @Override
        protected void table(JsonNode message) {
            printLine(StreamTables.message(message));
        }
    }

    @Command(
            name = "subscribe",
            description =
                    "Adds a durable group to an existing stream. Unlike one from groups create, it"
                            + " gives no job up until you set a limit.")
    int subscribe(
            @Mixin JsonOptions api,
            @Mixin StreamArguments.OfGroup subscription,
            @Option(
                            names = "--start",
                            paramLabel = "POSITION",
                            description = Position.ALLOWED + ". Default: earliest.")
                    @Nullable String start) {
        return run(
                api,
                broker -> {
                    explainTime(context, start);
                    Map<String, Object> request = new LinkedHashMap<>(api.groupOptions());
                    put(request, "share", subscription.share);
                    put(request, "filter", subscription.filter);
                    put(request, "start", start);
                    return broker.post(subscription.path() + "/subscriptions", request);
                },
                this::printSummary);
    }

    @Command(
            name = "unsubscribe",
            description =
                    "Removes a durable group from a stream, and keeps the"
                            + " stream. Its workers become a plain group.")
    int unsubscribe(
            @Mixin JsonOptions api,
            @Mixin StreamArguments.OfGroup subscription,
            @Mixin DiscardOption discard) {
        return run(
                api,
                broker ->
                        discard.send(consent ->
                                broker.delete(consent.addTo(subscription.groupPath()), Map.of())),
                answer ->
                        printLine(
                                "Deleted the durable group "
                                        + answer.path("deleted").asString()
                                        + "."
                                        + JobCounts.ofDeletion(answer)));
    }

    private void printSummary(JsonNode answer) {
        printLine(StreamTables.summary(answer));
    }
}
