package io.rotamq.robustness;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** The costliest inputs that an operation of the API's schema takes, within the stated limits. */
record LargestInputs(JsonNode document, String path, String method) {
    /** The name of the group, the stream and the topic that have large messages. */
    static final String LOADED = "loaded";

    private static final int MAX_TOKENS = 250_000;
    private static final int MAX_DEPTH = 32;
    private static final int MAX_NAME = 65_535;

    /** Bodies as large as these routes can carry out. No schema says what makes one valid. */
    static final Map<String, String> VALID =
            Map.of(
                    "POST /api/v1/publish",
                    "{\"topic\":\"nobody\",\"payload\":\"%s\",\"properties\":{\"user-properties\":[%s]}}"
                            .formatted("x".repeat(1_000_000), list(1_000, _ -> "[\"a\",\"b\"]")),
                    "PATCH /api/v1/acl",
                    "{\"dry-run\":true,\"force\":true,\"rules\":[%s]}"
                            .formatted(
                                    list(
                                            5_000,
                                            i -> "{\"topic\":\"" + "t".repeat(400) + i + "\"}")),
                    "POST /api/v1/dry-run",
                    "{\"requests\":[%s]}"
                            .formatted(
                                    list(
                                            200,
                                            _ ->
                                                    "{\"method\":\"PATCH\",\"path\":\"/api/v1/group\",\"query\":{\"share\":\"loaded\"},\"body\":{\"max-attempts\":7}}")));

    private static final Map<String, String> DEFINITIONS =
            Map.of(
                    "POST /api/v1/streams",
                    "{\"name\":\"long\",\"topics\":[\"%s\"]}".formatted("t".repeat(60_000)),
                    "PATCH /api/v1/streams/{stream}",
                    "{\"retention\":{\"max-bytes\":\"10GiB\"}}",
                    "POST /api/v1/streams/{stream}/subscriptions",
                    "{\"share\":\"long\",\"filter\":\"loaded/%s\"}".formatted("t".repeat(60_000)));

    static List<LargestInputs> ofAllOperations(JsonNode document) {
        List<LargestInputs> all = new ArrayList<>();
        for (var path : document.path("paths").properties()) {
            path.getValue().propertyNames().stream()
                    .filter(name -> !name.equals("parameters"))
                    .forEach(method -> all.add(new LargestInputs(document, path.getKey(), method)));
        }
        return all;
    }

    String route() {
        return method.toUpperCase(Locale.ROOT) + " " + path;
    }

    boolean takesBody() {
        return operation().has("requestBody");
    }

    private JsonNode operation() {
        return document.path("paths").path(path).path(method);
    }

    /** Names the loaded objects if it only reads, and asks for as many items as it may. */
    String request() {
        String name = method.equals("get") || takesBody() ? LOADED : "absent";
        List<String> query = new ArrayList<>();
        for (JsonNode parameter : queryParameters()) {
            String key = parameter.path("name").asString();
            if (key.equals("limit")) {
                query.add("limit=" + parameter.at("/schema/maximum").asInt(1_000));
            } else if (key.equals("share") || parameter.path("required").asBoolean(false)) {
                query.add(key + "=" + name);
            }
        }
        return route().replaceAll("\\{[^}]*}", name) + "?" + String.join("&", query);
    }

    /** Up to two names of the greatest length, with each byte escaped. */
    String longestRequest() {
        return route().replaceAll("\\{[^}]*}", "absent")
                + queryParameters().stream()
                        .filter(each -> each.at("/schema/type").asString("").equals("string"))
                        .limit(2)
                        .map(each -> each.path("name").asString() + "=" + "%2F".repeat(MAX_NAME))
                        .collect(Collectors.joining("&", "?", ""));
    }

    private List<JsonNode> queryParameters() {
        List<JsonNode> all = new ArrayList<>();
        document.path("paths").path(path).path("parameters").forEach(all::add);
        operation().path("parameters").forEach(all::add);
        return all.stream()
                .map(this::resolved)
                .filter(each -> each.path("in").asString().equals("query"))
                .toList();
    }

    private JsonNode resolved(JsonNode node) {
        return node.has("$ref") ? document.at(node.path("$ref").asString().substring(1)) : node;
    }

    /** Empty if none is known. */
    String validBody() {
        JsonNode fields = bodyFields();
        if (fields.has("ids")) {
            String id = path.contains("dead-letters") ? "dead-letters:0:" : "1798656633302-0-";
            return "{\"ids\":[" + list(1_000, i -> "\"" + id + i + "\"") + "]}";
        }
        if (fields.has("names")) {
            String names = list(1_000, i -> "\"" + "u".repeat(250) + i + "\"");
            return "{\"names\":["
                    + names
                    + (fields.has("generate") ? "],\"generate\":true}" : "]}");
        }
        return VALID.getOrDefault(route(), DEFINITIONS.getOrDefault(route(), ""));
    }

    private JsonNode bodyFields() {
        return fields(operation().at("/requestBody/content/application~1json/schema"));
    }

    private ObjectNode fields(JsonNode reference) {
        JsonNode schema = resolved(reference);
        ObjectNode fields = JsonNodeFactory.instance.objectNode();
        schema.path("allOf").forEach(part -> fields.setAll(fields(part)));
        schema.path("properties")
                .properties()
                .forEach(each -> fields.set(each.getKey(), each.getValue()));
        return fields;
    }

    /** Bodies of exactly this size: the longest text, the most values, and the deepest nesting. */
    List<byte[]> bodies(int bytes) {
        int room = bytes - 1_000;
        String text = "\"€" + "x".repeat(room) + "\"";
        String values = list(Math.min(room / 8, MAX_TOKENS / 4 - 10), _ -> "{\"a\":0}");
        // Names that are repeated for each leaf, if the route joins them with dots.
        String level = "{\"" + "n".repeat(Math.min(room / 2 / MAX_DEPTH, 40_000)) + "\":";
        String leaves = list(Math.min(room / 24, MAX_TOKENS / 2 - 100), i -> "\"" + i + "\":0");
        String nested = level.repeat(MAX_DEPTH - 2) + "{" + leaves + "}".repeat(MAX_DEPTH - 1);
        return List.of(
                padded(field("string", text), bytes),
                padded(field("array", "[" + values + "]"), bytes),
                padded(field("object", nested), bytes));
    }

    /** An object with the schema's first field of this type, or else its first. */
    private String field(String type, String value) {
        JsonNode fields = bodyFields();
        String name =
                fields.propertyNames().stream()
                        .filter(each ->
                                resolved(fields.get(each)).path("type").toString().contains(type))
                        .findFirst()
                        .or(() -> fields.propertyNames().stream().findFirst())
                        .orElse("name");
        return "{\"" + name + "\":" + value + "}";
    }

    static byte[] padded(String json, int bytes) {
        return (json + " ".repeat(bytes - json.getBytes(UTF_8).length)).getBytes(UTF_8);
    }

    static String list(int count, IntFunction<String> item) {
        return IntStream.range(0, count).mapToObj(item).collect(Collectors.joining(","));
    }
}
