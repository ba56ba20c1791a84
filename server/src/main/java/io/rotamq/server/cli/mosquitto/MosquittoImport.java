package io.rotamq.server.cli.mosquitto;

import io.rotamq.config.parser.Glob;
import io.rotamq.config.parser.YamlText;
import io.rotamq.config.settings.SecuritySettings.AclRule;
import io.rotamq.config.settings.SecuritySettings.Action;
import io.rotamq.config.settings.SecuritySettings.Permission;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A translated Mosquitto configuration.
 *
 * @param yaml the text of {@code rotamq.yaml}
 * @param secrets the texts of the files beside it, by name: the users, and the bridges' passwords
 * @param notes one for each line that was left out or changed in meaning
 * @param listening whether any listener is enabled
 * @param missingFiles one message for each certificate or key that the result needs and lacks
 */
public record MosquittoImport(
        String yaml,
        Map<String, String> secrets,
        List<String> notes,
        boolean listening,
        List<String> missingFiles) {
    private static final String USERS_FILE = "users";

    private static final String HEADER =
            """
            # Written by rotamq import mosquitto; see docs/get-started/migrating.md.

            # Off, because Mosquitto had no such port.
            admin:
              enabled: false
            """;

    /**
     * Reads a {@code mosquitto.conf} and the files that it names.
     *
     * @param root where the absolute paths of the configuration start; null for {@code /}
     * @throws IOException when one is unreadable or invalid; the message names file and line
     */
    public static MosquittoImport of(Path file, @Nullable Path root) throws IOException {
        PathResolver paths = new PathResolver(file, root);
        Report report = new Report();
        MosquittoConf conf = MosquittoConf.read(paths, report);
        ListenerImport listeners = new ListenerImport(conf.listeners(), report);
        ListenerAccess policy = listeners.policy();
        List<Directive> aclFile = listeners.security().readFile("acl_file");
        List<Directive> passwordFile = listeners.security().readFile("password_file");
        List<AclRule> acl = aclFile == null ? List.of() : AclImport.read(aclFile, report);
        Map<String, String> hashes =
                passwordFile == null
                        ? Map.of()
                        : PasswordImport.read(passwordFile, aclFile != null, report);
        Map<String, String> settings = listeners.settings();
        boolean namesUsers =
                !policy.anonymous() || acl.stream().anyMatch(MosquittoImport::namesUsers);
        boolean byCertificate = settings.containsKey(MosquittoListener.CERTIFICATE_IDENTITY);
        boolean verifiesUsers = passwordFile != null || (namesUsers && !byCertificate);

        settings.putAll(new LimitImport(report).translate(conf.global(), listeners.enabled()));
        settings.put("security.allow-anonymous", String.valueOf(policy.anonymous()));
        if (settings.containsKey("tls.client-certificate")) {
            settings.put("security.certificate-login", "false");
        }
        if (verifiesUsers) {
            settings.put("security.users-file", USERS_FILE);
        }
        if (aclFile != null) {
            settings.put("security.filter-deliveries", "true");
        }

        BridgeImport bridges = new BridgeImport(conf.bridges(), conf.global(), report);
        List<String> notes = new ArrayList<>(report.lines());
        if (byCertificate
                && passwordFile == null
                && listeners.enabled().stream().anyMatch(each -> !each.hasTls())) {
            notes.add(file + ": no password_file: a user name without a certificate is refused");
        }
        if (verifiesUsers && passwordFile == null) {
            notes.add(
                    file
                            + ": no password_file: a client with a user name is refused until"
                            + " rotamq passwd adds it");
        }
        Map<String, String> secrets = new LinkedHashMap<>(bridges.passwordFiles());
        if (verifiesUsers) {
            secrets.put(USERS_FILE, usersFile(hashes));
        }
        return new MosquittoImport(
                toYaml(settings, acl) + bridges.yaml() + asComments(listeners.unusedSettings()),
                secrets,
                notes,
                !listeners.enabled().isEmpty(),
                missingFiles(listeners.enabled(), bridges, paths));
    }

    private static String usersFile(Map<String, String> hashes) {
        StringBuilder users = new StringBuilder();
        hashes.forEach((name, hash) -> users.append(name).append(':').append(hash).append('\n'));
        return users.toString();
    }

    private static List<String> missingFiles(
            List<MosquittoListener> listeners, BridgeImport bridges, PathResolver paths)
            throws IOException {
        List<Directive> lines = new ArrayList<>();
        for (MosquittoListener listener : listeners) {
            lines.addAll(listener.tlsFiles());
        }
        lines.addAll(bridges.tlsFiles());
        List<String> missing = new ArrayList<>();
        for (Directive line : lines) {
            Path file = paths.resolve(line);
            if (Files.notExists(file)) {
                missing.add(
                        "%s: %s %s: there is no such file%s"
                                .formatted(line.location(), line.key(), file, paths.hint(line)));
            }
        }
        return missing;
    }

    private static boolean namesUsers(AclRule rule) {
        return !rule.user().equals(Glob.ANY) || rule.topic().contains("%u");
    }

    private static String toYaml(Map<String, String> settings, List<AclRule> acl) {
        Map<String, String> sections = new LinkedHashMap<>();
        settings.forEach((key, value) -> {
            String[] parts = key.split("\\.", 2);
            sections.merge(
                    parts[0],
                    "  " + parts[1] + ": " + YamlText.scalar(value) + "\n",
                    String::concat);
        });
        if (!acl.isEmpty()) {
            sections.merge(
                    "security",
                    acl.stream()
                            .map(MosquittoImport::toYaml)
                            .collect(Collectors.joining("", "  acl:\n", "")),
                    String::concat);
        }
        StringBuilder yaml = new StringBuilder(HEADER);
        sections.forEach((name, body) -> yaml.append('\n').append(name).append(":\n").append(body));
        return yaml.toString();
    }

    private static String asComments(Map<String, String> unused) {
        StringJoiner lines =
                new StringJoiner(
                                "",
                                "\n# To enable a disabled listener, uncomment all of these.\n",
                                "")
                        .setEmptyValue("");
        unused.forEach((key, value) -> lines.add("#" + key + ": " + YamlText.scalar(value) + "\n"));
        return lines.toString();
    }

    private static String toYaml(AclRule rule) {
        StringJoiner fields = new StringJoiner(", ", "    - {", "}\n");
        if (rule.anonymous()) {
            fields.add("anonymous: true");
        }
        if (!rule.user().equals(Glob.ANY)) {
            fields.add("user: " + YamlText.scalar(rule.user().pattern()));
        }
        if (!rule.client().equals(Glob.ANY)) {
            fields.add("client: " + YamlText.scalar(rule.client().pattern()));
        }
        fields.add("topic: " + YamlText.scalar(rule.topic()));
        if (rule.action() != Action.ALL) {
            fields.add("action: " + rule.action().name().toLowerCase(Locale.ROOT));
        }
        if (rule.permission() == Permission.DENY) {
            fields.add("permission: deny");
        }
        return fields.toString();
    }
}
