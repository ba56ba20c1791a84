package io.rotamq.config.parser;

import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Function;

/**
 * The type of a setting's value: how it is parsed, described and shown. The parser, error messages
 * and the reference page use the same instance, so they cannot disagree.
 */
public interface ValueType<T> {

    /**
     * Parses one value.
     *
     * @param base the directory against which a relative path is resolved
     * @throws InvalidValue if the text is invalid
     */
    T parse(String text, Path base) throws InvalidValue;

    /** What is allowed, as a phrase: {@code a whole number from 0 to 65535}. */
    String allowed();

    /** The value as an operator would write it. */
    default String show(T value) {
        return value.toString();
    }

    /** The value as YAML. */
    default String yaml(T value) {
        return YamlText.scalar(show(value));
    }

    /**
     * Whether a YAML list of scalars is accepted, meaning the same as its items joined by the
     * {@link #separator}.
     */
    default boolean list() {
        return false;
    }

    /** The string that joins the items of a YAML list for {@link #parse}. */
    default String separator() {
        return ",";
    }

    /** Whether the value must not be shown. */
    default boolean secret() {
        return false;
    }

    /** A type of one value, which is shown by {@code toString}. */
    static <T> ValueType<T> of(String allowed, Parser<T> parser) {
        return of(allowed, parser, Object::toString);
    }

    static <T> ValueType<T> of(String allowed, Parser<T> parser, Function<T, String> show) {
        return new ValueType<>() {
            @Override
            public T parse(String text, Path base) throws InvalidValue {
                return parser.parse(text, base);
            }

            @Override
            public String allowed() {
                return allowed;
            }

            @Override
            public String show(T value) {
                return show.apply(value);
            }
        };
    }

    /** The same for a value that may be absent, and is then shown as empty text. */
    static <T> ValueType<Optional<T>> optional(String allowed, Parser<Optional<T>> parser) {
        return of(allowed, parser, value -> value.map(Object::toString).orElse(""));
    }

    /** See {@link ValueType#parse}. */
    interface Parser<T> {
        T parse(String text, Path base) throws InvalidValue;
    }

    /** Invalid text. Stackless; {@link Values} adds the origin and the key. */
    final class InvalidValue extends Exception {
        private static final long serialVersionUID = 1L;

        public InvalidValue(String problem) {
            super(problem, null, false, false);
        }
    }
}
