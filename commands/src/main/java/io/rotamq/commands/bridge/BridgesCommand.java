package io.rotamq.commands.bridge;

import io.rotamq.commands.group.DeadLettersCommand;
import io.rotamq.commands.group.LetterListing;
import io.rotamq.commands.remote.AdminClient;
import io.rotamq.commands.remote.DiscardOption;
import io.rotamq.commands.remote.RemoteCommand;
import io.rotamq.commands.terminal.CommandContext;
import io.rotamq.commands.terminal.ExitStatus;
import io.rotamq.commands.terminal.Figures;
import io.rotamq.commands.terminal.JsonTables;
import io.rotamq.commands.terminal.Table;
import io.rotamq.commands.terminal.WidthOption;
import io.rotamq.config.bridge.BridgeDefinition;
import io.rotamq.formats.text.Tokens;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;

/** {@code rotamq bridges}. */
@Command(
        name = "bridges",
        description = "Shows, pauses and resumes the bridges to other brokers.",
        addMethodSubcommands = false)
public final class BridgesCommand extends RemoteCommand {

    private static final String BRIDGES = "/api/v1/bridges";

    private BridgesCommand(CommandContext context) {
        super(context);
    }

    public static CommandLine commandLine(CommandContext context) {
        return new BridgesCommand(context)
                .withSubcommands("list", "show", "pause", "resume", "skip", "deadLetters");
    }

    /** The argument that names a bridge. */
    static final class Name {
        @Parameters(index = "0", paramLabel = "NAME", description = "The bridge.")
        private String name = "";

        String path(String below) throws AdminClient.Failed {
            if (!name.matches(BridgeDefinition.NAME)) {
                throw new AdminClient.Failed(
                        "\"" + Tokens.abbreviate(name) + "\" is not the name of a bridge",
                        ExitStatus.USAGE);
            }
            return BRIDGES + "/" + name + below;
        }
    }

    @Command(name = "list", description = "Lists the bridges with their state and queue.")
    int list(@Mixin JsonOptions api, @Mixin WidthOption width) {
        return run(
                api,
                broker -> broker.get(BRIDGES, Map.of()),
                answer -> printList(answer.path("items"), width));
    }

    private void printList(JsonNode bridges, WidthOption width) {
        if (bridges.isEmpty()) {
            printLine(
                    "No bridges. Add one under bridges: in the configuration file, and send"
                            + " SIGHUP.");
            return;
        }
        Table table =
                new Table(
                        "NAME",
                        "STATE",
                        "NODE",
                        "QUEUED",
                        "OLDEST",
                        "SENT",
                        "RECEIVED",
                        "DEAD LETTERS",
                        "PROBLEM");
        for (JsonNode bridge : bridges.values()) {
            table.add(
                    text(bridge, "/name"),
                    text(bridge, "/state"),
                    text(bridge, "/node"),
                    text(bridge, "/queue/messages"),
                    oldest(bridge),
                    text(bridge, "/counts/sent"),
                    text(bridge, "/counts/received"),
                    text(bridge, "/dead-letters"),
                    text(bridge, bridge.hasNonNull("problem") ? "/problem" : "/notices/0"));
        }
        width.listing().freeText("PROBLEM").print(table, context.out());
    }

    @Command(
            name = "show",
            description = "Shows a bridge's connection, queue, last error and topics.")
    int show(@Mixin JsonOptions api, @Mixin Name bridge) {
        return run(api, broker -> broker.get(bridge.path(""), Map.of()), this::printDetails);
    }

    private void printDetails(JsonNode bridge) {
        Table table = new Table("name", text(bridge, "/name"));
        table.add("state", text(bridge, "/state"));
        table.add("problem", text(bridge, "/problem"));
        if (bridge.hasNonNull("blocking")) {
            table.add(
                    "blocking",
                    "%s; to give it up: rotamq bridges skip %s"
                            .formatted(describe(bridge.path("blocking")), text(bridge, "/name")));
        }
        bridge.path("notices").forEach(each -> table.add("notice", each.asString("")));
        table.add("node", text(bridge, "/node"));
        table.add(
                "addresses",
                bridge.path("addresses")
                        .valueStream()
                        .map(each -> each.asString(""))
                        .collect(Collectors.joining(", ")));
        if (bridge.hasNonNull("connection")) {
            table.add(
                    "connection",
                    "%s, MQTT %s, since %s"
                            .formatted(
                                    text(bridge, "/connection/address"),
                                    text(bridge, "/connection/protocol"),
                                    text(bridge, "/connection/since")));
            table.add("client-id", text(bridge, "/connection/client-id"));
        }
        table.add(
                "queued",
                "%s messages, %s"
                        .formatted(
                                text(bridge, "/queue/messages"),
                                Figures.size(bridge.at("/queue/bytes"))));
        table.add("oldest", oldest(bridge));
        table.add("sent", text(bridge, "/counts/sent"));
        table.add("received", text(bridge, "/counts/received"));
        table.add("dead-letters", text(bridge, "/dead-letters"));
        if (bridge.at("/counts/sessions-lost").asLong(0) > 0) {
            table.add("sessions-lost", text(bridge, "/counts/sessions-lost"));
        }
        table.add(
                "last-error",
                bridge.hasNonNull("last-error")
                        ? text(bridge, "/last-error/at") + " " + text(bridge, "/last-error/text")
                        : "-");
        table.print(context.out());
        if (!bridge.path("topics").isEmpty()) {
            context.out().println();
            JsonTables.rows(
                    bridge.path("topics"), context.out(), "direction", "local", "remote", "qos");
        }
    }

    private static String describe(JsonNode message) {
        return "an %sbound message of %s on %s, after %s attempts"
                .formatted(
                        text(message, "/direction"),
                        Figures.size(message.path("bytes")),
                        Tokens.abbreviate(text(message, "/topic")),
                        text(message, "/attempts"));
    }

    private static String oldest(JsonNode bridge) {
        return bridge.at("/queue/messages").asLong(0) == 0
                ? "-"
                : Figures.time(bridge.at("/queue/oldest-seconds"));
    }

    private static String text(JsonNode object, String pointer) {
        JsonNode value = object.at(pointer);
        return value.isValueNode() && !value.isNull() ? value.asString() : "-";
    }

    @Command(
            name = "pause",
            description =
                    "Disconnects a bridge until it is resumed, also across restarts. Both brokers"
                            + " go on queueing.")
    int pause(@Mixin JsonOptions api, @Mixin Name bridge) {
        return run(
                api,
                broker -> broker.post(bridge.path("/pause"), Map.of()),
                answer -> printLine("Paused bridge " + text(answer, "/name") + "."));
    }

    @Command(name = "resume", description = "Lets a paused bridge connect again.")
    int resume(@Mixin JsonOptions api, @Mixin Name bridge) {
        return run(
                api,
                broker -> broker.post(bridge.path("/resume"), Map.of()),
                answer -> printLine("Resumed bridge " + text(answer, "/name") + "."));
    }

    @Command(name = "skip", description = "Makes the message that holds up a bridge a dead letter.")
    int skip(
            @Mixin JsonOptions api,
            @Mixin Name bridge,
            @Option(
                            names = "--topic",
                            paramLabel = "TOPIC",
                            description = "Only if it is on this topic, as `show` names it.")
                    @Nullable String topic) {
        return run(
                api,
                broker ->
                        broker.post(
                                bridge.path("/skip"),
                                topic == null ? Map.of() : Map.of("topic", topic)),
                answer ->
                        printLine(
                                "Skipped "
                                        + describe(answer.path("skipped"))
                                        + ". See rotamq bridges dead-letters "
                                        + bridge.name
                                        + "."));
    }

    @Command(
            name = "dead-letters",
            description =
                    "Lists the messages that a side has refused for good or the bridge has deleted,"
                            + " and redrives or discards them.")
    int deadLetters(
            @Mixin JsonOptions api,
            @Mixin Name bridge,
            @Option(
                            names = "--redrive",
                            paramLabel = "ID",
                            split = ",",
                            description = "Send these again; or all.")
                    @Nullable List<String> redrive,
            @Option(
                            names = "--discard",
                            paramLabel = "ID",
                            split = ",",
                            description = "Give these up; or all.")
                    @Nullable List<String> discard,
            @Mixin LetterListing listing,
            @Mixin DiscardOption.Yes yes) {
        List<String> ids = redrive == null ? discard : redrive;
        if (ids == null) {
            return run(
                    api,
                    broker ->
                            listing.fetch(
                                    broker,
                                    bridge.path("/dead-letters"),
                                    Map.of(),
                                    Integer.MAX_VALUE),
                    this::printLetters);
        }
        String field = redrive == null ? "discarded" : "redriven";
        return run(
                api,
                broker -> {
                    if (redrive != null && discard != null) {
                        throw new AdminClient.Failed(
                                "give only one of --redrive and --discard", ExitStatus.USAGE);
                    }
                    String path =
                            bridge.path(
                                    redrive == null
                                            ? "/dead-letters/discard"
                                            : "/dead-letters/redrive");
                    return DeadLettersCommand.decide(context, broker, path, field, ids, null, yes);
                },
                answer -> printLine(DeadLettersCommand.summary(answer, field)));
    }

    private void printLetters(JsonNode page) {
        Table table = new Table("ID", "TIME", "REFUSED BY", "TOPIC", "REASON", "PAYLOAD");
        for (JsonNode letter : page.path("items").values()) {
            table.add(
                    text(letter, "/id"),
                    text(letter, "/time"),
                    text(letter, "/consumer"),
                    text(letter, "/topic"),
                    text(letter, "/detail"),
                    Tokens.abbreviate(letter.path("payload").asString("(binary)")));
        }
        table.print(context.out());
    }
}
