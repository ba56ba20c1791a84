package io.rotamq.api;

import java.util.LinkedHashMap;
import java.util.Map;
import tools.jackson.core.JacksonException;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.TokenStreamLocation;
import tools.jackson.core.json.JsonReadFeature;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.PropertyNamingStrategies;
import tools.jackson.databind.json.JsonMapper;

/** The API's JSON: lenient about comments and trailing commas, strict about duplicate keys. */
public final class ApiJson {
    /** Names record components in kebab-case. */
    public static final JsonMapper MAPPER =
            JsonMapper.builder()
                    .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
                    .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
                    .enable(
                            JsonReadFeature.ALLOW_TRAILING_COMMA,
                            JsonReadFeature.ALLOW_JAVA_COMMENTS)
                    .propertyNamingStrategy(PropertyNamingStrategies.KEBAB_CASE)
                    .build();

    private ApiJson() {}

    static JsonNode object(byte[] body) throws ApiException {
        try {
            JsonNode node = MAPPER.readTree(body);
            if (!node.isObject()) {
                throw ApiException.badRequest("the body is not a JSON object");
            }
            return node;
        } catch (JacksonException e) {
            throw ApiException.badRequest("the body is not valid JSON: " + problem(e));
        }
    }

    /** With its position, and without Jackson's advice to programmers. */
    private static String problem(JacksonException e) {
        String problem = e.getOriginalMessage().replaceFirst(": enable `.*|, from `[^`]*`", "");
        TokenStreamLocation at = e.getLocation();
        return at == null || at.getLineNr() < 1
                ? problem
                : problem + " at line " + at.getLineNr() + ", column " + at.getColumnNr();
    }

    /** As {@link ApiRequest#flatBody}. */
    public static Map<String, String> flat(JsonNode object, boolean patch) throws ApiException {
        Map<String, String> flat = new LinkedHashMap<>();
        flatten("", object, patch, flat);
        return flat;
    }

    private static void flatten(
            String prefix, JsonNode object, boolean patch, Map<String, String> into)
            throws ApiException {
        for (Map.Entry<String, JsonNode> each : object.properties()) {
            String key = prefix + each.getKey();
            JsonNode value = each.getValue();
            if (value.isObject()) {
                flatten(key + ".", value, patch, into);
            } else if (value.isNull()) {
                if (patch) {
                    throw ApiException.badRequest(
                            key
                                    + ": null is ambiguous; omit it to keep the value, or PUT"
                                    + " without it to remove it");
                }
            } else if (!value.isValueNode()) {
                throw ApiException.badRequest(key + ": is neither text nor a number");
            } else if (into.put(key, value.asString()) != null) {
                throw ApiException.badRequest(key + ": is set twice");
            }
        }
    }
}
