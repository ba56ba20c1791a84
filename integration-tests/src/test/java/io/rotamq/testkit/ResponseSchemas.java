package io.rotamq.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/**
 * Checks responses against the OpenAPI document. Stricter than JSON Schema: an undocumented field
 * fails.
 */
record ResponseSchemas(JsonNode document) {
    void check(String method, String path, JsonNode body) {
        JsonNode item =
                document.path("paths")
                        .propertyStream()
                        .filter(each -> path.matches(each.getKey().replaceAll("\\{.*?}", "[^/]+")))
                        .findFirst()
                        .orElseThrow()
                        .getValue();
        JsonNode schema =
                item.path(method.toLowerCase(Locale.ROOT))
                        .at("/responses/200/content/application~1json/schema");
        assertThat(schema.isObject()).as("schema of %s %s", method, path).isTrue();
        checkValue(schema, body, method + " " + path);
    }

    private void checkValue(JsonNode schema, JsonNode value, String where) {
        Map<String, JsonNode> properties = new HashMap<>();
        for (JsonNode part : parts(schema).toList()) {
            assertThat(part.has("type") ? part.path("type").toString() : type(value))
                    .as(where)
                    .containsPattern(type(value));
            part.path("required")
                    .forEach(name ->
                            assertThat(value.isNull() || value.has(name.asString()))
                                    .as("%s has %s", where, name)
                                    .isTrue());
            part.path("properties").forEachEntry(properties::put);
            if (part.has("enum")) {
                assertThat(part.path("enum").values()).as(where).contains(value);
            }
            if (part.has("items")) {
                value.forEach(item -> checkValue(part.path("items"), item, where + "[]"));
            }
        }
        if (!properties.isEmpty()) {
            assertThat(value.propertyNames()).as(where).isSubsetOf(properties.keySet());
            value.forEachEntry((name, field) ->
                    checkValue(
                            Objects.requireNonNull(properties.get(name)),
                            field,
                            where + "." + name));
        }
    }

    private Stream<JsonNode> parts(JsonNode schema) {
        return schema.has("$ref")
                ? parts(document.requiredAt(schema.path("$ref").asString().substring(1)))
                : Stream.concat(
                        Stream.of(schema), schema.path("allOf").valueStream().flatMap(this::parts));
    }

    private static String type(JsonNode value) {
        return value.isIntegralNumber()
                ? "integer|number"
                : value.getNodeType().name().toLowerCase(Locale.ROOT);
    }
}
