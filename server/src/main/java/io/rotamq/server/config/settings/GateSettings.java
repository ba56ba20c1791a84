package io.rotamq.server.config.settings;

import io.rotamq.core.stream.model.FieldSource;
import io.rotamq.core.stream.model.GateOptions;
import io.rotamq.core.stream.model.GateOptions.Deduplicate;
import io.rotamq.core.stream.model.GateOptions.OnGap;
import io.rotamq.core.stream.model.GateOptions.Sequence;
import io.rotamq.mqtt.Internal;
import io.rotamq.mqtt.topic.TopicName;
import io.rotamq.server.config.parser.Caveat;
import io.rotamq.server.config.parser.ConfigurationException;
import io.rotamq.server.config.parser.NumericTypes;
import io.rotamq.server.config.parser.Setting;
import io.rotamq.server.config.parser.ValueType;
import io.rotamq.server.config.parser.ValueType.InvalidValue;
import io.rotamq.server.config.parser.ValueTypes;
import io.rotamq.server.config.parser.Values;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Declares a stream's options {@code deduplicate} and {@code sequence} for file, API and flags. */
@Internal
public final class GateSettings {
    private static final String ANY = "any";
    private static final int MAX_TOPIC_LENGTH = 1_000;

    private static final ValueType<Optional<FieldSource>> SOURCE =
            ValueType.optional(FieldSource.ALLOWED + "; or none", (text, _) -> parseSource(text));

    private static final Setting<Optional<FieldSource>> ID =
            Setting.of(
                    "deduplicate.id",
                    SOURCE,
                    "",
                    "Where a message has its id. A message is stored once per key and id.");
    private static final Setting<Duration> WINDOW =
            Setting.of(
                            "deduplicate.window",
                            NumericTypes.duration(Duration.ofSeconds(1), Duration.ofDays(7)),
                            "10m",
                            "How long an id is remembered.")
                    .with(Caveat.BARE_SECONDS);
    private static final Setting<Optional<FieldSource>> NUMBER =
            Setting.of(
                    "sequence.number",
                    SOURCE,
                    "",
                    "Where a message has its number. Each key's messages are stored in that"
                            + " order.");
    private static final Setting<Optional<FieldSource>> GENERATION =
            Setting.of(
                    "sequence.generation",
                    SOURCE,
                    "",
                    "Where a message has a value that changes when its numbering restarts.");
    private static final Setting<Long> FIRST =
            Setting.of(
                    "sequence.first",
                    ValueType.of(
                            "any, or a whole number from 0",
                            (text, _) -> parseFirst(text),
                            first -> first == Sequence.ANY ? ANY : first.toString()),
                    ANY,
                    "The first number of a generation; any takes the first that comes.");
    private static final Setting<Duration> GAP_TIMEOUT =
            Setting.of(
                            "sequence.gap-timeout",
                            NumericTypes.duration(Duration.ofMillis(100), Duration.ofDays(7)),
                            "30s",
                            "How long a key waits for a missing number.")
                    .with(Caveat.BARE_SECONDS);
    private static final Setting<OnGap> ON_GAP =
            Setting.of(
                    "sequence.on-gap",
                    ValueTypes.choice(OnGap.class),
                    "skip",
                    "After that wait, skip the gap, or stop the key until an operator skips it.");
    private static final Setting<Integer> MAX_PARKED =
            Setting.of(
                    "sequence.max-parked",
                    NumericTypes.integer(1, 10_000),
                    "1000",
                    "Early messages that a key may park. One more ends the wait.");
    private static final Setting<String> REJECTED_TOPIC =
            Setting.of(
                    "sequence.rejected-topic",
                    ValueType.of(
                            "a topic name without wildcards, whose last level may be {reason}",
                            (text, _) -> parseTopic(text)),
                    "",
                    "Gets late, conflicting and unreadable messages; rejected/STREAM if not set.");

    /** Each option with its flag. */
    public static final List<Flag> FLAGS =
            List.of(
                    new Flag("deduplicate", "SOURCE", ID),
                    new Flag("deduplicate-window", "TIME", WINDOW),
                    new Flag("sequence", "SOURCE", NUMBER),
                    new Flag("sequence-generation", "SOURCE", GENERATION),
                    new Flag("sequence-first", "N", FIRST),
                    new Flag("gap-timeout", "TIME", GAP_TIMEOUT),
                    new Flag("on-gap", "skip|stop", ON_GAP),
                    new Flag("max-parked", "N", MAX_PARKED),
                    new Flag("rejected-topic", "TOPIC", REJECTED_TOPIC));

    public static final List<Setting<?>> ALL =
            FLAGS.stream().<Setting<?>>map(Flag::setting).toList();

    /** The command-line flag of a setting, and the label of its value. */
    @Internal
    public record Flag(String name, String label, Setting<?> setting) {}

    private GateSettings() {}

    static GateOptions read(Values values, String stream) throws ConfigurationException {
        FieldSource id = source(values, ID, List.of(WINDOW));
        FieldSource number =
                source(
                        values,
                        NUMBER,
                        List.of(
                                GENERATION,
                                FIRST,
                                GAP_TIMEOUT,
                                ON_GAP,
                                MAX_PARKED,
                                REJECTED_TOPIC));
        if (number != null && values.get(GENERATION).equals(Optional.of(number))) {
            throw values.conflict(GENERATION, "must differ from " + NUMBER.key());
        }
        String rejected = values.get(REJECTED_TOPIC);
        return new GateOptions(
                id == null ? null : new Deduplicate(id, values.get(WINDOW).toMillis()),
                number == null
                        ? null
                        : new Sequence(
                                number,
                                values.get(GENERATION).orElse(null),
                                values.get(FIRST),
                                values.get(GAP_TIMEOUT).toMillis(),
                                values.get(ON_GAP),
                                values.get(MAX_PARKED),
                                rejected.isEmpty() ? "rejected/" + stream : rejected));
    }

    /** A source that is set to none removes the options that depend on it. */
    private static @Nullable FieldSource source(
            Values values, Setting<Optional<FieldSource>> source, List<Setting<?>> dependent)
            throws ConfigurationException {
        for (Setting<?> setting : dependent) {
            if (!values.isSet(source) && !values.isDefault(setting)) {
                throw values.conflict(setting, "needs " + source.key());
            }
        }
        return values.get(source).orElse(null);
    }

    /** The sections that are on, in the form of a request. */
    static Map<String, Object> describe(GateOptions gate) {
        Map<String, Object> sections = new LinkedHashMap<>();
        Deduplicate deduplicate = gate.deduplicate();
        if (deduplicate != null) {
            Map<String, Object> options = new LinkedHashMap<>();
            put(options, ID, Optional.of(deduplicate.id()));
            put(options, WINDOW, Duration.ofMillis(deduplicate.window()));
            sections.put("deduplicate", options);
        }
        Sequence sequence = gate.sequence();
        if (sequence != null) {
            Map<String, Object> options = new LinkedHashMap<>();
            put(options, NUMBER, Optional.of(sequence.number()));
            put(options, GENERATION, Optional.ofNullable(sequence.generation()));
            put(options, FIRST, sequence.first());
            put(options, GAP_TIMEOUT, Duration.ofMillis(sequence.gapTimeout()));
            put(options, ON_GAP, sequence.onGap());
            put(options, MAX_PARKED, sequence.maxParked());
            put(options, REJECTED_TOPIC, sequence.rejectedTopic());
            sections.put("sequence", options);
        }
        return sections;
    }

    private static <T> void put(Map<String, Object> section, Setting<T> setting, T value) {
        section.put(
                setting.key().substring(setting.key().indexOf('.') + 1),
                value instanceof Integer ? value : setting.type().show(value));
    }

    private static Optional<FieldSource> parseSource(String text) throws InvalidValue {
        Optional<FieldSource> source = FieldSource.parse(text);
        if (source.isEmpty() && !text.isBlank() && !text.strip().equalsIgnoreCase("none")) {
            throw new InvalidValue(ValueTypes.quoted(text) + " is not a source");
        }
        return source;
    }

    private static long parseFirst(String text) throws InvalidValue {
        if (text.strip().equalsIgnoreCase(ANY)) {
            return Sequence.ANY;
        }
        if (!text.strip().matches("[0-9]{1,18}")) {
            throw new InvalidValue(ValueTypes.quoted(text) + " is not a sequence number");
        }
        return Long.parseLong(text.strip());
    }

    private static String parseTopic(String text) throws InvalidValue {
        int placeholder = text.indexOf("{reason}");
        if (placeholder >= 0
                && (!text.endsWith(Sequence.REASON_LEVEL) || placeholder < text.lastIndexOf('/'))) {
            throw new InvalidValue("{reason} must be the last of several levels");
        }
        if (text.length() > MAX_TOPIC_LENGTH) {
            throw new InvalidValue("has more than " + MAX_TOPIC_LENGTH + " characters");
        }
        try {
            return text.isEmpty() ? text : TopicName.of(text).toString();
        } catch (IllegalArgumentException e) {
            throw new InvalidValue(ValueTypes.quoted(text) + " is not a topic name");
        }
    }
}
