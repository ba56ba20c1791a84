package io.rotamq.server.cli.remote;

import io.rotamq.server.cli.terminal.Surroundings;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Supplier;

/** This package's commands. */
public final class RemoteCommands {
    private RemoteCommands() {}

    /** Factories by command name, in the order of the help. */
    public static Map<String, Supplier<Object>> byName(Surroundings surroundings) {
        Map<String, Supplier<Object>> commands = new LinkedHashMap<>();
        commands.put("token", () -> TokenCommand.commandLine(surroundings));
        commands.put("status", () -> new StatusCommand(surroundings));
        commands.put("groups", () -> GroupsCommand.commandLine(surroundings));
        commands.put("sharing", () -> SharingCommand.commandLine(surroundings));
        commands.put("clients", () -> ClientsCommand.commandLine(surroundings));
        commands.put("retained", () -> RetainedCommand.commandLine(surroundings));
        commands.put("publish", () -> new PublishCommand(surroundings));
        commands.put("streams", () -> StreamsCommand.commandLine(surroundings));
        commands.put("cluster", () -> ClusterCommand.commandLine(surroundings));
        commands.put("explain", () -> new ExplainCommand(surroundings));
        commands.put("trace", () -> new TraceCommand(surroundings));
        commands.put("openapi", () -> new OpenApiCommand(surroundings));
        commands.put("backup", () -> new BackupCommand(surroundings));
        return commands;
    }
}
