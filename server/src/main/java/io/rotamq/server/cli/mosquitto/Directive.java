package io.rotamq.server.cli.mosquitto;

import io.rotamq.formats.text.TextFile;
import io.rotamq.formats.text.Tokens;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * A line of a Mosquitto file that is neither blank nor a comment.
 *
 * @param number counted from 1
 * @param text without surrounding spaces
 */
record Directive(Path file, int number, String text) {
    private static final int MAX_MEBIBYTES = 64;
    private static final Pattern SPACES = Pattern.compile("[ \t]+");

    static List<Directive> read(Path file) throws IOException {
        return parse(file, TextFile.read(file, MAX_MEBIBYTES));
    }

    /** Reads the file that this line names; if that fails, the error names this line. */
    List<Directive> readNamedFile(PathResolver paths) throws IOException {
        Path named = paths.resolve(this);
        String content;
        try {
            content = TextFile.read(named, MAX_MEBIBYTES);
        } catch (IOException e) {
            throw error(key() + " " + e.getMessage() + paths.hint(this));
        }
        return parse(named, content);
    }

    private static List<Directive> parse(Path file, String content) throws IOException {
        List<Directive> directives = new ArrayList<>();
        String[] lines = content.split("\n", -1);
        for (int i = 0; i < lines.length; i++) {
            Directive line = new Directive(file, i + 1, lines[i].trim());
            // Mosquitto ends a line at LF only; splitting elsewhere could uncomment a rule.
            if (line.text.indexOf('\r') >= 0 || lines[i].indexOf('\0') >= 0) {
                throw line.error(
                        "a stray CR or NUL; save the file as UTF-8 with LF or CRLF line ends");
            }
            if (!line.text.isEmpty() && !line.text.startsWith("#")) {
                directives.add(line);
            }
        }
        return directives;
    }

    String key() {
        return SPACES.split(text, 2)[0];
    }

    /** The rest of the line. */
    String value() throws IOException {
        String value = text.substring(key().length()).trim();
        if (value.isEmpty()) {
            throw error(Tokens.abbreviate(key()) + " has no value");
        }
        return value;
    }

    /** The words of the value, up to a trailing comment; at least one. */
    List<String> words() throws IOException {
        List<String> words =
                SPACES.splitAsStream(value()).takeWhile(word -> !word.startsWith("#")).toList();
        if (words.isEmpty()) {
            throw error(key() + " has no value");
        }
        return words;
    }

    String word() throws IOException {
        return words().getFirst();
    }

    boolean flag() throws IOException {
        return Tokens.bool(word()).orElseThrow(() -> error(key() + " is neither true nor false"));
    }

    long integer() throws IOException {
        if (!word().matches("[-+]?[0-9]{1,18}")) {
            throw error(key() + " is not a whole number");
        }
        return Long.parseLong(word());
    }

    String location() {
        return file + ":" + number;
    }

    IOException error(String problem) {
        return new IOException(location() + ": " + problem);
    }
}
