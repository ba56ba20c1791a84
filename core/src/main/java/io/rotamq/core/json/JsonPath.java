package io.rotamq.core.json;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.rotamq.mqtt.Internal;
import java.util.Arrays;
import java.util.List;

/** The names that lead to a member of nested objects, written with dots. Immutable. */
@Internal
public final class JsonPath {
    /** Of objects and arrays in a payload, and so of a path. */
    public static final int MAX_DEPTH = 32;

    private static final int MAX_LENGTH = 1_000;

    /** In UTF-8, from the outermost. */
    final byte[][] names;

    public JsonPath(String field) {
        names =
                Arrays.stream(field.split("\\.", -1))
                        .map(name -> name.getBytes(UTF_8))
                        .toArray(byte[][]::new);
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
