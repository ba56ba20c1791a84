package io.rotamq.cluster.tls;

import io.rotamq.formats.tls.PemReader;
import java.io.IOException;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads certificates and keys from PEM files.
 *
 * @deprecated kept for programs that link to an earlier release
 */
@Deprecated
public final class PemFiles {
    private PemFiles() {}

    /** A private key and its certificate chain. */
    public record Credentials(PrivateKey key, List<X509Certificate> chain) {}

    public static Credentials credentials(Path certificate, Path key, @Nullable String password)
            throws IOException {
        PemReader.Credentials read = PemReader.credentials(certificate, key, password);
        return new Credentials(read.key(), read.chain());
    }

    public static byte[] fingerprint(@Nullable Path... files) {
        return PemReader.fingerprint(files);
    }

    public static X509Certificate[] certificates(Path file) throws IOException {
        return PemReader.certificates(file);
    }
}
