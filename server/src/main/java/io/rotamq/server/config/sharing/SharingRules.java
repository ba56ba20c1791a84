package io.rotamq.server.config.sharing;

import io.rotamq.core.port.GroupSettings;
import io.rotamq.core.port.SharingPermission;
import io.rotamq.server.config.parser.ConfigurationException;
import io.rotamq.server.config.parser.Glob;
import io.rotamq.server.config.parser.Origin;
import io.rotamq.server.config.parser.RawValue;
import io.rotamq.server.config.parser.Values;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Resolves the settings of a group. The first match wins among the runtime rules, newest first, and
 * then the file's rules. Omitted options follow the default, which can also change at runtime.
 * Immutable.
 */
public final class SharingRules {
    /** Runtime rules are limited because each new group scans them. */
    private static final int MAX_RUNTIME_RULES = 1_000;

    private final Values configured;
    private final List<SharingRule> file;
    private final List<SharingRule> runtime;
    private final @Nullable SharingRule runtimeDefault;

    private final GroupSettings defaults;
    private final boolean enabled;
    private final List<Resolved> resolved;

    /** A rule merged with the default, computed once because every new group needs it. */
    private record Resolved(Glob share, Glob filter, GroupSettings settings, boolean enabled) {}

    private SharingRules(
            Values configured,
            List<SharingRule> file,
            List<SharingRule> runtime,
            @Nullable SharingRule runtimeDefault) {
        this.configured = configured;
        this.file = List.copyOf(file);
        this.runtime = List.copyOf(runtime);
        this.runtimeDefault = runtimeDefault;
        Values values = runtimeDefault == null ? configured : runtimeDefault.over(configured);
        this.enabled = values.get(GroupOptions.ENABLED);
        this.defaults =
                GroupOptions.settings(
                        values,
                        runtimeDefault == null ? "default" : "default, changed while running");
        this.resolved =
                Stream.concat(runtime.stream(), file.stream())
                        .map(
                                rule ->
                                        new Resolved(
                                                rule.share(),
                                                rule.filter(),
                                                rule.settings(values),
                                                rule.over(values).get(GroupOptions.ENABLED)))
                        .toList();
    }

    static SharingRules of(Values values, List<RawValue.Entry> entries)
            throws ConfigurationException {
        List<SharingRule> rules = new ArrayList<>();
        for (RawValue.Entry entry : entries) {
            rules.add(SharingRule.of(entry));
        }
        return new SharingRules(values, rules, List.of(), null);
    }

    /** The settings of a group. */
    public GroupSettings settingsOf(String shareName, String topicFilter) {
        for (Resolved rule : resolved) {
            if (rule.share().matches(shareName) && rule.filter().matches(topicFilter)) {
                return rule.settings();
            }
        }
        return defaults;
    }

    /** Whether clients may join a group that no rule matches. */
    public boolean enabledByDefault() {
        return enabled;
    }

    public SharingPermission permission() {
        return new SharingPermission(
                enabled || resolved.stream().anyMatch(Resolved::enabled), this::enabled);
    }

    /** Whether clients may join a group. */
    public boolean enabled(String shareName, String topicFilter) {
        for (Resolved rule : resolved) {
            if (rule.share().matches(shareName) && rule.filter().matches(topicFilter)) {
                return rule.enabled();
            }
        }
        return enabled;
    }

    /** The rule that applies to a group; empty if the default does. */
    public Optional<SharingRule> matching(String shareName, String topicFilter) {
        return Stream.concat(runtime.stream(), file.stream())
                .filter(
                        rule ->
                                rule.share().matches(shareName)
                                        && rule.filter().matches(topicFilter))
                .findFirst();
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
                    new Origin.Request(),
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
        return GroupOptions.describe(settings);
    }

    // Rule sets are equal if they resolve every group alike.

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof SharingRules that
                && enabled == that.enabled
                && defaults.equals(that.defaults)
                && resolved.equals(that.resolved);
    }

    @Override
    public int hashCode() {
        return 31 * defaults.hashCode() + resolved.hashCode();
    }
}
