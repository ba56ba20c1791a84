package io.rotamq.config;

import io.rotamq.config.settings.Configuration;
import java.util.List;

/**
 * A configuration, and where each of its values came from.
 *
 * @param lines all settings, in the order of the reference page
 * @param warnings about values that are valid but probably unintended, each with origin and key
 */
public record LoadedConfiguration(
        Configuration configuration, List<Line> lines, List<String> warnings) {
    public LoadedConfiguration {
        lines = List.copyOf(lines);
        warnings = List.copyOf(warnings);
    }

    /**
     * One setting as {@code rotamq config show} prints it; secrets are masked.
     *
     * @param value as YAML
     * @param origin {@code default}, {@code rotamq.yaml:12}, a variable or an option
     * @param set whether it was set explicitly
     */
    public record Line(String key, String value, String origin, boolean set) {}

    /** The number of settings that were set explicitly. */
    public long settingsSet() {
        return lines.stream().filter(Line::set).count();
    }
}
