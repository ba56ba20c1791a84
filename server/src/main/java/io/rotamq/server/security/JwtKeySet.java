package io.rotamq.server.security;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.util.JSONObjectUtils;
import io.rotamq.server.config.settings.JwtSettings;
import io.rotamq.server.text.Tokens;
import java.io.IOException;
import java.text.ParseException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The contents of a JWKS file. Each key is read on its own, and an unusable one is skipped (RFC
 * 7517, section 5): rejecting the whole set would keep the keys that it no longer lists.
 *
 * @param skipped one message for each unusable key, which names it and the cause
 */
record JwtKeySet(List<JwtKey> keys, List<String> skipped) {
    static final JwtKeySet EMPTY = new JwtKeySet(List.of(), List.of());

    /**
     * Parses the text of {@code security.jwt.jwks-file}.
     *
     * @throws IOException when it is not a key set
     */
    static JwtKeySet parse(String json, JwtSettings settings) throws IOException {
        List<JwtKey> keys = new ArrayList<>();
        List<String> skipped = new ArrayList<>();
        List<Object> entries = entries(json, settings);
        for (int i = 0; i < entries.size(); i++) {
            Object entry = entries.get(i);
            try {
                keys.add(JwtKey.of(toJwk(entry), settings));
            } catch (ParseException | JOSEException | RuntimeException e) { // Nimbus throws all
                String message =
                        "%s: skipped key %d%s: %s"
                                .formatted(
                                        settings.jwksFile(), i + 1, keyId(entry), e.getMessage());
                skipped.add(message.replaceAll("\\p{Cc}", "?"));
            }
        }
        return new JwtKeySet(List.copyOf(keys), List.copyOf(skipped));
    }

    /** Whether keys are listed but none can be used; an empty list is a deliberate revocation. */
    boolean hasOnlyUnusableKeys() {
        return keys.isEmpty() && !skipped.isEmpty();
    }

    private static List<Object> entries(String json, JwtSettings settings) throws IOException {
        String problem = settings.jwksFile() + ": not a JSON Web Key Set: ";
        List<Object> entries;
        try {
            entries = JSONObjectUtils.getJSONArray(JSONObjectUtils.parse(json), "keys");
        } catch (ParseException | RuntimeException e) { // Nimbus throws both on malformed input
            throw new IOException(problem + e.getMessage(), e);
        }
        if (entries == null) {
            throw new IOException(problem + "it must have the form {\"keys\": [...]}");
        }
        return entries;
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
