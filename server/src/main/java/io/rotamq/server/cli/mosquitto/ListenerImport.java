package io.rotamq.server.cli.mosquitto;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Fits Mosquitto's listeners into RotaMQ's four, which share one access policy and one TLS setup. A
 * listener that would become more open is left disabled.
 */
final class ListenerImport {
    private static final List<String> NAMES = List.of("mqtt", "tls", "websocket", "wss");

    private final Report report;
    private final Map<String, MosquittoListener> placed = new HashMap<>();
    private final List<MosquittoListener> enabled = new ArrayList<>();
    private final Options security;
    private final ListenerAccess policy;
    private Map<String, String> tls = Map.of();

    ListenerImport(List<MosquittoListener> listeners, Report report) throws IOException {
        this.report = report;
        List<MosquittoListener> ranked = ranked(listeners);
        this.security = ranked.getFirst().security();
        this.policy = ranked.getFirst().policy();
        for (MosquittoListener listener : ranked) {
            place(listener);
        }
    }

    /** The options that {@link #policy} comes from. */
    Options security() {
        return security;
    }

    ListenerAccess policy() {
        return policy;
    }

    List<MosquittoListener> enabled() {
        return enabled;
    }

    Map<String, String> settings() throws IOException {
        Map<String, String> settings = new LinkedHashMap<>();
        for (String name : NAMES) {
            MosquittoListener listener = placed.get(name);
            settings.put(name + ".enabled", String.valueOf(enabled.contains(listener)));
            if (listener != null && enabled.contains(listener)) {
                settings.putAll(address(name, listener));
            }
        }
        for (MosquittoListener listener : enabled) {
            if (listener.excludesIpv6()) {
                settings.put("mqtt.dual-stack", "false");
            }
            if (listener.usesUsernameAsClientId()) {
                settings.put("security.username-as-client-id", "true");
            }
        }
        if (usesTls()) {
            settings.putAll(tls);
        }
        return settings;
    }

    /** What disabled listeners would need. In force, these settings would only cause warnings. */
    Map<String, String> unusedSettings() throws IOException {
        Map<String, String> settings = new LinkedHashMap<>();
        for (String name : NAMES) {
            MosquittoListener listener = placed.get(name);
            if (listener != null && !enabled.contains(listener)) {
                settings.putAll(address(name, listener));
            }
        }
        if (!usesTls()) {
            settings.putAll(tls);
        }
        return settings;
    }

    private boolean usesTls() {
        return enabled.stream().anyMatch(MosquittoListener::hasTls);
    }

    private static Map<String, String> address(String name, MosquittoListener listener)
            throws IOException {
        return new TreeMap<>(
                Map.of(name + ".host", listener.host(), name + ".port", "" + listener.port()));
    }

    /** Translatable listeners first, then those on the network, then those that need a login. */
    private static List<MosquittoListener> ranked(List<MosquittoListener> listeners)
            throws IOException {
        Map<MosquittoListener, Integer> rank = new HashMap<>();
        for (MosquittoListener each : listeners) {
            boolean usable = each.port() != 0 && each.restrictions().isEmpty();
            rank.put(
                    each,
                    (usable ? 0 : 4)
                            + (each.isLoopback() ? 2 : 0)
                            + (each.policy().anonymous() ? 1 : 0));
        }
        return listeners.stream()
                .sorted(Comparator.comparingInt(each -> rank.getOrDefault(each, 0)))
                .toList();
    }

    private void place(MosquittoListener listener) throws IOException {
        for (Directive line : listener.restrictions()) {
            report.add(line, "not supported, and may restrict access: its listeners are disabled");
        }
        String obstacle = obstacle(listener);
        if (listener.port() != 0
                && placed.putIfAbsent(listener.name(), listener) == null
                && tls.isEmpty()) {
            tls = listener.tls();
        }
        if (obstacle != null) {
            note(listener.line(), "disabled: " + obstacle);
            listener.own().all().forEach(line -> report.add(line, "its listener is disabled"));
            return;
        }
        placed.put(listener.name(), listener);
        enabled.add(listener);
        if (listener.hasTls()) {
            tls = listener.tls();
        }
        if (!listener.policy().equals(policy)) {
            note(listener.line(), "gets the stricter users and ACL of another listener");
        }
        note(listener.own().get("capath"), "only the CA certificates in cafile are trusted");
        if (listener.own().word("tls_version", "").matches("tlsv1(\\.1)?")) {
            note(listener.own().get("tls_version"), "TLS 1.2 is the oldest version supported");
        }
    }

    private @Nullable String obstacle(MosquittoListener listener) throws IOException {
        if (listener.port() == 0) {
            return "Unix sockets are not supported";
        }
        if (!listener.restrictions().isEmpty()) {
            return "it depends on " + listener.restrictions().getFirst().location();
        }
        if (!listener.policy().includes(policy)) {
            return "its users or ACL differ from another listener's, and RotaMQ has one set";
        }
        for (MosquittoListener other : enabled) {
            if (other.name().equals(listener.name()) || other.port() == listener.port()) {
                return "RotaMQ has one listener per transport and port, and took port "
                        + other.port();
            }
            if (listener.usesUsernameAsClientId() != other.usesUsernameAsClientId()) {
                return "its use_username_as_clientid differs from that of port " + other.port();
            }
            if (listener.hasTls() && other.hasTls() && !listener.tls().equals(other.tls())) {
                return "its TLS options differ from those of port " + other.port();
            }
        }
        return null;
    }

    private void note(@Nullable Directive line, String reason) {
        if (line != null) {
            report.add(line, reason);
        }
    }
}
