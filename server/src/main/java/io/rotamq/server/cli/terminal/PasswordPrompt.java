package io.rotamq.server.cli.terminal;

import java.io.BufferedReader;
import java.io.Console;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Asks for a password. */
@FunctionalInterface
public interface PasswordPrompt {

    /** The password; null if there is none. */
    @Nullable String read(String prompt) throws IOException;

    /** On the terminal, twice and without echo; without a terminal, a line of standard input. */
    @SuppressWarnings("SystemConsoleNull") // the Javadoc allows null
    static PasswordPrompt fromConsole() {
        return prompt -> {
            Console console = System.console();
            if (console == null || !console.isTerminal()) {
                return readLine();
            }
            char[] first = console.readPassword("%s", prompt);
            char[] second = console.readPassword("Again: ");
            if (!Arrays.equals(first, second)) {
                throw new IOException("the two passwords differ");
            }
            return first == null ? null : new String(first);
        };
    }

    /** Decodes strictly: a replacement character would set a password that nobody knows. */
    private static @Nullable String readLine() throws IOException {
        // Latin-1 keeps the bytes, so that only the first line has to be valid.
        String line =
                new BufferedReader(new InputStreamReader(System.in, StandardCharsets.ISO_8859_1))
                        .readLine();
        if (line == null) {
            return null;
        }
        try {
            String text =
                    StandardCharsets.UTF_8
                            .newDecoder()
                            .decode(StandardCharsets.ISO_8859_1.encode(line))
                            .toString();
            return text.startsWith("\uFEFF") ? text.substring(1) : text;
        } catch (CharacterCodingException e) {
            throw new IOException("the password on standard input is not UTF-8 text", e);
        }
    }
}
