package io.rotamq.server.api.resource;

import io.helidon.http.Status;
import io.helidon.webserver.http.ServerResponse;
import io.rotamq.api.ApiJson;
import java.util.Map;

/** For handlers that write their own response. */
final class JsonResponse {
    private JsonResponse() {}

    static void send(ServerResponse response, Status status, Map<String, ?> body) {
        response.status(status)
                .header("Content-Type", "application/json")
                .send(ApiJson.MAPPER.writeValueAsBytes(body));
    }
}
