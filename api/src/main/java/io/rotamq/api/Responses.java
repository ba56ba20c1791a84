package io.rotamq.api;

import io.rotamq.api.http.Exchange;
import java.util.LinkedHashMap;
import java.util.Map;

/** The bodies of results and errors. */
public final class Responses {
    private Responses() {}

    public static Content json(Object value) {
        return new Content("application/json", ApiJson.MAPPER.writeValueAsBytes(value));
    }

    /** RFC 9457, with {@code error} for clients of the unversioned routes' format. */
    public static Content problem(ApiException refusal) {
        Map<String, Object> body = new LinkedHashMap<>();
        body.put("type", "about:blank");
        body.put("title", Exchange.title(refusal.status()));
        body.put("status", refusal.status());
        body.put("detail", refusal.getMessage());
        body.put("error", refusal.getMessage());
        body.putAll(refusal.fields());
        return new Content("application/problem+json", ApiJson.MAPPER.writeValueAsBytes(body));
    }
}
