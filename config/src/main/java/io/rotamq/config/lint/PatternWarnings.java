package io.rotamq.config.lint;

import static io.rotamq.config.parser.ValueTypes.quoted;

import io.rotamq.config.parser.Glob;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Finds names and patterns that are written as a list or in the syntax of another program. */
final class PatternWarnings {
    /** With {@code =} it is a certificate's subject, and a bare {@code |} is in names of Auth0. */
    private static final Pattern LIST =
            Pattern.compile("[^=]*[^=,;\\s]\\s*([,;]| \\|)\\s*[^=,;\\s][^=]*");

    private static final Pattern SEPARATOR = Pattern.compile("\\s*[,;|]\\s*");
    private static final Pattern FOREIGN =
            Pattern.compile("^[\\^!]|\\$$|^\\.[*+]$|\\?|\\\\[dw.]|\\[.+]|\\(.+\\|.+\\)");

    private PatternWarnings() {}

    static Optional<String> of(Glob glob) {
        String text = glob.pattern();
        return list(text)
                .or(() ->
                        FOREIGN.matcher(text).find()
                                ? Optional.of(
                                        quoted(text)
                                                + " is matched literally, except for *;"
                                                + " write * for any characters, and one"
                                                + " entry for each alternative")
                                : Optional.empty());
    }

    static Optional<String> list(String text) {
        if (text.length() > 1_000 || !LIST.matcher(text).matches()) {
            return Optional.empty();
        }
        String each =
                Arrays.stream(SEPARATOR.split(text.replaceAll("^[\\[{(]|[]})]$", ""), -1))
                        .limit(3)
                        .map(name -> quoted(name))
                        .collect(Collectors.joining(", then "));
        return Optional.of(
                quoted(text) + " is one value, not a list; write one at a time: " + each);
    }

    /**
     * Only a * matches a *, so matching the later patterns as text proves that they are covered.
     */
    static Optional<String> overridden(List<Glob> patterns, List<List<Glob>> earlier) {
        for (int i = 0; i < earlier.size(); i++) {
            List<Glob> first = earlier.get(i);
            if (IntStream.range(0, first.size())
                    .allMatch(n -> first.get(n).matches(patterns.get(n).pattern()))) {
                return Optional.of(
                        "has no effect, because only the first entry that matches applies; move it above entry %d, or merge the two"
                                .formatted(i + 1));
            }
        }
        return Optional.empty();
    }
}
