package io.rotamq.server.monitoring.explain;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.rotamq.core.admin.trace.TraceEvent;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.StringJoiner;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** A trace event as JSON, and as a sentence. */
final class EventView {
    private final JsonNode event;

    private EventView(JsonNode event) {
        this.event = event;
    }

    /** {@code sequence} is the event's position among those of its node. */
    static ObjectNode json(TraceEvent event, String node, int sequence) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("time", event.time());
        json.put("node", node);
        json.put("sequence", sequence);
        json.put("type", TraceEvent.label(event.type()));
        event.fields()
                .forEach((field, value) -> {
                    if (value instanceof byte[] payload) {
                        putPayload(json, payload);
                    } else {
                        json.put(TraceEvent.label(field).replace('_', '-'), value);
                    }
                });
        return Views.object(json);
    }

    private static void putPayload(Map<String, Object> json, byte[] payload) {
        CharBuffer text = CharBuffer.allocate(payload.length);
        // A truncated payload may end inside a character.
        boolean whole = Objects.equals(json.get("bytes"), payload.length);
        if (UTF_8.newDecoder().decode(ByteBuffer.wrap(payload), text, whole).isError()) {
            json.put("payload-base64", Base64.getEncoder().encodeToString(payload));
        } else {
            json.put("payload", text.flip().toString());
        }
    }

    static String sentence(JsonNode event) {
        return new EventView(event).describe();
    }

    private String describe() {
        String client = get("client");
        return switch (get("type")) {
            case "connect" -> client + " connected with " + get("count") + " unacknowledged";
            case "disconnect" -> client + " disconnected with " + get("count") + " unacknowledged";
            case "publish" -> published();
            case "match" ->
                    get("topic")
                            + part(" from node ", "peer")
                            + " matches "
                            + subscriptions()
                            + " of "
                            + client;
            case "exclude" ->
                    "No Local keeps " + get("topic") + " from " + client + ": " + subscriptions();
            case "queue" ->
                    client.isEmpty()
                            ? "queued in the backlog of " + get("group")
                            : "queued for " + client + " (" + get("reason") + ")";
            case "choose" -> chosen();
            case "forward" -> "to node " + get("peer") + " for " + recipient();
            case "receive" -> "from node " + get("peer") + " for " + recipient();
            case "bridge" ->
                    get("operation").equals("out")
                            ? "the remote broker of " + client + " has it as " + get("detail")
                            : "came over " + client + " from the remote topic " + get("detail");
            case "send" -> sent();
            case "ack" -> acknowledged(client);
            case "return" -> returned();
            case "delay" ->
                    "stored for "
                            + get("topic")
                            + part(" from ", "publisher")
                            + part(", ", "detail");
            case "release" -> "released to " + get("topic") + part(", ", "detail");
            case "cancel" -> "the delayed message to " + get("topic") + " was cancelled";
            case "drop" -> dropped();
            case "dead_letter" -> deadLettered();
            case "gate" ->
                    "%s at stream %s: %s (%s)"
                            .formatted(get("topic"), get("stream"), get("reason"), get("detail"));
            case "refuse" ->
                    (get("operation").equals("connection") ? "closed the " : "refused a ")
                            + get("operation")
                            + " of "
                            + client
                            + " ("
                            + get("reason")
                            + ")"
                            + part(": ", "detail");
            default -> get("type");
        };
    }

    private String published() {
        StringJoiner matches = new StringJoiner(", ").setEmptyValue("nothing");
        if (is("plain")) {
            matches.add("non-shared subscriptions");
        }
        if (is("captured")) {
            matches.add("a stream");
        }
        event.path("groups").forEach(group -> matches.add(group.asString("")));
        return event.path("publisher").asString("the broker")
                + " published "
                + get("topic")
                + flags()
                + "; it matches "
                + matches
                + more("groups")
                + part("; refused: ", "reason");
    }

    private String chosen() {
        String passed =
                Views.join(
                        event.path("passed-over"),
                        each ->
                                each.path("client").asString("")
                                        + " ("
                                        + Views.obstacle(each.path("reason").asString(""))
                                        + ")");
        return get("group")
                + " chose "
                + event.path("client").asString("nobody")
                + " by "
                + get("strategy")
                + (passed.isEmpty() ? "" : "; passed over " + passed + more("passed-over"));
    }

    private String sent() {
        return (event.has("copy") ? get("copy") + ": " : "")
                + get("topic")
                + " to "
                + get("client")
                + flags()
                + " by "
                + subscriptions()
                + (is("publisher-dup") ? "; the publisher had resent it" : "");
    }

    private String returned() {
        return "back to "
                + event.path("group").asString("its group")
                + part(" from ", "client")
                + " ("
                + get("reason")
                + part(", packet ", "packet-id")
                + part(", job ", "job")
                + ")"
                + part(": ", "detail");
    }

    private String dropped() {
        String what =
                event.path("topic")
                        .asString(
                                Views.count(event.path("count").asLong(1), "message", "messages"));
        return "dropped "
                + what
                + " ("
                + get("reason")
                + ")"
                + part(", client ", "client")
                + part(", group ", "group")
                + part(", node ", "peer")
                + part(": ", "detail");
    }

    private String deadLettered() {
        return get("topic")
                + " is a dead letter of "
                + get("group")
                + " ("
                + get("reason")
                + part(" by ", "client")
                + part(", attempt ", "attempt")
                + part(", job ", "job")
                + ")"
                + part(": ", "detail");
    }

    private String subscriptions() {
        return Views.join(
                event.path("subscriptions"),
                each ->
                        each.path("filter").asString("a replaced or removed subscription")
                                + (each.has("identifier")
                                        ? " (identifier " + each.path("identifier") + ")"
                                        : ""));
    }

    private String flags() {
        return " (QoS "
                + get("qos")
                + part(", packet ", "packet-id")
                + (is("dup") ? ", DUP" : "")
                + (is("retain") ? ", RETAIN" : "")
                + part(", attempt ", "attempt")
                + ")";
    }

    private String recipient() {
        return event.path("client")
                .asString(event.path("group").asString("non-shared subscriptions"));
    }

    private String more(String list) {
        int unlisted = event.path("count").asInt(0) - event.path(list).size();
        return unlisted > 0 ? " and " + unlisted + " more" : "";
    }

    private String part(String prefix, String field) {
        return event.has(field) ? prefix + get(field) : "";
    }

    private String get(String field) {
        return event.path(field).asString("");
    }

    private boolean is(String field) {
        return event.path(field).asBoolean(false);
    }

    private String acknowledged(String client) {
        if (event.has("age")) {
            return client
                    + " said "
                    + get("reason")
                    + " after "
                    + get("age")
                    + " ms"
                    + part(": ", "detail");
        }
        return get("packet")
                + " "
                + get("packet-id")
                + " from "
                + client
                + " ("
                + get("reason")
                + ")"
                + (event.has("detail") ? "; the job runs until it is settled" : "");
    }
}
