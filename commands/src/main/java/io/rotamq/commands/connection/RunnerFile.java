package io.rotamq.commands.connection;

import io.rotamq.config.parser.ConfigurationException;
import io.rotamq.config.parser.Schema;
import io.rotamq.config.parser.Setting;
import io.rotamq.config.parser.ValueType;
import io.rotamq.config.parser.Values;
import io.rotamq.config.parser.YamlFile;
import io.rotamq.formats.text.Tokens;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;

/**
 * Gives {@code rotamq work} the options of a YAML file, by turning them into arguments. The keys
 * follow from the command's flags, so the runner knows nothing of it.
 */
public final class RunnerFile {
    private static final String FLAG = "--config";
    private static final String GROUP = "--group";
    private static final String DELIMITER = "--";

    /** Options in whose value a space or a quote at either end may be meant. */
    private static final Set<String> VERBATIM = Set.of("--password", "--sql");

    private static final Setting<List<String>> FILTER =
            setting("filter", new Arguments("a topic filter", false, (text, _) -> token(text)));
    private static final Setting<List<String>> COMMAND = setting("command", new CommandLineType());

    private RunnerFile() {}

    /** Adds {@code --config} to the command. */
    public static CommandLine withFlag(CommandLine command) {
        command.getCommandSpec()
                .addOption(
                        OptionSpec.builder(FLAG)
                                .type(Path.class)
                                .paramLabel("FILE")
                                .description(
                                        "A YAML file with these options as its keys, and with"
                                                + " filter and command. Arguments override it.")
                                .build());
        return command;
    }

    public static boolean isGiven(ParseResult given) {
        return given.hasMatchedOption(FLAG);
    }

    /** The original arguments, with what they leave out and the file has. */
    public static String[] expand(ParseResult given) throws ConfigurationException {
        Map<OptionSpec, Setting<List<String>>> options = new LinkedHashMap<>();
        given.commandSpec().options().stream()
                .filter(option -> !option.usageHelp() && !option.longestName().equals(FLAG))
                .forEach(option -> options.put(option, setting(option)));
        List<Setting<?>> keys = new ArrayList<>(options.values());
        keys.addAll(List.of(FILTER, COMMAND));
        Path file = given.matchedOptionValue(FLAG, Path.of(""));
        Values values = Values.of(YamlFile.read(file, Schema.of(keys)));

        List<String> original = given.originalArgs();
        int delimiter = original.indexOf(DELIMITER);
        int commandWords = delimiter < 0 ? 0 : original.size() - delimiter - 1;
        boolean hasSource = given.hasMatchedOption(GROUP) || positionals(given) > commandWords;
        List<String> all = new ArrayList<>(original.subList(0, 1));
        options.forEach((option, setting) -> {
            boolean overridden =
                    given.hasMatchedOption(option)
                            || hasSource && option.longestName().equals(GROUP);
            if (!overridden && values.isSet(setting)) {
                values.get(setting).forEach(value -> add(option, value, all));
            }
        });
        if (!hasSource && values.isSet(FILTER)) {
            all.addAll(values.get(FILTER));
        }
        all.addAll(original.subList(1, original.size()));
        if (delimiter < 0 && values.isSet(COMMAND)) {
            all.add(DELIMITER);
            all.addAll(values.get(COMMAND));
        }
        return all.toArray(String[]::new);
    }

    private static int positionals(ParseResult given) {
        return given.matchedPositionalsSet().stream()
                .mapToInt(each -> each.originalStringValues().size())
                .sum();
    }

    private static void add(OptionSpec option, String value, List<String> arguments) {
        if (option.type() != boolean.class) {
            arguments.add(option.longestName() + "=" + value);
        } else if (Boolean.parseBoolean(value)) {
            arguments.add(option.longestName());
        }
    }

    private static Setting<List<String>> setting(String key, ValueType<List<String>> type) {
        return Setting.of(key, type, "", "");
    }

    private static Setting<List<String>> setting(OptionSpec option) {
        String allowed = option.type() == boolean.class ? "true or false" : option.paramLabel();
        return setting(
                option.longestName().substring(2),
                new Arguments(
                        allowed, option.isMultiValue(), (text, base) -> value(option, text, base)));
    }

    /** Checks what picocli would, so that the error has the line. */
    private static String value(OptionSpec option, String text, Path base)
            throws ValueType.InvalidValue {
        if (VERBATIM.contains(option.longestName())) {
            return text;
        }
        String token = token(text);
        Class<?> type = option.type();
        if (type == boolean.class) {
            return Tokens.bool(token)
                    .orElseThrow(() -> new ValueType.InvalidValue("is neither true nor false"))
                    .toString();
        }
        if ((type == int.class || type == Integer.class) && !token.matches("[-+]?\\d{1,9}")) {
            throw new ValueType.InvalidValue("is not a whole number");
        }
        if (type.isEnum()) {
            return choice(type.getEnumConstants(), token);
        }
        boolean sqlite =
                option.longestName().equals("--database") && !token.matches("(?s).*[:=].*");
        return type == Path.class || sqlite ? resolve(base, token) : token;
    }

    private static String choice(Object[] choices, String token) throws ValueType.InvalidValue {
        List<String> names = Stream.of(choices).map(each -> Tokens.fold(each.toString())).toList();
        if (!names.contains(Tokens.fold(token))) {
            throw new ValueType.InvalidValue("is not one of " + String.join(", ", names));
        }
        return Tokens.fold(token);
    }

    private static String token(String text) throws ValueType.InvalidValue {
        String token = Tokens.unquote(text);
        if (token.isEmpty()) {
            throw new ValueType.InvalidValue("is empty");
        }
        return token;
    }

    private static String resolve(Path base, String path) throws ValueType.InvalidValue {
        try {
            return base.resolve(path).toString();
        } catch (InvalidPathException e) {
            throw new ValueType.InvalidValue("is not a path");
        }
    }

    /** The values of one option; several if it is repeatable. */
    private record Arguments(String allowed, boolean list, ValueType.Parser<String> each)
            implements ValueType<List<String>> {
        @Override
        public List<String> parse(String text, Path base) throws InvalidValue {
            List<String> values = new ArrayList<>();
            for (String item : list && text.isEmpty() ? new String[0] : text.split("\0", -1)) {
                values.add(each.parse(item, base));
            }
            return values;
        }

        /** No argument can contain it. */
        @Override
        public String separator() {
            return "\0";
        }
    }

    /** A program and its arguments, which no shell splits. */
    private static final class CommandLineType implements ValueType<List<String>> {
        @Override
        public List<String> parse(String text, Path base) throws InvalidValue {
            List<String> words = new ArrayList<>(List.of(text.split(separator(), -1)));
            String program = token(words.getFirst());
            String path = program.contains("/") ? resolve(base, program) : program;
            if (words.size() == 1 && program.contains(" ") && !Files.exists(Path.of(path))) {
                throw new InvalidValue("has spaces, and no shell splits it");
            }
            words.set(0, path);
            return words;
        }

        @Override
        public String allowed() {
            return "a program, or a list such as [./send.sh, --fast]";
        }

        @Override
        public boolean list() {
            return true;
        }

        @Override
        public String separator() {
            return "\0";
        }
    }
}
