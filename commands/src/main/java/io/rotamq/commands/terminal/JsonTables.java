package io.rotamq.commands.terminal;

import io.rotamq.mqtt.Internal;
import java.io.PrintWriter;
import java.math.BigDecimal;
import java.math.MathContext;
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

    @Internal
    public static Table table(JsonNode objects, String... keys) {
        Table table =
                new Table(
                        Stream.of(keys)
                                .map(key -> key.toUpperCase(Locale.ROOT))
                                .toArray(String[]::new));
        objects.forEach(
                object -> table.add(Stream.of(keys).map(key -> text(object.path(key))).toArray()));
        return table;
    }

    /** One row per key that the object has. */
    public static void fields(JsonNode object, PrintWriter out, String first, String... keys) {
        Table table = new Table(first, text(object.path(first)));
        Stream.of(keys).filter(object::has).forEach(key -> table.add(key, text(object.path(key))));
        table.print(out);
    }

    /** How far a queue may grow, and why, from the API's {@code limit}. */
    @Internal
    public static String limit(JsonNode limit) {
        return "%s%s bytes, %s: %s"
                .formatted(
                        limit.hasNonNull("messages")
                                ? text(limit.path("messages")) + " messages or "
                                : "",
                        text(limit.path("bytes")),
                        limit.path("spills").asBoolean(false) ? "on disk" : "in memory",
                        text(limit.path("explanation")));
    }

    /** The counts above zero, after an empty line; nothing if there are none. */
    public static void counts(JsonNode counts, PrintWriter out, String title) {
        var positive =
                counts.propertyStream().filter(count -> count.getValue().asLong(0) > 0).toList();
        if (!positive.isEmpty()) {
            Table table = new Table(title, "COUNT");
            positive.forEach(count -> table.add(count.getKey(), count.getValue()));
            out.println();
            table.print(out);
        }
    }

    /** To three significant digits, or to a whole number if it has more before the point. */
    static String rounded(double number) {
        if (Math.abs(number) >= 100 || !Double.isFinite(number)) {
            return String.format(Locale.ROOT, "%.0f", number);
        }
        return BigDecimal.valueOf(number)
                .round(new MathContext(3))
                .stripTrailingZeros()
                .toPlainString();
    }

    private static String text(JsonNode value) {
        if (value.isFloatingPointNumber()) {
            return rounded(value.asDouble());
        }
        if (value.isArray() && !value.isEmpty()) {
            return value.valueStream().map(JsonTables::text).collect(Collectors.joining(", "));
        }
        if (value.isObject()) {
            return value.toString();
        }
        return value.isValueNode() && !value.isNull() ? value.asString() : "-";
    }
}
