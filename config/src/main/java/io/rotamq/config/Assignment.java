package io.rotamq.config;

import io.rotamq.config.parser.ConfigurationException;
import io.rotamq.config.parser.Origin;
import io.rotamq.config.parser.RawValue;
import io.rotamq.config.parser.Schema;
import io.rotamq.config.parser.Setting;
import io.rotamq.config.settings.NodeSettings;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A setting given on the command line.
 *
 * @param option the option that gave it: {@code --set}, {@code --data}
 * @param key empty if the argument had no key
 */
public record Assignment(String option, String key, String value) {

    /** Parses the {@code key=value} argument of {@code --set}. */
    public static Assignment set(String text) {
        int equals = text.indexOf('=');
        return equals < 0
                ? new Assignment("--set", "", text)
                : new Assignment("--set", text.substring(0, equals), text.substring(equals + 1));
    }

    /** The argument of {@code --data}. */
    public static Assignment data(String directory) {
        return new Assignment("--data", NodeSettings.DATA.key(), directory);
    }

    /** The last assignment of a key wins, as is usual on command lines. */
    static Map<Setting<?>, RawValue> read(List<Assignment> assignments, Schema schema)
            throws ConfigurationException {
        Map<Setting<?>, RawValue> assigned = new LinkedHashMap<>();
        for (Assignment each : assignments) {
            if (each.key.isEmpty()) {
                throw new ConfigurationException(
                        each.option + " " + each.value + ": not of the form key=value");
            }
            Setting<?> setting = schema.find(each.key);
            if (setting == null) {
                throw ConfigurationException.at(
                        new Origin.Named(each.option), each.key, schema.unknown(each.key));
            }
            Origin origin = new Origin.Named(each.option);
            assigned.put(setting, new RawValue.Scalar(each.key, each.value, origin));
        }
        return assigned;
    }
}
