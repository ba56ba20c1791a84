package io.rotamq.server.cli.mosquitto;

import io.rotamq.config.parser.YamlText;
import io.rotamq.config.peers.ThisHost;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Translates bridges, and writes out each of Mosquitto's defaults that differs from ours. */
final class BridgeImport {
    private static final int MAX_NAME = 60;
    private static final int MAX_DELAY_SECONDS = 86_400;
    private static final int MOSQUITTO_INFLIGHT = 20;
    private static final int MAX_INFLIGHT = 10_000;
    private static final List<String> TLS_FILES =
            List.of("bridge_cafile", "bridge_capath", "bridge_certfile", "bridge_keyfile");

    /** The options that are translated, or that change nothing that a client could see. */
    private static final String HANDLED =
            "address(es)?|(remote_)?(clientid|username|password)|local_(clientid|username|password)"
                    + "|cleansession|keepalive_interval|restart_timeout|try_private"
                    + "|notifications(_local_only)?|notification_topic|bridge_(protocol_version"
                    + "|outgoing_retain|attempt_unsubscribe|cafile|capath|certfile|keyfile|insecure"
                    + "|alpn|tls_use_os_certs)";

    /** Mosquitto's defaults, which are also what a bridge does here. */
    private static final String AS_HERE =
            "start_type automatic|(round_robin|local_cleansession|bridge_require_ocsp) false"
                    + "|bridge_max_packet_size 0|bridge_tls_version tlsv1.2";

    private final Report report;
    private final Options global;
    private final Set<String> names = new HashSet<>();
    private final StringBuilder yaml = new StringBuilder();
    private final Map<String, String> passwords = new LinkedHashMap<>();
    private final List<Directive> tlsFiles = new ArrayList<>();

    BridgeImport(List<MosquittoBridge> bridges, Options global, Report report) throws IOException {
        this.report = report;
        this.global = global;
        for (MosquittoBridge bridge : bridges) {
            add(bridge);
        }
    }

    /** The section {@code bridges}; empty if there are none. */
    String yaml() {
        return yaml.isEmpty() ? "" : "\nbridges:\n" + yaml;
    }

    /** The contents of the files that the section names, which lie beside it. */
    Map<String, String> passwordFiles() {
        return passwords;
    }

    List<Directive> tlsFiles() {
        return tlsFiles;
    }

    private void add(MosquittoBridge bridge) throws IOException {
        List<BridgeTopic> topics = new ArrayList<>();
        for (Directive line : bridge.topics()) {
            BridgeTopic topic = BridgeTopic.read(line, report);
            if (topic != null) {
                topics.add(topic);
            }
        }
        String obstacle = topics.isEmpty() ? "it has no usable topic" : obstacle(bridge.options());
        if (obstacle != null) {
            bridge.lines().forEach(line -> report.add(line, "the bridge is left out: " + obstacle));
            return;
        }

        String name = name(bridge);
        boolean tls = usesTls(bridge.options());
        yaml.append("  - name: ").append(YamlText.scalar(name)).append('\n');
        yaml.append("    addresses: ").append(addresses(bridge.options(), tls)).append('\n');
        String clientId = clientId(bridge);
        put("client-id", clientId);
        login(bridge, name);
        session(bridge.options());
        inflight(global.get("max_inflight_messages"));
        reconnect(bridge.options().get("restart_timeout"));
        notification(bridge, clientId);
        tls(bridge.options(), tls);
        // Mosquitto renames by the first line with a prefix that matches; here the first line
        // applies.
        topics.sort(Comparator.comparing(topic -> !topic.remaps()));
        yaml.append("    topics:\n");
        topics.forEach(topic -> yaml.append("      - ").append(topic.toYaml()).append('\n'));
        reportOthers(bridge.options());
    }

    /** Without these, the bridge would connect less securely than it did. */
    private static @Nullable String obstacle(Options options) throws IOException {
        if (options.has("bridge_psk") || options.has("bridge_identity")) {
            return "pre-shared keys are not supported";
        }
        if (options.flag("bridge_require_ocsp", false)) {
            return "OCSP cannot be required";
        }
        return options.has("address") ? null : "it has no address";
    }

    private String name(MosquittoBridge bridge) throws IOException {
        String plain = bridge.name().replaceAll("[^A-Za-z0-9._-]", "-").replaceFirst("^[._-]+", "");
        String base =
                plain.isEmpty() ? "bridge" : plain.substring(0, Math.min(plain.length(), MAX_NAME));
        String name = base;
        for (int number = 2; !names.add(name); number++) {
            name = base + "-" + number;
        }
        if (!name.equals(bridge.name())) {
            report.add(bridge.connection(), "the bridge is named " + name);
        }
        return name;
    }

    /** The port follows the last colon, also in an IPv6 address, and is 1883 even with TLS. */
    private static List<String> addresses(Options options, boolean tls) throws IOException {
        Directive line = Objects.requireNonNull(options.get("address"));
        List<String> addresses = new ArrayList<>();
        for (String word : line.words()) {
            int colon = word.lastIndexOf(':');
            String host = colon < 0 ? word : word.substring(0, colon);
            String port = colon < 0 ? "1883" : word.substring(colon + 1);
            if (!host.matches("[^/@?,\"]+")
                    || !port.matches("[1-9][0-9]{0,4}")
                    || Integer.parseInt(port) > 65_535) {
                throw line.error(
                        "an address must be HOST or HOST:PORT, with spaces between several");
            }
            String literal = host.contains(":") && !host.startsWith("[") ? "[" + host + "]" : host;
            addresses.add(YamlText.scalar((tls ? "mqtts://" : "mqtt://") + literal + ":" + port));
        }
        return addresses;
    }

    /** The same identifier resumes Mosquitto's session at the remote broker. */
    private String clientId(MosquittoBridge bridge) throws IOException {
        String stated = bridge.text("remote_clientid");
        if (stated != null) {
            return stated;
        }
        String id = ThisHost.read().name() + "." + bridge.name();
        report.add(
                Objects.requireNonNull(bridge.options().get("address")),
                "client-id",
                id
                        + " has this machine's name, as in Mosquitto; change it if Mosquitto ran"
                        + " elsewhere");
        return id;
    }

    private void login(MosquittoBridge bridge, String name) throws IOException {
        String username = bridge.text("remote_username");
        Directive password = bridge.options().get("remote_password");
        if (username != null) {
            put("username", username);
        }
        if (password != null && username == null) {
            report.add(password, "it is used only with remote_username");
        } else if (password != null) {
            String file = "bridge-" + name + ".password";
            passwords.put(file, password.value() + "\n");
            put("password-file", file);
        }
    }

    private void session(Options options) throws IOException {
        Directive version = options.get("bridge_protocol_version");
        String protocol = version == null ? "mqttv311" : version.word();
        if (version != null && !protocol.matches("mqttv(31|311|50)")) {
            throw version.error("bridge_protocol_version must be mqttv31, mqttv311 or mqttv50");
        }
        if (version != null && protocol.equals("mqttv31")) {
            report.add(version, "the bridge speaks MQTT 3.1.1");
        }
        put("protocol", protocol.equals("mqttv50") ? "5" : "3.1.1");
        flag(options, "try_private", true, "bridge-bit");
        flag(options, "cleansession", false, "clean-start");
        if (options.flag("cleansession", false) && !options.has("local_cleansession")) {
            report.add(
                    Objects.requireNonNull(options.get("cleansession")),
                    "applies at the remote broker only; outbound messages are always queued");
        }
        flag(options, "bridge_outgoing_retain", true, "outgoing-retain");
        Directive keepAlive = options.get("keepalive_interval");
        if (keepAlive != null) {
            put("keep-alive", String.valueOf(Math.clamp(keepAlive.integer(), 5, 65_535)));
        }
    }

    private void flag(Options options, String option, boolean standard, String key)
            throws IOException {
        if (options.flag(option, standard) != standard) {
            put(key, String.valueOf(!standard));
        }
    }

    /** Mosquitto's global limit also applies to its bridges. 0 means none. */
    private void inflight(@Nullable Directive line) throws IOException {
        long wanted = line == null ? MOSQUITTO_INFLIGHT : line.integer();
        boolean fits = wanted > 0 && wanted <= MAX_INFLIGHT;
        if (line != null && !fits) {
            report.add(line, "a bridge has at most " + MAX_INFLIGHT + " messages in flight");
        }
        put("max-inflight", String.valueOf(fits ? wanted : MAX_INFLIGHT));
    }

    /**
     * One number is a constant delay; two are the least and the greatest. A third is how long a
     * connection must last before the delay starts again from the least.
     */
    private void reconnect(@Nullable Directive line) throws IOException {
        List<String> seconds = line == null ? List.of("5", "30") : line.words();
        if (line != null && !String.join(" ", seconds).matches("[0-9]{1,9}( [0-9]{1,9}){0,2}")) {
            throw line.error("restart_timeout must be one to three numbers of seconds");
        }
        if (line != null && seconds.size() == 3) {
            report.add(
                    line,
                    "both delays are carried over; the third number is not, since a connection"
                            + " counts as stable after 10 s or its first message");
            seconds = seconds.subList(0, 2);
        }
        int least = Math.clamp(Integer.parseInt(seconds.getFirst()), 1, MAX_DELAY_SECONDS);
        int greatest = Math.clamp(Integer.parseInt(seconds.getLast()), least, MAX_DELAY_SECONDS);
        yaml.append("    reconnect: {min-delay: %ss, max-delay: %ss}\n".formatted(least, greatest));
    }

    private void notification(MosquittoBridge bridge, String clientId) throws IOException {
        if (bridge.options().flag("notifications", true)) {
            String standard = "$SYS/broker/connection/" + clientId + "/state";
            yaml.append("    notification:\n");
            put("  topic", Objects.requireNonNullElse(bridge.text("notification_topic"), standard));
            flag(bridge.options(), "notifications_local_only", false, "  local-only");
        }
    }

    private static boolean usesTls(Options options) throws IOException {
        return options.has("bridge_cafile")
                || options.has("bridge_capath")
                || options.flag("bridge_tls_use_os_certs", false);
    }

    private void tls(Options options, boolean used) throws IOException {
        int start = yaml.length();
        for (Directive line : options.all()) {
            if (!TLS_FILES.contains(line.key()) && !line.key().matches("bridge_(insecure|alpn)")) {
                continue;
            }
            if (!used) {
                report.add(line, "without bridge_cafile or bridge_capath, the bridge has no TLS");
            } else if (line.key().equals("bridge_capath") && options.has("bridge_cafile")) {
                report.add(line, "only bridge_cafile is used; add these certificates to it");
            } else {
                tlsOption(options, line);
            }
        }
        if (yaml.length() > start) {
            yaml.insert(start, "    tls:\n");
        }
    }

    private void tlsOption(Options options, Directive line) throws IOException {
        switch (line.key()) {
            case "bridge_insecure" -> put("  verify-hostname", String.valueOf(!line.flag()));
            case "bridge_alpn" -> put("  alpn", line.word());
            case "bridge_certfile" -> tlsFile("  certificate", options, line);
            case "bridge_keyfile" -> tlsFile("  private-key", options, line);
            default -> tlsFile("  ca", options, line);
        }
    }

    private void tlsFile(String key, Options options, Directive line) throws IOException {
        tlsFiles.add(line);
        put(key, String.valueOf(options.path(line.key())));
    }

    private void reportOthers(Options options) throws IOException {
        for (Directive line : options.all()) {
            if (line.key().matches(HANDLED) || (line.key() + " " + line.word()).matches(AS_HERE)) {
                continue;
            }
            report.add(
                    line,
                    switch (line.key()) {
                        case "start_type", "idle_timeout", "threshold" ->
                                "the bridge stays connected; see rotamq bridges pause";
                        case "round_robin" -> "the addresses are always tried from the first";
                        case "local_cleansession" -> "outbound messages are always queued";
                        case "bridge_tls_version" -> "the bridge takes TLS 1.2 or 1.3";
                        default -> "no equivalent";
                    });
        }
    }

    private void put(String key, String value) {
        yaml.append("    ").append(key).append(": ").append(YamlText.scalar(value)).append('\n');
    }
}
