package io.rotamq.commands.access;

import io.rotamq.commands.remote.RemoteCommand;
import io.rotamq.commands.terminal.CommandContext;
import io.rotamq.commands.terminal.ExitStatus;
import io.rotamq.commands.terminal.Table;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;

/** Manages the runtime ACL rules. */
@Command(
        name = "acl",
        addMethodSubcommands = false,
        description = "Says who may publish and subscribe where, for all nodes.")
public final class AclCommand extends RemoteCommand.WithUsage {
    private static final String PATH = "/api/v1/acl";

    private AclCommand(CommandContext context) {
        super(context);
    }

    public static CommandLine commandLine(CommandContext context) {
        return new AclCommand(context).withSubcommands("list", "add", "remove", "test");
    }

    @Command(name = "list", description = "Lists the access rules. The first that applies decides.")
    int list(@Mixin JsonOptions api) {
        return run(api, broker -> broker.get(PATH, Map.of()), this::printRules);
    }

    private void printRules(JsonNode answer) {
        Table table =
                new Table(
                        "RULE",
                        "PERMISSION",
                        "ACTION",
                        "TOPIC",
                        "USER",
                        "CLIENT",
                        "ID",
                        "CHANGED-BY");
        for (JsonNode rule : answer.path("items")) {
            table.add(
                    rule.path("number").asInt(),
                    rule.path("permission").asString(),
                    rule.path("action").asString(),
                    rule.path("topic").asString(),
                    user(rule),
                    rule.path("client").asString(),
                    rule.path("id").stringValue("(file)"),
                    rule.path("changed-by").stringValue("-"));
            if (rule.hasNonNull("problem")) {
                context.warn(
                        "access rule "
                                + rule.path("number")
                                + ": "
                                + rule.path("problem").asString());
            }
        }
        table.print(context.out());
        printLine(
                answer.path("otherwise").asString().equals("deny")
                        ? "Everything else is denied"
                        : "There are no access rules: everything is allowed");
    }

    private static String user(JsonNode rule) {
        return rule.path("anonymous").asBoolean(false)
                ? "(anonymous)"
                : rule.path("user").asString();
    }

    private static String describe(JsonNode rule) {
        return "%s %s %s for user %s, client %s (%s)"
                .formatted(
                        rule.path("permission").asString(),
                        rule.path("action").asString(),
                        rule.path("topic").asString(),
                        user(rule),
                        rule.path("client").asString(),
                        rule.path("id").stringValue("in security.acl"));
    }

    /** A rule, with the keys of {@code security.acl}. */
    static final class Rule {
        @Parameters(
                index = "0",
                paramLabel = "TOPIC",
                description =
                        "A topic filter or $share/NAME/FILTER, in which %%u is the user name and"
                                + " %%c the client identifier.")
        private String topic = "";

        @Option(
                names = "--user",
                paramLabel = "PATTERN",
                description = "The user names (default: *).")
        private String user = "*";

        @Option(
                names = "--client",
                paramLabel = "PATTERN",
                description = "The client identifiers (default: *).")
        private String client = "*";

        @Option(names = "--anonymous", description = "Only clients without a user name.")
        private boolean anonymous;

        @Option(
                names = "--action",
                paramLabel = "ACTION",
                description = "publish, subscribe or all (the default).")
        private String action = "all";

        @Option(names = "--deny", description = "Deny it instead of allowing it.")
        private boolean deny;

        Map<String, Object> fields() {
            return Map.of(
                    "topic", topic,
                    "user", user,
                    "client", client,
                    "anonymous", anonymous,
                    "action", action,
                    "permission", deny ? "deny" : "allow");
        }
    }

    @Command(
            name = "add",
            description =
                    "Adds an access rule after the others. It also applies to connected clients.")
    int add(
            @Mixin JsonOptions api,
            @Mixin Rule rule,
            @Option(
                            names = "--before",
                            paramLabel = "RULE",
                            description =
                                    "Put it before the rule with this number or identifier. This"
                                            + " also moves a rule that exists.")
                    @Nullable String before,
            @Option(
                            names = "--force",
                            description =
                                    "Add the first rule although sessions lose the subscriptions"
                                            + " and queued messages that it does not allow.")
                    boolean force) {
        Map<String, Object> body = new HashMap<>(rule.fields());
        body.put("force", force);
        if (before != null) {
            body.put("before", before);
        }
        return run(
                api,
                broker -> broker.post(PATH, body),
                added -> printLine("Access rule " + added.path("number") + ": " + describe(added)));
    }

    @Command(
            name = "remove",
            description =
                    "Removes an access rule. Sessions lose the subscriptions and queued messages"
                            + " that only it allowed.")
    int remove(
            @Mixin JsonOptions api,
            @Parameters(
                            index = "0",
                            paramLabel = "RULE",
                            description = "Its identifier, or its present number.")
                    String rule) {
        return run(
                api,
                broker -> broker.delete(PATH, Map.of("rule", rule)),
                removed ->
                        printLine(
                                "Removed access rule "
                                        + removed.path("number")
                                        + ": "
                                        + describe(removed)));
    }

    @Command(
            name = "test",
            description = "Says which access rule decides. The exit status is 1 if it is denied.")
    int test(
            @Mixin JsonOptions api,
            @Parameters(index = "0", paramLabel = "ACTION", description = "publish or subscribe.")
                    String action,
            @Parameters(index = "1", paramLabel = "TOPIC", description = "A topic or a filter.")
                    String topic,
            @Option(
                            names = "--user",
                            paramLabel = "NAME",
                            description = "The user name (default: an anonymous client).",
                            defaultValue = "")
                    String user,
            @Option(
                            names = "--client",
                            paramLabel = "ID",
                            description = "The client identifier (default: the user name).",
                            defaultValue = "")
                    String client) {
        Map<String, String> query =
                Map.of("action", action, "topic", topic, "user", user, "client", client);
        AtomicBoolean denied = new AtomicBoolean();
        int status =
                run(
                        api,
                        broker -> {
                            JsonNode answer = broker.get(PATH + "/test", query);
                            denied.set(!answer.path("allowed").asBoolean(false));
                            return answer;
                        },
                        answer ->
                                printLine(
                                        answer.path("reason").asString()
                                                + (answer.hasNonNull("rule")
                                                        ? ": " + describe(answer.path("rule"))
                                                        : "")));
        return denied.get() ? ExitStatus.FAILED : status;
    }
}
