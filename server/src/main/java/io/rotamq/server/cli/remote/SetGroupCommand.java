package io.rotamq.server.cli.remote;

import io.rotamq.server.cli.terminal.CommandContext;
import io.rotamq.server.cli.terminal.ExitStatus;
import java.util.LinkedHashMap;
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
 * Sets options of one group, or a rule for several. Only the broker validates the values, because
 * its version may differ from this program's.
 */
@Command(
        name = "set",
        description = {
            "Sets options of the named group, plain or durable, or a rule for the groups that match"
                    + " --share and --filter.",
            "A change applies to the next message, on all nodes, and is stored. Options that it"
                    + " does not name keep their values."
        })
final class SetGroupCommand extends GroupsCommand.JsonApiCommand {
    @Spec private CommandSpec spec = CommandSpec.create();
    @Mixin private GroupArguments group = new GroupArguments();
    @Mixin private Patterns patterns = new Patterns();

    @Option(
            names = "--strategy",
            paramLabel = "S",
            description =
                    "How a member is picked; for a durable group shared, key_shared, failover or"
                            + " exclusive.")
    private @Nullable String strategy;

    @Option(names = "--type", paramLabel = "S", description = "Another name for --strategy.")
    private @Nullable String type;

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
            names = "--on-reject",
            paramLabel = "ACTION",
            description = "What a negative PUBACK does: discard, redeliver or dead_letter.")
    private @Nullable String onReject;

    @Option(
            names = "--max-inflight",
            paramLabel = "N",
            description = "The most jobs of this group that one member may have at once.")
    private @Nullable String maxInflight;

    @Option(
            names = "--retry-delay",
            paramLabel = "T",
            description = "The first back-off of a durable group.")
    private @Nullable String retryDelay;

    @Option(
            names = "--unmatched-keys",
            paramLabel = "ACTION",
            description =
                    "Whether a durable group skips or holds keys that no member's filter matches.")
    private @Nullable String unmatchedKeys;

    @Option(
            names = "--settle",
            paramLabel = "MODE",
            description = "How the members of a durable group report the end of a job.")
    private @Nullable String settle;

    @Option(
            names = "--enabled",
            paramLabel = "BOOL",
            description = "Whether clients may join: true or false.")
    private @Nullable String enabled;

    SetGroupCommand(CommandContext context) {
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
        Map<String, String> rule = patterns.of(group);
        if (group.isSet()) {
            print(broker.patch(group.path(""), stated));
            return;
        }
        rule.putAll(stated);
        print(broker.patch(GroupsCommand.RULES, rule));
    }

    @Override
    void table(JsonNode answer) {
        if (group.isSet()) {
            GroupTables.options(answer, context.out());
        } else {
            GroupTables.changed("set", answer, context.out());
        }
    }

    private Map<String, String> stated() {
        Map<String, String> texts = new TreeMap<>();
        put(texts, "strategy", strategy);
        put(texts, "type", type);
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
        put(texts, "on-reject", onReject);
        put(texts, "max-inflight", maxInflight);
        put(texts, "retry-delay", retryDelay);
        put(texts, "unmatched-keys", unmatchedKeys);
        put(texts, "settle", settle);
        return texts;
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
                description = "The share names a rule applies to; * stands for any characters.")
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

    @Command(
            name = "reset",
            description = {
                "Removes the rule that was set at run time for the named plain group, or for"
                        + " exactly these patterns.",
                "The groups then use the configuration file, or another matching rule."
            })
    static final class Reset extends GroupsCommand.JsonApiCommand {
        @Mixin private GroupArguments group = new GroupArguments();
        @Mixin private Patterns patterns = new Patterns();

        Reset(CommandContext context) {
            super(context);
        }

        @Override
        void execute(AdminClient broker) throws AdminClient.Failed {
            Map<String, String> rule = patterns.of(group);
            if (group.isSet()) {
                rule.putAll(group.query());
                if (!rule.containsKey("filter")) {
                    rule.put(
                            "filter",
                            broker.get(GroupsCommand.GROUP, rule).path("filter").asString(""));
                }
            }
            print(broker.delete(GroupsCommand.RULES, rule));
        }

        @Override
        void table(JsonNode answer) {
            GroupTables.changed("reset", answer, context.out());
        }
    }
}
