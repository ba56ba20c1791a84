package io.rotamq.compatibility;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import tools.jackson.databind.JsonNode;

/**
 * Lists the operations, roles, parameters and fields of an OpenAPI document, including the optional
 * fields that a probe of a running broker does not see.
 */
final class OpenApiSurface {
    private static final String SCHEMA = "/content/application~1json/schema";

    private final Set<String> lines = new TreeSet<>();
    private final JsonNode document;

    private OpenApiSurface(JsonNode document) {
        this.document = document;
    }

    static Set<String> of(JsonNode document) {
        OpenApiSurface surface = new OpenApiSurface(document);
        document.path("paths").forEachEntry(surface::path);
        return surface.lines;
    }

    /** The types and fields of a JSON Schema. */
    static Set<String> ofSchema(JsonNode schema) {
        OpenApiSurface surface = new OpenApiSurface(schema);
        surface.schema("schema $", schema);
        return surface.lines;
    }

    private void path(String path, JsonNode item) {
        item.forEachEntry(
                (method, operation) -> operation("openapi " + method + " " + path, operation));
    }

    private void operation(String name, JsonNode operation) {
        lines.add(name + " id " + operation.path("operationId").asString());
        lines.add(name + " role " + operation.at("/security/0/token/0").asString(""));
        for (JsonNode each : operation.path("parameters")) {
            JsonNode parameter = resolve(each);
            schema(name + " ?" + parameter.path("name").asString(), parameter.path("schema"));
        }
        schema(name + " body $", resolve(operation.path("requestBody")).at(SCHEMA));
        operation
                .path("responses")
                .forEachEntry((status, response) ->
                        schema(name + " " + status + " $", resolve(response).at(SCHEMA)));
    }

    private void schema(String path, JsonNode reference) {
        if (reference.isMissingNode()) {
            return;
        }
        JsonNode schema = resolve(reference);
        JsonNode type = schema.path("type");
        for (JsonNode each : type.isArray() ? type : List.of(type)) {
            lines.add((path + " " + each.asString("")).strip());
        }
        schema.path("enum").forEach(value -> lines.add(path + " = " + value));
        schema.path("properties").forEachEntry((name, field) -> schema(path + "." + name, field));
        schema(path + "[]", schema.path("items"));
        for (String composition : List.of("allOf", "oneOf", "anyOf")) {
            schema.path(composition).forEach(part -> schema(path, part));
        }
    }

    private JsonNode resolve(JsonNode node) {
        return node.has("$ref") ? document.at(node.path("$ref").asString().substring(1)) : node;
    }
}
