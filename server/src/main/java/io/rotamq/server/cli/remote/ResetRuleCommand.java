package io.rotamq.server.cli.remote;

import io.rotamq.server.cli.terminal.CommandContext;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import tools.jackson.databind.JsonNode;

/** Removes a rule that was set at run time. */
@Command(
        name = "reset",
        description = {
            "Removes the rule that was set at run time for exactly these patterns.",
            "The groups then use the configuration file, or another matching rule."
        })
final class ResetRuleCommand extends GroupsCommand.JsonApiCommand {
    @Mixin private PatternOptions patterns = new PatternOptions();

    ResetRuleCommand(CommandContext context) {
        super(context);
    }

    @Override
    void execute(AdminClient broker) throws AdminClient.Failed {
        print(broker.delete(GroupsCommand.RULES, patterns.texts()));
    }

    @Override
    void table(JsonNode answer) {
        GroupTables.changed("reset", answer, context.out());
    }
}
