package io.rotamq.commands.completion;

import io.rotamq.commands.connection.AdminConnection;
import io.rotamq.commands.remote.AdminClient;
import io.rotamq.commands.remote.AdminOptions;
import io.rotamq.commands.terminal.CommandContext;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import picocli.CommandLine;

/** The names that a broker has, for completion. None if it does not answer at once. */
final class BrokerNames {
    private static final Duration PATIENCE = Duration.ofSeconds(2);

    private BrokerNames() {}

    /**
     * @param connection arguments for the {@link AdminOptions}
     */
    static List<String> groups(CommandContext context, List<String> connection) {
        return list(context, connection, "/api/v1/groups", "items", "share");
    }

    static List<String> streams(CommandContext context, List<String> connection) {
        return list(context, connection, "/api/v1/streams", "streams", "name");
    }

    private static List<String> list(
            CommandContext context,
            List<String> arguments,
            String path,
            String items,
            String field) {
        AdminOptions options = new AdminOptions();
        new CommandLine(options)
                .setOverwrittenOptionsAllowed(true)
                .parseArgs(arguments.toArray(String[]::new));
        try (AdminConnection connection = options.connect(context)) {
            connection.hurry(PATIENCE);
            return new AdminClient(connection)
                    .get(path, Map.of("limit", "1000"))
                    .path(items)
                    .valueStream()
                    .map(item -> item.path(field).asString(""))
                    .toList();
        } catch (AdminOptions.BadAddress | AdminClient.Failed e) {
            return List.of();
        }
    }
}
