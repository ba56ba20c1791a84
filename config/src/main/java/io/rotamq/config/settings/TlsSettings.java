package io.rotamq.config.settings;

import io.rotamq.config.parser.Caveat;
import io.rotamq.config.parser.CipherSuitesType;
import io.rotamq.config.parser.ConfigurationException;
import io.rotamq.config.parser.NumericTypes;
import io.rotamq.config.parser.Section;
import io.rotamq.config.parser.Setting;
import io.rotamq.config.parser.ValueTypes;
import io.rotamq.config.parser.Values;
import io.rotamq.config.peers.Authorities;
import io.rotamq.formats.tls.TlsRuntime;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The certificates and options of the TLS and secure WebSocket listeners.
 *
 * @param certificate the PEM file with the certificate and its chain; null if no listener needs it
 * @param privateKey the PEM file with its key; null if no listener needs it
 * @param privateKeyPassword null if the key is not encrypted
 * @param clientCa the PEM file with the CA certificates that verify clients; null for none
 * @param versions the accepted TLS versions, at least one
 * @param ciphers the accepted cipher suites, the preferred one first; empty for the default
 * @param reloadInterval how often the files are checked for changes; zero for never
 */
public record TlsSettings(
        @Nullable Path certificate,
        @Nullable Path privateKey,
        @Nullable String privateKeyPassword,
        @Nullable Path clientCa,
        ClientCertificate clientCertificate,
        List<TlsVersion> versions,
        List<String> ciphers,
        Duration reloadInterval) {

    /** Whether clients are asked for a certificate, and whether one is required. */
    public enum ClientCertificate {
        NONE,
        OPTIONAL,
        REQUIRED
    }

    /** A version of TLS. */
    public enum TlsVersion implements ValueTypes.Keyword {
        V1_2("TLSv1.2"),
        V1_3("TLSv1.3");

        private final String spelling;

        TlsVersion(String spelling) {
            this.spelling = spelling;
        }

        /** The name that the Java platform and OpenSSL use. */
        @Override
        public String spelling() {
            return spelling;
        }

        /** The suites of TLS 1.3 name no key exchange. */
        boolean uses(String suite) {
            return suite.contains("_WITH_") == (this == V1_2);
        }
    }

    private static final Caveat SERVED =
            Caveat.needs("tls.enabled: true", "wss.enabled: true", "admin.tls.enabled: true");

    public static final Setting<Optional<Path>> CERTIFICATE =
            Setting.of(
                            "tls.certificate",
                            ValueTypes.file(),
                            "",
                            "The PEM file with the server's certificate, followed by its chain.")
                    .with(SERVED);
    public static final Setting<Optional<Path>> PRIVATE_KEY =
            Setting.of(
                            "tls.private-key",
                            ValueTypes.file(),
                            "",
                            "The PEM file with its private key (PKCS#8, PKCS#1 or SEC1).")
                    .with(SERVED);
    static final Setting<String> PRIVATE_KEY_PASSWORD =
            Setting.of(
                            "tls.private-key-password",
                            ValueTypes.secret(),
                            "",
                            "The password of an encrypted key. Never shown. Prefer the environment"
                                    + " to the command line, which other users of the machine can"
                                    + " read.")
                    .with(SERVED);
    public static final Setting<Optional<Path>> CLIENT_CA =
            Setting.of(
                            "tls.client-ca",
                            ValueTypes.file(),
                            "",
                            "The PEM file with the CA certificates that verify client"
                                    + " certificates.")
                    .with(
                            Caveat.needs(
                                    "tls.client-certificate: required",
                                    "tls.client-certificate: optional"));
    public static final Setting<ClientCertificate> CLIENT_CERTIFICATE =
            Setting.of(
                            "tls.client-certificate",
                            ValueTypes.choice(ClientCertificate.class),
                            "none",
                            "Whether clients are asked for a certificate. `required` refuses those"
                                    + " without one.")
                    .with(Caveat.needs("tls.enabled: true", "wss.enabled: true"));
    static final Setting<List<TlsVersion>> VERSIONS =
            Setting.of(
                            "tls.versions",
                            ValueTypes.choices(TlsVersion.class),
                            "TLSv1.2,TLSv1.3",
                            "The accepted TLS versions.")
                    .with(SERVED);
    static final Setting<List<String>> CIPHERS =
            Setting.of(
                            "tls.ciphers",
                            new CipherSuitesType(),
                            "",
                            "The only accepted cipher suites, of both TLS versions, the preferred"
                                + " one first. Empty: AES and ChaCha20 with ECDHE, then AES with"
                                + " RSA key exchange for old devices.")
                    .with(SERVED);
    static final Setting<Duration> RELOAD_INTERVAL =
            Setting.of(
                            "tls.reload-interval",
                            NumericTypes.duration(Duration.ZERO, Duration.ofDays(1)),
                            "30s",
                            "How often the certificate, key and CA files are checked for changes."
                                    + " They apply to new connections, and clients of a CA that was"
                                    + " removed are disconnected. 0: never.")
                    .with(SERVED);

    static final Section SECTION =
            new Section(
                    "TLS",
                    "These apply to the `tls` and `wss` listeners.",
                    List.of(
                            CERTIFICATE,
                            PRIVATE_KEY,
                            PRIVATE_KEY_PASSWORD,
                            CLIENT_CA,
                            CLIENT_CERTIFICATE,
                            VERSIONS,
                            CIPHERS,
                            RELOAD_INTERVAL,
                            Authorities.CLIENT_CERTIFICATE,
                            Authorities.CLIENT_KEY,
                            Authorities.HOSTS,
                            Authorities.VALIDITY));

    static TlsSettings of(Values values) throws ConfigurationException {
        String password = values.get(PRIVATE_KEY_PASSWORD);
        return new TlsSettings(
                values.get(CERTIFICATE).orElse(null),
                values.get(PRIVATE_KEY).orElse(null),
                password.isEmpty() ? null : password,
                values.get(CLIENT_CA).orElse(null),
                values.get(CLIENT_CERTIFICATE),
                values.get(VERSIONS),
                ciphers(values),
                values.get(RELOAD_INTERVAL));
    }

    /** Those of the listed suites that this runtime has. */
    private static List<String> ciphers(Values values) throws ConfigurationException {
        List<String> listed = values.get(CIPHERS);
        if (listed.isEmpty()) {
            return listed;
        }
        List<String> offered = TlsRuntime.cipherSuites();
        listed.stream()
                .filter(suite -> !offered.contains(suite))
                .forEach(suite -> values.warn(CIPHERS, suite + " is not available; remove it"));
        List<String> usable = listed.stream().filter(offered::contains).toList();
        List<TlsVersion> versions = values.get(VERSIONS);
        List<TlsVersion> served =
                versions.stream().filter(each -> usable.stream().anyMatch(each::uses)).toList();
        if (served.isEmpty()) {
            throw values.conflict(
                    CIPHERS,
                    "none of these is available with tls.versions; choose from "
                            + String.join(", ", offered));
        }
        if (served.size() < versions.size()) {
            values.warn(
                    CIPHERS,
                    "has suites of %1$s only, so no other version is accepted; add one, or write tls.versions: %1$s"
                            .formatted(served.getFirst().spelling()));
        }
        return usable;
    }

    /** Omits the password, because records are logged. */
    @Override
    public String toString() {
        return "TlsSettings[certificate=" + certificate + ", versions=" + versions + "]";
    }
}
