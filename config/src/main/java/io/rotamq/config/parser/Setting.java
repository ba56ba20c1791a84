package io.rotamq.config.parser;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The definition of one setting, from which parsing and the reference page are derived.
 *
 * @param key dotted and in kebab-case, as in {@code rotamq.yaml}
 * @param defaultText the default, as an operator would write it; empty for "not set"
 * @param fallback the setting whose value is the default instead of {@code defaultText}, if any
 * @param doc one or two sentences of Markdown for the reference page
 */
public record Setting<T>(
        String key,
        ValueType<T> type,
        String defaultText,
        @Nullable Setting<T> fallback,
        String doc,
        List<Caveat> caveats) {

    public static <T> Setting<T> of(String key, ValueType<T> type, String defaultText, String doc) {
        return new Setting<>(key, type, defaultText, null, doc, List.of());
    }

    /** A setting that defaults to the value of another one. */
    public static <T> Setting<T> withFallback(Setting<T> fallback, String key, String doc) {
        return new Setting<>(key, fallback.type(), "", fallback, doc, List.of());
    }

    /** Ends a declaration: the result is another setting than this one. */
    public Setting<T> with(Caveat... caveats) {
        return new Setting<>(key, type, defaultText, fallback, doc, List.of(caveats));
    }

    /** The name of the environment variable that sets it: {@code ROTAMQ_MQTT_PORT}. */
    public String variable() {
        return EnvironmentVariables.name(key);
    }

    // Compared by identity: entries of different lists may have settings with the same key.

    @Override
    public boolean equals(@Nullable Object other) {
        return this == other;
    }

    @Override
    public int hashCode() {
        return key.hashCode();
    }
}
