package io.rotamq.config.settings;

import static io.rotamq.config.parser.NumericTypes.GIB;
import static io.rotamq.config.parser.NumericTypes.MIB;

import io.rotamq.config.parser.Caveat;
import io.rotamq.config.parser.ConfigurationException;
import io.rotamq.config.parser.NumericTypes;
import io.rotamq.config.parser.Section;
import io.rotamq.config.parser.Setting;
import io.rotamq.config.parser.ValueType;
import io.rotamq.config.parser.ValueTypes;
import io.rotamq.config.parser.Values;
import io.rotamq.core.port.CoreSettings;
import java.util.stream.Stream;

/**
 * The settings of the store under {@code node.data}. Sizes are in bytes.
 *
 * @param enabled false if nothing is persistent
 * @param reserve the disk space to keep free
 * @param queue the maximum size of pending writes
 * @param writeBuffers off-heap memory for writes that are not yet flushed
 * @param blockCache off-heap memory for blocks that were read
 * @param cold the cold tier of streams
 * @param queueBytes the disk space for long queues; {@link #QUARTER_OF_DISK} unless it is set
 * @param residentMessages the length from which a queue pages
 */
public record StoreSettings(
        boolean enabled,
        Sync sync,
        long reserve,
        long queue,
        long writeBuffers,
        long blockCache,
        ColdTierSettings cold,
        long queueBytes,
        int residentMessages) {
    /** Stands for the default of {@link #queueBytes}, which depends on the disk. */
    public static final long QUARTER_OF_DISK = -1;

    /** When a write is acknowledged: after the sync, or once the operating system has it. */
    public enum Sync {
        COMMIT,
        OS
    }

    static final Setting<Boolean> ENABLED =
            Setting.of(
                            "storage.enabled",
                            ValueTypes.flag(),
                            "true",
                            "Whether persistent sessions, their queued messages and retained"
                                    + " messages are stored on disk. `false`: nothing is read or"
                                    + " written.")
                    .with(Caveat.enables("storage."));
    static final Setting<Sync> SYNC =
            Setting.of(
                    "storage.sync",
                    ValueTypes.choice(Sync.class),
                    "commit",
                    "When a write is acknowledged. `commit`: after it is synced to disk, so it"
                        + " survives a power cut. `os`: after the operating system has it, so it"
                        + " survives a process crash.");
    static final Setting<Long> RESERVE =
            Setting.of(
                            "storage.reserve",
                            NumericTypes.size(0, 1024 * GIB),
                            "1GiB",
                            "The disk space to keep free. Below it, publishes that need storage are"
                                    + " refused (0x97); other traffic continues.")
                    .with(Caveat.BARE_BYTES);
    static final Setting<Long> QUEUE =
            Setting.of(
                    "storage.queue",
                    NumericTypes.size(MIB, 16 * GIB),
                    "64MiB",
                    "The maximum size of pending disk writes. Above it, the broker waits for the"
                            + " disk.");
    static final Setting<Long> QUEUE_BYTES =
            Setting.of(
                            "storage.queues.max-bytes",
                            sizeOrAuto(NumericTypes.size(0, 1024 * 1024 * GIB)),
                            "auto",
                            "The disk space for the [long"
                                + " queues](../operations/durability.md#queues-on-disk) of"
                                + " persistent sessions and groups. Each gets a quota of it."
                                + " `auto`: a quarter of the disk, or less if little is free. 0:"
                                + " queues stay in memory.")
                    .with(Caveat.BARE_BYTES);
    static final Setting<Integer> RESIDENT_MESSAGES =
            Setting.of(
                            "storage.queues.resident-messages",
                            NumericTypes.integer(2, CoreSettings.Paging.RESIDENT_MESSAGES),
                            Integer.toString(CoreSettings.Paging.RESIDENT_MESSAGES),
                            "The length from which a queue continues on disk. Lower it to save"
                                    + " memory and restart time with many long queues.")
                    .with(Caveat.ignoredWith("storage.queues.max-bytes: 0"));
    static final Setting<Long> WRITE_BUFFERS =
            Setting.of(
                    "storage.write-buffers",
                    NumericTypes.size(8 * MIB, 16 * GIB),
                    "64MiB",
                    "Off-heap memory for writes that are not yet flushed to RocksDB's tables.");
    static final Setting<Long> BLOCK_CACHE =
            Setting.of(
                    "storage.block-cache",
                    NumericTypes.size(MIB, 64 * GIB),
                    "32MiB",
                    "Off-heap memory for blocks read from RocksDB's tables.");

    static final Section SECTION =
            new Section(
                    "Storage",
                    "",
                    Stream.concat(
                                    Stream.<Setting<?>>of(
                                            ENABLED,
                                            SYNC,
                                            RESERVE,
                                            QUEUE,
                                            QUEUE_BYTES,
                                            RESIDENT_MESSAGES,
                                            WRITE_BUFFERS,
                                            BLOCK_CACHE),
                                    ColdTierSettings.ALL.stream())
                            .toList());

    static StoreSettings of(Values values) throws ConfigurationException {
        return new StoreSettings(
                values.get(ENABLED),
                values.get(SYNC),
                values.get(RESERVE),
                values.get(QUEUE),
                values.get(WRITE_BUFFERS),
                values.get(BLOCK_CACHE),
                ColdTierSettings.of(values),
                values.get(QUEUE_BYTES),
                values.get(RESIDENT_MESSAGES));
    }

    private static ValueType<Long> sizeOrAuto(ValueType<Long> size) {
        return ValueType.of(
                size.allowed() + ", or auto",
                (text, base) ->
                        text.strip().equalsIgnoreCase("auto")
                                ? Long.valueOf(QUARTER_OF_DISK)
                                : size.parse(text, base),
                value -> value == QUARTER_OF_DISK ? "auto" : size.show(value));
    }
}
