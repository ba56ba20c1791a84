package io.rotamq.formats.tls;

import java.security.GeneralSecurityException;
import java.security.Security;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;

/**
 * What the Java runtime's TLS offers. Modems and other small devices need some things that the
 * runtime switches off by default.
 */
public final class TlsRuntime {
    private static final String DISABLED = "jdk.tls.disabledAlgorithms";
    private static final Set<String> NEEDED_BY_DEVICES =
            Set.of(
                    "TLS_RSA_*",
                    "rsa_pkcs1_sha1 usage HandshakeSignature",
                    "ecdsa_sha1 usage HandshakeSignature");

    private TlsRuntime() {}

    /** Has an effect only before the process first uses TLS. */
    public static void configure() {
        String disabled = Security.getProperty(DISABLED);
        if (disabled != null) {
            Security.setProperty(
                    DISABLED,
                    Arrays.stream(disabled.split(","))
                            .map(String::strip)
                            .filter(entry -> !NEEDED_BY_DEVICES.contains(entry))
                            .collect(Collectors.joining(", ")));
        }
        // No server here chooses by name, and the runtime refuses names such as "mqtt_broker".
        System.getProperties().putIfAbsent("jdk.tls.server.disableExtensions", "server_name");
    }

    /** The IANA names of all cipher suites on offer, the preferred ones first. */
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
