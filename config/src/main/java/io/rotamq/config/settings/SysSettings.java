package io.rotamq.config.settings;

import io.rotamq.config.parser.NumericTypes;
import io.rotamq.config.parser.Section;
import io.rotamq.config.parser.Setting;
import io.rotamq.config.parser.ValueTypes;
import io.rotamq.config.parser.Values;
import java.time.Duration;
import java.util.List;

/**
 * The broker's own topics, below {@code $SYS}.
 *
 * @param interval between two publications; zero: there are none
 * @param presence whether connections and disconnections are published
 */
public record SysSettings(Duration interval, boolean presence) {
    static final Setting<Duration> INTERVAL =
            Setting.of(
                    "sys.interval",
                    NumericTypes.duration(Duration.ZERO, Duration.ofHours(1)),
                    "10s",
                    "How often the topics below `$SYS` are published. 0: never.");

    static final Setting<Boolean> PRESENCE =
            Setting.of(
                    "events.presence",
                    ValueTypes.flag(),
                    "false",
                    "Whether `connected` and `disconnected` events are published below"
                            + " `$SYS/brokers`. Set it on all nodes.");

    static final Section SECTION = new Section("$SYS topics", "", List.of(INTERVAL, PRESENCE));

    static SysSettings of(Values values) {
        return new SysSettings(values.get(INTERVAL), values.get(PRESENCE));
    }
}
