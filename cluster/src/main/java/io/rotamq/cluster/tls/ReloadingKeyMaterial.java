package io.rotamq.cluster.tls;

import io.rotamq.formats.tls.PemReader;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Key and trust managers that follow their PEM files as {@link ReloadingSslContext} does, for a
 * library that builds its own TLS context. Thread-safe.
 */
public final class ReloadingKeyMaterial {
    private static final Logger LOG = LoggerFactory.getLogger(ReloadingKeyMaterial.class);

    private final Path ca;
    private final Path certificate;
    private final Path key;
    private final @Nullable String password;
    private volatile Loaded current;
    private byte[] fingerprint;

    private record Loaded(X509ExtendedKeyManager keys, X509ExtendedTrustManager trust) {}

    /** Fails if the files are unusable now. */
    public ReloadingKeyMaterial(Path ca, Path certificate, Path key) throws IOException {
        this(ca, certificate, key, null);
    }

    /** The same, for a key that may be encrypted. */
    public ReloadingKeyMaterial(Path ca, Path certificate, Path key, @Nullable String password)
            throws IOException {
        this.password = password;
        this.ca = ca;
        this.certificate = certificate;
        this.key = key;
        fingerprint = PemReader.fingerprint(ca, certificate, key);
        current = load();
    }

    public KeyManager keys() {
        return new Keys();
    }

    public TrustManager trust() {
        return new Trust();
    }

    private synchronized Loaded refresh() {
        byte[] content = PemReader.fingerprint(ca, certificate, key);
        if (!Arrays.equals(content, fingerprint)) {
            fingerprint = content;
            try {
                current = load();
            } catch (IOException e) {
                LOG.error("TLS: keeping the previous certificates: {}", e.getMessage());
            }
        }
        return current;
    }

    private Loaded load() throws IOException {
        PemReader.Credentials own = PemReader.credentials(certificate, key, password);
        try {
            KeyStore identity = KeyStore.getInstance("JKS");
            identity.load(null, null);
            identity.setKeyEntry(
                    "node", own.key(), new char[0], own.chain().toArray(X509Certificate[]::new));
            KeyManagerFactory keys = KeyManagerFactory.getInstance("SunX509");
            keys.init(identity, new char[0]);
            return new Loaded(
                    (X509ExtendedKeyManager) keys.getKeyManagers()[0],
                    (X509ExtendedTrustManager) PemReader.trustManagers(ca)[0]);
        } catch (GeneralSecurityException e) {
            throw new IOException(certificate + ": " + e.getMessage(), e);
        }
    }

    private final class Keys extends X509ExtendedKeyManager {
        @Override
        public String chooseEngineClientAlias(
                String[] types, Principal[] issuers, SSLEngine engine) {
            return refresh().keys().chooseEngineClientAlias(types, issuers, engine);
        }

        @Override
        public String chooseEngineServerAlias(String type, Principal[] issuers, SSLEngine engine) {
            return refresh().keys().chooseEngineServerAlias(type, issuers, engine);
        }

        @Override
        public String chooseClientAlias(String[] types, Principal[] issuers, Socket socket) {
            return refresh().keys().chooseClientAlias(types, issuers, socket);
        }

        @Override
        public String chooseServerAlias(String type, Principal[] issuers, Socket socket) {
            return refresh().keys().chooseServerAlias(type, issuers, socket);
        }

        @Override
        public String[] getClientAliases(String type, Principal[] issuers) {
            return current.keys().getClientAliases(type, issuers);
        }

        @Override
        public String[] getServerAliases(String type, Principal[] issuers) {
            return current.keys().getServerAliases(type, issuers);
        }

        @Override
        public X509Certificate[] getCertificateChain(String alias) {
            return current.keys().getCertificateChain(alias);
        }

        @Override
        public PrivateKey getPrivateKey(String alias) {
            return current.keys().getPrivateKey(alias);
        }
    }

    private final class Trust extends X509ExtendedTrustManager {
        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type)
                throws CertificateException {
            refresh().trust().checkClientTrusted(chain, type);
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket)
                throws CertificateException {
            refresh().trust().checkClientTrusted(chain, type, socket);
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
                throws CertificateException {
            refresh().trust().checkClientTrusted(chain, type, engine);
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type)
                throws CertificateException {
            refresh().trust().checkServerTrusted(chain, type);
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket)
                throws CertificateException {
            refresh().trust().checkServerTrusted(chain, type, socket);
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
                throws CertificateException {
            refresh().trust().checkServerTrusted(chain, type, engine);
        }

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return refresh().trust().getAcceptedIssuers();
        }
    }
}
