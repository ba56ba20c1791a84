package io.rotamq.core.cluster.registry;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The fields of a {@link Registry} value, as space-separated {@code name=value} pairs. Operators
 * can read the format, and older releases skip unknown names. Not modified once it is built.
 */
public final class RecordFields {
    private final Map<String, String> values = new LinkedHashMap<>();

    public static RecordFields parse(String text) {
        RecordFields fields = new RecordFields();
        for (int start = 0, end; start < text.length(); start = end + 1) {
            int space = text.indexOf(' ', start);
            end = space < 0 ? text.length() : space;
            int equals = text.indexOf('=', start, end);
            if (equals > start) {
                fields.read(text.substring(start, equals), text.substring(equals + 1, end));
            }
        }
        return fields;
    }

    /**
     * A field that cannot be decoded counts as absent: one damaged record must not stop the node.
     */
    private void read(String name, String encoded) {
        try {
            boolean plain = encoded.indexOf('%') < 0 && encoded.indexOf('+') < 0;
            values.put(name, plain ? encoded : URLDecoder.decode(encoded, StandardCharsets.UTF_8));
        } catch (IllegalArgumentException e) {
            values.remove(name);
        }
    }

    public RecordFields with(String name, String value) {
        values.put(name, value);
        return this;
    }

    public RecordFields with(String name, long value) {
        return with(name, Long.toString(value));
    }

    public @Nullable String text(String name) {
        return values.get(name);
    }

    public String text(String name, String otherwise) {
        return values.getOrDefault(name, otherwise);
    }

    /** A value that is not a number counts as absent. */
    public long number(String name, long otherwise) {
        String value = values.get(name);
        if (value == null) {
            return otherwise;
        }
        try {
            return Long.parseLong(value);
        } catch (NumberFormatException e) {
            return otherwise;
        }
    }

    /** All fields by name. */
    public Map<String, String> all() {
        return Collections.unmodifiableMap(values);
    }

    @Override
    public String toString() {
        StringBuilder text = new StringBuilder(24 * values.size());
        values.forEach((name, value) -> {
            text.append(text.isEmpty() ? "" : " ").append(name).append('=');
            text.append(URLEncoder.encode(value, StandardCharsets.UTF_8));
        });
        return text.toString();
    }
}
