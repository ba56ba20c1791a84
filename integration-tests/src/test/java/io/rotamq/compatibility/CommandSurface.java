package io.rotamq.compatibility;

import io.rotamq.config.Assignment;
import io.rotamq.config.ConfigurationReader;
import io.rotamq.config.LoadedConfiguration;
import io.rotamq.config.parser.AutoType;
import io.rotamq.config.parser.ConfigurationException;
import io.rotamq.config.parser.Setting;
import io.rotamq.config.settings.Settings;
import io.rotamq.server.cli.Cli;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Lists the settings, commands and flags of the build on the class path from its own output. */
final class CommandSurface {
    private static final String ENTRIES = "a list of entries with ";
    private static final Pattern FLAG =
            Pattern.compile("(?m)^  (?:(-\\w),|   ) ((?:--[\\w-]+=?(?:, )?)+)");
    private static final Pattern SUBCOMMAND = Pattern.compile("(?m)^  ([a-z-]+)[ ,]");

    /** The help of 1.2.0 does not list these, because other commands do the same. */
    private static final List<String> UNLISTED =
            List.of(
                    "sharing",
                    "version",
                    "streams seek",
                    "streams pause",
                    "streams resume",
                    "streams update-subscription",
                    "streams redrive");

    private CommandSurface() {}

    /** Each key with its default, unless that depends on the heap, and the keys of list entries. */
    static Set<String> settings() throws ConfigurationException {
        Set<String> lines = new TreeSet<>();
        for (LoadedConfiguration.Line setting : defaults()) {
            String allowed = allowed(setting.key());
            lines.add(setting.key() + (allowed.contains("heap") ? "" : ": " + setting.value()));
            if (allowed.startsWith(ENTRIES)) {
                Stream.of(allowed.substring(ENTRIES.length()).split(", "))
                        .forEach(key -> lines.add(setting.key() + "[]." + key));
            }
        }
        // A default that is now called auto must still start from its released value.
        for (Setting<?> setting : Settings.ALL) {
            if (setting.type() instanceof AutoType<?> type) {
                lines.add(setting.key() + ": " + standard(type));
            }
        }
        return lines;
    }

    private static <T> String standard(AutoType<T> type) {
        return type.otherwise().show(type.standard());
    }

    /**
     * As {@code key=value}: the keywords and range limits that messages name and the build accepts.
     */
    static Set<String> acceptedValues() throws ConfigurationException {
        Set<String> lines = new TreeSet<>();
        for (LoadedConfiguration.Line setting : defaults()) {
            String key = setting.key();
            if (!refusal(key + "=word").isEmpty()) {
                Stream.of(allowed(key).split(",? "))
                        .map(word -> key + "=" + word)
                        .filter(each -> !each.endsWith("=") && refusal(each).isEmpty())
                        .forEach(lines::add);
            }
        }
        return lines;
    }

    /** Why an assignment is refused as an option or as a variable; empty if it is accepted. */
    static String refusal(String text) {
        Assignment assignment = Assignment.set(text);
        String variable =
                "ROTAMQ_" + assignment.key().toUpperCase(Locale.ROOT).replaceAll("[.-]", "_");
        try {
            ConfigurationReader.read(
                    null, Map.of(variable, assignment.value()), List.of(assignment));
            return "";
        } catch (ConfigurationException e) {
            return e.getMessage();
        }
    }

    /** Each command, and each of its flags; one that takes a value ends in {@code =}. */
    static Set<String> flags() {
        Set<String> lines = new TreeSet<>();
        addFlags("", lines);
        UNLISTED.stream()
                .filter(command ->
                        Cli.run((command + " --help").split(" "))
                                .out()
                                .contains("rotamq " + command))
                .forEach(command -> addFlags(command + " ", lines));
        return lines;
    }

    private static void addFlags(String command, Set<String> lines) {
        String[] help =
                Cli.output((command + "--help").split(" ")).split("(?m)^Commands\\b.*:$", -1);
        FLAG.matcher(help[0])
                .results()
                .flatMap(CommandSurface::spellings)
                .forEach(flag -> lines.add(command + flag));
        for (int section = 1; section < help.length; section++) {
            SUBCOMMAND
                    .matcher(help[section].split("\n\n", 2)[0])
                    .results()
                    .forEach(name -> addFlags(command + name.group(1) + " ", lines));
        }
    }

    /** Each long name, also together with the short one. */
    private static Stream<String> spellings(MatchResult flag) {
        String letter = flag.group(1);
        return Stream.of(flag.group(2).split(", "))
                .flatMap(name ->
                        letter == null ? Stream.of(name) : Stream.of(name, name + " " + letter));
    }

    private static List<LoadedConfiguration.Line> defaults() throws ConfigurationException {
        return ConfigurationReader.read(null, Map.of(), List.of()).lines();
    }

    private static String allowed(String key) {
        return refusal(key + "=word").replaceFirst(".*; allowed: ", "");
    }
}
