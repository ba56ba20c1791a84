package io.rotamq.runner.handler;

import io.rotamq.tools.client.OptionValues;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The headers that the user adds to each request, from options and a file. */
public final class RequestHeaders {
    private final List<String> options;
    private final @Nullable Path file;
    private volatile Map<String, String> values;

    /** Throws IllegalArgumentException with a message that quotes no value: they are secrets. */
    public RequestHeaders(List<String> options, @Nullable Path file) {
        this.options = List.copyOf(options);
        this.file = file;
        values = read(options, file);
    }

    Map<String, String> values() {
        return values;
    }

    /** Reads the file again. If it is unusable, throws and keeps the headers. */
    void reload() {
        values = read(options, file);
    }

    private static Map<String, String> read(List<String> options, @Nullable Path file) {
        Map<String, String> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        options.forEach(line -> add(headers, line, "--header"));
        List<String> lines =
                file == null
                        ? List.of()
                        : OptionValues.text("--header-file", file).lines().toList();
        for (int i = 0; i < lines.size(); i++) {
            String line = lines.get(i).strip();
            if (!line.isEmpty() && !line.startsWith("#")) {
                add(headers, line, "--header-file: " + file + ", line " + (i + 1));
            }
        }
        return headers;
    }

    private static void add(Map<String, String> headers, String line, String source) {
        int colon = line.indexOf(':');
        String name = line.substring(0, Math.max(0, colon)).strip();
        String value = line.substring(colon + 1).strip();
        if (!name.matches("[\\w!#$%&'*+.^`|~-]+") || !value.matches("[\\t -~]*")) {
            throw new IllegalArgumentException(source + ": expected 'Name: value' in ASCII");
        }
        if (name.matches("(?i)connection|content-length|transfer-encoding|expect|upgrade")) {
            throw new IllegalArgumentException(source + ": " + name + " cannot be set");
        }
        headers.merge(name, value, (first, second) -> first + ", " + second);
    }
}
