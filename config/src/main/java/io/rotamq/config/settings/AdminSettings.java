package io.rotamq.config.settings;

import io.rotamq.config.parser.Caveat;
import io.rotamq.config.parser.ConfigurationException;
import io.rotamq.config.parser.NumericTypes;
import io.rotamq.config.parser.Section;
import io.rotamq.config.parser.Setting;
import io.rotamq.config.parser.ValueTypes;
import io.rotamq.config.parser.Values;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** The settings of the admin HTTP port. */
public final class AdminSettings {
    static final Setting<Boolean> ENABLED =
            Setting.of("admin.enabled", ValueTypes.flag(), "true", "Serve the admin port.")
                    .with(Caveat.enables("admin."));
    public static final Setting<String> HOST =
            Setting.of(
                    "admin.host",
                    ValueTypes.host(),
                    "127.0.0.1",
                    "The address to listen on. Beyond loopback, the broker refuses to start without"
                            + " `admin.tokens-file`.");
    public static final Setting<Integer> PORT =
            Setting.of("admin.port", NumericTypes.port(), "8080", "The port; 0 picks a free one.");

    public static final Setting<Optional<Path>> TOKENS_FILE =
            Setting.of(
                    "admin.tokens-file",
                    ValueTypes.file(),
                    "",
                    "The file that `rotamq token create` writes. If set, everything but `/health`"
                        + " and the dashboard's files needs a token. Changes to the file apply to"
                        + " the next request. Otherwise a broker with users or access rules"
                        + " requires [its own token](api.md#the-brokers-own-token).");
    public static final Setting<Boolean> TLS =
            Setting.of(
                            "admin.tls.enabled",
                            ValueTypes.flag(),
                            "false",
                            "Serve HTTPS instead of HTTP. `tls.versions`, `tls.ciphers` and"
                                    + " `tls.reload-interval` apply.")
                    .with(Caveat.enables("admin.tls."));
    public static final Setting<Optional<Path>> CERTIFICATE =
            Setting.withFallback(
                    TlsSettings.CERTIFICATE,
                    "admin.tls.certificate",
                    "The PEM file with the certificate, followed by its chain.");
    public static final Setting<Optional<Path>> PRIVATE_KEY =
            Setting.withFallback(
                    TlsSettings.PRIVATE_KEY, "admin.tls.private-key", "The PEM file with its key.");
    static final Setting<String> PASSWORD =
            Setting.withFallback(
                    TlsSettings.PRIVATE_KEY_PASSWORD,
                    "admin.tls.private-key-password",
                    "The password of an encrypted key.");

    static final Section SECTION =
            new Section(
                    "Admin port",
                    "Health checks, metrics, the dashboard and the API that the commands use.",
                    List.of(
                            ENABLED,
                            HOST,
                            PORT,
                            TOKENS_FILE,
                            TLS,
                            CERTIFICATE,
                            PRIVATE_KEY,
                            PASSWORD));

    private AdminSettings() {}

    static Listener of(Values values) {
        return Listeners.listener(values, ENABLED, HOST, PORT);
    }

    static AdminAccess access(Values values) throws ConfigurationException {
        TlsSettings shared = TlsSettings.of(values);
        String password = values.get(PASSWORD);
        TlsSettings tls =
                new TlsSettings(
                        values.get(CERTIFICATE).orElse(null),
                        values.get(PRIVATE_KEY).orElse(null),
                        password.isEmpty() ? null : password,
                        null,
                        TlsSettings.ClientCertificate.NONE,
                        shared.versions(),
                        shared.ciphers(),
                        shared.reloadInterval());
        return new AdminAccess(values.get(TOKENS_FILE).orElse(null), values.get(TLS) ? tls : null);
    }
}
