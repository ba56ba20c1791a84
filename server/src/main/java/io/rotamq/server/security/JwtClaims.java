package io.rotamq.server.security;

import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import java.text.ParseException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.json.JsonMapper;

/** Reads a token's claims. A number is a name, spelled as in the token; Nimbus would round it. */
final class JwtClaims {
    private static final Set<String> TIMES = Set.of("exp", "nbf", "iat");

    private JwtClaims() {}

    static JWTClaimsSet of(SignedJWT token) throws ParseException {
        Map<String, Object> parsed = token.getPayload().toJSONObject();
        if (parsed == null) {
            throw new ParseException("the payload is not a JSON object", 0);
        }
        Map<String, Object> claims = new HashMap<>(parsed);
        try (JsonParser json = JsonMapper.shared().createParser(token.getPayload().toString())) {
            json.nextToken();
            for (String name = json.nextName(); name != null; name = json.nextName()) {
                JsonToken value = json.nextToken();
                if (value.isNumeric() && !TIMES.contains(name)) {
                    claims.put(name, json.getString());
                } else if (value == JsonToken.START_ARRAY && name.equals("aud")) {
                    claims.put(name, names(json));
                } else {
                    json.skipChildren();
                }
            }
        }
        return JWTClaimsSet.parse(claims);
    }

    private static List<String> names(JsonParser json) throws ParseException {
        List<String> names = new ArrayList<>();
        while (json.nextToken() != JsonToken.END_ARRAY) {
            if (json.currentToken().isStructStart()) {
                throw new ParseException("aud is not a list of names", 0);
            }
            names.add(json.getString());
        }
        return names;
    }
}
