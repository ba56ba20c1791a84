package io.rotamq.commands.group;

import io.rotamq.commands.remote.AdminClient;
import io.rotamq.commands.remote.DiscardOption;
import io.rotamq.commands.remote.JsonApiCommand;
import io.rotamq.commands.remote.OptionFlags;
import io.rotamq.commands.terminal.CommandContext;
import io.rotamq.commands.terminal.Confirmation;
import io.rotamq.commands.terminal.ExitStatus;
import io.rotamq.commands.terminal.GroupTables;
import io.rotamq.commands.terminal.RuleTables;
import io.rotamq.commands.terminal.Table;
import io.rotamq.core.stream.model.TopicFilters;
import io.rotamq.mqtt.topic.TopicFilter;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Sets options of one group, or a rule for several. */
@Command(
        name = "set",
        headerHeading = "Example:%n  rotamq groups set billing --retry-for 3d --max-rate 100/s%n%n",
        description = {
            "Sets options of the named group, plain or durable, or a sharing rule for the groups"
                    + " that match --share and --filter.",
            "A change applies to the next message, on all nodes, and is stored. Options that it"
                    + " does not name keep their values.",
            "A named durable group can also get another --key, --filter or --partitions while it is"
                + " in use. It first finishes the jobs that it has, so that none is lost, repeated"
                + " or overtaken."
        })
final class SetGroupCommand extends JsonApiCommand {
    private static final Duration POLL = Duration.ofSeconds(1);

    @Spec private CommandSpec spec = CommandSpec.create();
    @Mixin private GroupArguments group = new GroupArguments();
    @Mixin private Patterns patterns = new Patterns();
    @Mixin private DiscardOption discard = new DiscardOption();

    @Option(
            names = "--partitions",
            paramLabel = "N",
            description = "The new number of partitions of a durable group.")
    private @Nullable String partitions;

    @Option(
            names = "--wait",
            description =
                    "With a new key, filter or partitions: wait until the group has finished its"
                            + " earlier jobs. Interrupting it does no harm.")
    private boolean waits;

    SetGroupCommand(CommandContext context) {
        super(context);
    }

    @Override
    protected void execute(AdminClient broker) throws AdminClient.Failed {
        Map<String, String> stated = OptionFlags.given(spec);
        put(stated, "partitions", partitions);
        put(stated, "filter", group.isSet() ? patterns.filter : null);
        if (stated.isEmpty()) {
            String command = spec.qualifiedName();
            throw new AdminClient.Failed(
                    "nothing to set (see " + command + " --help)", ExitStatus.USAGE);
        }
        if (group.isSet() && patterns.share == null) {
            if (patterns.filter != null) {
                confirmLostTopics(broker, patterns.filter);
            }
            JsonNode answer =
                    discard.send(consent -> broker.patch(consent.addTo(group.path("")), stated));
            print(waits ? awaitChange(broker, answer) : answer);
            return;
        }
        Map<String, String> rule = patterns.of(group);
        rule.putAll(stated);
        print(discard.send(consent -> broker.patch(consent.addTo(GroupsCommand.RULES), rule)));
    }

    /** A mistyped filter would lose what is published until somebody notices. */
    private void confirmLostTopics(AdminClient broker, String text) throws AdminClient.Failed {
        if (discard.isGiven() || Confirmation.ofTerminal().isEmpty()) {
            return;
        }
        JsonNode shown = broker.get(GroupsCommand.GROUP, group.query());
        String prefix = "$share/" + shown.path("share").asString("") + "/";
        TopicFilter present = TopicFilter.parse(shown.path("filter").asString(""));
        TopicFilter wanted =
                TopicFilter.parse(text.substring(text.startsWith(prefix) ? prefix.length() : 0));
        if (shown.hasNonNull("stream")
                && present != null
                && wanted != null
                && !TopicFilters.covers(wanted, present)) {
            DiscardOption.confirm(
                    Table.escapeControls(
                            "From now on, a message on %s will be no job of this group unless it matches %s."
                                    .formatted(present, wanted)));
        }
    }

    private JsonNode awaitChange(AdminClient broker, JsonNode first) throws AdminClient.Failed {
        Map<String, String> name =
                Map.of(
                        "share",
                        first.path("share").asString(""),
                        "filter",
                        first.path("filter").asString(""));
        JsonNode last = first;
        List<String> shown = List.of();
        while (last.hasNonNull("change")) {
            if (!progress(last).equals(shown)) {
                shown = progress(last);
                context.printError(String.join(" ", shown));
            }
            LockSupport.parkNanos(POLL.toNanos());
            last = broker.get(GroupsCommand.GROUP, name);
        }
        return ((ObjectNode) last).set("warnings", first.get("warnings"));
    }

    /** What the group is changing to, and what it waits for; empty unless it is changing. */
    private static List<String> progress(JsonNode group) {
        return group.path("problems").values().stream()
                .filter(problem -> problem.path("kind").asString("").equals("changing"))
                .flatMap(problem ->
                        Stream.of("text", "fix")
                                .map(field -> problem.path(field).asString("") + "."))
                .toList();
    }

    @Override
    protected void table(JsonNode answer) {
        if (group.isSet()) {
            Set<String> keys = new HashSet<>(OptionFlags.given(spec).keySet());
            if (answer.hasNonNull("change")) {
                // The group's own are still the old ones.
                keys.removeAll(List.of("key", "type", "strategy"));
            }
            GroupTables.options(answer, keys, context.out());
            if (partitions != null && !answer.hasNonNull("change")) {
                int count = answer.path("partitions").asInt(1);
                printLine(
                        "Its stream has " + count + (count == 1 ? " partition." : " partitions."));
            }
            progress(answer).forEach(this::printLine);
        } else {
            RuleTables.changed("set", answer, context.out());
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
