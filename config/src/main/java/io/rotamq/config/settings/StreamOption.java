package io.rotamq.config.settings;

import io.rotamq.config.parser.Caveat;
import io.rotamq.config.parser.NumericTypes;
import io.rotamq.config.parser.RoutingKeyType;
import io.rotamq.config.parser.Setting;
import io.rotamq.config.parser.ValueTypes;
import io.rotamq.config.parser.Values;
import io.rotamq.core.port.RoutingKey;
import io.rotamq.core.stream.model.FieldSource;
import io.rotamq.core.stream.model.GateOptions.Deduplicate;
import io.rotamq.core.stream.model.GateOptions.OnGap;
import io.rotamq.core.stream.model.GateOptions.Sequence;
import io.rotamq.core.stream.model.StreamDefinition;
import io.rotamq.mqtt.topic.TopicFilter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The one declaration of an option of streams. The setting in the file, the flag, the API with its
 * schema, the dashboard's form and the reference page derive from it.
 *
 * @param label names it in forms
 * @param flags of {@code streams create} and {@code update}, without dashes
 * @param getter its value in a stream; null leaves it out of the stream's description
 */
public record StreamOption<T>(
        Setting<T> setting,
        Kind kind,
        String label,
        List<String> flags,
        Function<StreamDefinition, @Nullable T> getter) {
    /** Filled as the constants are declared, in the order of forms and pages. */
    private static final List<StreamOption<?>> DECLARED = new ArrayList<>();

    private static final String DEDUPLICATE = "deduplicate";
    private static final String SEQUENCE = "sequence";

    public static final StreamOption<String> NAME =
            declare(
                    Setting.of(
                            "name",
                            ValueTypes.text(),
                            "",
                            "Required. Letters, digits, dots, dashes and underscores."),
                    Kind.TEXT,
                    "Name",
                    StreamDefinition::name);
    public static final StreamOption<List<TopicFilter>> TOPICS =
            declare(
                    Setting.of(
                                    "topics",
                                    StreamValueTypes.FILTERS,
                                    "",
                                    "Required. The topic filters that the stream captures. Other"
                                            + " streams may capture them too.")
                            .with(Caveat.NOT_A_LIST),
                    Kind.FILTERS,
                    "Topics",
                    StreamDefinition::topics,
                    "topic",
                    "topics");
    public static final StreamOption<Integer> PARTITIONS =
            declare(
                    Setting.of(
                            "partitions",
                            NumericTypes.integer(1, StreamDefinition.MAX_PARTITIONS),
                            "1",
                            "Into how many logs the keys are divided. Cannot be changed later."),
                    Kind.INTEGER,
                    "Partitions",
                    StreamDefinition::partitions,
                    "partitions");
    public static final StreamOption<Integer> SLOTS =
            declare(
                    Setting.of(
                            "slots",
                            NumericTypes.integer(0, StreamDefinition.MAX_PARTITIONS),
                            "0",
                            "Over how many [slots](../operations/sizing.md#slots) of a cluster the"
                                + " partitions are spread. A change moves them. 0: one for a new"
                                + " stream, otherwise as it is."),
                    Kind.INTEGER,
                    "Slots",
                    stream -> stream.slots().wanted() == 0 ? null : stream.slots().wanted(),
                    "slots");
    public static final StreamOption<RoutingKey> KEY =
            declare(
                    Setting.of(
                            "key",
                            new RoutingKeyType(),
                            "client-id",
                            "Chooses the partition and keeps order. Cannot be changed later."),
                    Kind.KEY,
                    "Key",
                    StreamDefinition::key,
                    "key");
    public static final StreamOption<Duration> MAX_AGE =
            declare(
                    Setting.of(
                            "retention.max-age",
                            NumericTypes.duration(Duration.ZERO, Duration.ofDays(36_500)),
                            "0s",
                            "Older messages are removed. 0: no limit."),
                    Kind.DURATION,
                    "Maximum age",
                    stream -> Duration.ofMillis(stream.retention().maxAge()),
                    "max-age");
    public static final StreamOption<Long> MAX_BYTES =
            declare(
                    Setting.of(
                                    "retention.max-bytes",
                                    NumericTypes.size(0, 1_000_000 * NumericTypes.GIB),
                                    "0",
                                    "The most that all partitions together keep, before"
                                            + " compression. 0: no limit.")
                            .with(Caveat.BARE_BYTES),
                    Kind.SIZE,
                    "Maximum size",
                    stream -> stream.retention().maxBytes(),
                    "max-bytes");
    public static final StreamOption<Integer> MAX_MESSAGES =
            declare(
                    Setting.of(
                            "retention.max-messages",
                            NumericTypes.integer(0, 2_000_000_000),
                            "0",
                            "The most that all partitions together keep. 0: no limit."),
                    Kind.INTEGER,
                    "Maximum messages",
                    stream -> Math.toIntExact(stream.retention().maxMessages()),
                    "max-messages");
    public static final StreamOption<Boolean> UNTIL_ACKNOWLEDGED =
            declare(
                    Setting.of(
                            "retention.until-acknowledged",
                            ValueTypes.flag(),
                            "false",
                            "Also remove the messages that every group has acknowledged."),
                    Kind.FLAG,
                    "Until acknowledged",
                    stream -> stream.retention().untilAcknowledged(),
                    "until-acknowledged");
    public static final StreamOption<Boolean> CLIENT_SUBSCRIPTIONS =
            declare(
                    Setting.of(
                            "client-subscriptions",
                            ValueTypes.flag(),
                            "false",
                            "Whether SUBSCRIBE may declare durable groups."),
                    Kind.FLAG,
                    "Clients may create groups",
                    StreamDefinition::clientSubscriptions,
                    "client-subscriptions");
    public static final StreamOption<Optional<FieldSource>> ID =
            declare(
                    Setting.of(
                            "deduplicate.id",
                            StreamValueTypes.SOURCE,
                            "",
                            "Where a message has its id. A message is stored once per key and id."),
                    Kind.SOURCE,
                    "Drop repeats by",
                    ofDeduplicate(each -> Optional.of(each.id())),
                    "deduplicate");
    public static final StreamOption<Duration> WINDOW =
            declare(
                    Setting.of(
                            "deduplicate.window",
                            NumericTypes.duration(Duration.ofSeconds(1), Duration.ofDays(7)),
                            "10m",
                            "How long an id is remembered."),
                    Kind.DURATION,
                    "Remember ids for",
                    ofDeduplicate(each -> Duration.ofMillis(each.window())),
                    "deduplicate-window");
    public static final StreamOption<Optional<FieldSource>> NUMBER =
            declare(
                    Setting.of(
                            "sequence.number",
                            StreamValueTypes.SOURCE,
                            "",
                            "Where a message has its number. Each key's messages are stored in that"
                                    + " order."),
                    Kind.SOURCE,
                    "Order by number in",
                    ofSequence(each -> Optional.of(each.number())),
                    "sequence");
    public static final StreamOption<Optional<FieldSource>> GENERATION =
            declare(
                    Setting.of(
                            "sequence.generation",
                            StreamValueTypes.SOURCE,
                            "",
                            "Where a message has a value that changes when its numbering"
                                    + " restarts."),
                    Kind.SOURCE,
                    "Generation in",
                    ofSequence(each -> Optional.ofNullable(each.generation())),
                    "sequence-generation");
    public static final StreamOption<Long> FIRST =
            declare(
                    Setting.of(
                            "sequence.first",
                            StreamValueTypes.FIRST,
                            "any",
                            "The first number of a generation; any takes the first that comes."),
                    Kind.NUMBER_OR_WORD,
                    "First number",
                    ofSequence(Sequence::first),
                    "sequence-first");
    public static final StreamOption<Long> MODULUS =
            declare(
                    Setting.of(
                            "sequence.modulus",
                            NumericTypes.countOrZero(4, 1L << Integer.SIZE),
                            "0",
                            "At which number the counter begins again with 0, such as 256 for one"
                                    + " byte. 0: it never does."),
                    Kind.INTEGER,
                    "Numbers wrap at",
                    ofSequence(each -> each.modulus() == 0 ? null : each.modulus()),
                    "sequence-modulus");
    public static final StreamOption<Duration> GAP_TIMEOUT =
            declare(
                    Setting.of(
                            "sequence.gap-timeout",
                            NumericTypes.duration(Duration.ofMillis(100), Duration.ofDays(7)),
                            "30s",
                            "How long an early message waits for the missing numbers before"
                                    + " it."),
                    Kind.DURATION,
                    "Gap timeout",
                    ofSequence(each -> Duration.ofMillis(each.gapTimeout())),
                    "gap-timeout");
    public static final StreamOption<OnGap> ON_GAP =
            declare(
                    Setting.of(
                            "sequence.on-gap",
                            ValueTypes.choice(OnGap.class),
                            "skip",
                            "After that wait, skip the gap, or stop the key until an operator skips"
                                    + " it."),
                    Kind.CHOICE,
                    "After that",
                    ofSequence(Sequence::onGap),
                    "on-gap");
    public static final StreamOption<Integer> MAX_PARKED =
            declare(
                    Setting.of(
                            "sequence.max-parked",
                            NumericTypes.integer(1, 10_000),
                            "1000",
                            "Early messages that a key may park. One more ends the wait."),
                    Kind.INTEGER,
                    "Maximum parked",
                    ofSequence(Sequence::maxParked),
                    "max-parked");
    public static final StreamOption<String> REJECTED_TOPIC =
            declare(
                    Setting.of(
                            "sequence.rejected-topic",
                            StreamValueTypes.REJECTED_TOPIC,
                            "",
                            "Gets late, conflicting and unreadable messages; rejected/STREAM if not"
                                    + " set."),
                    Kind.TOPIC,
                    "Rejected topic",
                    ofSequence(Sequence::rejectedTopic),
                    "rejected-topic");

    public static final List<StreamOption<?>> ALL = List.copyOf(DECLARED);

    /** The options of {@code deduplicate} and {@code sequence}. */
    public static final List<StreamOption<?>> OF_GATE =
            ALL.stream().filter(each -> each.gateSwitch() != null).toList();

    /** How a value is asked for and shown. */
    public enum Kind {
        TEXT,
        TOPIC,
        FILTERS,
        INTEGER,
        NUMBER_OR_WORD,
        DURATION,
        SIZE,
        FLAG,
        CHOICE,
        KEY,
        SOURCE
    }

    private static <T> StreamOption<T> declare(
            Setting<T> setting,
            Kind kind,
            String label,
            Function<StreamDefinition, @Nullable T> getter,
            String... flags) {
        StreamOption<T> option = new StreamOption<>(setting, kind, label, List.of(flags), getter);
        DECLARED.add(option);
        return option;
    }

    private static <T> Function<StreamDefinition, @Nullable T> ofDeduplicate(
            Function<Deduplicate, @Nullable T> getter) {
        return stream -> {
            Deduplicate deduplicate = stream.gate().deduplicate();
            return deduplicate == null ? null : getter.apply(deduplicate);
        };
    }

    private static <T> Function<StreamDefinition, @Nullable T> ofSequence(
            Function<Sequence, @Nullable T> getter) {
        return stream -> {
            Sequence sequence = stream.gate().sequence();
            return sequence == null ? null : getter.apply(sequence);
        };
    }

    /** Whether a key of a request names an option that a group's new stream takes, or a section. */
    public static boolean isOfNewStream(String key) {
        String top = key.split("\\.", 2)[0];
        return ALL.stream()
                .filter(each ->
                        !each.isRequired()
                                && !each.equals(SLOTS)
                                && !each.equals(CLIENT_SUBSCRIPTIONS))
                .anyMatch(each -> each.key().equals(top) || each.section().equals(top));
    }

    public String key() {
        return setting.key();
    }

    /** Empty if it is in none. */
    public String section() {
        return key().substring(0, Math.max(0, key().indexOf('.')));
    }

    /** The key without its section. */
    public String leaf() {
        return key().substring(key().indexOf('.') + 1);
    }

    public boolean isRequired() {
        return equals(NAME) || equals(TOPICS);
    }

    /** Whether only a new stream can be given it. */
    public boolean isFixed() {
        return equals(NAME) || equals(PARTITIONS) || equals(KEY);
    }

    /** The option without which it has no effect. */
    public @Nullable StreamOption<?> needs() {
        return equals(gateSwitch()) ? null : gateSwitch();
    }

    private @Nullable StreamOption<?> gateSwitch() {
        return switch (section()) {
            case DEDUPLICATE -> ID;
            case SEQUENCE -> NUMBER;
            default -> null;
        };
    }

    /** Empty unless it is a {@link Kind#CHOICE}. */
    public List<String> choices() {
        return kind == Kind.CHOICE ? List.of(setting.type().allowed().split(", ")) : List.of();
    }

    /** As plain text, with the forms of a value where its name does not suggest them. */
    public String help() {
        String text = setting.doc().replaceAll("^Required\\. |`|\\[|]\\(.*?\\)", "");
        return switch (kind) {
            case KEY, SOURCE -> text + " Allowed: " + setting.type().allowed() + ".";
            default -> text;
        };
    }

    /** Its value in the form of a request; null if the stream does not have it. */
    public @Nullable Object describe(StreamDefinition stream) {
        T value = getter.apply(stream);
        if (value == null) {
            return null;
        }
        return switch (kind) {
            case INTEGER, FLAG -> value;
            case FILTERS -> ((List<?>) value).stream().map(Object::toString).toList();
            default -> setting.type().show(value);
        };
    }

    T in(Values values) {
        return values.get(setting);
    }
}
