package io.rotamq.server.cli.remote;

import io.rotamq.server.cli.terminal.CommandContext;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Supplier;

/** This package's commands. */
public final class RemoteCommands {
    private RemoteCommands() {}

    /**
     * Factories by command name.
     *
     * @param subcommand the only one that the command needs to have; empty for all
     */
    public static Map<String, Supplier<Object>> byName(CommandContext context, String subcommand) {
        Map<String, Supplier<Object>> commands = new LinkedHashMap<>();
        commands.put("token", () -> TokenCommand.commandLine(context));
        commands.put("groups", () -> GroupsCommand.commandLine(context, subcommand));
        commands.put("sharing", () -> SharingCommand.commandLine(context));
        commands.put("clients", () -> ClientsCommand.commandLine(context));
        commands.put("retained", () -> RetainedCommand.commandLine(context));
        commands.put("publish", () -> new PublishCommand(context));
        commands.put("streams", () -> StreamsCommand.commandLine(context, subcommand));
        commands.put("cluster", () -> ClusterCommand.commandLine(context));
        commands.put("explain", () -> new ExplainCommand(context));
        commands.put("trace", () -> new TraceCommand(context));
        commands.put("backup", () -> new BackupCommand(context));
        return commands;
    }
}
