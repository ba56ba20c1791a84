package io.rotamq.commands.inspect;

import io.rotamq.commands.remote.AdminClient;
import io.rotamq.commands.remote.JsonApiCommand;
import io.rotamq.commands.terminal.CommandContext;
import io.rotamq.commands.terminal.Table;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;

/** Prints the deliveries that a publish would cause. */
@Command(
        name = "explain",
        description = "Predicts the deliveries of a publish, without publishing anything.")
public final class ExplainCommand extends JsonApiCommand {
    @Option(
            names = {"-t", "--topic"},
            required = true,
            paramLabel = "TOPIC",
            description = "The topic of the publish.")
    private String topic = "";

    @Option(
            names = "--client",
            paramLabel = "ID",
            description =
                    "The subscriber. Without it, all matching subscribers, groups and streams are"
                            + " shown.")
    private String client = "";

    @Option(
            names = "--publisher",
            paramLabel = "ID",
            description = "The publisher, for No Local, the ACL and per-publisher strategies.")
    private String publisher = "";

    @Option(
            names = {"-q", "--qos"},
            paramLabel = "QOS",
            description = "The QoS of the publish (default: the highest allowed).")
    private String qos = "";

    @Option(names = "--retain", description = "The publish has the RETAIN flag.")
    private boolean retain;

    @Option(
            names = "--size",
            paramLabel = "BYTES",
            description = "The size of the payload (default: 0).")
    private String size = "";

    @Option(
            names = "--property",
            paramLabel = "NAME=VALUE",
            description = "A user property, such as the one that holds the key.")
    private String property = "";

    public ExplainCommand(CommandContext context) {
        super(context);
    }

    @Override
    protected void execute(AdminClient broker) throws AdminClient.Failed {
        print(
                broker.get(
                        "/api/v1/explain",
                        Map.of(
                                "topic",
                                topic,
                                "client",
                                client,
                                "publisher",
                                publisher,
                                "qos",
                                qos,
                                "retain",
                                Boolean.toString(retain),
                                "size",
                                size,
                                "property",
                                property)));
    }

    @Override
    protected void table(JsonNode answer) {
        line("", answer);
        answer.path("deliveries").forEach(each -> line("  ", each));
        answer.path("excluded").forEach(each -> line("  excluded: ", each));
        if (client.isEmpty()) {
            destinations(answer);
        }
        answer.path("groups").forEach(this::group);
        if (answer.path("more-groups").asInt(0) > 0) {
            context.out().printf("%n%s more groups are not shown.%n", answer.path("more-groups"));
        }
    }

    private void destinations(JsonNode answer) {
        for (JsonNode each : answer.path("subscribers")) {
            printLine(
                    "  subscriber %s on node %s"
                            .formatted(
                                    each.path("client").asString(""),
                                    each.path("node").asString("")));
        }
        if (answer.path("more-subscribers").asLong(0) > 0) {
            printLine("  and " + answer.path("more-subscribers") + " more subscribers");
        }
        for (JsonNode stored : answer.path("streams")) {
            printLine(
                    "  stored in stream %s, partition %s, with key %s"
                            .formatted(
                                    stored.path("stream").asString(""),
                                    stored.path("partition"),
                                    stored.path("key")));
        }
    }

    private void group(JsonNode group) {
        StringJoiner terms =
                new StringJoiner(", ", " (", "): ").add(group.path("strategy").asString(""));
        for (String field : List.of("stream", "partition", "key", "backlog")) {
            if (group.has(field)) {
                terms.add(field + " " + group.path(field));
            }
        }
        context.out().println();
        line(group.path("group").asString("") + terms, group);
        if (group.hasNonNull("strategy-origin")) {
            context.out()
                    .println(
                            Table.escapeControls(
                                    "  strategy: " + group.path("strategy-origin").asString("")));
        }
        if (group.has("delivery")) {
            line("  if " + client + " is chosen: ", group.path("delivery"));
        }
        Table workers = new Table("", "WORKER", "NODE", "STATUS");
        group.path("candidates")
                .forEach(each ->
                        workers.add(
                                "",
                                each.path("client").asString(""),
                                each.path("node").asString(""),
                                each.path("text").asString("")));
        int unlisted = group.path("members").asInt(0) - group.path("candidates").size();
        if (unlisted > 0) {
            workers.add("", "and " + unlisted + " more", "", "");
        }
        if (!group.path("candidates").isEmpty()) {
            workers.print(context.out());
        }
    }

    private void line(String prefix, JsonNode item) {
        context.out().println(Table.escapeControls(prefix + item.path("text").asString("")));
    }
}
