package io.rotamq.runner.postgres;

import io.rotamq.formats.text.TextFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** libpq's password file, whose lines are {@code host:port:database:user:password}. */
final class PasswordFile {
    static final String DEFAULT = ".pgpass";

    private PasswordFile() {}

    /**
     * The password of the first line that matches, or null.
     *
     * @param wanted the values of the first four fields
     */
    static @Nullable String find(Path file, List<String> wanted) throws IOException {
        if (!Files.isRegularFile(file) || !Files.isReadable(file)) {
            return null;
        }
        return TextFile.read(file, 1)
                .lines()
                .filter(line -> !line.startsWith("#"))
                .map(PasswordFile::fields)
                .filter(fields -> fields.size() > wanted.size() && matches(fields, wanted))
                .map(fields -> unescape(fields.get(wanted.size())))
                .findFirst()
                .orElse(null);
    }

    private static boolean matches(List<String> fields, List<String> wanted) {
        return IntStream.range(0, wanted.size())
                .allMatch(i ->
                        fields.get(i).equals("*") || unescape(fields.get(i)).equals(wanted.get(i)));
    }

    /** Still escaped, so that an escaped asterisk is no wildcard. */
    private static List<String> fields(String line) {
        List<String> fields = new ArrayList<>();
        int start = 0;
        for (int i = 0; i < line.length(); i += line.charAt(i) == '\\' ? 2 : 1) {
            if (line.charAt(i) == ':') {
                fields.add(line.substring(start, i));
                start = i + 1;
            }
        }
        fields.add(line.substring(start));
        return fields;
    }

    private static String unescape(String field) {
        return field.replaceAll("\\\\(.)", "$1");
    }
}
