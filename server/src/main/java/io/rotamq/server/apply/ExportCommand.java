package io.rotamq.server.apply;

import io.rotamq.commands.remote.AdminClient;
import io.rotamq.commands.remote.ApiCommand;
import io.rotamq.commands.terminal.CommandContext;
import io.rotamq.commands.terminal.ExitStatus;
import io.rotamq.config.parser.ConfigurationException;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import tools.jackson.databind.JsonNode;

/** {@code rotamq export}. */
@Command(
        name = "export",
        headerHeading = "Example:%n  rotamq export > groups.yaml%n%n",
        description = {
            "Prints the durable groups, streams and access rules of a running broker as a file for"
                    + " rotamq apply.",
            "It leaves out defaults, users and other secrets, and what the configuration file"
                    + " declares."
        })
public final class ExportCommand extends ApiCommand {
    public ExportCommand(CommandContext context) {
        super(context);
    }

    @Override
    protected void execute(AdminClient broker) throws AdminClient.Failed {
        BrokerState state = BrokerState.read(broker);
        List<JsonNode> runtime =
                broker.get(AclPlanner.PATH, Map.of())
                        .path("items")
                        .valueStream()
                        .filter(rule -> rule.hasNonNull("id"))
                        .toList();
        try {
            context.out().print(new Export(state, AclPlanner.rules(runtime)).yaml());
            context.out().flush();
        } catch (ConfigurationException e) {
            throw new AdminClient.Failed(String.valueOf(e.getMessage()), ExitStatus.FAILED);
        }
    }
}
