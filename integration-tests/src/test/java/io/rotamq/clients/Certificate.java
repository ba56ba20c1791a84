package io.rotamq.clients;

import io.rotamq.cluster.Pem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/**
 * A self-signed certificate for 127.0.0.1.
 *
 * @param certificate PEM file, also what a client has to trust
 * @param key PEM file with the private key
 */
public record Certificate(Path certificate, Path key, KeyStore store) {
    /** Makes one in this directory, under this common name. */
    public static Certificate make(Path directory, String commonName) {
        try {
            Pem pem = Pem.make(Files.createTempDirectory(directory, "keys"), commonName);
            KeyStore trust = KeyStore.getInstance("PKCS12");
            trust.load(null, null);
            trust.setCertificateEntry("broker", pem.readCertificate());
            return new Certificate(pem.certificate(), pem.key(), trust);
        } catch (IOException | GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    /** The settings by which a broker uses it. */
    public List<String> settings() {
        return List.of("tls.certificate=" + certificate, "tls.private-key=" + key);
    }

    TrustManagerFactory trust() {
        try {
            TrustManagerFactory factory =
                    TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            factory.init(store);
            return factory;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    /** A context for clients that trust this certificate and nothing else. */
    public SSLContext context() {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, trust().getTrustManagers(), null);
            return context;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }
}
