package io.rotamq.server.cli.remote;

import io.rotamq.server.cli.terminal.CommandContext;
import io.rotamq.server.cli.terminal.ExitStatus;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;
import tools.jackson.databind.JsonNode;

/**
 * Sets a rule of a running broker. Only the broker validates the values, because its version may
 * differ from this program's.
 */
@Command(
        name = "set",
        description = {
            "Sets options of the matching groups. They apply to the next message.",
            "What is set stands before the rules of the file, the latest first, and lasts until it"
                    + " is reset or the broker stops. Of a rule with the same patterns, what is not"
                    + " said again stays."
        })
final class SetRuleCommand extends GroupsCommand.JsonApiCommand {
    @Spec private CommandSpec spec = CommandSpec.create();
    @Mixin private PatternOptions patterns = new PatternOptions();

    @Option(names = "--strategy", paramLabel = "S", description = "How a member is picked.")
    private @Nullable String strategy;

    @Option(
            names = "--initial-pick",
            paramLabel = "P",
            description = "How the sticky strategy picks its first member.")
    private @Nullable String initialPick;

    @Option(
            names = "--key",
            paramLabel = "K",
            description =
                    "What key_shared keeps order by: topic, topic-level:N, client-id or"
                            + " user-property:NAME.")
    private @Nullable String key;

    @Option(
            names = "--offline-members",
            paramLabel = "M",
            description = "Whether offline members keep their turn: skip or keep.")
    private @Nullable String offlineMembers;

    @Option(
            names = "--max-members",
            paramLabel = "N",
            description = "The maximum number of members.")
    private @Nullable String maxMembers;

    @Option(
            names = "--overflow",
            paramLabel = "O",
            description = "At a full backlog: slow, drop_oldest or reject_new.")
    private @Nullable String overflow;

    @Option(
            names = "--max-messages",
            paramLabel = "N",
            description = "The maximum number of queued messages.")
    private @Nullable String maxMessages;

    @Option(
            names = "--max-bytes",
            paramLabel = "B",
            description = "The maximum size of the queued messages.")
    private @Nullable String maxBytes;

    @Option(
            names = "--max-lane-messages",
            paramLabel = "N",
            description = "The maximum number of queued messages per key, for key_shared.")
    private @Nullable String maxLaneMessages;

    @Option(
            names = "--high-water",
            paramLabel = "N",
            description = "Queued messages above which publishers are slowed.")
    private @Nullable String highWater;

    @Option(
            names = "--slow-limit",
            paramLabel = "T",
            description = "How long publishers are slowed before the oldest are dropped.")
    private @Nullable String slowLimit;

    @Option(
            names = "--ack-timeout",
            paramLabel = "T",
            description = "How long a member may take to acknowledge; 0s for no limit.")
    private @Nullable String ackTimeout;

    @Option(
            names = "--max-attempts",
            paramLabel = "N",
            description = "Failed attempts after which a message is given up; 0 for no limit.")
    private @Nullable String maxAttempts;

    @Option(
            names = "--max-retry-delay",
            paramLabel = "T",
            description = "The longest delay between two attempts.")
    private @Nullable String maxRetryDelay;

    @Option(
            names = "--dead-letter-topic",
            paramLabel = "TOPIC",
            description = "Where a message that is given up is published.")
    private @Nullable String deadLetterTopic;

    @Option(
            names = "--enabled",
            paramLabel = "BOOL",
            description = "Whether clients may join: true or false.")
    private @Nullable String enabled;

    SetRuleCommand(CommandContext context) {
        super(context);
    }

    @Override
    void execute(AdminClient broker) throws AdminClient.Failed {
        Map<String, String> stated = stated();
        if (stated.isEmpty()) {
            String command = spec.qualifiedName();
            throw new AdminClient.Failed(
                    "nothing to set (see " + command + " --help)", ExitStatus.USAGE);
        }
        Map<String, String> rule = patterns.texts();
        rule.putAll(stated);
        print(broker.patch(GroupsCommand.RULES, rule));
    }

    @Override
    void table(JsonNode answer) {
        GroupTables.changed("set", answer, context.out());
    }

    private Map<String, String> stated() {
        Map<String, String> texts = new TreeMap<>();
        put(texts, "strategy", strategy);
        put(texts, "initial-pick", initialPick);
        put(texts, "key", key);
        put(texts, "enabled", enabled);
        put(texts, "offline-members", offlineMembers);
        put(texts, "max-members", maxMembers);
        put(texts, "backlog.overflow", overflow);
        put(texts, "backlog.max-messages", maxMessages);
        put(texts, "backlog.max-bytes", maxBytes);
        put(texts, "backlog.max-lane-messages", maxLaneMessages);
        put(texts, "backlog.high-water", highWater);
        put(texts, "backlog.slow-limit", slowLimit);
        put(texts, "ack-timeout", ackTimeout);
        put(texts, "max-attempts", maxAttempts);
        put(texts, "max-retry-delay", maxRetryDelay);
        put(texts, "dead-letter-topic", deadLetterTopic);
        return texts;
    }

    private static void put(Map<String, String> texts, String key, @Nullable String value) {
        if (value != null) {
            texts.put(key, value);
        }
    }
}
