package io.rotamq.commands.terminal;

import java.io.ByteArrayOutputStream;
import java.io.Console;
import java.io.IOException;
import java.nio.ByteBuffer;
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
        // Byte by byte, so that the next line is left for the next prompt.
        int next = System.in.read();
        if (next < 0) {
            return null;
        }
        ByteArrayOutputStream line = new ByteArrayOutputStream();
        for (; next >= 0 && next != '\n'; next = System.in.read()) {
            line.write(next);
        }
        try {
            String text =
                    StandardCharsets.UTF_8
                            .newDecoder()
                            .decode(ByteBuffer.wrap(line.toByteArray()))
                            .toString()
                            .split("\r", 2)[0];
            return text.startsWith("\uFEFF") ? text.substring(1) : text;
        } catch (CharacterCodingException e) {
            throw new IOException("the password on standard input is not UTF-8 text", e);
        }
    }
}
