package io.rotamq.cluster;

import io.rotamq.cluster.etcd.EtcdOptions;
import io.rotamq.cluster.etcd.EtcdOptions.Endpoint;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * How to connect to etcd.
 *
 * @param endpoints as {@code host:port} or URL; one is used at a time, and the next when it fails
 * @param tls if null, only {@code https} endpoints use TLS, with the system's CA certificates
 * @param login null for no authentication
 * @param prefix of all keys; clusters with different prefixes are independent
 * @param leaseSeconds the time after which a silent node counts as lost
 * @param callTimeout the deadline of each request
 * @param demoted whether the member at a {@code host:port} should be left for another; must not
 *     block. Null unless the nodes run etcd themselves
 */
public record EtcdSettings(
        List<String> endpoints,
        @Nullable Tls tls,
        @Nullable Login login,
        String prefix,
        int leaseSeconds,
        Duration callTimeout,
        @Nullable Predicate<String> demoted) {
    public static final String PREFIX = "/rotamq/";
    public static final int LEASE_SECONDS = 3;
    public static final Duration CALL_TIMEOUT = Duration.ofSeconds(2);

    private static final int PORT = 2379;

    /**
     * PEM files.
     *
     * @param ca the trusted CA certificates; null for the system's
     * @param certificate the client certificate; null for none
     * @param key the client certificate's private key
     * @param password null if the key is not encrypted
     */
    public record Tls(
            @Nullable Path ca,
            @Nullable Path certificate,
            @Nullable Path key,
            @Nullable String password) {
        public Tls {
            if ((certificate == null) != (key == null)) {
                throw new IllegalArgumentException(
                        "a certificate needs its key, and a key its certificate");
            }
        }

        public Tls(@Nullable Path ca, @Nullable Path certificate, @Nullable Path key) {
            this(ca, certificate, key, null);
        }

        /** Omits the password, because records are logged. */
        @Override
        public String toString() {
            return "Tls[ca=" + ca + ", certificate=" + certificate + "]";
        }
    }

    /** The credentials of an etcd user. */
    public record Login(String user, String password) {
        /** Omits the password. */
        @Override
        public String toString() {
            return user;
        }
    }

    public EtcdSettings {
        if (endpoints.isEmpty()) {
            throw new IllegalArgumentException("no etcd endpoint");
        }
        endpoints = List.copyOf(endpoints);
        endpoints.forEach(each -> parse(each, false));
    }

    /** For an etcd whose members are never demoted. */
    public EtcdSettings(
            List<String> endpoints,
            @Nullable Tls tls,
            @Nullable Login login,
            String prefix,
            int leaseSeconds,
            Duration callTimeout) {
        this(endpoints, tls, login, prefix, leaseSeconds, callTimeout, null);
    }

    public EtcdSettings withPrefix(String other) {
        return new EtcdSettings(endpoints, tls, login, other, leaseSeconds, callTimeout, demoted);
    }

    /** With the default prefix, lease and time-out, and without TLS or authentication. */
    public static EtcdSettings of(List<String> endpoints) {
        return new EtcdSettings(endpoints, null, null, PREFIX, LEASE_SECONDS, CALL_TIMEOUT);
    }

    EtcdOptions options() {
        return new EtcdOptions(
                endpoints.stream().map(each -> parse(each, tls != null)).toList(),
                login == null ? null : new EtcdOptions.Login(login.user(), login.password()),
                prefix,
                leaseSeconds,
                callTimeout,
                demoted);
    }

    private static Endpoint parse(String text, boolean encrypted) {
        URI uri;
        try {
            uri = URI.create(text.contains("://") ? text : "any://" + text);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("invalid etcd endpoint: " + text, e);
        }
        String host = uri.getHost();
        boolean plain = uri.getPath().isEmpty() || uri.getPath().equals("/");
        if (host == null || !plain || uri.getUserInfo() != null || !isKnown(uri.getScheme())) {
            throw new IllegalArgumentException("invalid etcd endpoint: " + text);
        }
        int port = uri.getPort() < 0 ? PORT : uri.getPort();
        return new Endpoint(host, port, encrypted || uri.getScheme().equals("https"));
    }

    private static boolean isKnown(String scheme) {
        return switch (scheme) {
            case "any", "http", "https" -> true;
            default -> false;
        };
    }
}
