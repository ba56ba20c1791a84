package io.rotamq.config.settings;

import static io.rotamq.config.parser.NumericTypes.GIB;

import io.rotamq.config.parser.Caveat;
import io.rotamq.config.parser.NumericTypes;
import io.rotamq.config.parser.Section;
import io.rotamq.config.parser.Setting;
import io.rotamq.config.parser.Values;
import io.rotamq.core.stream.delay.DelayLimits;
import java.util.List;

/** Limits on all delayed messages together. */
final class DelaySettings {
    private static final Caveat STORES = Caveat.needs("storage.enabled: true");

    static final Setting<Integer> MAX_MESSAGES =
            Setting.of(
                            "delayed.max-messages",
                            NumericTypes.integer(0, 2_000_000_000),
                            "10000000",
                            "The maximum number of delayed messages. Beyond it, a publish to"
                                    + " `$delayed` is refused.")
                    .with(STORES);
    static final Setting<Long> MAX_BYTES =
            Setting.of(
                            "delayed.max-bytes",
                            NumericTypes.size(0, 1024 * 1024 * GIB),
                            "1GiB",
                            "The maximum size of all delayed messages on disk, with the same"
                                    + " effect.")
                    .with(Caveat.BARE_BYTES, STORES);
    static final Setting<Integer> RELEASE_RATE =
            Setting.of(
                            "delayed.release-rate",
                            NumericTypes.integer(1, 1_000_000),
                            "20000",
                            "At most this many due messages are published per second.")
                    .with(STORES);

    static final Section SECTION =
            new Section(
                    "Delayed messages",
                    "In a cluster, set these alike on all nodes: those of one node apply at a"
                            + " time.",
                    List.of(MAX_MESSAGES, MAX_BYTES, RELEASE_RATE));

    private DelaySettings() {}

    static DelayLimits of(Values values) {
        return new DelayLimits(
                values.get(MAX_MESSAGES), values.get(MAX_BYTES), values.get(RELEASE_RATE));
    }
}
