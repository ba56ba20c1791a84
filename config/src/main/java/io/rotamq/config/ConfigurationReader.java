package io.rotamq.config;

import io.rotamq.config.lint.ConsistencyCheck;
import io.rotamq.config.lint.Lint;
import io.rotamq.config.parser.ConfigurationException;
import io.rotamq.config.parser.Setting;
import io.rotamq.config.parser.Values;
import io.rotamq.config.peers.ImpliedSettings;
import io.rotamq.config.peers.ThisHost;
import io.rotamq.config.settings.Configuration;
import io.rotamq.config.settings.Settings;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Reads the configuration from the file, the environment and the command line. Later ones win. */
public final class ConfigurationReader {
    private ConfigurationReader() {}

    /**
     * Reads and validates the configuration.
     *
     * @param file the configuration file; null for none
     * @throws ConfigurationException for the first error
     */
    public static LoadedConfiguration read(
            @Nullable Path file, Map<String, String> environment, List<Assignment> commandLine)
            throws ConfigurationException {
        return new ConfigurationSource(file, environment, commandLine).load();
    }

    static LoadedConfiguration loaded(Values written) throws ConfigurationException {
        Values values = ImpliedSettings.add(written, Settings.SCHEMA, ThisHost::read);
        Configuration configuration = Configuration.of(values);
        ConsistencyCheck.check(configuration, values);
        Lint.check(configuration, values);
        List<LoadedConfiguration.Line> lines =
                Settings.ALL.stream().map(setting -> line(setting, values)).toList();
        return new LoadedConfiguration(configuration, lines, values.warnings());
    }

    private static <T> LoadedConfiguration.Line line(Setting<T> setting, Values values) {
        return new LoadedConfiguration.Line(
                setting.key(),
                setting.type().yaml(values.get(setting)),
                values.origin(setting).describe(),
                values.isSet(setting) && !values.isImplied(setting));
    }
}
