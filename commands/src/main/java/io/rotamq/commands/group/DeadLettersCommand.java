package io.rotamq.commands.group;

import io.rotamq.commands.remote.AdminClient;
import io.rotamq.commands.remote.DiscardOption;
import io.rotamq.commands.remote.JsonApiCommand;
import io.rotamq.commands.remote.ListOptions;
import io.rotamq.commands.terminal.CommandContext;
import io.rotamq.commands.terminal.ExitStatus;
import io.rotamq.commands.terminal.JobTables;
import io.rotamq.commands.terminal.JsonTables;
import io.rotamq.commands.terminal.Table;
import io.rotamq.commands.terminal.WidthOption;
import io.rotamq.formats.text.Tokens;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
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
        headerHeading =
                "Examples:%n  rotamq groups dead-letters billing --errors%n  rotamq groups"
                        + " dead-letters billing --redrive all --error 'exit status 2'%n%n",
        description =
                "Lists the dead letters of a group that await a decision, and redrives or discards"
                        + " them.")
public final class DeadLettersCommand extends JsonApiCommand {
    private static final String PATH = "/dead-letters";
    private static final int BATCH = 10_000;
    private static final List<String> ALL = List.of("all");

    @Mixin private GroupArguments group = new GroupArguments();
    @Mixin private LetterListing listing = new LetterListing();
    @Mixin private WidthOption width = new WidthOption();
    @Mixin private DiscardOption.Yes yes = new DiscardOption.Yes();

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

    @Option(
            names = "--show",
            paramLabel = "ID",
            description = "Show this one, with its attempts and its payload.")
    private @Nullable String show;

    @Option(
            names = "--errors",
            description = "Count them by their error, in which # stands for any number.")
    private boolean errors;

    @Option(
            names = "--error",
            paramLabel = "TEXT",
            description =
                    "List only those with this error, as --errors shows it or up to a colon in it;"
                            + " or narrow all to them.")
    private @Nullable String error;

    @Option(
            names = "--search",
            paramLabel = "TEXT",
            description =
                    "List only those that have this text, in any case, in an id, the topic, the"
                            + " key, a client, the error or the payload.")
    private String search = "";

    @Option(names = "--newest-first", description = "List the latest first.")
    private boolean newestFirst;

    DeadLettersCommand(CommandContext context) {
        super(context);
    }

    @Override
    protected void execute(AdminClient broker) throws AdminClient.Failed {
        checkOptions();
        error = error == null ? null : widened(broker, error);
        if (redrive != null) {
            print(decide(broker, "/redrive", "redriven", redrive));
        } else if (discard != null) {
            print(decide(broker, "/discard", "discarded", discard));
        } else if (store) {
            print(broker.post(group.path(PATH + "/store"), Map.of()));
        } else if (errors) {
            print(broker.get(GroupsCommand.GROUP + PATH + "/errors", group.query()));
        } else if (show != null) {
            Map<String, String> query = new HashMap<>(group.query());
            query.put("id", show);
            print(broker.get(GroupsCommand.GROUP + PATH, query).at("/items/0"));
        } else {
            Map<String, String> query = new HashMap<>(group.query());
            query.put("search", search);
            query.put("error", Objects.requireNonNullElse(error, ""));
            query.put("order", newestFirst ? "newest" : "oldest");
            print(listing.fetch(broker, GroupsCommand.GROUP + PATH, query, limit));
        }
    }

    /** An error that no letter has as a whole stands for those that go on after a colon. */
    private String widened(AdminClient broker, String whole) throws AdminClient.Failed {
        Map<String, String> query = new HashMap<>(group.query());
        query.put("error", whole);
        JsonNode found = ListOptions.fetch(broker, GroupsCommand.GROUP + PATH, query, "items", 1);
        return found.path("items").isEmpty() && !whole.endsWith(":") ? whole + ":" : whole;
    }

    private void checkOptions() throws AdminClient.Failed {
        boolean lists = limit != Integer.MAX_VALUE || !search.isEmpty() || newestFirst;
        if (Stream.of(redrive != null, discard != null, store, errors, show != null, lists)
                        .filter(given -> given)
                        .count()
                > 1) {
            throw new AdminClient.Failed(
                    "give only one of --redrive, --discard, --store, --errors and --show, or the"
                            + " options of a list: --limit, --search and --newest-first",
                    ExitStatus.USAGE);
        }
        List<String> ids = redrive == null ? discard : redrive;
        if (error != null
                && (error.isEmpty()
                        || store
                        || errors
                        || show != null
                        || (ids != null && !ALL.equals(ids)))) {
            throw new AdminClient.Failed(
                    "--error needs a text, and goes with a list, --redrive all or --discard all",
                    ExitStatus.USAGE);
        }
    }

    private JsonNode decide(AdminClient broker, String action, String field, List<String> ids)
            throws AdminClient.Failed {
        return decide(context, broker, group.path(PATH + action), field, ids, error, yes);
    }

    /** Takes the named letters, or all, or all with an error. */
    public static JsonNode decide(
            CommandContext context,
            AdminClient broker,
            String path,
            String field,
            List<String> ids,
            @Nullable String error,
            DiscardOption.Yes yes)
            throws AdminClient.Failed {
        if (ALL.equals(ids)) {
            Map<String, Object> all =
                    error == null ? Map.of("all", true) : Map.of("all", true, "error", error);
            return field.equals("discarded")
                    ? yes.send(consent ->
                            decideAll(
                                    context,
                                    broker,
                                    consent.addTo(path),
                                    field,
                                    all,
                                    consent.count()))
                    : decideAll(context, broker, path, field, all, Long.MAX_VALUE);
        }
        JsonNode answer = broker.post(path, Map.of("ids", ids));
        answer.path("unknown")
                .forEach(id ->
                        context.warn(id.asString("") + " awaits no decision, and was left out"));
        return answer;
    }

    /** Handles no more than there were at the start, since a redriven job may fail again. */
    private static JsonNode decideAll(
            CommandContext context,
            AdminClient broker,
            String path,
            String field,
            Map<String, Object> selection,
            long confirmed)
            throws AdminClient.Failed {
        Map<String, Object> body = new HashMap<>(selection);
        JsonNode answer = broker.post(path, body);
        long handled = answer.path(field).asLong(0);
        long initial = Math.min(confirmed, handled + answer.path("remaining").asLong(0));
        while (handled < initial && answer.path(field).asLong(0) > 0) {
            context.err().println(handled + " of " + initial + " " + field);
            body.put("limit", Math.min(BATCH, initial - handled));
            answer = broker.post(path, body);
            handled += answer.path(field).asLong(0);
        }
        return answer instanceof ObjectNode last ? last.put(field, handled) : answer;
    }

    @Override
    protected void table(JsonNode answer) {
        if (redrive != null || discard != null) {
            String summary = summary(answer, redrive != null ? "redriven" : "discarded");
            printLine(
                    error == null ? summary : summary.replace(" left.", " left with that error."));
        } else if (store) {
            JsonNode letters = answer.path("dead-letters");
            printLine(
                    "Dead letters go to %s and are kept in stream %s."
                            .formatted(
                                    letters.path("topic").asString(""),
                                    letters.path("stream").asString("")));
            printLine("on-reject is " + onReject(answer.at("/settings/on-reject").asString("")));
        } else if (errors) {
            errors(answer);
        } else if (show != null) {
            JobTables.letter(answer, context.out());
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

    private void errors(JsonNode answer) {
        JsonTables.rows(answer.path("items"), context.out(), "count", "first", "last", "error");
        long other = answer.path("other").asLong(0);
        String rest =
                answer.path("complete").asBoolean(true)
                        ? " with other errors"
                        : " with other errors, or not yet looked at";
        printLine(answer.path("total") + " in all" + (other == 0 ? "" : ", " + other + rest));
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
                        "JOB",
                        "PAYLOAD");
        for (JsonNode letter : page.path("items").values()) {

            table.add(
                    letter.path("id").asString(""),
                    letter.path("time").asString(""),
                    reason(letter),
                    letter.path("attempts").asString(""),
                    letter.path("consumer").asString(""),
                    letter.path("topic").asString(""),
                    letter.path("publisher").asString(""),
                    letter.hasNonNull("job-id") ? letter.path("job-id").asString() : origin(letter),
                    Tokens.abbreviate(letter.path("payload").asString("(binary)")));
        }
        width.listing()
                .optional("WORKER", "PUBLISHER")
                .freeText("REASON", "PAYLOAD")
                .print(table, context.out());
        printLine(ListOptions.footer(page));
    }

    /** Stands for the job's id in a letter of an earlier release. */
    private static String origin(JsonNode letter) {
        JsonNode origin = letter.path("origin");
        return origin.isObject()
                ? origin.path("stream").asString("")
                        + "/"
                        + origin.path("partition")
                        + "/"
                        + origin.path("offset")
                : "-";
    }

    private static String reason(JsonNode letter) {
        String detail = letter.path("detail").asString("");
        return letter.path("reason").asString("")
                + (detail.isEmpty() ? "" : ": " + Tokens.abbreviate(detail));
    }
}
