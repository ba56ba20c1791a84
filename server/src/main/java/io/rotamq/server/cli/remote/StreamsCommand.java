package io.rotamq.server.cli.remote;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.rotamq.core.stream.model.Position;
import io.rotamq.server.cli.terminal.CommandContext;
import io.rotamq.server.cli.terminal.ExitStatus;
import io.rotamq.server.cli.terminal.StreamTables;
import io.rotamq.server.cli.terminal.Table;
import java.net.URLEncoder;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import tools.jackson.databind.JsonNode;

/** Declares, shows and reads the streams of a running broker. */
@Command(
        name = "streams",
        description = "Manages the streams and durable subscriptions of a running broker.")
final class StreamsCommand implements Callable<Integer> {
    private static final String STREAMS = "/api/v1/streams";

    @Spec private CommandSpec spec = CommandSpec.create();

    private StreamsCommand() {}

    static CommandLine commandLine(CommandContext context) {
        CommandLine streams =
                new CommandLine(new StreamsCommand())
                        .addSubcommand(new Create(context))
                        .addSubcommand(new Listing(context))
                        .addSubcommand(new Show(context))
                        .addSubcommand(new Update(context))
                        .addSubcommand(new Delete(context))
                        .addSubcommand(new Read(context))
                        .addSubcommand(new StreamFindCommand(context));
        StreamSubscriptionCommands.all(context).forEach(streams::addSubcommand);
        return streams;
    }

    @Override
    public Integer call() {
        spec.commandLine().usage(spec.commandLine().getErr());
        return ExitStatus.USAGE;
    }

    static String encoded(String text) {
        return URLEncoder.encode(text, UTF_8).replace("+", "%20");
    }

    /**
     * A subcommand about one stream. The broker checks the options, as it does those of the API.
     */
    abstract static class OfStream extends GroupsCommand.JsonApiCommand {
        final Map<String, Object> request = new LinkedHashMap<>();

        @Parameters(index = "0", paramLabel = "STREAM", description = "The name of the stream.")
        String stream = "";

        OfStream(CommandContext context) {
            super(context);
        }

        String streamPath() throws AdminClient.Failed {
            return STREAMS + segment("STREAM", stream);
        }

        /** Refuses what would address another resource. */
        static String segment(String label, String name) throws AdminClient.Failed {
            if (name.contains("/") || name.matches("\\.{0,2}")) {
                throw new AdminClient.Failed(
                        label + ": \"" + name + "\" is not a name; see rotamq streams list",
                        ExitStatus.USAGE);
            }
            return "/" + encoded(name);
        }

        void put(String key, @Nullable Object value) {
            if (value != null) {
                request.put(key, value);
            }
        }

        /** Names the zone in which a time is understood, unless it is given in UTC. */
        void explainTime(@Nullable String position) {
            if (position != null
                    && Position.parse(position).orElse(null) instanceof Position.Time time
                    && !position.endsWith("Z")) {
                context.err().println(Table.escapeControls(position) + " is " + time + " (UTC).");
            }
        }

        void say(String line) {
            context.out().println(Table.escapeControls(line));
        }
    }

    /** With the options that can be changed later. */
    abstract static class Declaring extends OfStream {
        @Option(
                names = {"--topic", "--topics"},
                paramLabel = "FILTER",
                description = "A topic filter to capture; repeatable.")
        private @Nullable List<String> topics;

        @Option(
                names = "--max-age",
                paramLabel = "TIME",
                description = "Remove older messages, e.g. 7d; 0 for no limit.")
        private @Nullable String maxAge;

        @Option(
                names = "--max-bytes",
                paramLabel = "SIZE",
                description = "Keep at most this much, e.g. 50GiB; 0 for no limit.")
        private @Nullable String maxBytes;

        @Option(
                names = "--max-messages",
                paramLabel = "N",
                description = "Keep at most this many; 0 for no limit.")
        private @Nullable String maxMessages;

        @Option(
                names = "--until-acknowledged",
                negatable = true,
                description = "Remove what every subscription has acknowledged.")
        private @Nullable Boolean untilAcknowledged;

        @Option(
                names = "--client-subscriptions",
                negatable = true,
                description = "Let SUBSCRIBE declare durable subscriptions.")
        private @Nullable Boolean clientSubscriptions;

        Declaring(CommandContext context) {
            super(context);
        }

        Map<String, Object> options() {
            put("topics", topics);
            put("retention.max-age", maxAge);
            put("retention.max-bytes", maxBytes);
            put("retention.max-messages", maxMessages);
            put("retention.until-acknowledged", untilAcknowledged);
            put("client-subscriptions", clientSubscriptions);
            return request;
        }
    }

    @Command(name = "create", description = "Creates a stream.")
    static final class Create extends Declaring {
        @Option(names = "--partitions", paramLabel = "N", description = "Default: 1.")
        private @Nullable String partitions;

        @Option(
                names = "--key",
                paramLabel = "RULE",
                description = "client-id (default), topic, topic-level:N or user-property:NAME.")
        private @Nullable String key;

        Create(CommandContext context) {
            super(context);
        }

        @Override
        void execute(AdminClient broker) throws AdminClient.Failed {
            put("name", stream);
            put("partitions", partitions);
            put("key", key);
            print(broker.post(STREAMS, options()));
        }

        @Override
        void table(JsonNode answer) {
            say("Created stream " + stream + ".");
        }
    }

    @Command(name = "update", description = "Changes the given options of a stream.")
    static final class Update extends Declaring {
        Update(CommandContext context) {
            super(context);
        }

        @Override
        void execute(AdminClient broker) throws AdminClient.Failed {
            print(broker.patch(streamPath(), options()));
        }

        @Override
        void table(JsonNode answer) {
            StreamTables.stream(answer, context.out());
        }
    }

    @Command(name = "list", description = "Lists all streams.")
    static final class Listing extends GroupsCommand.JsonApiCommand {
        @Mixin private ListOptions list = new ListOptions();

        Listing(CommandContext context) {
            super(context);
        }

        @Override
        void execute(AdminClient broker) throws AdminClient.Failed {
            print(
                    list.isSet()
                            ? list.fetch(broker, STREAMS, Map.of(), "streams")
                            : broker.get(STREAMS, Map.of()));
        }

        @Override
        void table(JsonNode answer) {
            JsonNode streams = answer.path("streams");
            if (!list.isSet() || !streams.isEmpty()) {
                StreamTables.list(streams, context.out());
            }
            if (list.isSet()) {
                context.out().println(streams.size() + " of " + answer.path("total").asLong(0));
            }
        }
    }

    @Command(
            name = "show",
            description = "Shows a stream, and the lag and blocked keys of its subscriptions.")
    static final class Show extends OfStream {
        Show(CommandContext context) {
            super(context);
        }

        @Override
        void execute(AdminClient broker) throws AdminClient.Failed {
            print(broker.get(streamPath(), Map.of()));
        }

        @Override
        void table(JsonNode answer) {
            StreamTables.stream(answer, context.out());
        }
    }

    @Command(name = "delete", description = "Deletes a stream with its messages and subscriptions.")
    static final class Delete extends OfStream {
        Delete(CommandContext context) {
            super(context);
        }

        @Override
        void execute(AdminClient broker) throws AdminClient.Failed {
            print(broker.delete(streamPath(), Map.of()));
        }

        @Override
        void table(JsonNode answer) {
            say("Deleted stream " + stream + ".");
        }
    }

    @Command(
            name = "read",
            description = {
                "Prints stored messages without consuming them, partition by partition.",
                "Each line has partition, offset, time, topic and payload; --json prints an object"
                        + " each."
            })
    static final class Read extends OfStream {
        private static final long PAGE = 1_000;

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
        void execute(AdminClient broker) throws AdminClient.Failed {
            if (limit < 1) {
                throw new AdminClient.Failed("--limit must be at least 1", ExitStatus.USAGE);
            }
            explainTime(from);
            JsonNode offsets = broker.get(streamPath(), Map.of()).path("offsets");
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
                                        streamPath() + "/messages",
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
        void table(JsonNode message) {
            say(StreamTables.message(message));
        }
    }
}
