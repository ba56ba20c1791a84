package io.rotamq.api;

import io.rotamq.api.http.Exchange;
import io.rotamq.formats.text.Tokens;
import java.io.IOException;
import java.io.OutputStream;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.StreamWriteFeature;
import tools.jackson.core.TokenStreamLocation;
import tools.jackson.core.exc.StreamConstraintsException;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.json.JsonReadFeature;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectWriter;
import tools.jackson.databind.PropertyNamingStrategies;
import tools.jackson.databind.json.JsonMapper;

/** The API's JSON: lenient about comments and trailing commas, strict about duplicate keys. */
public final class ApiJson {
    private static final JsonFactory SYNTAX =
            JsonFactory.builder()
                    .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
                    .enable(
                            JsonReadFeature.ALLOW_TRAILING_COMMA,
                            JsonReadFeature.ALLOW_JAVA_COMMENTS)
                    .build();

    /** Names record components in kebab-case. */
    public static final JsonMapper MAPPER =
            JsonMapper.builder(SYNTAX)
                    .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
                    .propertyNamingStrategy(PropertyNamingStrategies.KEBAB_CASE)
                    .build();

    /** Names, values and brackets of a body. Its tree can take forty times its size. */
    private static final int MAX_TOKENS = 250_000;

    private static final int MAX_DEPTH = 32;

    /** Each dotted key repeats the names of the objects around it. */
    private static final int MAX_DOTTED_KEY = 128;

    private static final JsonFactory BODIES =
            SYNTAX.rebuild()
                    .streamReadConstraints(
                            StreamReadConstraints.builder()
                                    .maxTokenCount(MAX_TOKENS)
                                    .maxNestingDepth(MAX_DEPTH)
                                    .build())
                    .build();

    private static final ObjectWriter PARTS =
            MAPPER.writer()
                    .without(StreamWriteFeature.AUTO_CLOSE_TARGET)
                    .without(StreamWriteFeature.FLUSH_PASSED_TO_STREAM);

    private ApiJson() {}

    /** Writes a value without a copy of its whole text. Neither flushes nor closes the stream. */
    public static void write(Object value, OutputStream out) throws IOException {
        try {
            PARTS.writeValue(out, value);
        } catch (JacksonException e) {
            if (e.getCause() instanceof IOException failure) {
                throw failure;
            }
            throw e;
        }
    }

    /** An upper estimate of the memory for a body's tree, and for what a route makes of that. */
    static final class BodyCost implements Exchange.Cost {
        /** The body, the parser's characters, the string, and a copy by the route. */
        private static final int PER_BYTE = 6;

        private static final int PER_TOKEN = 128;

        private long size;
        private long tokens;

        @Override
        public void add(byte[] block, int length) {
            size += length;
            for (int i = 0; i < length; i++) {
                tokens +=
                        switch (block[i]) {
                            case '{', '[' -> 2;
                            case ',', ':' -> 1;
                            default -> 0;
                        };
            }
        }

        @Override
        public long bytes() {
            return PER_BYTE * size + PER_TOKEN * Math.min(tokens, MAX_TOKENS);
        }
    }

    static JsonNode object(byte[] body) throws ApiException {
        // A factory keeps every name that its parsers have seen, so each body gets a copy.
        try (JsonParser parser = BODIES.copy().createParser(ObjectReadContext.empty(), body)) {
            JsonNode node = tree(parser);
            if (node == null || !node.isObject()) {
                throw ApiException.badRequest("the body is not a JSON object");
            }
            return node;
        } catch (JacksonException e) {
            throw ApiException.badRequest("the body is not valid JSON: " + problem(e));
        }
    }

    private static @Nullable JsonNode tree(JsonParser parser) throws ApiException {
        try {
            return MAPPER.readTree(parser);
        } catch (StreamConstraintsException e) {
            if (parser.currentTokenCount() > MAX_TOKENS) {
                throw new ApiException(
                        413,
                        "the body has more than " + MAX_TOKENS + " names, values and brackets");
            }
            throw e;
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
            if (key.length() > MAX_DOTTED_KEY) {
                throw ApiException.badRequest(Tokens.abbreviate(key) + ": there is no such key");
            } else if (value.isObject()) {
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
