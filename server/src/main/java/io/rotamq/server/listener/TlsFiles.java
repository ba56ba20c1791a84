package io.rotamq.server.listener;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The TLS settings of the listeners.
 *
 * @param certificate PEM file with the server's certificate, followed by its chain
 * @param privateKey PEM file with its key
 * @param password of an encrypted key
 * @param clientCa PEM file with the CA certificates that client certificates must chain to
 * @param clients whether clients present a certificate; unless {@code NONE}, needs {@code clientCa}
 * @param versions for example {@code TLSv1.3}
 * @param ciphers IANA names, the preferred one first; empty for all that the runtime offers
 * @param reloadInterval how often to poll the files; zero: never
 */
public record TlsFiles(
        Path certificate,
        Path privateKey,
        @Nullable String password,
        @Nullable Path clientCa,
        ClientCertificates clients,
        List<String> versions,
        List<String> ciphers,
        Duration reloadInterval) {

    /** Whether a client must, can or cannot show a certificate. */
    public enum ClientCertificates {
        NONE,
        OPTIONAL,
        REQUIRED
    }

    /** Without the password: records end up in logs. */
    @Override
    public String toString() {
        return "TlsFiles[certificate=" + certificate + ", versions=" + versions + "]";
    }
}
