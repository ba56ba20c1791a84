package io.rotamq.config;

import io.rotamq.config.bridge.BridgeSettings;
import io.rotamq.config.parser.ConfigurationException;
import io.rotamq.config.parser.EnvironmentVariables;
import io.rotamq.config.parser.RawValue;
import io.rotamq.config.parser.Setting;
import io.rotamq.config.parser.ValueType;
import io.rotamq.config.parser.Values;
import io.rotamq.config.parser.YamlFile;
import io.rotamq.config.settings.AdminSettings;
import io.rotamq.config.settings.LogSettings;
import io.rotamq.config.settings.RateSettings;
import io.rotamq.config.settings.SecuritySettings;
import io.rotamq.config.settings.Settings;
import io.rotamq.config.sharing.OptionSettings;
import io.rotamq.config.sharing.SharingSettings;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The file, environment and command line of one process; later ones win. It remembers the values at
 * startup, because most settings keep them across a reload. Immutable.
 */
public final class ConfigurationSource {
    private static final Set<Setting<?>> RELOADABLE = reloadable();

    private final @Nullable Path file;
    private final Map<Setting<?>, RawValue> overrides = new HashMap<>();
    private final Map<Setting<?>, RawValue> atStartup = new HashMap<>();

    /**
     * Reads all three.
     *
     * @param file the configuration file; null: none
     * @throws ConfigurationException for a syntax error or an unknown key
     */
    public ConfigurationSource(
            @Nullable Path file, Map<String, String> environment, List<Assignment> commandLine)
            throws ConfigurationException {
        if (file != null) {
            atStartup.putAll(YamlFile.read(file, Settings.SCHEMA));
        }
        overrides.putAll(EnvironmentVariables.read(environment, Settings.SCHEMA));
        overrides.putAll(Assignment.read(commandLine, Settings.SCHEMA));
        atStartup.putAll(overrides);
        // A pipe would be empty the second time, which would remove the users and the ACL.
        this.file = file != null && Files.isRegularFile(file) ? file : null;
    }

    /** The file that a reload reads; null if there is none. */
    public @Nullable Path file() {
        return file;
    }

    /** The configuration to start with. */
    public LoadedConfiguration load() throws ConfigurationException {
        return ConfigurationReader.loaded(Values.of(atStartup));
    }

    /**
     * Reads the file again. Settings that need a restart keep their value, with a warning if they
     * changed. It is this mixture that is validated: a file that drops the users and moves the
     * listeners to loopback must not open the listeners that are still running.
     */
    public LoadedConfiguration reload() throws ConfigurationException {
        if (file == null) {
            return load();
        }
        Map<Setting<?>, RawValue> assigned = new HashMap<>(YamlFile.read(file, Settings.SCHEMA));
        assigned.putAll(overrides);
        Values requested = Values.of(assigned);
        ConfigurationReader.loaded(requested); // a file that would fail the next start fails now
        assigned.keySet().retainAll(RELOADABLE);
        Map<Setting<?>, RawValue> fixed = new HashMap<>(atStartup);
        fixed.keySet().removeAll(RELOADABLE);
        Values effective = Values.of(fixed).with(assigned);
        for (Setting<?> setting : Settings.ALL) {
            if (differs(setting, effective, requested)) {
                effective.warn(setting.key() + ": the change takes effect at the next restart");
            }
        }
        try {
            return ConfigurationReader.loaded(effective);
        } catch (ConfigurationException e) {
            throw new ConfigurationException(
                    "the file conflicts with a setting that is fixed until the next restart: "
                            + e.getMessage());
        }
    }

    private static <T> boolean differs(Setting<T> setting, Values before, Values after) {
        if (!before.isSet(setting) && !after.isSet(setting)) {
            return false;
        }
        ValueType<T> type = setting.type();
        return type.secret()
                ? !before.get(setting).equals(after.get(setting))
                : !type.show(before.get(setting)).equals(type.show(after.get(setting)));
    }

    private static Set<Setting<?>> reloadable() {
        Set<Setting<?>> all = new HashSet<>(OptionSettings.DEFAULTS);
        all.remove(SharingSettings.ENABLED);
        all.add(SharingSettings.RULES);
        all.addAll(SecuritySettings.SECTION.settings());
        all.remove(SecuritySettings.FILTER_DELIVERIES);
        all.addAll(RateSettings.RELOADABLE);
        all.add(LogSettings.LEVEL);
        all.add(BridgeSettings.BRIDGES);
        all.add(AdminSettings.TOKENS_FILE);
        return Set.copyOf(all);
    }
}
