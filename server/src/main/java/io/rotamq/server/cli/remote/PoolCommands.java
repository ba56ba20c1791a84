package io.rotamq.server.cli.remote;

import io.rotamq.server.cli.terminal.CommandContext;
import io.rotamq.server.cli.terminal.GroupTables;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import tools.jackson.databind.JsonNode;

/** {@code rotamq groups create} and {@code delete}. */
final class PoolCommands {
    private PoolCommands() {}

    @Command(
            name = "create",
            customSynopsis = "rotamq groups create NAME FILTER [--key KEY] [OPTIONS]",
            description = {
                "Creates a durable group, which collects jobs also while no worker runs, and its"
                        + " stream unless one covers the filter.",
                "With --key, the jobs of one key run one at a time, in order. Failed jobs are"
                    + " retried, and then kept as dead letters. A plain group of that name keeps"
                    + " its backlog. Repeating the command changes nothing."
            })
    static final class Create extends GroupActions.Action {
        @Spec private CommandSpec spec = CommandSpec.create();

        @Parameters(
                index = "0",
                paramLabel = "NAME",
                description = "The share name, or the whole subscription: $share/NAME/FILTER.")
        private String share = "";

        @Parameters(
                index = "1",
                arity = "0..1",
                paramLabel = "FILTER",
                description = "The topics of its jobs, such as 'jobs/#'.")
        private @Nullable String filter;

        @Option(
                names = "--stream",
                paramLabel = "NAME",
                description = "The name of a new stream (default: the share name).")
        private @Nullable String stream;

        @Option(
                names = "--partitions",
                paramLabel = "N",
                description = "Of a new stream (default: 1).")
        private @Nullable String partitions;

        @Option(
                names = "--start",
                paramLabel = "POSITION",
                description = "Where it begins in an existing stream, such as earliest or latest.")
        private @Nullable String start;

        Create(CommandContext context) {
            super(context);
        }

        @Override
        void execute(AdminClient broker) throws AdminClient.Failed {
            body.putAll(GroupArguments.query(share, filter));
            body.putAll(OptionFlags.given(spec));
            body.put("stream", stream);
            body.put("partitions", partitions);
            body.put("start", start);
            postUntilMoved(broker, "/api/v1/groups", "share", "filter");
        }

        @Override
        void table(JsonNode answer) {
            JsonNode options = answer.path("subscription");
            printLine(
                    (answer.path("created").asBoolean(false)
                                    ? "Created the durable group $share/%s/%s in the %s stream %s."
                                    : "The durable group $share/%s/%s exists already, in the stream"
                                            + " %4$s.")
                            .formatted(
                                    options.path("share").asString(""),
                                    options.path("filter").asString(""),
                                    answer.path("stream-created").asBoolean(false)
                                            ? "new"
                                            : "existing",
                                    answer.at("/stream/name").asString("")));
            printLine("stream: " + GroupTables.assignments(answer.path("stream")));
            printLine("group: " + GroupTables.assignments(options));
            printLine("Start its workers with:");
            printLine("  " + answer.path("command").asString(""));
        }
    }

    @Command(
            name = "delete",
            description = {
                "Deletes a durable group that has finished its jobs. Its dead letters stay.",
                "A stream that keeps jobs until they are acknowledged goes with its last group."
            })
    static final class Delete extends GroupsCommand.JsonApiCommand {
        @Mixin private GroupArguments group = new GroupArguments();

        @Option(names = "--discard", description = "Give up its unfinished jobs.")
        private boolean discard;

        Delete(CommandContext context) {
            super(context);
        }

        @Override
        void execute(AdminClient broker) throws AdminClient.Failed {
            Map<String, String> query = new HashMap<>(group.query());
            query.put("discard", Boolean.toString(discard));
            print(broker.delete(GroupsCommand.GROUP, query));
        }

        @Override
        void table(JsonNode answer) {
            String stream = answer.path("deleted-stream").asString("");
            printLine(
                    "Deleted "
                            + answer.path("deleted").asString("")
                            + (stream.isEmpty() ? "." : " and the stream " + stream + "."));
        }
    }
}
