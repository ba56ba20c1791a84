package io.rotamq.server.apply;

import io.rotamq.config.declaration.Declaration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One difference between the file and the broker, with the requests that remove it.
 *
 * @param action {@code create}, {@code change} or {@code delete}
 * @param subject such as {@code group billing}
 * @param details a line for each option that is set, or for what is lost
 * @param cause the entry of the file at which a refusal is reported
 */
record Change(
        String action,
        String subject,
        List<String> details,
        List<AdminRequest> requests,
        @Nullable Declaration<?> cause) {

    Change withDetail(String line) {
        return new Change(
                action,
                subject,
                Stream.concat(details.stream(), Stream.of(line)).toList(),
                requests,
                cause);
    }

    /** The values of {@code wanted} that differ; null for those that it does not have. */
    static Map<String, @Nullable Object> differences(
            Map<String, ?> present, Map<String, ?> wanted) {
        Map<String, @Nullable Object> different = new LinkedHashMap<>(wanted);
        different
                .entrySet()
                .removeIf(each -> Objects.equals(each.getValue(), present.get(each.getKey())));
        present.keySet().stream()
                .filter(key -> !wanted.containsKey(key))
                .forEach(key -> different.put(key, null));
        return different;
    }

    static List<String> lines(Map<String, ?> fields) {
        return fields.entrySet().stream()
                .map(each -> each.getKey() + ": " + shown(each.getValue()))
                .toList();
    }

    static List<String> lines(
            Map<String, ?> present, Map<String, ? extends @Nullable Object> differences) {
        return differences.keySet().stream()
                .map(key ->
                        key + ": " + shown(present.get(key)) + " -> " + shown(differences.get(key)))
                .toList();
    }

    private static String shown(@Nullable Object value) {
        return value == null || value.equals("") ? "none" : value.toString();
    }
}
