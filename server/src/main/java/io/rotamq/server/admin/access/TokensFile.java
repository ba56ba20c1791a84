package io.rotamq.server.admin.access;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.rotamq.api.Caller;
import io.rotamq.api.Role;
import io.rotamq.formats.text.FileErrors;
import io.rotamq.formats.text.TextFile;
import io.rotamq.formats.text.Tokens;
import io.rotamq.mqtt.topic.TopicFilter;
import io.rotamq.server.security.SecretFile;
import java.io.IOException;
import java.net.URLDecoder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The admin tokens, one {@code name:role:sha256} per line. A publisher's line goes on with {@code
 * :filter} for each of its topics. A token has 256 random bits, so a fast hash suffices. Exceptions
 * have messages for the operator.
 */
public final class TokensFile {
    private static final Pattern NAME = Pattern.compile("[\\p{L}\\p{N}_.@-]{1,64}");
    private static final String NAME_RULE = "a name has 1 to 64 letters, digits or _.@-";

    /** The wildcard of a filter follows a slash or a colon, which no comment does. */
    private static final Pattern COMMENT = Pattern.compile("(?<![/:])#");

    /** Percent-encoded in a filter: what would end its field or line, or be stripped. */
    private static final Pattern RESERVED = Pattern.compile("[%:\\p{Z}\\p{Cc}\\p{Cf}]");

    private static final int MAX_MEBIBYTES = 1;

    private TokensFile() {}

    /** The callers by the hash of their token, in the file's order. */
    public static Map<String, Caller> read(Path file) throws IOException {
        Map<String, Caller> tokens = new LinkedHashMap<>();
        Set<String> names = new HashSet<>();
        List<String> lines = lines(file);
        for (int i = 0; i < lines.size(); i++) {
            List<String> fields = fields(lines.get(i));
            if (fields.equals(List.of(""))) {
                continue;
            }
            String where = file + ":" + (i + 1) + ": ";
            Caller caller = parse(fields, where);
            if (!names.add(caller.name())
                    || tokens.put(fields.get(2).toLowerCase(Locale.ROOT), caller) != null) {
                throw new IOException(where + "an earlier line has the same name or hash");
            }
        }
        return tokens;
    }

    /** Messages never quote the line: it may hold a token pasted by mistake. */
    private static Caller parse(List<String> fields, String where) throws IOException {
        if (fields.size() < 3 || !fields.get(2).matches("\\p{XDigit}{64}")) {
            throw new IOException(
                    where + "expected name:role:sha256, as rotamq token create writes it");
        }
        if (!NAME.matcher(fields.get(0)).matches()) {
            throw new IOException(where + NAME_RULE);
        }
        Role role =
                Stream.of(Role.values())
                        .filter(each -> each.name().equalsIgnoreCase(fields.get(1)))
                        .findFirst()
                        .orElseThrow(() ->
                                new IOException(
                                        where
                                                + "the role must be viewer, publisher or"
                                                + " admin"));
        List<String> filters = new ArrayList<>();
        for (String field : fields.subList(3, fields.size())) {
            try {
                filters.add(URLDecoder.decode(field.replace("+", "%2B"), UTF_8));
            } catch (IllegalArgumentException e) {
                throw new IOException(where + "a % in a topic must be written as %25", e);
            }
        }
        return new Caller(fields.get(0), role, topics(role, filters, where));
    }

    private static List<TopicFilter> topics(Role role, List<String> filters, String where)
            throws IOException {
        if (filters.isEmpty() == (role == Role.PUBLISHER)) {
            throw new IOException(
                    where
                            + (filters.isEmpty()
                                    ? "a publisher's token needs a topic, as in --topic 'orders/#'"
                                    : "only a publisher's token has topics"));
        }
        List<TopicFilter> topics = new ArrayList<>();
        for (String text : filters) {
            TopicFilter filter = TopicFilter.parse(text);
            if (filter == null
                    || Set.of("$share", "$delayed").contains(filter.levels().getFirst())) {
                throw new IOException(
                        where
                                + "topic "
                                + (topics.size() + 1)
                                + " must be a filter such as orders/#, without $share or $delayed");
            }
            topics.add(filter);
        }
        return topics;
    }

    private static String field(TopicFilter filter) {
        return ":"
                + RESERVED.matcher(filter.toString())
                        .replaceAll(each ->
                                HexFormat.of()
                                        .withPrefix("%")
                                        .formatHex(each.group().getBytes(UTF_8)));
    }

    public static String create(Path file, String name, Role role) throws IOException {
        return create(file, name, role, List.of());
    }

    /** Adds a token, creating the file if needed, and returns it. Only its hash is stored. */
    public static String create(Path file, String name, Role role, List<String> filters)
            throws IOException {
        if (!NAME.matcher(name).matches()) {
            throw new IOException("\"" + Tokens.abbreviate(name) + "\": " + NAME_RULE);
        }
        String topics =
                topics(role, filters, "").stream()
                        .map(TokensFile::field)
                        .collect(Collectors.joining());
        String token = newToken();
        try (FileChannel lock = lockFile(file);
                var _ = lock.lock()) {
            boolean exists = Files.exists(file);
            if (exists && read(file).values().stream().anyMatch(each -> each.name().equals(name))) {
                throw new IOException(
                        file
                                + ": a token named "
                                + name
                                + " exists; revoke it or use another name");
            }
            List<String> lines = new ArrayList<>(exists ? lines(file) : List.of());
            lines.add(name + ":" + role.label() + ":" + hash(token) + topics);
            write(file, lines);
        }
        return token;
    }

    static String newToken() {
        byte[] random = new byte[32];
        new SecureRandom().nextBytes(random);
        return "rmq_" + Base64.getUrlEncoder().withoutPadding().encodeToString(random);
    }

    /** Removes a token; false if none has that name. */
    public static boolean revoke(Path file, String name) throws IOException {
        // A broker ignores a malformed file, so the token would stay valid.
        if (read(file).values().stream().noneMatch(each -> each.name().equals(name))) {
            return false;
        }
        try (FileChannel lock = lockFile(file);
                var _ = lock.lock()) {
            write(
                    file,
                    lines(file).stream()
                            .filter(line -> !fields(line).getFirst().equals(name))
                            .toList());
        }
        return true;
    }

    /** Serializes concurrent commands. The file itself is replaced, so it cannot hold the lock. */
    private static FileChannel lockFile(Path file) throws IOException {
        try {
            return FileChannel.open(
                    Path.of(file + ".lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        } catch (IOException e) {
            throw new IOException(
                    file + ": cannot write in its directory: " + FileErrors.cause(e), e);
        }
    }

    static String hash(String token) {
        try {
            return HexFormat.of()
                    .formatHex(MessageDigest.getInstance("SHA-256").digest(token.getBytes(UTF_8)));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }

    private static List<String> fields(String line) {
        return Stream.of(COMMENT.split(line, 2)[0].split(":", -1)).map(Tokens::strip).toList();
    }

    private static List<String> lines(Path file) throws IOException {
        return TextFile.read(file, MAX_MEBIBYTES).lines().toList();
    }

    private static void write(Path file, List<String> lines) throws IOException {
        SecretFile.write(
                file, lines.stream().map(line -> line + "\n").collect(Collectors.joining()));
    }
}
