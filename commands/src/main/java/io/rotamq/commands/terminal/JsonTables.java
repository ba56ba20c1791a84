package io.rotamq.commands.terminal;

import java.io.PrintWriter;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** Prints the API's objects as tables. */
public final class JsonTables {
    private JsonTables() {}

    /** One row per object, one column per key. */
    public static void rows(JsonNode objects, PrintWriter out, String... keys) {
        table(objects, keys).print(out);
    }

    public static Table table(JsonNode objects, String... keys) {
        Table table =
                new Table(
                        Stream.of(keys)
                                .map(key -> Figures.label(key).toUpperCase(Locale.ROOT))
                                .toArray(String[]::new));
        objects.forEach(
                object -> table.add(Stream.of(keys).map(key -> text(object, key)).toArray()));
        return table;
    }

    /** One row per key that the object has. */
    public static void fields(JsonNode object, PrintWriter out, String first, String... keys) {
        Table table = new Table(first, text(object.path(first)));
        Stream.of(keys)
                .filter(object::has)
                .forEach(key -> table.add(Figures.label(key), text(object, key)));
        table.print(out);
    }

    /** How far a queue may grow, and why, from the API's {@code limit}. */
    public static String limit(JsonNode limit) {
        return "%s%s, %s: %s"
                .formatted(
                        limit.hasNonNull("messages")
                                ? text(limit.path("messages")) + " messages or "
                                : "",
                        Figures.size(limit.path("bytes")),
                        limit.path("spills").asBoolean(false) ? "on disk" : "in memory",
                        text(limit.path("explanation")));
    }

    /** A connection's limits and their effect, from the API's {@code rate-limit}. */
    public static String rateLimit(JsonNode limit) {
        return "%s per second; delayed for %s in all"
                .formatted(
                        Stream.of("messages", "bytes")
                                .filter(limit::hasNonNull)
                                .map(key ->
                                        text(limit, key) + (key.equals("bytes") ? "" : " " + key))
                                .collect(Collectors.joining(" and ")),
                        Figures.time(limit.path("delayed-ms").asDouble(0) / 1e3));
    }

    /** The counts above zero, after an empty line; nothing if there are none. */
    public static void counts(JsonNode counts, PrintWriter out, String title) {
        var positive =
                counts.propertyStream().filter(count -> count.getValue().asLong(0) > 0).toList();
        if (!positive.isEmpty()) {
            Table table = new Table(title, "COUNT");
            positive.forEach(count -> table.add(count.getKey(), text(counts, count.getKey())));
            out.println();
            table.print(out);
        }
    }

    private static String text(JsonNode object, String key) {
        JsonNode value = object.path(key);
        return value.isNumber() ? Figures.of(key, value) : text(value);
    }

    private static String text(JsonNode value) {
        if (value.isArray() && !value.isEmpty()) {
            return value.valueStream().map(JsonTables::text).collect(Collectors.joining(", "));
        }
        if (value.isObject()) {
            return value.toString();
        }
        return value.isValueNode() && !value.isNull() ? value.asString() : "-";
    }
}
