package io.rotamq.server.cli.remote;

import io.rotamq.server.cli.terminal.CommandContext;
import io.rotamq.server.cli.terminal.JsonTables;
import java.io.PrintWriter;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;

/** {@code rotamq sharing}. */
@Command(
        name = "sharing",
        description = "Shows and changes the sharing settings of all groups or of one.")
final class SharingCommand {
    private SharingCommand() {}

    static CommandLine commandLine(CommandContext context) {
        return new CommandLine(new SharingCommand())
                .addSubcommand(new Show(context))
                .addSubcommand(new Update(context))
                .addSubcommand(new Reset(context));
    }

    private static void printSettings(JsonNode answer, PrintWriter out) {
        JsonTables.fields(answer, out, "enabled", "strategy", "initial-pick", "key", "rule");
    }

    @Command(name = "show", description = "Shows the effective settings.")
    static final class Show extends GroupsCommand.JsonApiCommand {
        @Mixin private GroupArguments group = new GroupArguments();

        Show(CommandContext context) {
            super(context);
        }

        @Override
        void execute(AdminClient broker) throws AdminClient.Failed {
            print(broker.get("/api/v1/sharing", group.optionalQuery()));
        }

        @Override
        void table(JsonNode answer) {
            printSettings(answer, context.out());
        }
    }

    @Command(
            name = "set",
            description = "Changes settings at once, on all nodes and across restarts.")
    static final class Update extends GroupsCommand.JsonApiCommand {
        @Mixin private GroupArguments group = new GroupArguments();

        @Option(
                names = "--enabled",
                paramLabel = "BOOL",
                description = "Whether clients may join: true or false.")
        private @Nullable String enabled;

        @Option(names = "--strategy", paramLabel = "S", description = "How a member is picked.")
        private @Nullable String strategy;

        @Option(
                names = "--initial-pick",
                paramLabel = "P",
                description = "How the sticky strategy picks its first member.")
        private @Nullable String initialPick;

        @Option(names = "--key", paramLabel = "K", description = "The routing key of key_shared.")
        private @Nullable String key;

        Update(CommandContext context) {
            super(context);
        }

        @Override
        void execute(AdminClient broker) throws AdminClient.Failed {
            Map<String, String> body = new HashMap<>();
            body.put("enabled", enabled);
            body.put("strategy", strategy);
            body.put("initial-pick", initialPick);
            body.put("key", key);
            body.values().removeIf(Objects::isNull);
            print(broker.patch("/api/v1/sharing" + AdminClient.query(group.optionalQuery()), body));
        }

        @Override
        void table(JsonNode answer) {
            printSettings(answer, context.out());
        }
    }

    @Command(name = "reset", description = "Removes what was set at runtime.")
    static final class Reset extends GroupsCommand.JsonApiCommand {
        @Mixin private GroupArguments group = new GroupArguments();

        Reset(CommandContext context) {
            super(context);
        }

        @Override
        void execute(AdminClient broker) throws AdminClient.Failed {
            print(broker.delete("/api/v1/sharing", group.optionalQuery()));
        }

        @Override
        void table(JsonNode answer) {
            printSettings(answer, context.out());
        }
    }
}
