package io.rotamq.formats.tls;

import java.security.GeneralSecurityException;
import java.security.Security;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.TrustManager;

/**
 * What the Java runtime's TLS offers. Modems and other small devices need RSA key exchange and
 * SHA-1 signatures, which the runtime forbids for the whole process. That ban is turned into a
 * default, so only a connection that asks for them has them.
 */
public final class TlsRuntime {
    private static final String DISABLED = "jdk.tls.disabledAlgorithms";
    private static final String RSA_KEY_EXCHANGE = "TLS_RSA_*";
    private static final List<String> SHA1_SIGNATURES =
            List.of(
                    "rsa_pkcs1_sha1 usage HandshakeSignature",
                    "ecdsa_sha1 usage HandshakeSignature");

    // The runtime's own lists cannot be read before it has fixed its defaults. It skips names that
    // it lacks or forbids.
    private static final String DEFAULT_SUITES =
            """
            TLS_AES_256_GCM_SHA384, TLS_AES_128_GCM_SHA256, TLS_CHACHA20_POLY1305_SHA256,
            TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384, TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256,
            TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256, TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384,
            TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256, TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256,
            TLS_DHE_RSA_WITH_AES_256_GCM_SHA384, TLS_DHE_RSA_WITH_CHACHA20_POLY1305_SHA256,
            TLS_DHE_DSS_WITH_AES_256_GCM_SHA384, TLS_DHE_RSA_WITH_AES_128_GCM_SHA256,
            TLS_DHE_DSS_WITH_AES_128_GCM_SHA256, TLS_ECDHE_ECDSA_WITH_AES_256_CBC_SHA384,
            TLS_ECDHE_RSA_WITH_AES_256_CBC_SHA384, TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA256,
            TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA256, TLS_DHE_RSA_WITH_AES_256_CBC_SHA256,
            TLS_DHE_DSS_WITH_AES_256_CBC_SHA256, TLS_DHE_RSA_WITH_AES_128_CBC_SHA256,
            TLS_DHE_DSS_WITH_AES_128_CBC_SHA256, TLS_ECDHE_ECDSA_WITH_AES_256_CBC_SHA,
            TLS_ECDHE_RSA_WITH_AES_256_CBC_SHA, TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA,
            TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA, TLS_DHE_RSA_WITH_AES_256_CBC_SHA,
            TLS_DHE_DSS_WITH_AES_256_CBC_SHA, TLS_DHE_RSA_WITH_AES_128_CBC_SHA,
            TLS_DHE_DSS_WITH_AES_128_CBC_SHA, TLS_EMPTY_RENEGOTIATION_INFO_SCSV
            """;
    private static final String DEFAULT_SIGNATURES =
            """
            ecdsa_secp256r1_sha256, ecdsa_secp384r1_sha384, ecdsa_secp521r1_sha512, ed25519, ed448,
            rsa_pss_rsae_sha256, rsa_pss_rsae_sha384, rsa_pss_rsae_sha512,
            rsa_pss_pss_sha256, rsa_pss_pss_sha384, rsa_pss_pss_sha512,
            rsa_pkcs1_sha256, rsa_pkcs1_sha384, rsa_pkcs1_sha512,
            dsa_sha256, ecdsa_sha224, rsa_sha224, dsa_sha224
            """;
    private static final String[] ALL_SIGNATURES =
            (DEFAULT_SIGNATURES.strip() + ", ecdsa_sha1, rsa_pkcs1_sha1, dsa_sha1").split(",\\s+");

    private TlsRuntime() {}

    /** Has an effect only before the process first uses TLS. */
    public static void configure() {
        String policy = Objects.requireNonNullElse(Security.getProperty(DISABLED), "");
        List<String> disabled = new ArrayList<>(List.of(policy.split("\\s*,\\s*")));
        if (disabled.remove(RSA_KEY_EXCHANGE)) {
            setDefault("cipherSuites", DEFAULT_SUITES);
        }
        if (disabled.removeAll(SHA1_SIGNATURES)) {
            setDefault("SignatureSchemes", DEFAULT_SIGNATURES);
        }
        Security.setProperty(DISABLED, String.join(", ", disabled));
        // No server here chooses by name, and the runtime refuses names such as "mqtt_broker".
        System.getProperties().putIfAbsent("jdk.tls.server.disableExtensions", "server_name");
    }

    private static void setDefault(String property, String names) {
        for (String role : List.of("client", "server")) {
            System.getProperties().putIfAbsent("jdk.tls." + role + "." + property, names);
        }
    }

    /** Lets one connection use SHA-1 signatures with a peer that has nothing better. */
    public static void allowSha1(SSLEngine engine) {
        SSLParameters parameters = engine.getSSLParameters();
        parameters.setSignatureSchemes(ALL_SIGNATURES);
        engine.setSSLParameters(parameters);
    }

    /**
     * The IANA names of all usable cipher suites, with RSA key exchange, the preferred ones first.
     */
    public static List<String> cipherSuites() {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, new TrustManager[0], null);
            return Arrays.stream(context.getSupportedSSLParameters().getCipherSuites())
                    .filter(suite -> !suite.endsWith("_SCSV"))
                    .toList();
        } catch (GeneralSecurityException impossible) { // every Java platform has it
            throw new IllegalStateException(impossible);
        }
    }

    /** Whether a key that leaks later leaves recorded traffic secret. */
    public static boolean hasForwardSecrecy(String suite) {
        return !suite.startsWith("TLS_RSA_");
    }
}
