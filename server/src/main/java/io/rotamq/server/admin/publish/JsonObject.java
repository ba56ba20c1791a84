package io.rotamq.server.admin.publish;

import io.rotamq.api.ApiException;
import io.rotamq.formats.Numbers;
import io.rotamq.formats.text.Tokens;
import java.math.BigInteger;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/**
 * An object of a request, read as clients' serializers and scripts write it: null means absent,
 * numbers and booleans may be strings, and keys may be in snake_case or camelCase.
 */
final class JsonObject {
    private final String prefix;
    private final Map<String, JsonNode> fields = new HashMap<>();

    /**
     * Checks the keys.
     *
     * @param prefix what precedes the keys in messages: empty, or {@code properties.}
     */
    JsonObject(JsonNode object, String prefix, List<String> keys) throws ApiException {
        this.prefix = prefix;
        for (Map.Entry<String, JsonNode> field : object.properties()) {
            String key =
                    keys.contains(field.getKey())
                            ? field.getKey()
                            : canonical(field.getKey(), keys);
            if (!field.getValue().isNull() && fields.put(key, field.getValue()) != null) {
                throw ApiException.badRequest(prefix + key + ": is set twice");
            }
        }
    }

    private String canonical(String key, List<String> keys) throws ApiException {
        String folded = Tokens.fold(key);
        for (String known : keys) {
            if (Tokens.fold(known).equals(folded)) {
                return known;
            }
        }
        throw ApiException.badRequest(
                prefix
                        + Tokens.abbreviate(key)
                        + ": there is no such key; allowed: "
                        + String.join(", ", keys));
    }

    /** The value, or a missing node. */
    JsonNode path(String key) {
        return fields.getOrDefault(key, MissingNode.getInstance());
    }

    /** A nested object; an absent one is empty. */
    JsonObject object(String key, List<String> keys) throws ApiException {
        JsonNode value = path(key);
        if (!value.isMissingNode() && !value.isObject()) {
            throw bad(prefix + key, value, "a JSON object");
        }
        return new JsonObject(value, prefix + key + ".", keys);
    }

    /** A whole number from 0 to max. */
    long number(String key, long absent, long max) throws ApiException {
        JsonNode value = path(key);
        if (value.isMissingNode()) {
            return absent;
        }
        try {
            BigInteger number =
                    value.isIntegralNumber()
                            ? value.asBigInteger()
                            : Numbers.whole(Tokens.unquote(value.asString("")));
            if (number.signum() >= 0 && number.compareTo(BigInteger.valueOf(max)) <= 0) {
                return number.longValue();
            }
        } catch (Numbers.Malformed e) {
            // Reported like a number out of range.
        }
        throw bad(prefix + key, value, "a whole number from 0 to " + max);
    }

    /** A boolean; an absent one is false. */
    boolean flag(String key) throws ApiException {
        JsonNode value = path(key);
        return !value.isMissingNode()
                && Tokens.bool(value.asString(""))
                        .orElseThrow(() -> bad(prefix + key, value, "true or false"));
    }

    static ApiException bad(String key, JsonNode value, String allowed) {
        return ApiException.badRequest(
                key + ": " + Tokens.abbreviate(value.toString()) + "; allowed: " + allowed);
    }
}
