package io.rotamq.config.parser;

import io.rotamq.formats.text.Tokens;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The keys allowed in the file, or in one entry of a list. Case, hyphens and underscores in a key
 * are ignored.
 */
public final class Schema {
    private final Map<String, Setting<?>> byKey = new LinkedHashMap<>();
    private final Map<String, Setting<?>> byFoldedKey = new LinkedHashMap<>();
    private final Map<String, Setting<?>> aliases = new LinkedHashMap<>();

    private Schema() {}

    public static Schema of(List<Setting<?>> settings) {
        return of(settings, Setting::key);
    }

    /** The keys of a list entry. Broker-wide settings are written there without {@code prefix}. */
    public static Schema ofEntry(String prefix, List<Setting<?>> settings) {
        return of(
                settings,
                setting -> {
                    String key = setting.key();
                    return key.startsWith(prefix) ? key.substring(prefix.length()) : key;
                });
    }

    private static Schema of(List<Setting<?>> settings, Function<Setting<?>, String> key) {
        Schema schema = new Schema();
        for (Setting<?> setting : settings) {
            schema.byKey.put(key.apply(setting), setting);
            if (schema.byFoldedKey.put(Tokens.fold(key.apply(setting)), setting) != null) {
                throw new IllegalStateException("two settings named " + key.apply(setting));
            }
        }
        return schema;
    }

    /** With alternative keys for some of the settings. */
    public static Schema withAliases(List<Setting<?>> settings, Map<String, Setting<?>> aliases) {
        Schema schema = of(settings);
        schema.aliases.putAll(aliases);
        aliases.forEach((key, setting) -> schema.byFoldedKey.put(Tokens.fold(key), setting));
        return schema;
    }

    /** A copy that also takes these keys. */
    public Schema with(Map<String, Setting<?>> otherKeys) {
        Schema schema = new Schema();
        schema.byKey.putAll(byKey);
        schema.byFoldedKey.putAll(byFoldedKey);
        otherKeys.forEach((key, setting) -> schema.byFoldedKey.put(Tokens.fold(key), setting));
        return schema;
    }

    Map<String, Setting<?>> aliases() {
        return aliases;
    }

    public @Nullable Setting<?> find(String key) {
        return byFoldedKey.get(Tokens.fold(key));
    }

    /** Whether the key is the parent of other settings. */
    public boolean isSection(String key) {
        String prefix = Tokens.fold(key) + ".";
        return byFoldedKey.keySet().stream().anyMatch(known -> known.startsWith(prefix));
    }

    public Map<String, Setting<?>> settings() {
        return byKey;
    }

    /** The error message for an unknown key, with suggestions. */
    public String unknown(String key) {
        if (isSection(key)) {
            return "is a section, not a setting; allowed: " + String.join(", ", below(key));
        }
        Set<String> known = new LinkedHashSet<>(byKey.keySet());
        byKey.keySet().forEach(each -> addSections(each, known));
        return "unknown setting" + Suggestions.suggestion(key, known);
    }

    private List<String> below(String section) {
        String prefix = Tokens.fold(section) + ".";
        return byKey.keySet().stream()
                .filter(known -> Tokens.fold(known).startsWith(prefix))
                .toList();
    }

    private static void addSections(String key, Set<String> known) {
        for (int dot = key.indexOf('.'); dot >= 0; dot = key.indexOf('.', dot + 1)) {
            known.add(key.substring(0, dot));
        }
    }
}
