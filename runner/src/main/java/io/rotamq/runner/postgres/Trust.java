package io.rotamq.runner.postgres;

import io.rotamq.formats.tls.CertificateChains;
import io.rotamq.formats.tls.PemReader;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CRL;
import java.security.cert.CRLException;
import java.security.cert.CertStore;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.CollectionCertStoreParameters;
import java.security.cert.PKIXBuilderParameters;
import java.security.cert.TrustAnchor;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import javax.net.ssl.CertPathTrustManagerParameters;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/** Whom a connection trusts. As in libpq, a file of root certificates is used in every mode. */
final class Trust {
    /** The value of {@code sslrootcert} for the operating system's roots. */
    static final String SYSTEM = "system";

    private static final String ROOTS = ".postgresql/root.crt";

    /** OpenSSL's default on Debian, Red Hat and Alpine. */
    private static final List<String> SYSTEM_FILES =
            List.of(
                    "/etc/ssl/certs/ca-certificates.crt",
                    "/etc/pki/tls/certs/ca-bundle.crt",
                    "/etc/ssl/cert.pem");

    private Trust() {}

    static boolean verifies(Parameters given) {
        return given.is(Keyword.SSLROOTCERT, SYSTEM)
                || Files.exists(given.file(Keyword.SSLROOTCERT, ROOTS));
    }

    /**
     * Reads the files as they are now.
     *
     * @param required whether the mode insists on verification
     */
    static TrustManager[] managers(Parameters given, boolean required)
            throws IOException, GeneralSecurityException {
        Path file = given.file(Keyword.SSLROOTCERT, ROOTS);
        if (given.is(Keyword.SSLROOTCERT, SYSTEM)) {
            List<X509Certificate> roots = systemRoots(given.environment());
            return roots.isEmpty() ? ofJava() : trusting(roots, List.of(), "the system's store");
        }
        if (verifies(given)) {
            return trusting(List.of(PemReader.certificates(file)), crls(given), file.toString());
        }
        if (required) {
            throw new IOException(
                    "the root certificate file "
                            + file
                            + " does not exist; name one with sslrootcert, or use"
                            + " sslrootcert=system");
        }
        return new TrustManager[] {new Unverified()};
    }

    private static List<X509Certificate> systemRoots(Environment environment) throws IOException {
        String named = environment.variable("SSL_CERT_FILE");
        List<Path> files = new ArrayList<>(hashed(environment.variable("SSL_CERT_DIR"), ""));
        if (named != null) {
            files.add(Path.of(named));
        } else {
            SYSTEM_FILES.stream().map(Path::of).filter(Files::exists).limit(1).forEach(files::add);
        }
        List<X509Certificate> roots = new ArrayList<>();
        for (Path file : files) {
            roots.addAll(List.of(PemReader.certificates(file)));
        }
        return roots;
    }

    /** The files that {@code openssl rehash} has named: with the letter r, revocation lists. */
    private static List<Path> hashed(@Nullable String directory, String letter) throws IOException {
        if (directory == null || !Files.isDirectory(Path.of(directory))) {
            return List.of();
        }
        String pattern = "\\p{XDigit}{8}\\." + letter + "\\d+";
        try (Stream<Path> files = Files.list(Path.of(directory))) {
            return files.filter(file -> file.getFileName().toString().matches(pattern)).toList();
        }
    }

    private static List<CRL> crls(Parameters given) throws IOException, CertificateException {
        String directory = given.get(Keyword.SSLCRLDIR);
        Path file = given.file(Keyword.SSLCRL, ".postgresql/root.crl");
        List<Path> files = new ArrayList<>(hashed(directory, "r"));
        if ((directory == null || given.get(Keyword.SSLCRL) != null) && Files.exists(file)) {
            files.add(file);
        }
        List<CRL> lists = new ArrayList<>();
        for (Path each : files) {
            try (InputStream in = Files.newInputStream(each)) {
                lists.addAll(CertificateFactory.getInstance("X.509").generateCRLs(in));
            } catch (CRLException e) {
                throw new IOException(each + ": not a certificate revocation list", e);
            }
        }
        if (directory != null && lists.isEmpty()) {
            throw new IOException(
                    directory + " has no revocation list that openssl rehash has named");
        }
        return lists;
    }

    private static TrustManager[] ofJava() throws GeneralSecurityException {
        TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
        factory.init((KeyStore) null);
        return factory.getTrustManagers();
    }

    /** As in OpenSSL, a chain must end at a valid root, and the other certificates only link it. */
    private static TrustManager[] trusting(
            List<X509Certificate> certificates, List<CRL> crls, String source)
            throws IOException, GeneralSecurityException {
        Set<TrustAnchor> anchors = new HashSet<>();
        List<Object> others = new ArrayList<>(crls);
        for (X509Certificate each : certificates) {
            if (isValidRoot(each)) {
                anchors.add(new TrustAnchor(each, null));
            } else {
                others.add(each);
            }
        }
        if (anchors.isEmpty()) {
            throw new IOException(
                    source + " has no self-signed root certificate that is valid now");
        }
        PKIXBuilderParameters path = new PKIXBuilderParameters(anchors, null);
        path.setRevocationEnabled(!crls.isEmpty());
        path.addCertStore(
                CertStore.getInstance("Collection", new CollectionCertStoreParameters(others)));
        TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
        factory.init(new CertPathTrustManagerParameters(path));
        return factory.getTrustManagers();
    }

    private static boolean isValidRoot(X509Certificate certificate) {
        try {
            certificate.checkValidity();
            return CertificateChains.hasSigned(certificate, certificate);
        } catch (CertificateException expired) {
            return false;
        }
    }

    /** For the modes that encrypt without verifying, as they do where there is no root file. */
    private static final class Unverified extends X509ExtendedTrustManager {
        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type) {}

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket) {}

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine) {}

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type) {}

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket) {}

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine) {}

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return new X509Certificate[0];
        }
    }
}
