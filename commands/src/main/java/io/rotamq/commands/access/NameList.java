package io.rotamq.commands.access;

import io.rotamq.formats.text.TextFile;
import io.rotamq.formats.text.Tokens;
import io.rotamq.formats.text.UserNames;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * Reads user names, one per line, as an editor or a spreadsheet with one column saves them. A line
 * that may be something else is refused, because it would become a user that can log in.
 */
final class NameList {
    private static final int MAX_MEBIBYTES = 64;
    private static final Set<String> HEADERS =
            Set.of(
                    "name",
                    "names",
                    "user",
                    "users",
                    "username",
                    "usernames",
                    "device",
                    "deviceid",
                    "id");
    private static final Pattern OUTER_SEPARATORS = Pattern.compile("^[,;\t]+|[,;\t]+$");
    private static final Pattern SEPARATOR = Pattern.compile("[,;|\\h]");

    /** A comment, a spreadsheet's hint at its separator, or a Markdown fence. */
    private static final Pattern NO_NAME = Pattern.compile("(?i)#.*|sep=.?|```\\w*");

    private NameList() {}

    /**
     * Returns each name once, in the order of the file.
     *
     * @throws IOException with the file, the line and the cause
     */
    static List<String> read(Path file, Consumer<String> warnings) throws IOException {
        Path source = file.toString().equals("-") ? Path.of("/dev/stdin") : file;
        List<String> lines = TextFile.read(source, MAX_MEBIBYTES).lines().toList();
        Set<String> names = new LinkedHashSet<>();
        int repeated = 0;
        for (int i = 0; i < lines.size(); i++) {
            String where = file + ":" + (i + 1) + ": ";
            String cell =
                    Tokens.strip(
                            OUTER_SEPARATORS.matcher(Tokens.strip(lines.get(i))).replaceAll(""));
            String name = Tokens.unquote(cell);
            if (name.isEmpty() || NO_NAME.matcher(cell).matches()) {
                continue;
            }
            if (names.isEmpty() && HEADERS.contains(Tokens.fold(name))) {
                warnings.accept(where + "\"" + name + "\" is taken for a header");
                continue;
            }
            Optional<String> problem = problem(name);
            if (problem.isPresent()) {
                throw new IOException(
                        where + "\"" + Tokens.abbreviate(name) + "\": " + problem.get());
            }
            repeated += names.add(name) ? 0 : 1;
        }
        if (names.isEmpty()) {
            throw new IOException(file + ": has no names");
        }
        if (repeated > 0) {
            warnings.accept(file + ": " + repeated + " lines repeat a name");
        }
        return List.copyOf(names);
    }

    private static Optional<String> problem(String name) {
        return SEPARATOR.matcher(name).find()
                ? Optional.of(
                        "is not one name; keep one column and no title, and give a name with a"
                                + " space or comma as an argument")
                : UserNames.problem(name);
    }
}
