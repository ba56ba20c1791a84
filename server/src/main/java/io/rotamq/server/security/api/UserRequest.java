package io.rotamq.server.security.api;

import io.rotamq.api.ApiException;
import io.rotamq.api.ApiRequest;
import io.rotamq.formats.text.Tokens;
import io.rotamq.formats.text.UserNames;
import io.rotamq.server.security.RuntimeUsers;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * The body of a change to users. No message of it repeats a password.
 *
 * @param isList whether they came as {@code names}: those that do not fit are then skipped
 * @param password null if none was given
 */
record UserRequest(
        List<String> names,
        boolean isList,
        @Nullable String password,
        boolean generate,
        boolean force) {
    static final int MAX_NAMES = 1_000;

    /** Fits the most names of the greatest length, with each character escaped. */
    private static final int MAX_BODY = 2 << 20;

    private static final int MAX_PASSWORD_BYTES = 65_535;

    static UserRequest of(ApiRequest request, String... allowed) throws ApiException, IOException {
        request.auditAs(""); // in place of the body, whatever happens next
        JsonNode body = body(request);
        for (String key : body.propertyNames()) {
            if (!List.of(allowed).contains(key)) {
                throw ApiException.badRequest(
                        Tokens.abbreviate(key)
                                + ": unknown; allowed: "
                                + String.join(", ", allowed));
            }
        }
        JsonNode password = body.path("password");
        if (body.hasNonNull("password") && !password.isString()) {
            throw ApiException.badRequest("password: is not text");
        }
        return new UserRequest(
                names(body),
                body.has("names"),
                password.isString() ? password.asString() : null,
                flag(body, "generate"),
                flag(body, "force"));
    }

    /** The parser's message quotes what it cannot read, which may be a password without quotes. */
    private static JsonNode body(ApiRequest request) throws ApiException, IOException {
        try {
            return request.body(MAX_BODY);
        } catch (ApiException e) {
            throw new ApiException(
                    e.status(),
                    e.getMessage()
                            .replaceFirst(
                                    "(?s)(valid JSON): .*?( at line \\d+, column \\d+)?$", "$1$2"));
        }
    }

    private static boolean flag(JsonNode body, String name) throws ApiException {
        return body.hasNonNull(name) && AccessChanges.flag(name, body.path(name).asString(""));
    }

    private static List<String> names(JsonNode body) throws ApiException {
        if (body.has("name") == body.has("names")) {
            throw ApiException.badRequest("give either name or names");
        }
        JsonNode list = body.path("names");
        if (body.has("names") && (!list.isArray() || list.isEmpty() || list.size() > MAX_NAMES)) {
            throw ApiException.badRequest("names: is not a list of 1 to " + MAX_NAMES + " names");
        }
        Set<String> names = new LinkedHashSet<>();
        for (JsonNode each : body.has("name") ? List.of(body.path("name")) : list.values()) {
            if (!each.isString()) {
                throw ApiException.badRequest("a name is not text; put it in quotes");
            }
            names.add(checked(each.asString()));
        }
        return List.copyOf(names);
    }

    static String checked(String name) throws ApiException {
        Optional<String> problem = UserNames.problem(name);
        if (problem.isPresent()) {
            throw ApiException.badRequest("\"" + Tokens.abbreviate(name) + "\": " + problem.get());
        }
        return name;
    }

    /** The hash of the given password, which takes a while; null if secrets are to be generated. */
    @Nullable String hash() throws ApiException {
        if (generate == (password != null)) {
            throw ApiException.badRequest("give either a password or \"generate\": true");
        }
        if (password == null) {
            return null;
        }
        if (isList) {
            throw ApiException.badRequest("users do not share a password: generate their secrets");
        }
        if (password.isEmpty()
                || password.getBytes(StandardCharsets.UTF_8).length > MAX_PASSWORD_BYTES) {
            throw ApiException.badRequest("password: has 1 to " + MAX_PASSWORD_BYTES + " bytes");
        }
        return RuntimeUsers.hash(password, false);
    }

    /** Omits the password, because records are logged. */
    @Override
    public String toString() {
        return "UserRequest" + names;
    }
}
