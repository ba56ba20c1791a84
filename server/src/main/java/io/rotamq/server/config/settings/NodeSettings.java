package io.rotamq.server.config.settings;

import io.rotamq.server.config.parser.ConfigurationException;
import io.rotamq.server.config.parser.NumericTypes;
import io.rotamq.server.config.parser.Section;
import io.rotamq.server.config.parser.Setting;
import io.rotamq.server.config.parser.ValueTypes;
import io.rotamq.server.config.parser.Values;
import java.nio.file.Path;
import java.util.List;

/**
 * The settings of this broker process.
 *
 * @param data the directory for persistent state
 * @param shards the number of event loops, each with its part of the sessions; 0: one per two cores
 * @param streams the streams that it creates at startup
 * @param adminAccess how its admin port is protected
 */
public record NodeSettings(Path data, int shards, StreamSettings streams, AdminAccess adminAccess) {
    /** Without admin tokens or TLS. */
    public NodeSettings(Path data, int shards, StreamSettings streams) {
        this(data, shards, streams, AdminAccess.NONE);
    }

    /** Without streams. */
    public NodeSettings(Path data, int shards) {
        this(data, shards, StreamSettings.NONE);
    }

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

    static final Section SECTION = new Section("Node", "", List.of(DATA, SHARDS));

    static NodeSettings of(Values values) throws ConfigurationException {
        return new NodeSettings(
                values.get(DATA),
                values.get(SHARDS),
                StreamSettings.of(values),
                AdminSettings.access(values));
    }
}
