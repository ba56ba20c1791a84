package io.rotamq.config.settings;

import static io.rotamq.config.parser.NumericTypes.GIB;
import static io.rotamq.config.parser.NumericTypes.KIB;
import static io.rotamq.config.parser.NumericTypes.MIB;

import io.rotamq.config.parser.Caveat;
import io.rotamq.config.parser.ConfigurationException;
import io.rotamq.config.parser.Glob;
import io.rotamq.config.parser.NumericTypes;
import io.rotamq.config.parser.Setting;
import io.rotamq.config.parser.ValueTypes;
import io.rotamq.config.parser.Values;
import io.rotamq.formats.text.Tokens;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The cold tier of streams. Sizes are in bytes.
 *
 * @param location null if there is no cold tier
 * @param streams the names of the streams to offload
 */
public record ColdTierSettings(
        @Nullable ColdLocation location,
        List<Glob> streams,
        int segmentSize,
        long localSize,
        Duration localAge,
        Duration deleteDelay,
        long cache) {
    /** No cold tier. */
    public static final ColdTierSettings NONE =
            new ColdTierSettings(null, List.of(), 0, 0, Duration.ZERO, Duration.ZERO, 0);

    private static final Duration TEN_YEARS = Duration.ofDays(3650);

    static final Setting<String> STREAMS =
            Setting.of(
                    "storage.cold.streams",
                    ValueTypes.commaSeparated(),
                    "*",
                    "The streams to offload, separated by commas; `*` stands for any characters."
                        + " Empty: offload nothing, but still read and delete existing segments.");
    static final Setting<Long> SEGMENT_SIZE =
            Setting.of(
                    "storage.cold.segment-size",
                    NumericTypes.size(KIB, 256 * MIB),
                    "16MiB",
                    "The size of an object. An upload needs twice as much heap.");
    static final Setting<Long> LOCAL_SIZE =
            Setting.of(
                            "storage.cold.local-size",
                            NumericTypes.size(0, 16_384 * GIB),
                            "256MiB",
                            "How much of each partition stays local. Full segments beyond it are"
                                    + " offloaded.")
                    .with(Caveat.BARE_BYTES);
    static final Setting<Duration> LOCAL_AGE =
            Setting.of(
                    "storage.cold.local-age",
                    NumericTypes.duration(Duration.ofSeconds(1), TEN_YEARS),
                    "1d",
                    "When a partition's oldest local message is this old, a segment is"
                            + " offloaded, full or not.");
    static final Setting<Duration> DELETE_DELAY =
            Setting.of(
                    "storage.cold.delete-delay",
                    NumericTypes.duration(Duration.ZERO, TEN_YEARS),
                    "7d",
                    "How long an object is kept after retention or the deletion of its"
                            + " stream. Backups up to this age stay complete.");
    static final Setting<Long> CACHE =
            Setting.of(
                    "storage.cold.cache",
                    NumericTypes.size(MIB, 64 * GIB),
                    "32MiB",
                    "Heap for downloaded blocks. Allow 1MiB for each partition that a group"
                            + " replays at the same time.");

    static final List<Setting<?>> ALL =
            Stream.concat(
                            ColdLocationOptions.ALL.stream(),
                            Stream.<Setting<?>>of(
                                    STREAMS,
                                    SEGMENT_SIZE,
                                    LOCAL_SIZE,
                                    LOCAL_AGE,
                                    DELETE_DELAY,
                                    CACHE))
                    .toList();

    /** Whether a stream is offloaded. */
    public boolean offloads(String stream) {
        return streams.stream().anyMatch(pattern -> pattern.matches(stream));
    }

    static ColdTierSettings of(Values values) throws ConfigurationException {
        ColdLocation location = ColdLocationOptions.read(values);
        if (location == null) {
            return NONE;
        }
        List<Glob> streams =
                Stream.of(values.get(STREAMS).split(",", -1))
                        .map(Tokens::unquote)
                        .filter(name -> !name.isEmpty())
                        .map(Glob::new)
                        .toList();
        return new ColdTierSettings(
                location,
                streams,
                Math.toIntExact(values.get(SEGMENT_SIZE)),
                values.get(LOCAL_SIZE),
                values.get(LOCAL_AGE),
                values.get(DELETE_DELAY),
                values.get(CACHE));
    }
}
