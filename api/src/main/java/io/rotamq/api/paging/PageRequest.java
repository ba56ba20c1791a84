package io.rotamq.api.paging;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.rotamq.api.ApiException;
import io.rotamq.api.ApiRequest;
import java.util.Base64;
import java.util.Locale;

/**
 * Keyset paging, which neither repeats nor skips an item when others come and go.
 *
 * @param search in lower case; empty matches all
 * @param after the sort key of the previous page's last item; empty for the first page
 */
public record PageRequest(String search, String after, int limit) {
    private static final int DEFAULT_LIMIT = 100;
    private static final int MAX_LIMIT = 1_000;
    private static final int MAX_SEARCH = 1_024;
    private static final String CURSOR_PREFIX = "after:";

    public static PageRequest of(ApiRequest request) throws ApiException {
        return of(request, DEFAULT_LIMIT);
    }

    static PageRequest of(ApiRequest request, int defaultLimit) throws ApiException {
        String search = request.query("search").orElse("").strip();
        if (search.length() > MAX_SEARCH) {
            throw ApiRequest.invalid("search", search, "up to " + MAX_SEARCH + " characters");
        }
        String cursor = request.query("cursor").orElse("");
        return new PageRequest(
                search.toLowerCase(Locale.ROOT),
                cursor.isEmpty() ? "" : key(cursor),
                request.number("limit", defaultLimit, 1, MAX_LIMIT));
    }

    public boolean matches(String name) {
        return search.isEmpty() || name.toLowerCase(Locale.ROOT).contains(search);
    }

    static String cursor(String key) {
        return Base64.getUrlEncoder()
                .withoutPadding()
                .encodeToString((CURSOR_PREFIX + key).getBytes(UTF_8));
    }

    private static String key(String cursor) throws ApiException {
        try {
            String text = new String(Base64.getUrlDecoder().decode(cursor), UTF_8);
            if (text.startsWith(CURSOR_PREFIX)) {
                return text.substring(CURSOR_PREFIX.length());
            }
        } catch (IllegalArgumentException e) {
            // Reported below.
        }
        throw ApiRequest.invalid("cursor", cursor, "the next-cursor of the previous page");
    }
}
