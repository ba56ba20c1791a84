package io.rotamq.core.publish.json;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The steps that lead to a value in nested objects and arrays, such as {@code values[0].id} or
 * {@code values.0.id}. Immutable.
 */
public final class JsonPath {
    /** Of objects and arrays in a payload, and so of a path. */
    public static final int MAX_DEPTH = 32;

    static final int NO_INDEX = -1;

    private static final int MAX_LENGTH = 1_000;
    private static final Pattern NUMBER = Pattern.compile("[0-9]{1,6}");
    private static final Pattern INDEXED = Pattern.compile("([^\\[\\]]*)((?:\\[[0-9]{1,6}])++)");

    /**
     * A worker of an object or, if its name is a number, an element of an array.
     *
     * @param name in UTF-8
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Step(byte[] name, int index) {
        static Step of(String name) {
            return new Step(
                    name.getBytes(UTF_8),
                    NUMBER.matcher(name).matches() ? Integer.parseInt(name) : NO_INDEX);
        }
    }

    /** From the outermost, with any brackets as parts of the names, which some payloads have. */
    final Step[] literal;

    /** The same with brackets as indexes; empty if there are none. */
    final Step[] indexed;

    public JsonPath(String field) {
        List<String> names = List.of(field.split("\\.", -1));
        List<String> split = names.stream().flatMap(JsonPath::withoutBrackets).toList();
        literal = steps(names);
        indexed = steps(split.equals(names) ? List.of() : split);
    }

    private static Stream<String> withoutBrackets(String name) {
        return INDEXED.matcher(name).matches()
                ? Arrays.stream(name.split("[\\[\\]]+")).filter(part -> !part.isEmpty())
                : Stream.of(name);
    }

    private static Step[] steps(List<String> names) {
        return names.stream().map(Step::of).toArray(Step[]::new);
    }

    public static boolean isValid(String field) {
        List<String> names = List.of(field.split("\\.", -1));
        return field.length() <= MAX_LENGTH
                && field.chars().noneMatch(Character::isISOControl)
                && names.size() <= MAX_DEPTH
                && !names.contains("")
                // A JSONPath would name a field that no message has.
                && !field.startsWith("$.");
    }
}
