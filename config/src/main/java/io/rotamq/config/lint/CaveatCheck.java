package io.rotamq.config.lint;

import io.rotamq.config.parser.Caveat;
import io.rotamq.config.parser.ConfigurationException;
import io.rotamq.config.parser.EntryListType;
import io.rotamq.config.parser.Glob;
import io.rotamq.config.parser.RawValue;
import io.rotamq.config.parser.Setting;
import io.rotamq.config.parser.Values;
import io.rotamq.core.port.OrAuto;
import io.rotamq.formats.Numbers;
import io.rotamq.formats.text.Tokens;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Warns as the settings' {@link Caveat}s say, for the top level or for one entry of a list. */
final class CaveatCheck {
    /** Bounds the pairwise comparison in generated lists. */
    private static final int MAX_COMPARED = 1_000;

    private final Values values;
    private final Collection<Setting<?>> settings;
    private final Consumer<String> warnings;
    private final Map<String, Setting<?>> byKey = new HashMap<>();

    /** What a rule of this scope may set, by key. */
    private final Map<String, RuleOption> ruleOptions = new HashMap<>();

    private record RuleOption(Setting<?> rules, Setting<?> setting) {}

    /** The settings that switch on the keys with a prefix, the shortest prefix first. */
    private final Map<String, List<Setting<?>>> switches = new TreeMap<>();

    private CaveatCheck(Values values, Collection<Setting<?>> settings, Consumer<String> warnings) {
        this.values = values;
        this.settings = settings;
        this.warnings = warnings;
        for (Setting<?> setting : settings) {
            byKey.put(setting.key(), setting);
            if (setting.type() instanceof EntryListType list
                    && setting.caveats().contains(Caveat.FIRST_MATCH)) {
                for (Setting<?> option : list.entry().settings().values()) {
                    ruleOptions.put(option.key(), new RuleOption(setting, option));
                }
            }
            for (Caveat caveat : setting.caveats()) {
                if (caveat instanceof Caveat.Enables(String prefix)) {
                    switches.computeIfAbsent(prefix, _ -> new ArrayList<>()).add(setting);
                }
            }
        }
    }

    static void check(Values values, List<Setting<?>> settings) throws ConfigurationException {
        new CaveatCheck(values, settings, values::warn).check(settings, values);
    }

    /**
     * @param written those of the settings that this scope may have set itself
     * @param inherited what the entries of its lists take their defaults from
     */
    private void check(Collection<Setting<?>> written, Values inherited)
            throws ConfigurationException {
        Map<List<String>, List<Setting<?>>> unused = new LinkedHashMap<>();
        for (Setting<?> setting : settings) {
            if (!written.contains(setting) || isDefault(setting) || values.isImplied(setting)) {
                continue;
            }
            Optional<List<String>> missing =
                    requirements(setting).filter(this::isUnmet).findFirst();
            if (missing.isPresent()) {
                unused.computeIfAbsent(missing.get(), _ -> new ArrayList<>()).add(setting);
            } else {
                problems(setting).forEach(problem -> warn(setting, problem));
            }
            if (setting.type() instanceof EntryListType list) {
                checkEntries(setting, list, inherited);
            }
        }
        unused.forEach(this::warnOfUnused);
    }

    private void warnOfUnused(List<String> anyOf, List<Setting<?>> unused) {
        String others = unused.stream().skip(1).map(Setting::key).collect(Collectors.joining(", "));
        warn(
                unused.getFirst(),
                "has no effect without "
                        + anyOf.stream()
                                .map(this::asWrittenHere)
                                .collect(Collectors.joining(" or "))
                        + (others.isEmpty() ? "" : "; the same holds for " + others));
    }

    /** An option may have another key in a rule than as the default of all rules. */
    private String asWrittenHere(String line) {
        String key = line.split(": ", 2)[0];
        RuleOption option = ruleOptions.get(key);
        Setting<?> general = option == null ? null : option.setting().fallback();
        return general == null
                ? line
                : general.key() + line.substring(key.length()) + " or a rule with " + line;
    }

    private Stream<List<String>> requirements(Setting<?> setting) {
        Stream<List<String>> ofSections =
                switches.entrySet().stream()
                        .filter(each -> setting.key().startsWith(each.getKey()))
                        .map(Map.Entry::getValue)
                        .filter(enablers -> !enablers.contains(setting))
                        .map(enablers -> enablers.stream().map(this::enablingLine).toList());
        return Stream.concat(
                ofSections,
                setting.caveats().stream()
                        .flatMap(each ->
                                each instanceof Caveat.Needs(var anyOf)
                                        ? Stream.of(anyOf)
                                        : Stream.empty()));
    }

    private String enablingLine(Setting<?> setting) {
        return setting.key() + (values.get(setting) instanceof Boolean ? ": true" : "");
    }

    private boolean isUnmet(List<String> anyOf) {
        return anyOf.stream().noneMatch(this::holds);
    }

    /** A line about a key of another scope is not known to be missing. */
    private boolean holds(String line) {
        String[] parts = line.split(": ", 2);
        RuleOption option = ruleOptions.get(parts[0]);
        Setting<?> other = option == null ? byKey.get(parts[0]) : option.setting();
        if (other == null) {
            return true;
        }
        if (parts.length == 1) {
            return !isDefault(other);
        }
        return shown(values, other).equals(parts[1])
                || (option != null && someRuleHas(option, parts[1]));
    }

    private boolean someRuleHas(RuleOption option, String value) {
        try {
            for (Object rule : (List<?>) values.get(option.rules())) {
                Values scope = values.with(((RawValue.Entry) rule).assigned());
                if (shown(scope, option.setting()).equals(value)) {
                    return true;
                }
            }
            return false;
        } catch (ConfigurationException impossible) { // the rules have been read before
            throw new IllegalStateException(impossible);
        }
    }

    private Stream<String> problems(Setting<?> setting) {
        String typed = Tokens.unquote(values.text(setting));
        Stream<Optional<String>> declared =
                setting.caveats().stream()
                        .map(caveat ->
                                switch (caveat) {
                                    case Caveat.BareBytes() -> bareBytes(setting, typed);
                                    case Caveat.CappedBy(String key) -> capped(setting, key);
                                    case Caveat.IgnoredWith(String line) ->
                                            Optional.of("has no effect with " + line)
                                                    .filter(_ -> holds(line));
                                    case Caveat.NotAList() -> PatternWarnings.list(typed);
                                    case Caveat.Needs _, Caveat.Enables _, Caveat.FirstMatch _ ->
                                            Optional.<String>empty();
                                });
        return values.get(setting) instanceof Glob glob
                ? PatternWarnings.of(glob).stream()
                : declared.flatMap(Optional::stream);
    }

    private Optional<String> bareBytes(Setting<?> setting, String typed) {
        String same = shown(values, setting);
        if (!Numbers.isBare(typed) || same.matches("0\\D*")) {
            return Optional.empty();
        }
        return Optional.of(
                "%s means %1$s bytes; write %s, or the unit that you mean, as in %1$sMiB"
                        .formatted(typed, Numbers.isBare(same) ? same + "B" : same));
    }

    private Optional<String> capped(Setting<?> setting, String key) {
        Setting<?> cap = Objects.requireNonNull(byKey.get(key), key);
        long most = number(values, cap);
        return number(values, setting) > most && !isAuto(setting)
                ? Optional.of(
                        "counts as %s, the value of %s; raise that too, or write %1$s"
                                .formatted(isAuto(cap) ? most : shown(values, cap), key))
                : Optional.empty();
    }

    private boolean isAuto(Setting<?> setting) {
        return values.get(setting) instanceof OrAuto<?> value && value.isAuto();
    }

    /** The value of a numeric setting, or the one that its {@code auto} starts from. */
    static long number(Values values, Setting<?> setting) {
        Object value = values.get(setting);
        return ((Number) (value instanceof OrAuto<?> limit ? limit.value() : value)).longValue();
    }

    private void checkEntries(Setting<?> setting, EntryListType list, Values inherited)
            throws ConfigurationException {
        List<Setting<?>> fields = list.entry().settings().values().stream().distinct().toList();
        List<List<Glob>> earlier = new ArrayList<>();
        for (Object each : (List<?>) values.get(setting)) {
            RawValue.Entry entry = (RawValue.Entry) each;
            Values scope = inherited.with(entry.assigned());
            new CaveatCheck(scope, fields, warnings)
                    .check(entry.assigned().keySet(), Values.of(Map.of()));
            if (setting.caveats().contains(Caveat.FIRST_MATCH) && earlier.size() < MAX_COMPARED) {
                List<Glob> patterns =
                        fields.stream()
                                .map(scope::get)
                                .filter(Glob.class::isInstance)
                                .map(Glob.class::cast)
                                .toList();
                PatternWarnings.overridden(patterns, earlier)
                        .ifPresent(problem -> values.warn(entry, problem));
                earlier.add(patterns);
            }
        }
    }

    /** Writing a default changes nothing, and so deserves no warning. */
    private boolean isDefault(Setting<?> setting) {
        return !values.isSet(setting) || values.get(setting).equals(values.fallbackOf(setting));
    }

    private static <T> String shown(Values scope, Setting<T> setting) {
        return setting.type().show(scope.get(setting));
    }

    private void warn(Setting<?> setting, String problem) {
        warnings.accept(String.valueOf(values.conflict(setting, problem).getMessage()));
    }
}
