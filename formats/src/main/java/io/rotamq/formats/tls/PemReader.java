package io.rotamq.formats.tls;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.MessageDigest;
import java.security.PrivateKey;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import org.bouncycastle.asn1.ASN1Sequence;
import org.bouncycastle.asn1.ASN1TaggedObject;
import org.jspecify.annotations.Nullable;

/**
 * Reads certificates and keys in the forms that OpenSSL writes. Exceptions name the file and its
 * problem.
 */
public final class PemReader {
    private PemReader() {}

    /** A private key and its certificate chain. */
    public record Credentials(PrivateKey key, List<X509Certificate> chain) {}

    /**
     * Reads a certificate chain and its key. Checks that they match, which also detects a rotation
     * in which only one of the two files has been replaced yet. The chain is put in order, which
     * TLS stacks insist on and exports do not.
     */
    public static Credentials credentials(Path certificate, Path key, @Nullable String password)
            throws IOException {
        PrivateKey privateKey = PrivateKeys.decode(key, read(key), password);
        List<X509Certificate> all = List.of(certificates(certificate));
        X509Certificate own =
                all.stream()
                        .filter(each -> PrivateKeys.isPair(privateKey, each.getPublicKey()))
                        .findFirst()
                        .orElseThrow(() -> mismatch(certificate, key));
        return new Credentials(
                privateKey,
                Stream.concat(CertificateChains.from(own, all).stream(), all.stream())
                        .distinct()
                        .toList());
    }

    static IOException mismatch(Path certificate, Path key) {
        return new IOException(
                "the private key does not belong to the certificate: " + key + ", " + certificate);
    }

    /** The unencrypted keys of a file, at least one. */
    static List<PrivateKey> keys(Path file) throws IOException {
        return PrivateKeys.decodeAll(file, read(file));
    }

    /** Trusts the certificates of that file, and no others. */
    public static TrustManager[] trustManagers(Path file) throws IOException {
        try {
            KeyStore store = KeyStore.getInstance("JKS");
            store.load(null, null);
            for (X509Certificate certificate : certificates(file)) {
                store.setCertificateEntry("ca-" + store.size(), certificate);
            }
            TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
            trust.init(store);
            return trust.getTrustManagers();
        } catch (GeneralSecurityException e) {
            throw new IOException(file + ": " + e.getMessage(), e);
        }
    }

    /** A client context with {@link #trustManagers}. */
    public static SSLContext trusting(Path file) throws IOException {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, trustManagers(file), null);
            return context;
        } catch (GeneralSecurityException impossible) { // every Java platform has it
            throw new IllegalStateException(impossible);
        }
    }

    /** A digest of the files' content: modification times are coarse and survive copying. */
    public static byte[] fingerprint(@Nullable Path... files) {
        try {
            MessageDigest digest = MessageDigest.getInstance("SHA-256");
            for (Path file : files) {
                digest.update(contentOrEmpty(file));
            }
            return digest.digest();
        } catch (GeneralSecurityException impossible) { // every Java platform has it
            throw new IllegalStateException(impossible);
        }
    }

    private static byte[] contentOrEmpty(@Nullable Path file) {
        try {
            return file == null ? new byte[0] : read(file);
        } catch (IOException e) {
            return new byte[0]; // reported when the file is parsed
        }
    }

    /** The certificates of a file, at least one. */
    public static X509Certificate[] certificates(Path file) throws IOException {
        byte[] content = read(file);
        List<X509Certificate> found = new ArrayList<>();
        try {
            CertificateFactory factory = CertificateFactory.getInstance("X.509");
            for (PemBlock block : PemBlock.endingIn("CERTIFICATE", content)) {
                ByteArrayInputStream in = new ByteArrayInputStream(block.content());
                found.add((X509Certificate) factory.generateCertificate(in));
                refuseRejectedUses(file, in.readAllBytes());
            }
            if (found.isEmpty()) { // DER, or PKCS#7
                factory.generateCertificates(new ByteArrayInputStream(content))
                        .forEach(each -> found.add((X509Certificate) each));
            }
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            throw new IOException(file + ": not a PEM file of certificates", e);
        }
        if (found.isEmpty()) {
            throw new IOException(file + ": no certificate in it");
        }
        return found.toArray(X509Certificate[]::new);
    }

    /** A TRUSTED CERTIFICATE may be followed by uses to reject, which the JDK would not obey. */
    private static void refuseRejectedUses(Path file, byte[] trustSettings) throws IOException {
        if (trustSettings.length > 0
                && Arrays.stream(ASN1Sequence.getInstance(trustSettings).toArray())
                        .anyMatch(each ->
                                each instanceof ASN1TaggedObject tagged
                                        && tagged.hasContextTag(0))) {
            throw new IOException(
                    file
                            + ": a TRUSTED CERTIFICATE with rejected uses is not supported; remove"
                            + " it");
        }
    }

    private static byte[] read(Path file) throws IOException {
        try {
            return Files.readAllBytes(file);
        } catch (IOException e) {
            String cause =
                    switch (e) {
                        case NoSuchFileException _ -> "no such file";
                        case AccessDeniedException _ -> "permission denied";
                        default -> String.valueOf(e.getMessage());
                    };
            throw new IOException(file + ": cannot be read: " + cause);
        }
    }
}
