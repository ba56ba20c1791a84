package io.rotamq.server.doctor;

import io.rotamq.config.Assignment;
import io.rotamq.config.parser.ConfigurationException;
import io.rotamq.config.parser.EnvironmentVariables;
import io.rotamq.config.parser.Origin;
import io.rotamq.config.parser.RawValue;
import io.rotamq.config.parser.Schema;
import io.rotamq.config.parser.Setting;
import io.rotamq.config.parser.ValueType;
import io.rotamq.config.parser.ValueTypes;
import io.rotamq.config.parser.Values;
import io.rotamq.config.parser.YamlFile;
import io.rotamq.config.peers.ImpliedSettings;
import io.rotamq.config.peers.ThisHost;
import io.rotamq.config.settings.Listener;
import io.rotamq.config.settings.NodeSettings;
import io.rotamq.config.settings.Settings;
import io.rotamq.formats.text.Tokens;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A configuration as its user has written it for the previous release. Unlike the broker's reader,
 * this takes removed keys, and values and combinations that are now refused.
 */
final class WrittenSettings {
    private static final Setting<String> OFFLINE_GRACE =
            Setting.of("session.offline-grace", ValueTypes.text(), "", "");
    private static final Schema SCHEMA =
            Settings.SCHEMA.with(Map.of(OFFLINE_GRACE.key(), OFFLINE_GRACE));

    private final Map<Setting<?>, RawValue> assigned;

    /** An invalid value counts as not set. */
    private final Values values;

    /** An entry of a list in the file, such as a stream. */
    record Entry(RawValue.Entry raw) {
        boolean has(String key) {
            return find(key).isPresent();
        }

        /** Empty if it is not written. */
        String text(String key) {
            return find(key).orElse(null) instanceof RawValue.Scalar scalar ? scalar.text() : "";
        }

        Stream<Entry> entries(String key) {
            return entriesOf(find(key).orElse(null));
        }

        /** Such as {@code rotamq.yaml:12: streams[1]}. */
        String describe() {
            return raw.origin().describe() + ": " + raw.name();
        }

        private Optional<RawValue> find(String key) {
            String wanted = Tokens.fold(raw.name() + "." + key);
            return raw.assigned().values().stream()
                    .filter(value -> Tokens.fold(value.key()).equals(wanted))
                    .findAny();
        }
    }

    private WrittenSettings(Map<Setting<?>, RawValue> assigned) throws ConfigurationException {
        this.assigned = assigned;
        Map<Setting<?>, RawValue> valid = new HashMap<>(assigned);
        valid.entrySet()
                .removeIf(each ->
                        each.getValue() instanceof RawValue.Scalar scalar
                                && !accepts(each.getKey(), scalar.text()));
        this.values = ImpliedSettings.add(Values.of(valid), Settings.SCHEMA, ThisHost::read);
    }

    /** Fails only for what the previous release would have refused too. */
    static WrittenSettings read(
            @Nullable Path file, Map<String, String> environment, List<Assignment> commandLine)
            throws ConfigurationException {
        Map<Setting<?>, RawValue> assigned = new HashMap<>();
        if (file != null) {
            assigned.putAll(YamlFile.read(file, SCHEMA));
        }
        Map<String, String> variables = new HashMap<>(environment);
        String grace = variables.remove(OFFLINE_GRACE.variable());
        assigned.putAll(EnvironmentVariables.read(variables, Settings.SCHEMA));
        if (grace != null) {
            String origin = "environment variable " + OFFLINE_GRACE.variable();
            assign(assigned, new Assignment(origin, OFFLINE_GRACE.key(), grace));
        }
        commandLine.forEach(each -> assign(assigned, each));
        return new WrittenSettings(assigned);
    }

    /** The broker's reader reports an unknown key. */
    private static void assign(Map<Setting<?>, RawValue> assigned, Assignment given) {
        Setting<?> setting = SCHEMA.find(given.key());
        if (setting != null) {
            Origin origin = new Origin.Named(given.option());
            assigned.put(setting, new RawValue.Scalar(given.key(), given.value(), origin));
        }
    }

    Path data() {
        return get(NodeSettings.DATA);
    }

    <T> T get(Setting<T> setting) {
        return values.get(setting);
    }

    boolean isWritten(String key) {
        return assigned.containsKey(setting(key));
    }

    /** Describes the setting if it is written. */
    Stream<String> written(String key) {
        return isWritten(key) ? Stream.of(describe(key)) : Stream.empty();
    }

    /** Whether any of them has a text, written or implied. */
    boolean hasAny(String... keys) {
        return Stream.of(keys).anyMatch(key -> !values.text(setting(key)).isEmpty());
    }

    /** The value in force, in its usual spelling. */
    String shown(String key) {
        return shown(setting(key));
    }

    boolean isOn(String key) {
        return Boolean.TRUE.equals(values.get(setting(key)));
    }

    boolean isLoopback(String key) {
        return new Listener(true, values.get(setting(key)).toString(), 0).isLoopback();
    }

    /** Such as {@code rotamq.yaml:3: admin.host is 0.0.0.0}. */
    String describe(String key) {
        return assigned.get(setting(key)) instanceof RawValue.Scalar scalar
                ? describe(scalar)
                : values.origin(setting(key)).describe() + ": " + key + " is " + shown(key);
    }

    Stream<Entry> entries(String key) {
        return entriesOf(assigned.get(setting(key)));
    }

    /** Describes each value that is valid only as a number of seconds, also in entries. */
    Stream<String> timesWithoutUnit() {
        return timesWithoutUnit(assigned);
    }

    private static Stream<String> timesWithoutUnit(Map<Setting<?>, RawValue> assigned) {
        return assigned.entrySet().stream()
                .sorted(Comparator.comparing(each -> each.getValue().key()))
                .flatMap(each -> timesWithoutUnit(each.getKey(), each.getValue()));
    }

    private static Stream<String> timesWithoutUnit(Setting<?> setting, RawValue value) {
        return switch (value) {
            case RawValue.Scalar scalar ->
                    UpgradeStep.when(
                            !accepts(setting, scalar.text())
                                    && accepts(setting, scalar.text() + "s"),
                            describe(scalar));
            case RawValue.Table table ->
                    table.entries().stream().flatMap(entry -> timesWithoutUnit(entry.assigned()));
        };
    }

    private <T> String shown(Setting<T> setting) {
        return setting.type().show(values.get(setting));
    }

    private static String describe(RawValue.Scalar scalar) {
        return scalar.origin().describe() + ": " + scalar.key() + " is " + scalar.text();
    }

    private static Stream<Entry> entriesOf(@Nullable RawValue value) {
        return value instanceof RawValue.Table table
                ? table.entries().stream().map(Entry::new)
                : Stream.empty();
    }

    private static boolean accepts(Setting<?> setting, String text) {
        try {
            setting.type().parse(text, Path.of(""));
            return true;
        } catch (ValueType.InvalidValue _) {
            return false;
        }
    }

    private static Setting<?> setting(String key) {
        return Objects.requireNonNull(SCHEMA.find(key), key);
    }
}
