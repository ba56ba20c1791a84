package io.rotamq.commands.group;

import io.rotamq.commands.remote.AdminClient;
import io.rotamq.commands.remote.OptionFlags;
import io.rotamq.commands.remote.RemoteCommand;
import io.rotamq.commands.terminal.CommandContext;
import io.rotamq.commands.terminal.JsonTables;
import io.rotamq.core.port.GroupOption;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import tools.jackson.databind.JsonNode;

/** {@code rotamq sharing}. */
@Command(
        name = "sharing",
        description =
                "Shows and changes four options of all groups or of one. groups show, set and reset"
                        + " do the same for every option.",
        addMethodSubcommands = false)
public final class SharingCommand extends RemoteCommand {
    private static final List<GroupOption<?>> MAIN_OPTIONS =
            List.of(
                    GroupOption.ENABLED,
                    GroupOption.STRATEGY,
                    GroupOption.INITIAL_PICK,
                    GroupOption.KEY);

    private SharingCommand(CommandContext context) {
        super(context);
    }

    public static CommandLine commandLine(CommandContext context) {
        SharingCommand command = new SharingCommand(context);
        return command.withSubcommands(
                "show", OptionFlags.add(command.method("set"), MAIN_OPTIONS, null), "reset");
    }

    private void printSettings(JsonNode answer) {
        JsonTables.fields(
                answer, context.out(), "enabled", "strategy", "initial-pick", "key", "rule");
    }

    @Command(name = "show", description = "Shows the effective settings.")
    int show(@Mixin JsonOptions api, @Mixin GroupArguments group) {
        return run(
                api,
                broker -> broker.get("/api/v1/sharing", group.optionalQuery()),
                this::printSettings);
    }

    @Command(
            name = "set",
            description = "Changes settings at once, on all nodes and across restarts.")
    int set(@Mixin JsonOptions api, @Mixin GroupArguments group) {
        return run(
                api,
                broker ->
                        broker.patch(
                                "/api/v1/sharing" + AdminClient.query(group.optionalQuery()),
                                api.groupOptions()),
                this::printSettings);
    }

    @Command(name = "reset", description = "Removes what was set at runtime.")
    int reset(@Mixin JsonOptions api, @Mixin GroupArguments group) {
        return run(
                api,
                broker -> broker.delete("/api/v1/sharing", group.optionalQuery()),
                this::printSettings);
    }
}
