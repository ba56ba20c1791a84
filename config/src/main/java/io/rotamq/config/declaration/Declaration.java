package io.rotamq.config.declaration;

import io.rotamq.config.parser.ConfigurationException;
import io.rotamq.config.parser.RawValue;
import io.rotamq.config.parser.Schema;
import io.rotamq.config.parser.Setting;

/** What one entry of the file declares, and where it stands. */
public record Declaration<T>(T value, RawValue.Entry entry, Schema schema) {

    /** The error at the line of the key that the problem begins with, or else at the entry's. */
    public ConfigurationException error(String problem) {
        String[] parts = problem.split(": ", 2);
        Setting<?> setting = parts.length == 2 ? schema.find(parts[0]) : null;
        RawValue written = setting == null ? null : entry.assigned().get(setting);
        return written == null
                ? ConfigurationException.at(entry.origin(), entry.name(), problem)
                : ConfigurationException.at(written.origin(), written.key(), parts[1]);
    }
}
