package io.rotamq.api.http;

import java.net.URI;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.eclipse.jetty.util.UrlEncoded;
import org.jspecify.annotations.Nullable;

/**
 * The path and query of a request.
 *
 * @param rawPath as it was sent
 * @param path without {@code ;parameters}, empty segments and dot segments, and then decoded once.
 *     So {@code %2E} can be a name, and {@code %2F} separates as a slash does.
 * @param query the decoded values of each parameter; empty text for one without {@code =}
 */
public record RequestTarget(String rawPath, String path, Map<String, List<String>> query) {
    private static final Pattern PLAIN_PATH = Pattern.compile("[\\w/-]*");
    private static final Pattern SEGMENT_PARAMETERS = Pattern.compile(";[^/]*");
    private static final Pattern QUERY = Pattern.compile("[\\w.~!$&'()*+,;=:@/?%-]*");

    private static final int MAX_PARAMETERS = 100;

    /**
     * @throws IllegalArgumentException if a part breaks RFC 3986, or there are too many parameters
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
        if (raw.chars().filter(each -> each == '&').count() >= MAX_PARAMETERS) {
            throw new IllegalArgumentException("the query has too many parameters");
        }
        return decodeForm(raw);
    }

    /**
     * The values of each field of a query, or of a form, which is encoded alike.
     *
     * @throws IllegalArgumentException if an escape is malformed
     */
    public static Map<String, List<String>> decodeForm(String raw) {
        Map<String, List<String>> query = new LinkedHashMap<>();
        // Bytes that are no UTF-8 become U+FFFD, as in the path.
        UrlEncoded.decodeUtf8To(
                raw,
                0,
                raw.length(),
                (name, value) -> query.computeIfAbsent(name, _ -> new ArrayList<>()).add(value),
                false,
                true,
                true);
        return query;
    }
}
