package io.rotamq.server.apply;

import io.rotamq.commands.remote.AdminClient;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** A request to the admin API, in the form in which the broker also takes it for a dry run. */
record AdminRequest(
        String method,
        String path,
        Map<String, String> query,
        Map<String, ? extends @Nullable Object> body) {

    static AdminRequest post(String path, Map<String, String> query, Map<String, ?> body) {
        return new AdminRequest("POST", path, query, body);
    }

    static AdminRequest patch(
            String path, Map<String, String> query, Map<String, ? extends @Nullable Object> body) {
        return new AdminRequest("PATCH", path, query, body);
    }

    static AdminRequest delete(String path, Map<String, String> query) {
        return new AdminRequest("DELETE", path, query, Map.of());
    }

    /** Without {@code discard}, the broker refuses a loss that has come about since the plan. */
    void send(AdminClient broker, boolean discard) throws AdminClient.Failed {
        Map<String, String> sent = new HashMap<>(query);
        if (discard && !method.equals("POST") && !path.equals(AclPlanner.PATH)) {
            sent.put("discard", "true");
        }
        String target = path + AdminClient.query(sent);
        switch (method) {
            case "DELETE" -> broker.delete(path, sent);
            case "PATCH" -> broker.patch(target, body);
            default -> {
                // Each request for a new group waits a few seconds for its backlog to move.
                JsonNode answer = broker.post(target, body);
                while (answer.has("moving")) {
                    JsonNode group = answer.path("subscription");
                    answer =
                            broker.post(
                                    target,
                                    Map.of(
                                            "share", group.path("share").asString(),
                                            "filter", group.path("filter").asString()));
                }
            }
        }
    }
}
