package io.rotamq.config.declaration;

import io.rotamq.config.parser.Caveat;
import io.rotamq.config.parser.ConfigurationException;
import io.rotamq.config.parser.RawValue;
import io.rotamq.config.parser.Schema;
import io.rotamq.config.parser.Setting;
import io.rotamq.config.parser.ValueType;
import io.rotamq.config.parser.ValueTypes;
import io.rotamq.config.parser.Values;
import io.rotamq.config.settings.StreamOption;
import io.rotamq.config.settings.StreamOptions;
import io.rotamq.config.sharing.OptionSettings;
import io.rotamq.core.port.GroupOption;
import io.rotamq.core.port.GroupOptions;
import io.rotamq.core.stream.model.GroupType;
import io.rotamq.formats.text.Tokens;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import io.rotamq.mqtt.topic.TopicFilter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A durable group as the file wants it. The maps have the keys and values of a request.
 *
 * @param options its type and every option of a subscription, also those left to their default
 * @param typed whether the file gives its type or its key
 * @param ofStream the options of its stream that the file gives
 * @param ofRule the options that the file gives and that a subscription does not store
 */
public record DeclaredGroup(
        SubscriptionFilter group,
        Map<String, String> options,
        boolean typed,
        Map<String, String> ofStream,
        Map<String, String> ofRule,
        @Nullable String stream,
        @Nullable String start) {

    /** The options that a group's own stream takes from the group. */
    public static final List<StreamOption<?>> OF_STREAM =
            Stream.<StreamOption<?>>concat(
                            Stream.of(StreamOption.KEY, StreamOption.PARTITIONS),
                            StreamOption.OF_GATE.stream())
                    .toList();

    public static final String TYPE = "type";

    private static final Setting<String> NAME =
            Setting.of(
                            "name",
                            ValueType.of(
                                    "a share name, without /, + and #",
                                    (text, _) -> parseName(text)),
                            "-",
                            "")
                    .with(Caveat.NOT_A_LIST);
    private static final Setting<String> FILTER =
            Setting.of(
                            "filter",
                            ValueType.of(
                                    "a topic filter, in quotes if it begins with #",
                                    (text, _) -> parseFilter(text)),
                            "#",
                            "")
                    .with(Caveat.NOT_A_LIST);
    private static final Setting<String> STREAM = Setting.of("stream", ValueTypes.text(), "", "");

    private static final List<GroupOption<?>> OF_RULE =
            Stream.<GroupOption<?>>concat(
                            GroupOption.in(GroupOption.Scope.ADMISSION).stream(),
                            Stream.of(GroupOption.PAUSED))
                    .toList();

    static final Schema SCHEMA = schema();

    private static Schema schema() {
        List<Setting<?>> settings =
                new ArrayList<>(
                        List.of(
                                NAME,
                                FILTER,
                                StreamOptions.typeSetting(),
                                STREAM,
                                StreamOptions.startSetting()));
        OF_STREAM.forEach(option -> settings.add(option.setting()));
        settings.addAll(OptionSettings.ofDurable());
        settings.addAll(OptionSettings.of(OF_RULE));
        Map<String, Setting<?>> aliases = flagsOf(OF_STREAM);
        aliases.put("share", NAME);
        aliases.put("strategy", StreamOptions.typeSetting());
        return Schema.ofEntry("sharing.", settings).with(aliases);
    }

    /** An option may also be written as its flag is, as in {@code max-age}. */
    static Map<String, Setting<?>> flagsOf(List<StreamOption<?>> options) {
        Map<String, Setting<?>> flags = new HashMap<>();
        options.forEach(
                option -> option.flags().forEach(flag -> flags.put(flag, option.setting())));
        return flags;
    }

    public String name() {
        return String.valueOf(group.shareName());
    }

    /** What {@code groups create} gives a group for which the options with these keys are given. */
    public static Map<String, String> defaults(Predicate<String> isGiven) {
        GroupOptions standard =
                OptionSettings.durableDefaults(isGiven.test(GroupOption.MAX_ATTEMPTS.key()));
        boolean keyed = isGiven.test(StreamOption.KEY.key());
        return texts(keyed ? GroupType.KEY_SHARED : GroupType.SHARED, standard);
    }

    /** In the form of {@link #options}. */
    public static Map<String, String> texts(GroupType type, GroupOptions options) {
        Map<String, String> texts = new LinkedHashMap<>();
        texts.put(TYPE, type.label());
        for (GroupOption<?> option : GroupOption.OF_DURABLE_GROUPS) {
            texts.put(option.key(), OptionSettings.json(options, option).toString());
        }
        return texts;
    }

    /** Its options, with this type if the file leaves that to the stream that it names. */
    public Map<String, String> optionsWith(GroupType ofStream) {
        Map<String, String> all = new LinkedHashMap<>(options);
        if (!typed && stream != null) {
            all.put(TYPE, ofStream.label());
        }
        return all;
    }

    static DeclaredGroup of(RawValue.Entry entry) throws ConfigurationException {
        Values values = Values.of(entry.assigned());
        for (Setting<?> required : List.of(NAME, FILTER)) {
            if (!values.isSet(required)) {
                throw ConfigurationException.at(
                        entry.origin(), entry.name(), required.key() + " is required");
            }
        }
        Map<String, String> given = given(values, GroupOption.OF_DURABLE_GROUPS);
        putIfSet(values, StreamOptions.typeSetting(), TYPE, given);
        Map<String, String> ofStream = new LinkedHashMap<>();
        OF_STREAM.forEach(option -> putIfSet(values, option.setting(), option.key(), ofStream));
        Map<String, String> options =
                defaults(key -> given.containsKey(key) || ofStream.containsKey(key));
        options.putAll(given);
        return new DeclaredGroup(
                new SubscriptionFilter(
                        values.get(NAME),
                        Objects.requireNonNull(TopicFilter.parse(values.get(FILTER)))),
                options,
                given.containsKey(TYPE) || ofStream.containsKey(StreamOption.KEY.key()),
                ofStream,
                given(values, OF_RULE),
                values.get(STREAM).isBlank() ? null : Tokens.unquote(values.get(STREAM)),
                values.isSet(StreamOptions.startSetting())
                        ? values.text(StreamOptions.startSetting())
                        : null);
    }

    private static Map<String, String> given(Values values, List<GroupOption<?>> options) {
        Map<String, String> texts = new LinkedHashMap<>();
        options.forEach(
                option -> putIfSet(values, OptionSettings.ofDurable(option), option.key(), texts));
        return texts;
    }

    private static <T> void putIfSet(
            Values values, Setting<T> setting, String key, Map<String, String> texts) {
        if (values.isSet(setting)) {
            texts.put(key, setting.type().show(values.get(setting)));
        }
    }

    private static String parseName(String text) throws ValueType.InvalidValue {
        if (!text.matches("[^/+#]+") || SubscriptionFilter.parse("$share/" + text + "/#") == null) {
            throw new ValueType.InvalidValue(ValueTypes.quoted(text) + " is not a share name");
        }
        return text;
    }

    private static String parseFilter(String text) throws ValueType.InvalidValue {
        if (TopicFilter.parse(text) == null) {
            throw new ValueType.InvalidValue(ValueTypes.quoted(text) + " is not a topic filter");
        }
        return text;
    }
}
