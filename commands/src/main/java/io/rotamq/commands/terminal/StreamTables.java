package io.rotamq.commands.terminal;

import io.rotamq.core.port.GroupOption;
import java.io.PrintWriter;
import java.util.Arrays;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;

/** Prints the admin API's answers about streams for people. */
public final class StreamTables {
    private StreamTables() {}

    public static void list(JsonNode streams, PrintWriter out) {
        if (streams.isEmpty()) {
            out.println("There are no streams.");
            return;
        }
        Table table =
                new Table(
                        "STREAM",
                        "TOPICS",
                        "PARTITIONS",
                        "MESSAGES",
                        "SIZE",
                        "GROUPS",
                        "MAX BACKLOG");
        for (JsonNode stream : streams) {
            JsonNode subscriptions = stream.path("subscriptions");
            table.add(
                    text(stream, "name"),
                    text(stream, "topics"),
                    text(stream, "partitions"),
                    text(stream, "messages"),
                    text(stream, "bytes"),
                    subscriptions.size(),
                    subscriptions
                            .valueStream()
                            .mapToLong(each -> each.path("lag").asLong())
                            .max()
                            .orElse(0));
        }
        table.print(out);
        streams.forEach(each -> incomplete(each, out));
        streams.forEach(each -> GroupTables.problems("", each, out));
    }

    public static void stream(JsonNode stream, PrintWriter out) {
        out.println(
                Table.escapeControls(
                        "Stream "
                                + text(stream, "name")
                                + ": "
                                + pairs(
                                        stream,
                                        "topics",
                                        "key",
                                        "messages",
                                        "client-subscriptions")));
        if (stream.has("reserved-for")) {
            out.println(
                    Table.escapeControls(
                            "It holds later jobs of the changing group "
                                    + text(stream, "reserved-for")
                                    + "."));
        }
        out.println("Retention: " + text(stream, "retention"));
        gate("Deduplicate", stream, "deduplicate", out);
        gate("Sequence", stream, "sequence", out);
        if (stream.has("gate")) {
            JsonNode gate = stream.path("gate");
            String[] shown =
                    gate.propertyNames().stream()
                            .filter(name -> name.equals("repeats") || gate.path(name).asLong() != 0)
                            .filter(name -> !name.endsWith("-partitions"))
                            .toArray(String[]::new);
            out.println("Stream gate: " + pairs(gate, shown));
        }
        offsets(stream.path("offsets")).print(out);
        if (!moving(stream).isEmpty()) {
            out.println(moving(stream));
        }
        incomplete(stream, out);
        GroupTables.problems("", stream, out);
        stream.path("subscriptions").forEach(each -> subscription(each, out));
    }

    private static void gate(String label, JsonNode stream, String field, PrintWriter out) {
        if (stream.has(field)) {
            out.println(Table.escapeControls(label + ": " + text(stream, field)));
        }
    }

    /** How far a stream is from the slots that it asks for; empty once it has them. */
    public static String moving(JsonNode stream) {
        JsonNode moves = stream.path("moves");
        int slots = stream.path("slots").asInt(0);
        if (moves.isEmpty() && stream.path("slots-in-use").asInt(slots) == slots) {
            return "";
        }
        return "Moving to %d slot%s: %d partitions left, %d messages to copy"
                .formatted(
                        slots,
                        slots == 1 ? "" : "s",
                        moves.size(),
                        moves.valueStream()
                                .mapToLong(each -> each.path("messages-left").asLong(0))
                                .sum());
    }

    private static Table offsets(JsonNode partitions) {
        int columns = partitions.path(0).has("slot") ? 7 : partitions.path(0).has("leader") ? 6 : 5;
        String[] headers = {"PARTITION", "START", "END", "MESSAGES", "SIZE", "LEADER", "SLOT"};
        Table table = new Table(Arrays.copyOf(headers, columns));
        partitions.forEach(each ->
                table.add(
                        Arrays.copyOf(
                                cells(
                                        each,
                                        "partition",
                                        "start",
                                        "end",
                                        "messages",
                                        "bytes",
                                        "leader",
                                        "slot"),
                                columns)));
        return table;
    }

    private static void incomplete(JsonNode stream, PrintWriter out) {
        if (!stream.path("unreachable").isEmpty()
                || !stream.path("unavailable-partitions").isEmpty()) {
            out.println(
                    Table.escapeControls(
                            "The figures of %s are incomplete: %s"
                                    .formatted(
                                            text(stream, "name"),
                                            pairs(
                                                    stream,
                                                    "unreachable",
                                                    "unavailable-partitions"))));
        }
    }

    public static String summary(JsonNode subscription) {
        return "$share/%s/%s: %s%s, backlog %s"
                .formatted(
                        text(subscription, "share"),
                        text(subscription, "filter"),
                        text(subscription, "type"),
                        subscription.path("paused").asBoolean() ? ", paused" : "",
                        text(subscription, "lag"));
    }

    public static String message(JsonNode message) {
        String payload =
                message.has("payload")
                        ? message.path("payload").asString()
                        : "base64:" + text(message, "payload-base64");
        String rejection =
                message.has("rejected")
                        ? "[%s, key %s] "
                                .formatted(cells(message.path("rejected"), "reason", "key"))
                        : "";
        return "%s %s %s %s ".formatted(cells(message, "partition", "offset", "time", "topic"))
                + rejection
                + payload;
    }

    private static void subscription(JsonNode subscription, PrintWriter out) {
        out.println();
        out.println(
                Table.escapeControls(
                        summary(subscription)
                                + ", "
                                + pairs(subscription, "blocked-keys")
                                + ", workers "
                                + text(subscription, "consumers")
                                + ", "
                                + pairs(subscription, "dead-letters")));
        String[] options =
                GroupOption.OF_DURABLE_GROUPS.stream().map(GroupOption::key).toArray(String[]::new);
        out.println(Table.escapeControls("Options: " + pairs(subscription, options)));
        if (!subscription.path("dead-letters-complete").asBoolean(true)) {
            out.println("There may be more dead letters: a partition has not been counted.");
        }
        out.println("Counts: " + text(subscription, "counts"));
        Table cursors =
                new Table("PARTITION", "POSITION", "BACKLOG", "IN FLIGHT", "OLDEST", "ACTIVE");
        Table blocked = new Table("BLOCKED KEY", "PARTITION", "OFFSET", "QUEUED", "REASON");
        for (JsonNode cursor : subscription.path("cursors")) {
            cursors.add(
                    cells(
                            cursor,
                            "partition",
                            "position",
                            "lag",
                            "in-flight",
                            "oldest-unacknowledged-seconds",
                            "active-consumer"));
            cursor.path("blocked")
                    .forEach(key ->
                            blocked.add(
                                    text(key, "key"),
                                    text(cursor, "partition"),
                                    text(key, "offset"),
                                    text(key, "queued"),
                                    text(key, "reason")));
        }
        cursors.print(out);
        if (subscription.path("blocked-keys").asInt() > 0) {
            blocked.print(out);
        }
    }

    private static Object[] cells(JsonNode node, String... fields) {
        return Arrays.stream(fields).map(field -> text(node, field)).toArray();
    }

    private static String pairs(JsonNode node, String... fields) {
        return Arrays.stream(fields)
                .map(field -> Figures.label(field) + " " + text(node, field))
                .collect(Collectors.joining(", "));
    }

    private static String text(JsonNode node, String field) {
        JsonNode value = node.path(field);
        if (value.isNumber()) {
            return Figures.of(field, value);
        }
        if (value.isObject()) {
            return pairs(value, value.propertyNames().toArray(String[]::new));
        }
        String text =
                value.isArray()
                        ? value.valueStream()
                                .map(JsonNode::asString)
                                .collect(Collectors.joining(" "))
                        : value.asString("");
        return text.isEmpty() ? "-" : text;
    }
}
