package io.rotamq.config.lint;

import io.rotamq.config.parser.ConfigurationException;
import io.rotamq.config.parser.Setting;
import io.rotamq.config.parser.Values;
import io.rotamq.config.peers.Authorities;
import io.rotamq.config.settings.AdminSettings;
import io.rotamq.config.settings.Configuration;
import io.rotamq.config.settings.JwtSettings;
import io.rotamq.config.settings.Listener;
import io.rotamq.config.settings.Listeners;
import io.rotamq.config.settings.SecuritySettings;
import io.rotamq.config.settings.SecuritySettings.AllowAnonymous;
import io.rotamq.config.settings.TlsSettings;
import io.rotamq.config.settings.TlsSettings.ClientCertificate;
import io.rotamq.formats.text.FileErrors;
import io.rotamq.formats.tls.CertificateAuthority;
import io.rotamq.formats.tls.PemReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.security.cert.X509Certificate;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Checks that settings agree with each other, and that the files they name are readable. */
public final class ConsistencyCheck {
    private static final String ADD_USERS =
            "set security.users-file, or security.allow-anonymous: true if that is meant, or false"
                    + " to admit only the users of rotamq users add";

    private final Configuration configuration;
    private final Values values;

    private ConsistencyCheck(Configuration configuration, Values values) {
        this.configuration = configuration;
        this.values = values;
    }

    public static void check(Configuration configuration, Values values)
            throws ConfigurationException {
        ConsistencyCheck consistency = new ConsistencyCheck(configuration, values);
        consistency.portsDiffer();
        consistency.authoritiesAreUsable();
        consistency.tlsIsComplete();
        consistency.adminFilesExist();
        consistency.anonymousAccessIsExplicit();
        consistency.exposedAdminHasTokens();
        consistency.fileIsReadable(SecuritySettings.USERS_FILE);
        consistency.fileIsReadable(JwtSettings.JWKS_FILE);
    }

    /** A listener and the settings of its address. */
    private record Endpoint(
            Listener listener, boolean tls, Setting<String> host, Setting<Integer> port) {}

    private Stream<Endpoint> clientListeners() {
        Listeners all = configuration.listeners();
        return Stream.of(
                        new Endpoint(all.mqtt(), false, Listeners.MQTT_HOST, Listeners.MQTT_PORT),
                        new Endpoint(all.tls(), true, Listeners.TLS_HOST, Listeners.TLS_PORT),
                        new Endpoint(
                                all.websocket(),
                                false,
                                Listeners.WEBSOCKET_HOST,
                                Listeners.WEBSOCKET_PORT),
                        new Endpoint(all.wss(), true, Listeners.WSS_HOST, Listeners.WSS_PORT))
                .filter(endpoint -> endpoint.listener().enabled());
    }

    private Stream<Endpoint> allListeners() {
        Endpoint admin =
                new Endpoint(configuration.admin(), false, AdminSettings.HOST, AdminSettings.PORT);
        return admin.listener().enabled()
                ? Stream.concat(clientListeners(), Stream.of(admin))
                : clientListeners();
    }

    private void portsDiffer() throws ConfigurationException {
        Map<Integer, Setting<Integer>> taken = new HashMap<>();
        for (Endpoint endpoint : allListeners().toList()) {
            Setting<Integer> other = taken.put(endpoint.listener().port(), endpoint.port());
            if (other != null && endpoint.listener().port() != 0) {
                throw portConflict(endpoint.port(), other);
            }
        }
    }

    /** Reports the port that was set explicitly, not the one that has its default. */
    private ConfigurationException portConflict(Setting<Integer> one, Setting<Integer> other) {
        boolean first = values.isSet(one);
        Setting<Integer> reported = first ? one : other;
        Setting<Integer> conflicting = first ? other : one;
        return values.conflict(
                reported, values.get(reported) + " is the port of " + conflicting.key() + " too");
    }

    private void authoritiesAreUsable() throws ConfigurationException {
        Authorities authorities = configuration.authorities();
        authorityIsUsable(
                authorities.cluster(),
                Authorities.CLUSTER_CERTIFICATE,
                Authorities.CLUSTER_KEY,
                configuration.tls().clientCa());
        authorityIsUsable(
                authorities.clients(),
                Authorities.CLIENT_CERTIFICATE,
                Authorities.CLIENT_KEY,
                configuration.cluster().link().ca());
    }

    /** {@code others} verifies the other kind of certificate: devices', or nodes'. */
    private void authorityIsUsable(
            Authorities.@Nullable Authority authority,
            Setting<Optional<Path>> certificate,
            Setting<Optional<Path>> key,
            @Nullable Path others)
            throws ConfigurationException {
        if (authority == null) {
            return;
        }
        fileIsReadable(certificate);
        fileIsReadable(key);
        try {
            List<CertificateAuthority> all =
                    CertificateAuthority.readAll(authority.certificate(), authority.privateKey());
            if (others != null && all.stream().anyMatch(each -> trusts(others, each))) {
                throw values.conflict(
                        certificate,
                        "nodes and devices need separate CAs, or a device could join the cluster; "
                                + others
                                + " trusts this one too");
            }
        } catch (IOException e) {
            throw values.conflict(certificate, String.valueOf(e.getMessage()));
        }
    }

    private static boolean trusts(Path file, CertificateAuthority authority) {
        X509Certificate own = authority.own().certificate();
        return trustedBy(file)
                .anyMatch(other ->
                        other.getPublicKey().equals(own.getPublicKey())
                                || other.getSubjectX500Principal()
                                        .equals(own.getIssuerX500Principal()));
    }

    /** An unusable file is reported by what it is meant for. */
    private static Stream<X509Certificate> trustedBy(Path file) {
        try {
            return Stream.of(PemReader.certificates(file));
        } catch (IOException e) {
            return Stream.empty();
        }
    }

    private void tlsIsComplete() throws ConfigurationException {
        Listeners all = configuration.listeners();
        if (!all.tls().enabled() && !all.wss().enabled()) {
            return;
        }
        Setting<Boolean> reason =
                all.tls().enabled() ? Listeners.TLS_ENABLED : Listeners.WSS_ENABLED;
        requireFile(reason, "true", TlsSettings.CERTIFICATE);
        requireFile(reason, "true", TlsSettings.PRIVATE_KEY);
        ClientCertificate asked = configuration.tls().clientCertificate();
        if (asked != ClientCertificate.NONE) {
            Setting<ClientCertificate> setting = TlsSettings.CLIENT_CERTIFICATE;
            requireFile(setting, setting.type().show(asked), TlsSettings.CLIENT_CA);
        }
    }

    private void adminFilesExist() throws ConfigurationException {
        fileIsReadable(AdminSettings.TOKENS_FILE);
        if (values.get(AdminSettings.TLS)) {
            requireFile(AdminSettings.TLS, "true", AdminSettings.CERTIFICATE);
            requireFile(AdminSettings.TLS, "true", AdminSettings.PRIVATE_KEY);
        }
    }

    private void requireFile(Setting<?> reason, String value, Setting<Optional<Path>> file)
            throws ConfigurationException {
        if (values.get(file).isEmpty()) {
            throw values.conflict(reason, "is " + value + ", but " + file.key() + " is not set");
        }
        fileIsReadable(file);
    }

    private void fileIsReadable(Setting<Optional<Path>> setting) throws ConfigurationException {
        Optional<Path> file =
                values.get(setting).filter(path -> !configuration.authorities().issues(path));
        if (file.isPresent() && !Files.isRegularFile(file.get())) {
            throw values.conflict(setting, fileProblem(file.get(), values.text(setting)));
        }
        if (file.isPresent() && !Files.isReadable(file.get())) {
            throw values.conflict(setting, "no permission to read " + file.get());
        }
    }

    private static String fileProblem(Path file, String typed) {
        try {
            boolean directory = Files.readAttributes(file, BasicFileAttributes.class).isDirectory();
            return file + (directory ? " is a directory" : " is not a regular file");
        } catch (NoSuchFileException e) {
            return "there is no file " + file + Lint.unexpanded(typed).map("; "::concat).orElse("");
        } catch (IOException e) {
            return "cannot read " + file + ": " + FileErrors.cause(e);
        }
    }

    /** Listening beyond loopback without authentication must be allowed explicitly. */
    private void anonymousAccessIsExplicit() throws ConfigurationException {
        SecuritySettings security = configuration.security();
        boolean certificates =
                security.certificateLogin()
                        && configuration.tls().clientCertificate() == ClientCertificate.REQUIRED;
        if (security.verifiesUsers() || security.allowAnonymous() == AllowAnonymous.TRUE) {
            return;
        }
        for (Endpoint endpoint : clientListeners().toList()) {
            boolean authenticated = endpoint.tls() && certificates;
            if (!authenticated && !endpoint.listener().isLoopback()) {
                throw unauthenticated(endpoint);
            }
            if (!authenticated && endpoint.listener().proxyProtocol()) {
                // A loopback address is no protection when a proxy forwards to it.
                throw values.conflict(
                        Listeners.proxyProtocolOf(endpoint.host()),
                        "without users everybody who reaches the proxy could connect; "
                                + ADD_USERS);
            }
        }
    }

    private ConfigurationException unauthenticated(Endpoint endpoint) {
        Setting<String> general = endpoint.host().fallback();
        Setting<String> reported =
                general == null || values.isSet(endpoint.host()) ? endpoint.host() : general;
        return values.conflict(
                reported,
                endpoint.listener().host()
                        + " is not a loopback address, and without users everybody could connect; "
                        + ADD_USERS);
    }

    private void exposedAdminHasTokens() throws ConfigurationException {
        Listener admin = configuration.admin();
        if (admin.enabled()
                && !admin.isLoopback()
                && values.get(AdminSettings.TOKENS_FILE).isEmpty()) {
            throw values.conflict(
                    AdminSettings.HOST,
                    admin.host()
                            + " is not a loopback address, and without tokens everybody could read"
                            + " and delete messages; run rotamq token create NAME --role admin"
                            + " --file tokens, and set admin.tokens-file to that file");
        }
    }
}
