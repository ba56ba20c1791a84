package io.rotamq.server.cli.remote;

import io.rotamq.core.stream.model.Position;
import io.rotamq.server.cli.terminal.CommandContext;
import io.rotamq.server.cli.terminal.GroupTables;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The subcommands of {@code rotamq groups} that act on one group. */
final class GroupActions {
    private GroupActions() {}

    /** Prints the group's state afterwards. */
    abstract static class Action extends GroupsCommand.JsonApiCommand {
        final Map<String, @Nullable String> body = new HashMap<>();

        Action(CommandContext context) {
            super(context);
        }

        void post(AdminClient broker, String path) throws AdminClient.Failed {
            body.values().removeIf(Objects::isNull);
            print(broker.post(path, body));
        }

        /** Repeats a request that makes a group durable until its backlog is in the stream. */
        void postUntilMoved(AdminClient broker, String path, String... repeatedKeys)
                throws AdminClient.Failed {
            body.values().removeIf(Objects::isNull);
            ObjectNode first = (ObjectNode) broker.post(path, body);
            body.keySet().retainAll(List.of(repeatedKeys));
            for (JsonNode last = first; last.has("moving"); last = broker.post(path, body)) {
                context.printError(last.path("moving").asString());
            }
            print(first.without("moving"));
        }

        @Override
        void table(JsonNode answer) {
            printLine(GroupTables.state(answer));
        }
    }

    @Command(name = "pause", description = "Stops a group's deliveries; its messages wait.")
    static final class Pause extends Action {
        @Mixin private GroupArguments group = new GroupArguments();

        Pause(CommandContext context) {
            super(context);
        }

        @Override
        void execute(AdminClient broker) throws AdminClient.Failed {
            post(broker, group.path("/pause"));
        }
    }

    @Command(name = "resume", description = "Lets a paused group deliver again.")
    static final class Resume extends Action {
        @Mixin private GroupArguments group = new GroupArguments();

        Resume(CommandContext context) {
            super(context);
        }

        @Override
        void execute(AdminClient broker) throws AdminClient.Failed {
            post(broker, group.path("/resume"));
        }
    }

    @Command(
            name = "seek",
            description = {
                "Moves a group, to replay or to skip messages.",
                "A plain group can only move to latest, which drops its backlog."
            })
    static final class Seek extends Action {
        @Parameters(index = "0", paramLabel = "SHARE", description = GroupArguments.NAME)
        private String share = "";

        @Parameters(
                index = "1..2",
                arity = "1..2",
                hideParamSyntax = true,
                paramLabel = "[FILTER] POSITION",
                description = Position.ALLOWED + ".")
        private List<String> rest = List.of();

        @Option(names = "--partition", paramLabel = "N", description = "Default: all.")
        private @Nullable String partition;

        Seek(CommandContext context) {
            super(context);
        }

        @Override
        void execute(AdminClient broker) throws AdminClient.Failed {

            body.put("to", rest.getLast());
            body.put("partition", partition);
            Map<String, String> group =
                    GroupArguments.query(share, rest.size() > 1 ? rest.getFirst() : null);
            post(broker, GroupsCommand.GROUP + "/seek" + AdminClient.query(group));
        }

        @Override
        void table(JsonNode answer) {
            printLine("Moved to " + answer.path("to").asString("") + ".");
            super.table(answer);
        }
    }

    @Command(
            name = "make-durable",
            description = {
                "Serves a plain group from a stream from now on, and creates the stream if it is"
                        + " needed.",
                "The group keeps its options, and its workers stay connected. Waits until its"
                        + " backlog is in the stream; interrupting or repeating it does no harm."
            })
    static final class MakeDurable extends Action {
        @Mixin private GroupArguments group = new GroupArguments();

        @Option(
                names = "--stream",
                paramLabel = "NAME",
                description = "The name of a new stream (default: the share name).")
        private @Nullable String stream;

        @Option(names = "--partitions", paramLabel = "N", description = "Of a new stream.")
        private @Nullable String partitions;

        @Option(
                names = "--key",
                paramLabel = "K",
                description = "The routing key of a new stream (default: the group's).")
        private @Nullable String key;

        @Option(
                names = {"--type", "--strategy"},
                paramLabel = "TYPE",
                description =
                        "shared, key_shared, failover or exclusive (default: the nearest to the"
                                + " group's strategy).")
        private @Nullable String type;

        @Option(
                names = "--max-age",
                paramLabel = "TIME",
                description = "A new stream removes older messages.")
        private @Nullable String maxAge;

        @Option(
                names = "--max-bytes",
                paramLabel = "SIZE",
                description = "A new stream keeps at most this much.")
        private @Nullable String maxBytes;

        @Option(names = "--dry-run", description = "Show what would be done, and change nothing.")
        private boolean dryRun;

        MakeDurable(CommandContext context) {
            super(context);
        }

        @Override
        void execute(AdminClient broker) throws AdminClient.Failed {
            body.put("stream", stream);
            body.put("partitions", partitions);
            body.put("key", key);
            body.put("type", type);
            body.put("retention.max-age", maxAge);
            body.put("retention.max-bytes", maxBytes);
            body.put("dry-run", dryRun ? "true" : null);
            postUntilMoved(broker, group.path("/make-durable"));
        }

        @Override
        void table(JsonNode answer) {
            JsonNode options = answer.path("subscription");
            printLine(
                    "$share/%s/%s %s durable, as %s, in the %s stream %s."
                            .formatted(
                                    options.path("share").asString(""),
                                    options.path("filter").asString(""),
                                    dryRun ? "would be" : "is now",
                                    options.path("type").asString(""),
                                    answer.path("stream-created").asBoolean(false)
                                            ? "new"
                                            : "existing",
                                    answer.at("/stream/name").asString("")));
            printLine("stream: " + GroupTables.assignments(answer.path("stream")));
            printLine("group: " + GroupTables.assignments(options));
        }
    }

    @Command(name = "purge", description = "Drops a plain group's backlog, on all nodes.")
    static final class Purge extends GroupsCommand.JsonApiCommand {
        @Mixin private GroupArguments group = new GroupArguments();

        Purge(CommandContext context) {
            super(context);
        }

        @Override
        void execute(AdminClient broker) throws AdminClient.Failed {
            print(broker.delete(GroupsCommand.GROUP + "/backlog", group.query()));
        }

        @Override
        void table(JsonNode answer) {
            printLine("Messages purged: " + answer.path("purged").asLong(0));
        }
    }
}
