package io.rotamq.config.settings;

import io.rotamq.config.parser.Caveat;
import io.rotamq.config.parser.ConfigurationException;
import io.rotamq.config.parser.Setting;
import io.rotamq.config.parser.ValueTypes;
import io.rotamq.config.parser.Values;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * How certificates name users, and which identifiers users may take.
 *
 * @param crlFile the certificate revocation lists; null for none
 * @param clientId a pattern with {@code %u} and {@code *}
 */
public record IdentitySettings(
        CertificateIdentity certificate,
        @Nullable Path crlFile,
        String clientId,
        boolean usernameAsClientId) {

    /** The part of a client certificate that is the user name. */
    public enum CertificateIdentity implements ValueTypes.Keyword {
        NONE("none"),
        CN("cn"),
        SUBJECT("subject"),
        SAN_DNS("san-dns"),
        SAN_URI("san-uri");

        private final String spelling;

        CertificateIdentity(String spelling) {
            this.spelling = spelling;
        }

        @Override
        public String spelling() {
            return spelling;
        }
    }

    /** Clients can show a certificate. */
    static final Caveat SHOWN =
            Caveat.needs(
                    "tls.client-certificate: required",
                    "tls.client-certificate: optional",
                    "mqtt.proxy-certificate: true",
                    "websocket.proxy-certificate: true");

    private static final Setting<CertificateIdentity> CERTIFICATE =
            Setting.of(
                            "security.certificate-identity",
                            ValueTypes.choice(CertificateIdentity.class),
                            "none",
                            "The part of a verified [client"
                                + " certificate](../operations/access.md#certificates) that is the"
                                + " user name, whatever CONNECT says.")
                    .with(SHOWN);
    private static final Setting<Optional<Path>> CRL_FILE =
            Setting.of(
                            "security.crl-file",
                            ValueTypes.file(),
                            "",
                            "The revocation lists of all CAs that issue client certificates, in PEM"
                                    + " or DER. Changes apply within two seconds, also to connected"
                                    + " clients.")
                    .with(SHOWN);
    private static final Setting<String> CLIENT_ID =
            Setting.of(
                            "security.client-id",
                            ValueTypes.text(),
                            "*",
                            "A pattern that a client's identifier must match, in which `%u` is its"
                                + " user name and `*` any text. Others are refused (0x85) before"
                                + " any takeover.")
                    .with(Caveat.NOT_A_LIST);
    private static final Setting<Boolean> USERNAME_AS_CLIENT_ID =
            Setting.of(
                    "security.username-as-client-id",
                    ValueTypes.flag(),
                    "false",
                    "Replace each client's identifier with its user name, and refuse clients"
                            + " without one.");

    static final List<Setting<?>> ALL =
            List.of(CERTIFICATE, CRL_FILE, CLIENT_ID, USERNAME_AS_CLIENT_ID);

    public boolean usesCertificates() {
        return certificate != CertificateIdentity.NONE;
    }

    static IdentitySettings of(Values values) throws ConfigurationException {
        IdentitySettings settings =
                new IdentitySettings(
                        values.get(CERTIFICATE),
                        values.get(CRL_FILE).orElse(null),
                        values.get(CLIENT_ID),
                        values.get(USERNAME_AS_CLIENT_ID));
        if (settings.clientId.isEmpty() || settings.clientId.matches("(?s).*(%c|\\$\\{).*")) {
            throw values.conflict(
                    CLIENT_ID, "must be a pattern such as %u or %u:*; its only placeholder is %u");
        }
        boolean proxied = Listeners.trustsProxyCertificates(values);
        if (proxied
                && settings.usesCertificates()
                && settings.certificate != CertificateIdentity.CN) {
            values.warn(
                    CERTIFICATE,
                    "a PROXY header has only the common name, so the proxy's clients are refused");
        }
        if (proxied && settings.crlFile != null) {
            values.warn(
                    CRL_FILE,
                    "does not apply to the proxy's clients; give the proxy the lists too");
        }
        return settings;
    }

    /** For settings in which nothing verifies user names. */
    void warnOfUnverifiedNames(Values values) {
        if (clientId.contains("%u")) {
            values.warn(CLIENT_ID, "depends on the user name, but anybody can claim any");
        }
    }
}
