package io.rotamq.config.settings;

import static io.rotamq.config.parser.NumericTypes.GIB;

import io.rotamq.config.parser.Caveat;
import io.rotamq.config.parser.NumericTypes;
import io.rotamq.config.parser.Section;
import io.rotamq.config.parser.Setting;
import io.rotamq.config.parser.Values;
import java.util.List;

/** Limits on all retained messages together. */
public record RetainedSettings(int maxMessages, long maxBytes) {
    private static final Caveat RETAINS = Caveat.needs("mqtt.retain-available: true");

    public static final Setting<Integer> MAX_MESSAGES =
            Setting.of(
                            "retained.max-messages",
                            NumericTypes.integer(0, 100_000_000),
                            "1000000",
                            "The maximum number of retained messages. Beyond it, a retained publish"
                                + " to a new topic is [refused](protocol.md#retained-messages). 0:"
                                + " messages are delivered, and none is retained.")
                    .with(RETAINS);
    public static final Setting<Long> MAX_BYTES =
            Setting.of(
                            "retained.max-bytes",
                            NumericTypes.sizeOrShareOfHeap(0, 1024 * GIB),
                            "20%",
                            "The maximum size of all retained messages, with the same effect.")
                    .with(Caveat.BARE_BYTES, RETAINS);

    static final Section SECTION =
            new Section("Retained messages", "", List.of(MAX_MESSAGES, MAX_BYTES));

    static RetainedSettings of(Values values) {
        return new RetainedSettings(values.get(MAX_MESSAGES), values.get(MAX_BYTES));
    }
}
