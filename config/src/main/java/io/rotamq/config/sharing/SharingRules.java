package io.rotamq.config.sharing;

import io.rotamq.config.parser.ConfigurationException;
import io.rotamq.config.parser.Glob;
import io.rotamq.config.parser.Origin;
import io.rotamq.config.parser.RawValue;
import io.rotamq.config.parser.Values;
import io.rotamq.core.port.GroupOption;
import io.rotamq.core.port.GroupOptions;
import io.rotamq.core.port.GroupSettings;
import io.rotamq.core.port.GroupSettings.BacklogLimit;
import io.rotamq.core.port.OrAuto;
import io.rotamq.core.port.SharingPermission;
import io.rotamq.core.port.SharingSettings.GroupRules;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Resolves the settings of a group. Each option comes from the newest matching runtime rule that
 * sets it, else from the first matching rule of the file, else from the default, which can also
 * change at runtime. So a runtime rule changes only what it names. Immutable.
 *
 * <p>Copying the hidden options into a runtime rule instead would freeze them against a reload.
 */
public final class SharingRules implements GroupRules {
    /** Runtime rules are limited because each new group scans them. */
    private static final int MAX_RUNTIME_RULES = 1_000;

    private final Values configured;
    private final List<SharingRule> file;
    private final List<SharingRule> runtime;
    private final @Nullable SharingRule runtimeDefault;

    private final Values defaultValues;
    private final GroupSettings defaults;

    /** Each rule by itself over the default, computed once because every new group needs it. */
    private final IdentityHashMap<SharingRule, GroupSettings> resolved = new IdentityHashMap<>();

    private SharingRules(
            Values configured,
            List<SharingRule> file,
            List<SharingRule> runtime,
            @Nullable SharingRule runtimeDefault) {
        this.configured = configured;
        this.file = List.copyOf(file);
        this.runtime = List.copyOf(runtime);
        this.runtimeDefault = runtimeDefault;
        this.defaultValues = runtimeDefault == null ? configured : runtimeDefault.over(configured);
        this.defaults =
                settings(
                        defaultValues,
                        runtimeDefault == null ? "default" : "default, changed while running");
        Stream.concat(this.runtime.stream(), this.file.stream())
                .forEach(rule ->
                        resolved.put(rule, settings(rule.over(defaultValues), rule.label())));
    }

    static SharingRules of(Values values, List<RawValue.Entry> entries)
            throws ConfigurationException {

        List<SharingRule> rules = new ArrayList<>();
        for (RawValue.Entry entry : entries) {
            rules.add(SharingRule.of(entry));
        }
        return new SharingRules(values, rules, List.of(), null);
    }

    @Override
    public @Nullable String ruleNaming(
            String shareName, String topicFilter, GroupOption<?> option) {
        return layers(shareName, topicFilter).stream()
                .filter(rule -> rule.declarations().contains(option))
                .map(SharingRule::label)
                .findFirst()
                .orElse(null);
    }

    @Override
    public GroupSettings settingsOf(String shareName, String topicFilter) {
        List<SharingRule> layers = layers(shareName, topicFilter);
        if (layers.size() > 1) {
            return settings(values(layers), layers.getFirst().label());
        }
        return layers.isEmpty()
                ? defaults
                : Objects.requireNonNull(resolved.get(layers.getFirst()));
    }

    private static GroupSettings settings(Values values, String label) {
        boolean stated = values.isSet(OptionSettings.of(GroupOption.ON_REJECT));
        GroupOptions options = OptionSettings.read(values).withOnRejectStated(stated);
        OrAuto<?> overflow = options.get(GroupOption.OVERFLOW);
        Set<BacklogLimit> fixed =
                Arrays.stream(BacklogLimit.values())
                        .filter(limit -> options.get(limit.option()).holdsUnder(overflow))
                        .collect(Collectors.toUnmodifiableSet());
        return GroupSettings.of(label, options, fixed);
    }

    private Values values(List<SharingRule> layers) {
        Values values = defaultValues;
        for (SharingRule rule : layers.reversed()) {
            values = rule.over(values);
        }
        return values;
    }

    /** The rules that apply to a group, strongest first. */
    public List<SharingRule> layers(String shareName, String topicFilter) {
        Predicate<SharingRule> applies = rule -> rule.appliesTo(shareName, topicFilter);
        return Stream.concat(
                        runtime.stream().filter(applies), file.stream().filter(applies).limit(1))
                .toList();
    }

    /** Whether a rule or the default states the group's {@code on-reject}. */
    public boolean setsOnReject(String shareName, String topicFilter) {
        return values(layers(shareName, topicFilter))
                .isSet(OptionSettings.of(GroupOption.ON_REJECT));
    }

    /** Whether clients may join a group that no rule matches. */
    public boolean enabledByDefault() {
        return defaults.get(GroupOption.ENABLED);
    }

    public SharingPermission permission() {
        return new SharingPermission(
                enabledByDefault()
                        || resolved.values().stream()
                                .anyMatch(each -> each.get(GroupOption.ENABLED)),
                this::enabled);
    }

    /** Whether clients may join a group. */
    public boolean enabled(String shareName, String topicFilter) {
        return settingsOf(shareName, topicFilter).get(GroupOption.ENABLED);
    }

    /** The settings of a group that no rule matches. */
    public GroupSettings defaults() {
        return defaults;
    }

    /** The rules of the file, in its order. */
    public List<SharingRule> file() {
        return file;
    }

    /** The runtime rules, newest first. */
    public List<SharingRule> runtime() {
        return runtime;
    }

    /** The runtime change of the default, if any. */
    public Optional<SharingRule> runtimeDefault() {
        return Optional.ofNullable(runtimeDefault);
    }

    /**
     * Adds a runtime rule with the highest precedence, replacing one with the same patterns. If
     * both patterns are {@code *}, it changes the default.
     *
     * @param merged whether to keep the replaced rule's options that the new one omits
     * @throws ConfigurationException if there are too many rules
     */
    public SharingRules with(SharingRule rule, boolean merged) throws ConfigurationException {
        SharingRule earlier = find(rule.share(), rule.filter());
        SharingRule stated = merged && earlier != null ? earlier.with(rule) : rule;
        if (rule.isDefault()) {
            return new SharingRules(configured, file, runtime, stated);
        }
        if (earlier == null && runtime.size() >= MAX_RUNTIME_RULES) {
            throw ConfigurationException.at(
                    Origin.request(),
                    "share",
                    MAX_RUNTIME_RULES
                            + " rules are set already: reset one, or write them in the file");
        }
        List<SharingRule> rules = new ArrayList<>(runtime);
        rules.remove(earlier);
        rules.addFirst(stated);
        return new SharingRules(configured, file, rules, runtimeDefault);
    }

    /**
     * The narrower rules to set again after merging {@code change}, oldest first, without what it
     * overrides. A changed rule becomes the newest, so its other options would override theirs.
     */
    public List<SharingRule> overtakenBy(SharingRule change) throws ConfigurationException {
        SharingRule earlier = change.isDefault() ? null : find(change.share(), change.filter());
        if (earlier == null) {
            return List.of();
        }
        Set<String> exposed = new HashSet<>(earlier.optionKeys());
        exposed.removeAll(change.optionKeys());
        List<SharingRule> again = new ArrayList<>();
        for (SharingRule newer : runtime.subList(0, runtime.indexOf(earlier)).reversed()) {
            if (change.covers(newer) && !Collections.disjoint(exposed, newer.optionKeys())) {
                SharingRule kept = newer.without(change.optionKeys());
                again.add(kept);
                exposed.addAll(kept.optionKeys());
            }
        }
        return List.copyOf(again);
    }

    /**
     * The change, with the values in force of those options of its rule that a wider, newer rule
     * overrides. Merging it then brings no older value back.
     */
    public SharingRule keepingValuesInForce(SharingRule change) throws ConfigurationException {
        SharingRule earlier = change.isDefault() ? null : find(change.share(), change.filter());
        if (earlier == null) {
            return change;
        }
        Map<String, String> texts = change.texts();
        for (SharingRule newer : runtime.subList(0, runtime.indexOf(earlier))) {
            if (newer.covers(change)) {
                Map<String, String> inForce = newer.texts();
                inForce.keySet().retainAll(earlier.optionKeys());
                inForce.forEach(texts::putIfAbsent);
            }
        }
        return SharingRule.runtime(texts);
    }

    /**
     * Replaces all runtime rules with these, given oldest first. The limit does not apply, because
     * they are already in force.
     */
    public SharingRules withRuntimeRules(List<SharingRule> oldestFirst) {
        List<SharingRule> newestFirst = new ArrayList<>();
        SharingRule newDefault = null;
        for (SharingRule rule : oldestFirst.reversed()) {
            if (rule.isDefault()) {
                newDefault = rule;
            } else {
                newestFirst.add(rule);
            }
        }
        return new SharingRules(configured, file, newestFirst, newDefault);
    }

    /** Removes the runtime rule with these patterns; empty if there is none. */
    public Optional<SharingRules> without(Glob share, Glob filter) {
        SharingRule rule = find(share, filter);
        if (rule == null) {
            return Optional.empty();
        }
        List<SharingRule> rules = new ArrayList<>(runtime);
        rules.remove(rule);
        return Optional.of(
                new SharingRules(
                        configured, file, rules, rule.isDefault() ? null : runtimeDefault));
    }

    /** The runtime rule with these patterns. */
    public Optional<SharingRule> runtime(Glob share, Glob filter) {
        return Optional.ofNullable(find(share, filter));
    }

    private @Nullable SharingRule find(Glob share, Glob filter) {
        return Stream.concat(Stream.ofNullable(runtimeDefault), runtime.stream())
                .filter(rule -> rule.matches(share, filter))
                .findFirst()
                .orElse(null);
    }

    /** The settings, with the keys and value syntax of a rule; {@code backlog} is a nested map. */
    public static Map<String, Object> describe(GroupSettings settings) {
        Map<String, Object> options =
                OptionSettings.describe(settings.options(), OptionSettings.OF_RULES);
        options.remove(GroupOption.ENABLED.key());
        return options;
    }

    // Rule sets are equal if they resolve every group alike.

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof SharingRules that
                && defaults.equals(that.defaults)
                && runtime.equals(that.runtime)
                && file.equals(that.file);
    }

    @Override
    public int hashCode() {
        return Objects.hash(defaults, runtime, file);
    }
}
