package io.rotamq.api;

import io.helidon.http.Method;
import io.helidon.http.Status;
import io.helidon.webserver.http.ServerRequest;
import io.helidon.webserver.http.ServerResponse;
import java.util.LinkedHashMap;
import java.util.Map;

/** Writes results and errors. */
public final class Responses {
    private Responses() {}

    public static void send(ServerRequest request, ServerResponse response, Content content) {
        response.header("Content-Type", content.type());
        if (request.prologue().method().equals(Method.HEAD)) {
            response.contentLength(content.body().length);
            response.send();
        } else {
            response.send(content.body());
        }
    }

    public static Content json(Object value) {
        return new Content("application/json", ApiJson.MAPPER.writeValueAsBytes(value));
    }

    /** RFC 9457, with {@code error} for clients of the unversioned routes' format. */
    public static Content problem(ApiException refusal) {
        Map<String, Object> body = new LinkedHashMap<>();
        body.put("type", "about:blank");
        body.put("title", Status.create(refusal.status()).reasonPhrase());
        body.put("status", refusal.status());
        body.put("detail", refusal.getMessage());
        body.put("error", refusal.getMessage());
        return new Content("application/problem+json", ApiJson.MAPPER.writeValueAsBytes(body));
    }
}
