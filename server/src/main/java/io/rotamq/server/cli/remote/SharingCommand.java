package io.rotamq.server.cli.remote;

import io.rotamq.core.port.GroupOption;
import io.rotamq.server.cli.terminal.CommandContext;
import io.rotamq.server.cli.terminal.JsonTables;
import java.io.PrintWriter;
import java.util.List;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;
import tools.jackson.databind.JsonNode;

/** {@code rotamq sharing}. */
@Command(
        name = "sharing",
        description = "Shows and changes the sharing settings of all groups or of one.")
final class SharingCommand {
    private static final List<GroupOption<?>> MAIN_OPTIONS =
            List.of(
                    GroupOption.ENABLED,
                    GroupOption.STRATEGY,
                    GroupOption.INITIAL_PICK,
                    GroupOption.KEY);

    private SharingCommand() {}

    static CommandLine commandLine(CommandContext context) {
        return new CommandLine(new SharingCommand())
                .addSubcommand(new Show(context))
                .addSubcommand(OptionFlags.add(new Update(context), MAIN_OPTIONS, null))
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
        @Spec private CommandSpec spec = CommandSpec.create();

        Update(CommandContext context) {
            super(context);
        }

        @Override
        void execute(AdminClient broker) throws AdminClient.Failed {
            Map<String, String> body = OptionFlags.given(spec);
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
