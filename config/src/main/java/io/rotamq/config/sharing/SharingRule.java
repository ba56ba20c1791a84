package io.rotamq.config.sharing;

import io.rotamq.config.parser.ConfigurationException;
import io.rotamq.config.parser.Glob;
import io.rotamq.config.parser.Origin;
import io.rotamq.config.parser.RawValue;
import io.rotamq.config.parser.Schema;
import io.rotamq.config.parser.Setting;
import io.rotamq.config.parser.ValueTypes;
import io.rotamq.config.parser.Values;
import io.rotamq.core.port.GroupOption;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Options for the groups whose share name and filter match two patterns, from the file or set at
 * runtime. Omitted options follow the rules below it. Immutable.
 */
public final class SharingRule {
    private static final String PREFIX = "sharing.";

    public static final Setting<Glob> SHARE =
            Setting.of(
                    "share",
                    ValueTypes.glob(),
                    "*",
                    "The share names to which the sharing rule applies.");
    public static final Setting<Glob> FILTER =
            Setting.of(
                    "filter",
                    ValueTypes.glob(),
                    "*",
                    "The topic filters, as they are written in SUBSCRIBE, to which it applies:"
                            + " `factory/*` matches the filter `factory/+/temperature`.");

    private static final List<Setting<?>> PATTERNS = List.of(SHARE, FILTER);

    /** The keys of an entry of {@code sharing.rules}. */
    static final Schema SCHEMA =
            Schema.ofEntry(
                    PREFIX,
                    Stream.concat(
                                    PATTERNS.stream(),
                                    OptionSettings.of(OptionSettings.OF_RULES).stream())
                            .toList());

    private final String name;
    private final Values explicitOptions;

    private SharingRule(String name, Values explicitOptions) {
        this.name = name;
        this.explicitOptions = explicitOptions;
    }

    /** An entry of the list in the file. */
    static SharingRule of(RawValue.Entry entry) throws ConfigurationException {
        return new SharingRule(entry.name(), Values.of(entry.assigned()));
    }

    /**
     * Parses a runtime rule.
     *
     * @param texts by the keys of an entry of {@code sharing.rules}, such as {@code
     *     backlog.overflow}
     * @throws ConfigurationException for the first invalid key or value
     */
    public static SharingRule runtime(Map<String, String> texts) throws ConfigurationException {
        Origin origin = Origin.request();
        Map<Setting<?>, RawValue> assigned = new LinkedHashMap<>();
        for (Map.Entry<String, String> each : texts.entrySet()) {
            Setting<?> setting = SCHEMA.find(each.getKey());
            if (setting == null) {
                throw ConfigurationException.at(
                        origin, each.getKey(), SCHEMA.unknown(each.getKey()));
            }
            assigned.put(setting, new RawValue.Scalar(each.getKey(), each.getValue(), origin));
        }
        return new SharingRule("set while running", Values.of(assigned));
    }

    /** The keys of a rule's options, without {@code share} and {@code filter}. */
    public static List<String> keys() {
        return OptionSettings.OF_RULES.stream().map(GroupOption::key).toList();
    }

    /** Whether it sets no option. */
    public boolean isEmpty() {
        return declarations().isEmpty();
    }

    /** Its name in messages: {@code sharing.rules[2]}. */
    public String name() {
        return name;
    }

    /** The pattern for the share name. */
    public Glob share() {
        return explicitOptions.get(SHARE);
    }

    /** The pattern for the topic filter, whose wildcards it matches literally. */
    public Glob filter() {
        return explicitOptions.get(FILTER);
    }

    /** Whether it matches all groups, and therefore changes the default. */
    boolean isDefault() {
        return matches(Glob.ANY, Glob.ANY);
    }

    /** Whether these are its patterns. */
    boolean matches(Glob share, Glob filter) {
        return share().equals(share) && filter().equals(filter);
    }

    /** Whether it applies to that group. */
    boolean appliesTo(String shareName, String topicFilter) {
        return share().matches(shareName) && filter().matches(topicFilter);
    }

    /** Whether it applies to every group that the other does. */
    boolean covers(SharingRule other) {
        return appliesTo(other.share().pattern(), other.filter().pattern());
    }

    /** The keys of the options that it sets. */
    Set<String> optionKeys() {
        return options().keySet();
    }

    /** This runtime rule without those options. */
    SharingRule without(Set<String> keys) throws ConfigurationException {
        Map<String, String> kept = texts();
        kept.keySet().removeAll(keys);
        return runtime(kept);
    }

    /** The options that it sets. */
    public List<GroupOption<?>> declarations() {
        return OptionSettings.OF_RULES.stream()
                .filter(option -> explicitOptions.isSet(OptionSettings.of(option)))
                .toList();
    }

    /** This rule, overridden by the options that {@code newer} sets. */
    SharingRule with(SharingRule newer) {
        return new SharingRule(name, newer.explicitOptions.over(explicitOptions));
    }

    /** The options that it sets, by their keys in the file; {@code backlog} is a nested map. */
    public Map<String, Object> explicitOptions() {
        Map<String, Object> all = new LinkedHashMap<>();
        SCHEMA.settings()
                .forEach((key, setting) -> {
                    if (explicitOptions.isSet(setting)) {
                        OptionSettings.put(all, key, shown(setting));
                    }
                });
        return all;
    }

    private <T> Object shown(Setting<T> setting) {
        return OptionSettings.json(setting, explicitOptions.get(setting));
    }

    /** The options that it sets, as text that {@link #runtime} parses to an equal rule. */
    public Map<String, String> texts() {
        Map<String, String> all = new LinkedHashMap<>();
        SCHEMA.settings()
                .forEach((key, setting) -> {
                    if (explicitOptions.isSet(setting)) {
                        all.put(key, text(setting));
                    }
                });
        return all;
    }

    private <T> String text(Setting<T> setting) {
        return setting.type().show(explicitOptions.get(setting));
    }

    /** The defaults, overridden by this rule. */
    Values over(Values defaults) {
        return explicitOptions.over(defaults);
    }

    /** Its name and patterns, for display. */
    String label() {
        return name + " (share " + share().pattern() + ", filter " + filter().pattern() + ")";
    }

    // Rules are equal if they set the same options for the same patterns.

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof SharingRule that
                && name.equals(that.name)
                && matches(that.share(), that.filter())
                && options().equals(that.options());
    }

    @Override
    public int hashCode() {
        return options().hashCode();
    }

    /**
     * The options without the patterns, so that an omitted pattern equals an explicit {@code *}.
     */
    private Map<String, String> options() {
        Map<String, String> options = texts();
        PATTERNS.forEach(pattern -> options.remove(pattern.key()));
        return options;
    }
}
