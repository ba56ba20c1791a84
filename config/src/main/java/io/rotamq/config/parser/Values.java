package io.rotamq.config.parser;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The parsed values of the settings that were set. Immutable except for the warnings, which one
 * thread collects while the configuration is read.
 */
public final class Values {
    private static final Origin DEFAULT = new Origin.Named("default");

    private final Map<Setting<?>, Value<?>> values;

    /** Shared with the values derived from these. */
    private final Set<String> warnings;

    private Values(Map<Setting<?>, Value<?>> values, Set<String> warnings) {
        this.warnings = warnings;
        this.values = values;
    }

    private record Value<T>(T value, String text, String key, Origin origin) {}

    /** Parses the assigned values, and fails at the first invalid one. */
    public static Values of(Map<Setting<?>, RawValue> assigned) throws ConfigurationException {
        return new Values(Map.of(), new LinkedHashSet<>()).with(assigned);
    }

    /** These values, overridden by further assignments such as those of a list entry. */
    public Values with(Map<Setting<?>, RawValue> assigned) throws ConfigurationException {
        Map<Setting<?>, Value<?>> all = new HashMap<>(values);
        for (Map.Entry<Setting<?>, RawValue> each : assigned.entrySet()) {
            all.put(each.getKey(), read(each.getKey(), each.getValue()));
        }
        return new Values(all, warnings);
    }

    /** These values, with {@code others} for the settings that they omit. */
    public Values over(Values others) {
        Map<Setting<?>, Value<?>> all = new HashMap<>(others.values);
        all.putAll(values);
        return new Values(all, warnings);
    }

    public <T> T get(Setting<T> setting) {
        Value<?> value = values.get(setting);
        if (value != null) {
            @SuppressWarnings("unchecked") // read() stores under a setting what its type returned
            T typed = (T) value.value();
            return typed;
        }
        return fallbackOf(setting);
    }

    /** The value that the setting would have if it were not set. */
    public <T> T fallbackOf(Setting<T> setting) {
        Setting<T> fallback = setting.fallback();
        return fallback == null ? defaultOf(setting) : get(fallback);
    }

    public boolean isSet(Setting<?> setting) {
        return values.containsKey(setting);
    }

    /** Whether its value is the default one, written or not. Writing that must change nothing. */
    public boolean isDefault(Setting<?> setting) {
        return get(setting).equals(defaultOf(setting));
    }

    /** Whether its value follows from another setting. */
    public boolean isImplied(Setting<?> setting) {
        return origin(setting) instanceof Origin.Implied;
    }

    public Origin origin(Setting<?> setting) {
        Value<?> value = values.get(setting);
        return value == null ? DEFAULT : value.origin();
    }

    /** The error for a value that is valid by itself but conflicts with others. */
    public ConfigurationException conflict(Setting<?> setting, String problem) {
        Value<?> value = values.get(setting);
        return value == null
                ? ConfigurationException.at(DEFAULT, setting.key(), problem)
                : ConfigurationException.at(value.origin(), value.key(), problem);
    }

    /** Fails if only one of two optional settings has a value. */
    public <T> void requireTogether(Setting<Optional<T>> one, Setting<Optional<T>> other)
            throws ConfigurationException {
        if (get(one).isPresent() != get(other).isPresent()) {
            throw conflict(
                    get(one).isPresent() ? one : other,
                    one.key() + " and " + other.key() + " must be set together");
        }
    }

    /** The value as it was typed; empty if it is not set. */
    public String text(Setting<?> setting) {
        Value<?> value = values.get(setting);
        return value == null ? "" : value.text();
    }

    /** Notes a value that is allowed but probably unintended; the problem includes the fix. */
    public void warn(Setting<?> setting, String problem) {
        warn(String.valueOf(conflict(setting, problem).getMessage()));
    }

    public void warn(RawValue.Entry entry, String problem) {
        warn(entry.origin().describe() + ": " + entry.name() + ": " + problem);
    }

    public void warn(String message) {
        warnings.add(message);
    }

    public List<String> warnings() {
        return List.copyOf(warnings);
    }

    private static <T> T defaultOf(Setting<T> setting) {
        try {
            return setting.type().parse(setting.defaultText(), Path.of(""));
        } catch (ValueType.InvalidValue e) {
            throw new IllegalStateException(
                    "default of " + setting.key() + ": " + e.getMessage(), e);
        }
    }

    private static <T> Value<?> read(Setting<T> setting, RawValue raw)
            throws ConfigurationException {
        return switch (raw) {
            case RawValue.Table table ->
                    new Value<>(table.entries(), "", table.key(), table.origin());
            case RawValue.Scalar scalar ->
                    new Value<>(
                            parse(setting.type(), scalar),
                            scalar.text(),
                            scalar.key(),
                            scalar.origin());
        };
    }

    private static <T> T parse(ValueType<T> type, RawValue.Scalar scalar)
            throws ConfigurationException {
        try {
            return type.parse(scalar.text(), scalar.origin().base());
        } catch (ValueType.InvalidValue e) {
            throw ConfigurationException.at(
                    scalar.origin(), scalar.key(), e.getMessage() + "; allowed: " + type.allowed());
        }
    }
}
