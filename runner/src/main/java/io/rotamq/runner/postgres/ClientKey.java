package io.rotamq.runner.postgres;

import io.rotamq.formats.text.FileErrors;
import io.rotamq.formats.tls.PemReader;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;

/** The certificate with which the runner logs in, and its key. */
final class ClientKey {
    private ClientKey() {}

    /** The default is libpq's, or else the driver's. */
    static Path file(Parameters given) {
        Path libpq = given.file(Keyword.SSLKEY, ".postgresql/postgresql.key");
        Path driver = given.file(Keyword.SSLKEY, ".postgresql/postgresql.pk8");
        return Files.exists(driver) && !Files.exists(libpq) ? driver : libpq;
    }

    /** Reads the files as they are now. Empty without a certificate. */
    static KeyManager[] managers(Parameters given) throws IOException, GeneralSecurityException {
        Path certificate = given.file(Keyword.SSLCERT, ".postgresql/postgresql.crt");
        Path key = file(given);
        boolean bundled = key.toString().matches("(?i).*\\.(p12|pfx)");
        if (given.is(Keyword.SSLCERTMODE, "disable") || !bundled && !Files.exists(certificate)) {
            return new KeyManager[0];
        }
        char[] password = given.get(Keyword.SSLPASSWORD, "").toCharArray();
        KeyStore store = KeyStore.getInstance(bundled ? "PKCS12" : "JKS");
        if (bundled) {
            try (InputStream in = Files.newInputStream(key)) {
                store.load(in, password);
            } catch (IOException e) {
                throw new IOException(key + ": " + FileErrors.cause(e), e);
            }
        } else {
            PemReader.Credentials own =
                    PemReader.credentials(certificate, key, given.get(Keyword.SSLPASSWORD));
            store.load(null, null);
            store.setKeyEntry(
                    "client", own.key(), password, own.chain().toArray(Certificate[]::new));
        }
        KeyManagerFactory factory = KeyManagerFactory.getInstance("SunX509");
        factory.init(store, password);
        return factory.getKeyManagers();
    }
}
