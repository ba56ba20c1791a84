package io.rotamq.server.security;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.jwk.JWK;
import io.rotamq.config.settings.JwtSettings;
import io.rotamq.formats.text.Tokens;
import java.io.IOException;
import java.text.ParseException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import tools.jackson.core.JacksonException;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.TokenStreamLocation;
import tools.jackson.core.json.JsonReadFeature;
import tools.jackson.databind.json.JsonMapper;

/**
 * The contents of a JWKS file. Each key is read on its own, and an unusable one is skipped (RFC
 * 7517, section 5): rejecting the whole set would keep the keys that it no longer lists.
 *
 * @param skipped one message for each unusable key, which names it and the cause
 */
record JwtKeySet(List<JwtKey> keys, List<String> skipped) {
    /** Also accepts what removing a key by hand leaves behind: a spare comma or a comment. */
    private static final JsonMapper JSON =
            JsonMapper.builder()
                    .enable(
                            JsonReadFeature.ALLOW_TRAILING_COMMA,
                            JsonReadFeature.ALLOW_MISSING_VALUES,
                            JsonReadFeature.ALLOW_JAVA_COMMENTS,
                            JsonReadFeature.ALLOW_YAML_COMMENTS)
                    .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
                    .build();

    static final JwtKeySet EMPTY = new JwtKeySet(List.of(), List.of());

    /**
     * Parses a key set; messages name its {@code source}.
     *
     * @throws IOException when it is not a key set
     */
    static JwtKeySet parse(String json, String source, JwtSettings settings) throws IOException {
        List<JwtKey> keys = new ArrayList<>();
        List<String> skipped = new ArrayList<>();
        List<?> entries = entries(json, source);
        for (int i = 0; i < entries.size(); i++) {
            Object entry = entries.get(i);
            try {
                keys.add(JwtKey.of(toJwk(entry), settings));
            } catch (ParseException | JOSEException | RuntimeException e) { // Nimbus throws all
                String message =
                        "%s: skipped key %d%s: %s"
                                .formatted(source, i + 1, keyId(entry), e.getMessage());
                skipped.add(message.replaceAll("\\p{Cc}", "?"));
            }
        }
        return new JwtKeySet(List.copyOf(keys), List.copyOf(skipped));
    }

    /** Whether keys are listed but none can be used; an empty list is a deliberate revocation. */
    boolean hasOnlyUnusableKeys() {
        return keys.isEmpty() && !skipped.isEmpty();
    }

    private static List<?> entries(String json, String source) throws IOException {
        String problem = source + ": not a JSON Web Key Set: ";
        try {
            if (JSON.readValue(json, Object.class) instanceof Map<?, ?> set
                    && set.get("keys") instanceof List<?> entries) {
                return entries;
            }
        } catch (JacksonException e) {
            // Jackson's message quotes the input, which may be a secret key.
            TokenStreamLocation at = e.getLocation();
            String line = at == null || at.getLineNr() < 1 ? "" : " in line " + at.getLineNr();
            throw new IOException(problem + "invalid or incomplete JSON" + line);
        }
        throw new IOException(problem + "it must have the form {\"keys\": [...]}");
    }

    private static JWK toJwk(Object entry) throws ParseException {
        if (!(entry instanceof Map<?, ?> object)) {
            throw new ParseException("it is not a JSON object", 0);
        }
        Map<String, Object> members = new HashMap<>();
        object.forEach((name, value) -> members.put(String.valueOf(name), value));
        return JWK.parse(members);
    }

    private static String keyId(Object entry) {
        return entry instanceof Map<?, ?> object && object.get("kid") instanceof String id
                ? " (kid \"" + Tokens.abbreviate(id) + "\")"
                : "";
    }
}
