package io.rotamq.api;

import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.UnaryOperator;
import tools.jackson.databind.JsonNode;

/**
 * One request of a dry run.
 *
 * @param variables the variable segments of its path, decoded
 */
public record DryRunRequest(
        Map<String, String> variables, JsonNode query, JsonNode body, Copies copies) {

    /**
     * What the requests of one dry run change instead of the broker. They share it, so each sees
     * what those before it would have done. One thread.
     */
    public static final class Copies {
        private final IdentityHashMap<Object, Object> byOriginal = new IdentityHashMap<>();

        /** The copy of that part of the broker, which the first call makes. */
        @SuppressWarnings("unchecked") // the copier returns the type of its original
        public <T> T of(T original, UnaryOperator<T> copier) {
            T copy = (T) byOriginal.get(original);
            if (copy == null) {
                copy = copier.apply(original);
                byOriginal.put(original, copy);
            }
            return copy;
        }
    }

    public String path(String name) {
        return Objects.requireNonNull(variables.get(name), name);
    }

    public Optional<String> query(String name) {
        return Optional.ofNullable(query.path(name).asString(null));
    }

    public Map<?, ?> bodyAsMap() throws ApiException {
        if (!body.isObject()) {
            throw ApiException.badRequest("the body is not a JSON object");
        }
        return ApiJson.MAPPER.treeToValue(body, Map.class);
    }
}
