package io.rotamq.commands.completion;

import io.rotamq.commands.connection.Contexts;
import io.rotamq.commands.terminal.CommandContext;
import io.rotamq.config.parser.Setting;
import io.rotamq.config.settings.Settings;
import io.rotamq.core.port.GroupSettings.StrategyName;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** The words that may end a command line. What a value can be follows from its help. */
final class Candidates {
    private static final Set<String> CONNECTION =
            Set.of("--context", "--admin", "--config", "--token-file", "--ca-file");

    /** Keywords as the help lists them: {@code a, b or c}. */
    private static final String WORDS = "([\\w:-]+(?:(?:, | or |, or )[\\w:-]+)+)";

    private static final Pattern IN_HELP =
            Pattern.compile("(?:^|One of |: )" + WORDS + "(?:\\.| \\()");

    private final CommandContext context;
    private final List<String> names;
    private final Function<String, CommandLine> commands;

    /** The options that say which broker to ask. */
    private final List<String> connection = new ArrayList<>();

    Candidates(CommandContext context, List<String> names, Function<String, CommandLine> commands) {
        this.context = context;
        this.names = names;
        this.commands = commands;
    }

    /** Empty where the shell should offer files. */
    List<String> of(String line) {
        List<String> words = new ArrayList<>();
        for (String word : line.stripLeading().split("\\s+", -1)) {
            words.add(word.replaceAll("['\"]", ""));
        }
        words.removeFirst();
        if (words.size() > 1 && words.getFirst().equals("help")) {
            words.removeFirst();
        }
        if (words.isEmpty() || words.subList(0, words.size() - 1).contains("--")) {
            return List.of();
        }
        String typed = words.removeLast();
        Stream<String> all =
                words.isEmpty()
                        ? names.stream()
                        : after(commands.apply(words.getFirst()).getCommandSpec(), words, typed);
        return all.filter(each -> each.startsWith(typed)).distinct().toList();
    }

    private Stream<String> after(CommandSpec root, List<String> words, String typed) {
        CommandSpec command = root;
        OptionSpec open = null;
        int parameters = 0;
        for (String word : words) {
            String[] parts = word.split("=", 2);
            OptionSpec option = word.startsWith("-") ? command.optionsMap().get(parts[0]) : null;
            if (open != null) {
                note(open, word);
                open = null;
            } else if (option != null && parts.length == 2) {
                note(option, parts[1]);
            } else if (option != null) {
                open = option.arity().min() > 0 ? option : null;
            } else if (parameters == 0 && command.subcommands().containsKey(word)) {
                command = command.subcommands().get(word).getCommandSpec();
            } else {
                parameters++;
            }
        }
        if (open != null) {
            return values(open, typed);
        }
        return typed.startsWith("-") ? options(command, typed) : words(command, parameters, typed);
    }

    private void note(OptionSpec option, String value) {
        if (CONNECTION.contains(option.longestName())) {
            connection.add(option.longestName() + "=" + value);
        }
    }

    private Stream<String> options(CommandSpec command, String typed) {
        String[] parts = typed.split("=", 2);
        OptionSpec option = command.optionsMap().get(parts[0]);
        if (option != null && parts.length == 2) {
            return values(option, parts[1]).map(value -> parts[0] + "=" + value);
        }
        return command.options().stream()
                .filter(each -> !each.hidden())
                .map(OptionSpec::longestName);
    }

    private Stream<String> words(CommandSpec command, int index, String typed) {
        return Stream.concat(
                index > 0
                        ? Stream.of()
                        : command.subcommands().values().stream()
                                .map(CommandLine::getCommandSpec)
                                .filter(each -> !each.usageMessage().hidden())
                                .map(CommandSpec::name),
                command.positionalParameters().stream()
                        .filter(parameter -> parameter.index().contains(index))
                        .flatMap(parameter -> values(parameter, typed)));
    }

    private Stream<String> values(ArgSpec argument, String typed) {
        if (argument instanceof OptionSpec option) {
            switch (option.longestName()) {
                case "--set" -> {
                    if (argument.paramLabel().equals("KEY=VALUE")) {
                        return settings(typed);
                    }
                }
                case "--group" -> {
                    return BrokerNames.groups(context, connection).stream();
                }
                case "--strategy" -> {
                    return constants(StrategyName.class);
                }
                default -> {}
            }
        }
        return switch (argument.paramLabel()) {
            case "SHARE", "GROUP" -> BrokerNames.groups(context, connection).stream();
            case "STREAM" -> BrokerNames.streams(context, connection).stream();
            case "CONTEXT" -> contexts();
            case "BOOL" -> Stream.of("true", "false");
            default -> keywords(argument);
        };
    }

    private static Stream<String> keywords(ArgSpec argument) {
        if (argument.type().isEnum()) {
            return constants(argument.type());
        }
        Matcher listed = IN_HELP.matcher(String.join(" ", argument.description()));
        return listed.find() ? split(listed.group(1)) : Stream.of();
    }

    private static Stream<String> constants(Class<?> type) {
        return Stream.of(type.getEnumConstants())
                .map(constant -> ((Enum<?>) constant).name().toLowerCase(Locale.ROOT));
    }

    /** Of {@code topic-level:N}, what the user does not fill in. */
    private static Stream<String> split(String words) {
        return Stream.of(words.split(", or |, | or "))
                .map(word -> word.replaceFirst("(?<=:)[A-Z]+$", ""))
                .filter(word -> word.equals(word.toLowerCase(Locale.ROOT)));
    }

    private static Stream<String> settings(String typed) {
        Setting<?> setting = settingOf(typed);
        if (setting == null) {
            return Settings.ALL.stream().map(each -> each.key() + "=");
        }
        String allowed = setting.type().allowed();
        return allowed.matches(WORDS)
                ? split(allowed).map(value -> setting.key() + "=" + value)
                : Stream.of();
    }

    private static @Nullable Setting<?> settingOf(String assignment) {
        return Settings.ALL.stream()
                .filter(each -> assignment.startsWith(each.key() + "="))
                .findFirst()
                .orElse(null);
    }

    private Stream<String> contexts() {
        try {
            return new Contexts(context.environment()).names().stream();
        } catch (IOException unreadable) {
            return Stream.of();
        }
    }
}
