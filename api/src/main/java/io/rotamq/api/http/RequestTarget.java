package io.rotamq.api.http;

import java.net.URI;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The path and query of a request.
 *
 * @param rawPath as it was sent
 * @param path without {@code ;parameters}, empty segments and dot segments, and then decoded once.
 *     So {@code %2E} can be a name, and {@code %2F} separates as a slash does.
 * @param query the decoded values of each parameter; one without {@code =} has none
 */
public record RequestTarget(String rawPath, String path, Map<String, List<String>> query) {
    private static final Pattern PLAIN_PATH = Pattern.compile("[\\w/-]*");
    private static final Pattern SEGMENT_PARAMETERS = Pattern.compile(";[^/]*");
    private static final Pattern QUERY = Pattern.compile("[\\w.~!$&'()*+,;=:@/?%-]*");

    /**
     * @throws IllegalArgumentException if a part breaks RFC 3986
     */
    static RequestTarget parse(String rawPath, @Nullable String rawQuery) {
        return new RequestTarget(
                rawPath, decodePath(rawPath), rawQuery == null ? Map.of() : decodeQuery(rawQuery));
    }

    private static String decodePath(String raw) {
        if (PLAIN_PATH.matcher(raw).matches() && !raw.contains("//")) {
            return raw;
        }
        // Without an authority before it, a path that begins with two slashes would be read as one.
        return URI.create("//host" + SEGMENT_PARAMETERS.matcher(raw).replaceAll(""))
                .normalize()
                .getPath();
    }

    private static Map<String, List<String>> decodeQuery(String raw) {
        if (!QUERY.matcher(raw).matches()) {
            throw new IllegalArgumentException("the query has a character that must be escaped");
        }
        Map<String, List<String>> query = new LinkedHashMap<>();
        for (String parameter : raw.isEmpty() ? new String[0] : raw.split("&", -1)) {
            String[] parts = parameter.split("=", 2);
            List<String> values = query.computeIfAbsent(decode(parts[0]), _ -> new ArrayList<>());
            if (parts.length == 2) {
                values.add(decode(parts[1]));
            }
        }
        return query;
    }

    private static String decode(String text) {
        return URLDecoder.decode(text, StandardCharsets.UTF_8);
    }
}
