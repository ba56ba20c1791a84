package io.rotamq.commands.connection;

import io.rotamq.formats.text.TextFile;
import io.rotamq.formats.text.Tokens;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * A user's saved contexts: a file {@code NAME.json} for each, its secrets beside it, and the name
 * of the current one in {@code current-context}. Exceptions have messages for the user.
 */
public final class Contexts {
    public static final String VARIABLE = "ROTAMQ_CONTEXT";
    public static final String HELP =
            "A connection that rotamq context add has saved (default: the variable "
                    + VARIABLE
                    + ", or the current context).";

    static final Set<String> OPTIONS =
            Set.of(
                    SavedContext.ADMIN,
                    SavedContext.BROKER,
                    "ca-file",
                    "token-file",
                    "tls",
                    "username",
                    "password-file",
                    "cert",
                    "key",
                    "key-password-file");

    private static final String NAME = "[A-Za-z0-9][A-Za-z0-9._-]{0,63}";
    private static final String JSON = ".json";
    private static final List<String> SECRETS = List.of("token", "password");

    /** Null for a user without a home directory, who has no contexts. */
    private final @Nullable Path home;

    private final String variable;

    /**
     * The context that a command uses.
     *
     * @param named whether the user has asked for it by name. Otherwise its credentials go only to
     *     its own addresses.
     */
    public record Choice(SavedContext context, boolean named) {
        /** Whether its credentials may go to those admin ports. */
        public boolean covers(List<URI> addresses) {
            return named || context.adminPorts().containsAll(addresses);
        }
    }

    public Contexts(Map<String, String> environment) {
        String configuration = environment.getOrDefault("XDG_CONFIG_HOME", "");
        String user = environment.getOrDefault("HOME", "");
        if (configuration.startsWith("/")) { // the specification has relative paths ignored
            home = Path.of(configuration, "rotamq");
        } else {
            home = user.isEmpty() ? null : Path.of(user, ".config", "rotamq");
        }
        variable = Tokens.unquote(Tokens.strip(environment.getOrDefault(VARIABLE, "")));
    }

    /** By the flag {@code --context}, else by the variable, else the current one. */
    public Optional<Choice> choose(@Nullable String flag) throws IOException {
        String named = Objects.requireNonNullElse(flag, variable);
        String name = named.isEmpty() ? current() : named;
        return name.isEmpty()
                ? Optional.empty()
                : Optional.of(new Choice(read(name), !named.isEmpty()));
    }

    /** Empty if there is none. */
    String current() throws IOException {
        return home != null && Files.exists(currentFile())
                ? Tokens.strip(TextFile.read(currentFile(), 1))
                : "";
    }

    /** Makes a context current; the empty name makes none. */
    void use(String name) throws IOException {
        if (name.isEmpty()) {
            Files.deleteIfExists(currentFile());
        } else {
            write(currentFile(), read(name).name() + "\n");
        }
    }

    public List<String> names() throws IOException {
        if (home == null || !Files.isDirectory(directory())) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(directory())) {
            return files.map(file -> file.getFileName().toString())
                    .filter(file -> file.endsWith(JSON))
                    .map(file -> file.substring(0, file.length() - JSON.length()))
                    .filter(name -> name.matches(NAME))
                    .sorted()
                    .toList();
        }
    }

    SavedContext read(String name) throws IOException {
        Path file = existing(name);
        JsonNode json;
        try {
            json = JsonMapper.shared().readTree(TextFile.read(file, 1));
        } catch (JacksonException e) {
            throw new IOException(file + " is not JSON: " + e.getOriginalMessage(), e);
        }
        if (!json.isObject()) {
            throw new IOException(file + " is not a JSON object");
        }
        Map<String, String> options = new LinkedHashMap<>();
        for (Map.Entry<String, JsonNode> field : json.properties()) {
            if (!OPTIONS.contains(field.getKey()) || !field.getValue().isString()) {
                throw new IOException(
                        "%s: \"%s\" is not an option of rotamq context add with a text as its value"
                                .formatted(file, Tokens.abbreviate(field.getKey())));
            }
            options.put(field.getKey(), field.getValue().asString());
        }
        return new SavedContext(name, options);
    }

    /**
     * Replaces a context of that name.
     *
     * @param secrets by {@code token} or {@code password}; each gets a file of its own
     */
    void save(SavedContext context, Map<String, String> secrets) throws IOException {
        Map<String, String> options = new LinkedHashMap<>(context.options());
        for (Map.Entry<String, String> secret : secrets.entrySet()) {
            Path file = fileOf(context.name(), "." + secret.getKey());
            write(file, secret.getValue() + "\n");
            options.put(secret.getKey() + "-file", file.toString());
        }
        String text =
                JsonMapper.shared().writerWithDefaultPrettyPrinter().writeValueAsString(options);
        write(fileOf(context.name(), JSON), text + "\n");
        deleteSecrets(context.name(), options);
    }

    void remove(String name) throws IOException {
        Path file = existing(name);
        if (current().equals(name)) {
            use("");
        }
        Files.delete(file);
        deleteSecrets(name, Map.of());
    }

    private void deleteSecrets(String name, Map<String, String> stillUsed) throws IOException {
        for (String secret : SECRETS) {
            Path file = fileOf(name, "." + secret);
            if (!stillUsed.containsValue(file.toString())) {
                Files.deleteIfExists(file);
            }
        }
    }

    private Path existing(String name) throws IOException {
        Path file = fileOf(name, JSON);
        if (!Files.exists(file)) {
            List<String> names = names();
            throw new IOException(
                    "there is no context %s; %s"
                            .formatted(
                                    name,
                                    names.isEmpty()
                                            ? "save one with rotamq context add"
                                            : "saved: " + String.join(", ", names)));
        }
        return file;
    }

    static void requireName(String name) throws IOException {
        if (!name.matches(NAME)) {
            throw new IOException(
                    "\"%s\" is not a context's name: use up to 64 letters, digits, dots, dashes and underscores"
                            .formatted(Tokens.abbreviate(name)));
        }
    }

    private Path fileOf(String name, String ending) throws IOException {
        requireName(name);
        return directory().resolve(name + ending);
    }

    private Path directory() throws IOException {
        return requireHome().resolve("contexts");
    }

    private Path currentFile() throws IOException {
        return requireHome().resolve("current-context");
    }

    private Path requireHome() throws IOException {
        if (home == null) {
            throw new IOException("contexts need a directory: set HOME or XDG_CONFIG_HOME");
        }
        return home;
    }

    /** Atomically; a temporary file is readable by its owner alone. */
    private void write(Path file, String text) throws IOException {
        Files.createDirectories(
                directory(),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        Path draft = Files.createTempFile(directory(), null, null);
        try {
            Files.writeString(draft, text);
            Files.move(draft, file, StandardCopyOption.ATOMIC_MOVE);
        } finally {
            Files.deleteIfExists(draft);
        }
    }
}
