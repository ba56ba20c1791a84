package io.rotamq.config.parser;

import io.rotamq.config.parser.ValueType.InvalidValue;
import io.rotamq.formats.text.Tokens;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The non-numeric value types: keywords, text, paths, patterns and lists of them. */
public final class ValueTypes {
    private ValueTypes() {}

    public static ValueType<Boolean> flag() {
        return ValueType.of(
                "true or false",
                (text, _) -> valid(Tokens.bool(text), text, "neither true nor false"));
    }

    /** Any text, including the empty string. */
    public static ValueType<String> text() {
        return new Text(false, false);
    }

    /** Text of comma-separated items, which a file may also give as a list. */
    public static ValueType<String> commaSeparated() {
        return new Text(true, false);
    }

    /** Text that is never shown. */
    public static ValueType<String> secret() {
        return new Text(false, true);
    }

    /** A host name or an address to listen on. */
    public static ValueType<String> host() {
        return new HostType();
    }

    /** The path of an HTTP request. */
    public static ValueType<String> urlPath() {
        String allowed = "a path that begins with /";
        return ValueType.of(
                allowed,
                (text, _) -> {
                    String token = Tokens.unquote(text);
                    if (!token.matches("/[^\\s?#]*")) {
                        throw new InvalidValue(quoted(text) + " is not " + allowed);
                    }
                    return token;
                });
    }

    public static <E extends Enum<E>> ValueType<E> choice(Class<E> type) {
        return new Choice<>(List.of(type.getEnumConstants()));
    }

    /** One or more of the constants, separated by commas. */
    public static <E extends Enum<E>> ValueType<List<E>> choices(Class<E> type) {
        return new Choices<>(new Choice<>(List.of(type.getEnumConstants())));
    }

    public static ValueType<Path> directory() {
        String allowed = "the path of a directory";
        return ValueType.of(
                allowed, (text, base) -> valid(resolve(text, base), text, "not " + allowed));
    }

    /** An optional file. */
    public static ValueType<Optional<Path>> file() {
        String allowed = "the path of a file";
        return ValueType.optional(
                allowed,
                (text, base) ->
                        text.isEmpty()
                                ? Optional.empty()
                                : Optional.of(valid(resolve(text, base), text, "not " + allowed)));
    }

    /** An optional regular expression. */
    public static ValueType<Optional<Pattern>> regex() {
        return ValueType.optional("a regular expression", (text, _) -> compile(text));
    }

    public static ValueType<Glob> glob() {
        return ValueType.of(
                "a pattern in which * stands for any characters",
                (text, _) -> parseGlob(text),
                Glob::pattern);
    }

    private static <T> T valid(Optional<T> value, String text, String otherwise)
            throws InvalidValue {
        return value.orElseThrow(() -> new InvalidValue(quoted(text) + " is " + otherwise));
    }

    private static Optional<Pattern> compile(String text) throws InvalidValue {
        try {
            return text.isEmpty() ? Optional.empty() : Optional.of(Pattern.compile(text));
        } catch (PatternSyntaxException e) {
            throw new InvalidValue(
                    quoted(text) + " is not a regular expression: " + e.getDescription());
        }
    }

    private static Glob parseGlob(String text) throws InvalidValue {
        if (text.isEmpty()) {
            throw new InvalidValue("the pattern is empty and would match nothing");
        }
        if (!StandardCharsets.UTF_8.newEncoder().canEncode(text) || text.indexOf('\0') >= 0) {
            throw new InvalidValue(
                    "the pattern is not a valid MQTT string and would match nothing");
        }
        return new Glob(text);
    }

    private record Text(boolean list, boolean secret) implements ValueType<String> {
        @Override
        public String parse(String text, Path base) {
            return text;
        }

        @Override
        public String allowed() {
            return "any text";
        }

        @Override
        public String show(String value) {
            return secret && !value.isEmpty() ? "******" : value;
        }
    }

    private record Choice<E extends Enum<E>>(List<E> constants) implements ValueType<E> {
        private static final Map<String, String> SYNONYMS =
                Map.of(
                        "warning", "warn", "tls1.2", "tlsv1.2", "tls1.3", "tlsv1.3", "1.2",
                        "tlsv1.2", "1.3", "tlsv1.3");

        @Override
        public E parse(String text, Path base) throws InvalidValue {
            String word = Tokens.fold(text);
            String flag = Tokens.bool(text).map(String::valueOf).orElse(word);
            for (E constant : constants) {
                String name = Tokens.fold(show(constant));
                if (name.equals(word) || name.equals(flag) || name.equals(SYNONYMS.get(word))) {
                    return constant;
                }
            }
            throw new InvalidValue(quoted(text) + " is not one of the allowed values");
        }

        @Override
        public String allowed() {
            return constants.stream().map(this::show).collect(Collectors.joining(", "));
        }

        @Override
        public String show(E value) {
            return value instanceof Keyword spelled
                    ? spelled.spelling()
                    : value.name().toLowerCase(Locale.ROOT);
        }
    }

    private record Choices<E extends Enum<E>>(Choice<E> choice) implements ValueType<List<E>> {
        @Override
        public List<E> parse(String text, Path base) throws InvalidValue {
            Stream.Builder<E> chosen = Stream.builder();
            for (String item : text.split(",", -1)) {
                chosen.add(choice.parse(item.strip(), base));
            }
            return chosen.build().distinct().sorted().toList();
        }

        @Override
        public String allowed() {
            return "a list of " + choice.allowed();
        }

        @Override
        public String show(List<E> value) {
            return value.stream().map(choice::show).collect(Collectors.joining(","));
        }

        @Override
        public boolean list() {
            return true;
        }
    }

    /** An enum whose keywords differ from its lower-case names. */
    public interface Keyword {
        String spelling();
    }

    public static String quoted(String text) {
        return '"' + Tokens.abbreviate(text) + '"';
    }

    /**
     * Surrounding spaces are dropped unless the path exists with them, so that a store which was
     * created under such a name is still found. {@link YamlDocument} has already removed a trailing
     * no-break space.
     */
    private static Optional<Path> resolve(String text, Path base) {
        String stripped = Tokens.strip(text);
        return Stream.of(text, stripped, stripped + "\u00A0")
                .flatMap(name -> path(name, base).stream())
                .filter(Files::exists)
                .findFirst()
                .or(() -> path(stripped, base));
    }

    private static Optional<Path> path(String text, Path base) {
        try {
            return text.isEmpty() ? Optional.empty() : Optional.of(base.resolve(text).normalize());
        } catch (InvalidPathException e) {
            return Optional.empty();
        }
    }
}
