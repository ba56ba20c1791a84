package io.rotamq.server.monitoring.explain;

import io.rotamq.api.ApiJson;
import java.util.function.Function;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The JSON form and the wording that explanations and trace events share. */
final class Views {
    private Views() {}

    /** A record or map as JSON, without the fields that are null. */
    static ObjectNode object(Object value) {
        ObjectNode json = ApiJson.MAPPER.valueToTree(value);
        removeNulls(json);
        return json;
    }

    private static void removeNulls(JsonNode json) {
        if (json instanceof ObjectNode object) {
            object.removeIf(JsonNode::isNull);
        }
        json.forEach(Views::removeNulls);
    }

    static String join(JsonNode array, Function<JsonNode, String> text) {
        return array.valueStream().map(text).collect(Collectors.joining(", "));
    }

    static String count(long n, String one, String many) {
        return n + " " + (n == 1 ? one : many);
    }

    /** Why a worker cannot take a message. */
    static String obstacle(String reason) {
        return switch (reason) {
            case "disconnected" -> "it is offline";
            case "window_full" -> "its window is full";
            case "socket_full" -> "its socket is full";
            case "too_large" -> "the message exceeds its Maximum Packet Size";
            case "qos_too_low" -> "it subscribed at QoS 0";
            case "key_filtered" -> "its key filters exclude the key";
            default -> reason;
        };
    }
}
