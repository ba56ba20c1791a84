package io.rotamq.server.security;

import io.rotamq.formats.text.FileErrors;
import io.rotamq.formats.text.TextFile;
import io.rotamq.formats.text.Tokens;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The users file: lines {@code name:hash} as {@code rotamq passwd} or {@code mosquitto_passwd}
 * writes them, blank lines and # comments. The name is all that precedes the hash, so it can
 * contain colons and spaces.
 */
public final class UsersFile {
    /** PBKDF2 iterations of a new hash, unless others are asked for. */
    public static final int DEFAULT_ITERATIONS = PasswordHash.ITERATIONS;

    public static final int MAX_ITERATIONS = PasswordHash.MOST_ITERATIONS;

    private static final int MAX_MEBIBYTES = 256;

    private record Entry(int index, String name, StoredPassword password) {}

    private UsersFile() {}

    /**
     * Reads the users.
     *
     * @throws IOException when it cannot; the message names file, line and reason
     */
    static Map<String, StoredPassword> read(Path file) throws IOException {
        Map<String, StoredPassword> users = new LinkedHashMap<>();
        List<String> lines = TextFile.read(file, MAX_MEBIBYTES).lines().toList();
        parse(file, lines).forEach((name, entry) -> users.put(name, entry.password()));
        return users;
    }

    /** Whether the text is a hash from {@code mosquitto_passwd} that the file can hold. */
    public static boolean isMosquittoHash(String text) {
        return MosquittoHash.parse(text) != null;
    }

    /**
     * Adds a user or changes a password, creating the file if needed. All other lines stay.
     *
     * @param iterations 1 to {@link #MAX_ITERATIONS}
     */
    public static void set(Path file, String name, byte[] password, int iterations)
            throws IOException {
        if (name.isEmpty() || isComment(name) || name.chars().anyMatch(Character::isISOControl)) {
            throw new IOException(
                    "a user name is not empty, does not begin with # and has no control"
                            + " characters");
        }
        String line = name + ":" + PasswordHash.of(password, iterations).text();
        String text = Files.exists(file) ? TextFile.read(file, MAX_MEBIBYTES) : "";
        List<String> lines = new ArrayList<>(text.lines().toList());
        Entry existing = parse(file, lines).get(name);
        if (existing == null) {
            lines.add(line);
        } else {
            lines.set(existing.index(), line);
        }
        String newline = text.contains("\r\n") ? "\r\n" : "\n";
        try {
            SecretFile.write(file, String.join(newline, lines) + newline);
        } catch (IOException e) {
            throw new IOException(file + ": cannot write the users: " + FileErrors.cause(e), e);
        }
    }

    private static Map<String, Entry> parse(Path file, List<String> lines) throws IOException {
        Map<String, Entry> users = new LinkedHashMap<>();
        for (int i = 0; i < lines.size(); i++) {
            String line = lines.get(i);
            if (Tokens.strip(line).isEmpty() || isComment(line)) {
                continue;
            }
            String where = file + ":" + (i + 1) + ": ";
            Entry entry = entry(i, line);
            if (entry == null) {
                throw new IOException(where + problem(line));
            }
            if (users.put(entry.name(), entry) != null) {
                throw new IOException(where + "the user " + entry.name() + " is there twice");
            }
        }
        return users;
    }

    private static boolean isComment(String line) {
        return Tokens.strip(line).startsWith("#");
    }

    private static @Nullable Entry entry(int index, String line) {
        int colon =
                Math.max(line.lastIndexOf(":" + PasswordHash.SCHEME + ":"), line.lastIndexOf(":$"));
        if (colon <= 0) {
            return null;
        }
        String hash = Tokens.strip(line.substring(colon + 1));
        StoredPassword password =
                hash.startsWith("$") ? MosquittoHash.parse(hash) : PasswordHash.parse(hash);
        return password == null ? null : new Entry(index, line.substring(0, colon), password);
    }

    private static String problem(String line) {
        return line.contains(":$")
                ? "the hash is damaged, or is none of mosquitto_passwd's $6$, $7$ and $argon2id$"
                        + " (up to 64 MiB); set the password again with rotamq passwd"
                : "not of the form name:hash, as rotamq passwd writes it";
    }
}
