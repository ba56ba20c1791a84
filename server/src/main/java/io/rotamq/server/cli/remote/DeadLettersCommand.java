package io.rotamq.server.cli.remote;

import io.rotamq.mqtt.Internal;
import io.rotamq.server.cli.terminal.CommandContext;
import io.rotamq.server.cli.terminal.ExitStatus;
import io.rotamq.server.cli.terminal.Table;
import io.rotamq.server.text.Tokens;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** {@code rotamq groups dead-letters}. */
@Command(
        name = "dead-letters",
        description =
                "Lists the dead letters of a group that await a decision, and redrives or discards"
                        + " them.")
@Internal
public final class DeadLettersCommand extends GroupsCommand.JsonApiCommand {
    private static final String PATH = "/dead-letters";
    private static final int BATCH = 10_000;

    @Mixin private GroupArguments group = new GroupArguments();

    @Option(
            names = "--redrive",
            paramLabel = "ID",
            split = ",",
            description = "Send these back to the group; or all.")
    private @Nullable List<String> redrive;

    @Option(
            names = "--discard",
            paramLabel = "ID",
            split = ",",
            description = "Give these up; or all.")
    private @Nullable List<String> discard;

    @Option(
            names = "--store",
            description =
                    "Keep the group's dead letters in a stream from now on. A plain group that does"
                            + " not set on-reject gets dead_letter.")
    private boolean store;

    @Option(
            names = "--limit",
            paramLabel = "N",
            description = "List at most this many (default: all).")
    private int limit = Integer.MAX_VALUE;

    DeadLettersCommand(CommandContext context) {
        super(context);
    }

    @Override
    void execute(AdminClient broker) throws AdminClient.Failed {
        if (Stream.of(redrive != null, discard != null, store, limit != Integer.MAX_VALUE)
                        .filter(given -> given)
                        .count()
                > 1) {
            throw new AdminClient.Failed(
                    "give only one of --redrive, --discard, --store and --limit", ExitStatus.USAGE);
        }
        if (redrive != null) {
            print(decide(context, broker, group.path(PATH + "/redrive"), "redriven", redrive));
        } else if (discard != null) {
            print(decide(context, broker, group.path(PATH + "/discard"), "discarded", discard));
        } else if (store) {
            print(broker.post(group.path(PATH + "/store"), Map.of()));
        } else {
            print(
                    ListOptions.fetch(
                            broker, GroupsCommand.GROUP + PATH, group.query(), "items", limit));
        }
    }

    /**
     * For all, handles no more than there were at the start, since a redriven job may fail again.
     */
    public static JsonNode decide(
            CommandContext context, AdminClient broker, String path, String field, List<String> ids)
            throws AdminClient.Failed {
        if (!List.of("all").equals(ids)) {
            JsonNode answer = broker.post(path, Map.of("ids", ids));
            answer.path("unknown")
                    .forEach(
                            id ->
                                    context.warn(
                                            id.asString("")
                                                    + " awaits no decision, and was left out"));
            return answer;
        }
        JsonNode answer = broker.post(path, Map.of("all", true));
        long handled = answer.path(field).asLong(0);
        long initial = handled + answer.path("remaining").asLong(0);
        while (handled < initial && answer.path(field).asLong(0) > 0) {
            context.err().println(handled + " of " + initial + " " + field);
            answer =
                    broker.post(
                            path, Map.of("all", true, "limit", Math.min(BATCH, initial - handled)));
            handled += answer.path(field).asLong(0);
        }
        return answer instanceof ObjectNode last ? last.put(field, handled) : answer;
    }

    @Override
    void table(JsonNode answer) {
        if (redrive != null || discard != null) {
            printLine(summary(answer, redrive != null ? "redriven" : "discarded"));
        } else if (store) {
            JsonNode letters = answer.path("dead-letters");
            printLine(
                    "Dead letters go to %s and are kept in stream %s."
                            .formatted(
                                    letters.path("topic").asString(""),
                                    letters.path("stream").asString("")));
            printLine("on-reject is " + onReject(answer.at("/settings/on-reject").asString("")));
        } else {
            list(answer);
        }
    }

    /** The line for the answer of {@link #decide}. */
    public static String summary(JsonNode answer, String field) {
        return "Dead letters %s: %s; %s left."
                .formatted(field, answer.path(field), answer.path("remaining"));
    }

    private static String onReject(String action) {
        return action
                + ": a job that gets a negative PUBACK "
                + switch (action) {
                    case "dead_letter" -> "becomes a dead letter.";
                    case "redeliver" -> "is retried, up to max-attempts.";
                    default -> "is not kept.";
                };
    }

    private void list(JsonNode page) {
        Table table =
                new Table(
                        "ID",
                        "TIME",
                        "REASON",
                        "ATTEMPTS",
                        "WORKER",
                        "TOPIC",
                        "PUBLISHER",
                        "ORIGIN",
                        "PAYLOAD");
        for (JsonNode letter : page.path("items").values()) {
            JsonNode origin = letter.path("origin");
            table.add(
                    letter.path("id").asString(""),
                    letter.path("time").asString(""),
                    reason(letter),
                    letter.path("attempts").asString(""),
                    letter.path("consumer").asString(""),
                    letter.path("topic").asString(""),
                    letter.path("publisher").asString(""),
                    origin.isObject()
                            ? origin.path("stream").asString("")
                                    + "/"
                                    + origin.path("partition")
                                    + "/"
                                    + origin.path("offset")
                            : "-",
                    Tokens.abbreviate(letter.path("payload").asString("(binary)")));
        }
        table.print(context.out());
        printLine(ListOptions.footer(page));
    }

    private static String reason(JsonNode letter) {
        String detail = letter.path("detail").asString("");
        return letter.path("reason").asString("")
                + (detail.isEmpty() ? "" : ": " + Tokens.abbreviate(detail));
    }
}
