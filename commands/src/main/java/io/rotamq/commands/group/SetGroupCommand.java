package io.rotamq.commands.group;

import io.rotamq.commands.remote.AdminClient;
import io.rotamq.commands.remote.JsonApiCommand;
import io.rotamq.commands.remote.OptionFlags;
import io.rotamq.commands.terminal.CommandContext;
import io.rotamq.commands.terminal.ExitStatus;
import io.rotamq.commands.terminal.GroupTables;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;
import tools.jackson.databind.JsonNode;

/** Sets options of one group, or a rule for several. */
@Command(
        name = "set",
        headerHeading = "Example:%n  rotamq groups set billing --retry-for 3d --max-rate 100/s%n%n",
        description = {
            "Sets options of the named group, plain or durable, or a sharing rule for the groups"
                    + " that match --share and --filter.",
            "A change applies to the next message, on all nodes, and is stored. Options that it"
                    + " does not name keep their values."
        })
final class SetGroupCommand extends JsonApiCommand {
    @Spec private CommandSpec spec = CommandSpec.create();
    @Mixin private GroupArguments group = new GroupArguments();
    @Mixin private Patterns patterns = new Patterns();

    SetGroupCommand(CommandContext context) {
        super(context);
    }

    @Override
    protected void execute(AdminClient broker) throws AdminClient.Failed {
        Map<String, String> stated = OptionFlags.given(spec);
        if (stated.isEmpty()) {
            String command = spec.qualifiedName();
            throw new AdminClient.Failed(
                    "nothing to set (see " + command + " --help)", ExitStatus.USAGE);
        }
        Map<String, String> rule = patterns.of(group);
        if (group.isSet()) {
            print(broker.patch(group.path(""), stated));
            return;
        }
        rule.putAll(stated);
        print(broker.patch(GroupsCommand.RULES, rule));
    }

    @Override
    protected void table(JsonNode answer) {
        if (group.isSet()) {
            GroupTables.options(answer, OptionFlags.given(spec).keySet(), context.out());
        } else {
            GroupTables.changed("set", answer, context.out());
        }
    }

    private static void put(Map<String, String> texts, String key, @Nullable String value) {
        if (value != null) {
            texts.put(key, value);
        }
    }

    /** The options that say which groups a rule is about. */
    static final class Patterns {
        @Option(
                names = "--share",
                paramLabel = "PATTERN",
                description =
                        "The share names that the sharing rule applies to; * stands for any"
                                + " characters.")
        private @Nullable String share;

        @Option(
                names = "--filter",
                paramLabel = "PATTERN",
                description =
                        "The topic filters it applies to, as they are written in SUBSCRIBE. Without"
                                + " --share and --filter: the default of all plain groups.")
        private @Nullable String filter;

        /** Empty if the arguments name a group. */
        Map<String, String> of(GroupArguments group) throws AdminClient.Failed {
            if (group.isSet() && (share != null || filter != null)) {
                throw new AdminClient.Failed(
                        "name one group, or give --share and --filter, but not both",
                        ExitStatus.USAGE);
            }
            Map<String, String> texts = new LinkedHashMap<>();
            put(texts, "share", share);
            put(texts, "filter", filter);
            return texts;
        }
    }
}
