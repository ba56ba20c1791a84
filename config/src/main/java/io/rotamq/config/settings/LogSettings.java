package io.rotamq.config.settings;

import io.rotamq.config.parser.Section;
import io.rotamq.config.parser.Setting;
import io.rotamq.config.parser.ValueTypes;
import io.rotamq.config.parser.Values;
import java.util.List;

/**
 * The settings of the log, which goes to standard error.
 *
 * @param level the lowest level that is logged
 */
public record LogSettings(Level level, Format format) {

    /** In ascending severity. */
    public enum Level {
        TRACE,
        DEBUG,
        INFO,
        WARN,
        ERROR
    }

    /** The format of a log line. */
    public enum Format {
        /** Plain text. */
        TEXT,
        /** One JSON object per line. */
        JSON
    }

    public static final Setting<Level> LEVEL =
            Setting.of(
                    "log.level",
                    ValueTypes.choice(Level.class),
                    "info",
                    "The lowest level that is logged.");
    static final Setting<Format> FORMAT =
            Setting.of(
                    "log.format",
                    ValueTypes.choice(Format.class),
                    "text",
                    "`text`: plain lines. `json`: one JSON object per line.");

    static final Section SECTION =
            new Section("Log", "The log goes to standard error.", List.of(LEVEL, FORMAT));

    static LogSettings of(Values values) {
        return new LogSettings(values.get(LEVEL), values.get(FORMAT));
    }
}
