package io.rotamq.server.monitoring.explain;

import io.rotamq.api.ApiException;
import io.rotamq.api.ApiJson;
import io.rotamq.api.ApiRequest;
import io.rotamq.core.admin.trace.Trace;
import io.rotamq.core.admin.trace.TraceEvent;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** One page of a trace: the nodes' events merged by time. Its cursor holds a position per node. */
final class Timeline {
    /** Within one millisecond, a hop's arrival follows whatever its sender has recorded. */
    private static final Comparator<JsonNode> ORDER =
            Comparator.comparingLong((JsonNode event) -> event.path("time").asLong())
                    .thenComparing(event -> is(event, "receive"));

    private final Map<String, Integer> positions;
    private final Map<String, Integer> recorded = new HashMap<>();
    private final List<ObjectNode> events = new ArrayList<>();

    Timeline(NodeTraces.Read query, Map<String, NodeTraces.Reply> replies) {
        positions = new TreeMap<>(query.positions());
        List<Deque<ObjectNode>> queues = new ArrayList<>();
        replies.forEach((node, reply) -> {
            reply.traces().forEach(trace -> recorded.put(node, trace.recorded()));
            queues.add(new ArrayDeque<>(reply.events()));
        });
        queues.removeIf(Deque::isEmpty);
        while (!queues.isEmpty() && events.size() < query.limit()) {
            ObjectNode next =
                    Collections.min(queues, Comparator.comparing(Deque::element, ORDER)).remove();
            String node = next.path("node").asString();
            events.add(next);
            positions.merge(node, 1, Integer::sum);
            if (queues.removeIf(Deque::isEmpty) && hasMoreOn(node)) {
                break; // that node's next page may precede what the others have left
            }
        }
    }

    static Map<String, Integer> parseCursor(String cursor) throws ApiException {
        Map<String, Integer> positions = new HashMap<>();
        try {
            JsonNode json = ApiJson.MAPPER.readTree(Base64.getUrlDecoder().decode(cursor));
            json.forEachEntry((node, position) -> positions.put(node, position.asInt(-1)));
            if (cursor.isEmpty()
                    || (json.isObject()
                            && positions.values().stream().allMatch(each -> each >= 0))) {
                return positions;
            }
        } catch (IllegalArgumentException | JacksonException e) {
            // Refused below.
        }
        throw ApiRequest.invalid("cursor", cursor, "the next-cursor of an earlier answer");
    }

    String cursor() {
        return Base64.getUrlEncoder()
                .withoutPadding()
                .encodeToString(ApiJson.MAPPER.writeValueAsBytes(positions));
    }

    boolean hasMore() {
        return recorded.keySet().stream().anyMatch(this::hasMoreOn);
    }

    private boolean hasMoreOn(String node) {
        return positions.getOrDefault(node, 0) < recorded.getOrDefault(node, 0);
    }

    /** The messages whose sends on this page may be redispatches. */
    List<Trace.GroupMessage> sharedMessages() {
        return sharedSends().stream().map(Timeline::messageOf).distinct().toList();
    }

    /**
     * Labels the sends that follow a return of their message. The sending node cannot do that: the
     * return may have happened on another.
     */
    void labelRedispatches(Map<String, NodeTraces.Returns> returns) {
        var sends = sharedSends().stream().collect(Collectors.groupingBy(Timeline::messageOf));
        Map<Trace.GroupMessage, NodeReturn> first = new HashMap<>();
        returns.forEach((node, reply) ->
                reply.returns()
                        .forEach(each ->
                                first.merge(
                                        each.of(),
                                        new NodeReturn(node, each),
                                        NodeReturn::earlier)));
        first.forEach((message, back) ->
                sends.getOrDefault(message, List.of()).stream()
                        .filter(back::precedes)
                        .forEach(send ->
                                send.put("copy", TraceEvent.label(TraceEvent.Copy.REDISPATCH))));
    }

    private record NodeReturn(String node, Trace.Return back) {
        NodeReturn earlier(NodeReturn other) {
            return back.time() <= other.back.time() ? this : other;
        }

        /** Compares clocks of different nodes only if nothing else decides. */
        boolean precedes(JsonNode send) {
            return node.equals(send.path("node").asString())
                    ? send.path("sequence").asInt() >= back.position()
                    : !back.client().equals(send.path("client").asString())
                            || send.path("time").asLong() > back.time();
        }
    }

    List<ObjectNode> events() {
        return events.stream().map(each -> each.put("text", EventView.sentence(each))).toList();
    }

    /** Retransmissions and durable deliveries are labelled already, by DUP and by their attempt. */
    private List<ObjectNode> sharedSends() {
        return events.stream()
                .filter(each ->
                        is(each, "send")
                                && each.has("group")
                                && !each.has("attempt")
                                && !each.path("dup").asBoolean(false))
                .toList();
    }

    private static Trace.GroupMessage messageOf(JsonNode send) {
        return new Trace.GroupMessage(
                send.path("group").asString(), send.path("message").asString());
    }

    private static boolean is(JsonNode event, String type) {
        return event.path("type").asString().equals(type);
    }
}
