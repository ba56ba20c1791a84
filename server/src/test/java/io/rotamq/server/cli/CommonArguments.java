package io.rotamq.server.cli;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The single arguments that many commands describe alike, and the command reference only once. */
final class CommonArguments {
    private static final int MANY = 6;

    /** An argument's label and its description, as the help lays them out. */
    private static final Pattern ENTRY =
            Pattern.compile("(?m)^ {2}((?:-\\w, | {4})\\S+)\\s+(.*(?:\\n {7,}.*)*)\\n");

    private final List<Argument> common;

    private record Argument(String label, String description) {
        static Argument of(MatchResult entry) {
            return new Argument(entry.group(1).strip(), entry.group(2).replaceAll("\\s+", " "));
        }

        String name() {
            return label.replaceAll("^-\\w, |=.*|[\\[\\]]", "");
        }
    }

    CommonArguments(List<String> usages) {
        Map<Argument, Integer> counts = new LinkedHashMap<>();
        usages.forEach(usage -> in(usage).forEach(each -> counts.merge(each, 1, Integer::sum)));
        common = counts.keySet().stream().filter(each -> counts.get(each) >= MANY).toList();
    }

    private static List<Argument> in(String usage) {
        return ENTRY.matcher(usage).results().map(Argument::of).toList();
    }

    String removeFrom(String usage) {
        return ENTRY.matcher(usage)
                .replaceAll(entry ->
                        common.contains(Argument.of(entry))
                                ? ""
                                : Matcher.quoteReplacement(entry.group()));
    }

    /** Those of a command that its synopsis does not show. */
    List<String> unnamedIn(String usage) {
        String synopsis = usage.replaceFirst("(?s).*?(Usage: .*?)\\n(?=\\S).*", "$1");
        return in(usage).stream()
                .filter(each -> common.contains(each) && !synopsis.contains(each.name()))
                .map(each -> "`" + each.label() + "`")
                .toList();
    }

    String section() {
        return common.stream()
                .map(each -> "| `%s` | %s |\n".formatted(each.label(), cell(each.description())))
                .collect(
                        Collectors.joining(
                                "",
                                "\n### Common arguments\n\n| Argument | Meaning |\n|---|---|\n",
                                ""));
    }

    private static String cell(String description) {
        return description.replaceAll("\\$share\\S*\\w", "`$0`");
    }
}
