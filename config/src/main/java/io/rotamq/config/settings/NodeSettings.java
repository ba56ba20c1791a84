package io.rotamq.config.settings;

import io.rotamq.config.parser.ConfigurationException;
import io.rotamq.config.parser.NumericTypes;
import io.rotamq.config.parser.Section;
import io.rotamq.config.parser.Setting;
import io.rotamq.config.parser.ValueTypes;
import io.rotamq.config.parser.Values;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * The settings of this broker process.
 *
 * @param data the directory for persistent state
 * @param shards the number of event loops, each with its part of the sessions; 0: one per two cores
 * @param streams the streams that it creates at startup
 * @param adminAccess how its admin port is protected
 * @param pollInterval the time between polls of an event loop with many slow clients; 0: none
 */
public record NodeSettings(
        Path data,
        int shards,
        StreamSettings streams,
        AdminAccess adminAccess,
        Duration pollInterval) {

    public static final Setting<Path> DATA =
            Setting.of(
                    "node.data",
                    ValueTypes.directory(),
                    "data",
                    "The directory for persistent state. `--data` sets it too.");
    static final Setting<Integer> SHARDS =
            Setting.of(
                    "node.shards",
                    NumericTypes.integer(0, 64),
                    "0",
                    "The number of event loops, each of which owns a part of the sessions. 0: one"
                            + " per two cores, at least one.");

    static final Setting<Duration> POLL_INTERVAL =
            Setting.of(
                    "node.poll-interval",
                    NumericTypes.duration(Duration.ZERO, Duration.ofMillis(10)),
                    "1ms",
                    "While thousands of slow clients publish, an event loop reads its sockets only"
                        + " this often, which saves CPU and adds up to this much latency. 0: always"
                        + " at once.");

    static final Section SECTION = new Section("Node", "", List.of(DATA, SHARDS, POLL_INTERVAL));

    static NodeSettings of(Values values) throws ConfigurationException {
        return new NodeSettings(
                values.get(DATA),
                values.get(SHARDS),
                StreamSettings.of(values),
                AdminSettings.access(values),
                values.get(POLL_INTERVAL));
    }
}
