package io.rotamq.server.cli.mosquitto;

import io.rotamq.config.settings.Listener;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One listener of Mosquitto.
 *
 * @param security the scope that holds its password and ACL options
 */
record MosquittoListener(Options own, Options security, Options global) {
    static final String CERTIFICATE_IDENTITY = "security.certificate-identity";

    boolean usesUsernameAsClientId() throws IOException {
        return own.flag("use_username_as_clientid", false);
    }

    /** The RotaMQ listener of the same transport. */
    String name() throws IOException {
        if (own.word("protocol", "mqtt").equals("websockets")) {
            return hasTls() ? "wss" : "websocket";
        }
        return hasTls() ? "tls" : "mqtt";
    }

    /** The line that opens it; null for the loopback listener of a file that names none. */
    @Nullable Directive line() {
        return Stream.of("listener", "port", "bind_address")
                .map(own::get)
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    /** 0 for a Unix socket. */
    int port() throws IOException {
        Directive line = own.get(own.has("listener") ? "listener" : "port");
        if (line == null) {
            return 1883;
        }
        if (line.integer() < 0 || line.integer() > 65_535) {
            throw line.error("the port is not from 0 to 65535");
        }
        return (int) line.integer();
    }

    String host() throws IOException {
        String address = address();
        if (address.isEmpty()) {
            return line() == null ? "127.0.0.1" : "0.0.0.0";
        }
        return address;
    }

    /** Unlike RotaMQ, Mosquitto takes {@code 0.0.0.0} to exclude IPv6. */
    boolean excludesIpv6() throws IOException {
        return address().equals("0.0.0.0") || own.has("socket_domain");
    }

    /** Empty if none is given. */
    private String address() throws IOException {
        Directive listener = own.get("listener");
        if (listener != null && listener.words().size() > 1) {
            return listener.words().get(1);
        }
        return own.word("bind_address", "");
    }

    boolean isLoopback() throws IOException {
        return new Listener(true, host(), port()).isLoopback();
    }

    ListenerAccess policy() throws IOException {
        return new ListenerAccess(
                security.flag("allow_anonymous", own.all().isEmpty()),
                security.path("password_file"),
                security.path("acl_file"));
    }

    boolean hasTls() {
        return own.has("certfile") || own.has("keyfile") || own.has("psk_hint");
    }

    /** RotaMQ's TLS settings for it, by key; empty without TLS. */
    Map<String, String> tls() throws IOException {
        Map<String, String> settings = new LinkedHashMap<>();
        if (!own.has("certfile") || !own.has("keyfile")) {
            return settings;
        }
        settings.put("tls.certificate", String.valueOf(own.path("certfile")));
        settings.put("tls.private-key", String.valueOf(own.path("keyfile")));
        if (requiresCertificate()) {
            settings.put("tls.client-certificate", "required");
            settings.put("tls.client-ca", Objects.toString(own.path("cafile"), ""));
            if (own.has("crlfile")) {
                settings.put("security.crl-file", String.valueOf(own.path("crlfile")));
            }
            if (own.flag("use_identity_as_username", false)) {
                settings.put(CERTIFICATE_IDENTITY, "cn");
            } else if (own.flag("use_subject_as_username", false)) {
                settings.put(CERTIFICATE_IDENTITY, "subject");
            }
        }
        if (own.word("tls_version", "").equalsIgnoreCase("tlsv1.3")) {
            settings.put("tls.versions", "TLSv1.3");
        }
        return settings;
    }

    /** The lines that name the files in {@link #tls}. */
    List<Directive> tlsFiles() throws IOException {
        return Stream.of("certfile", "keyfile", "cafile", "crlfile")
                .limit(requiresCertificate() ? 4 : 2)
                .map(own::get)
                .filter(Objects::nonNull)
                .toList();
    }

    /** The lines that may restrict its clients in a way that RotaMQ cannot. */
    List<Directive> restrictions() throws IOException {
        List<Directive> lines = new ArrayList<>(own.all());
        lines.addAll(global.all());
        List<Directive> restrictions = new ArrayList<>(own.undefined());
        for (Directive line : lines) {
            if (restricts(line)) {
                restrictions.add(line);
            }
        }
        return restrictions;
    }

    private boolean restricts(Directive line) throws IOException {
        return switch (line.key()) {
            case "plugin",
                    "auth_plugin",
                    "mount_point",
                    "psk_hint",
                    "bind_interface",
                    "tls_engine" ->
                    true;
            case "use_identity_as_username", "use_subject_as_username" ->
                    line.flag() && !requiresCertificate();
            case "require_certificate" -> line.flag() && !(hasTls() && own.has("cafile"));
            case "certfile", "keyfile" -> tls().isEmpty();
            case "tls_keyform" -> !line.word().equals("pem");
            case "socket_domain" -> !line.word().equals("ipv4");
            case "protocol" -> !List.of("mqtt", "websockets").contains(line.word());
            // Mosquitto takes :: to exclude IPv4.
            case "listener", "bind_address" -> address().matches("[0:]+");
            default -> OptionKind.of(line.key()) == OptionKind.OTHER;
        };
    }

    private boolean requiresCertificate() throws IOException {
        return own.flag("require_certificate", false);
    }
}
