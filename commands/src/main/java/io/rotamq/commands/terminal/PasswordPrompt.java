package io.rotamq.commands.terminal;

import io.rotamq.formats.text.TextFile;
import java.io.BufferedReader;
import java.io.Console;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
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
        // One reader for all prompts, since it reads ahead.
        BufferedReader input = TextFile.reader(System.in);
        return prompt -> {
            Console console = System.console();
            if (console == null || !console.isTerminal()) {
                return readLine(input);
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
    private static @Nullable String readLine(BufferedReader input) throws IOException {
        try {
            return input.readLine();
        } catch (CharacterCodingException e) {
            throw new IOException("the password on standard input is not UTF-8 text", e);
        }
    }
}
