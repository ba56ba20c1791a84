package io.rotamq.server.admin.access;

import io.rotamq.config.settings.TlsSettings;
import io.rotamq.formats.tls.PemReader;
import io.rotamq.formats.tls.TlsRuntime;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.Objects;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Loads the admin port's certificate and watches its files for a renewal. */
public final class AdminTls implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(AdminTls.class);
    private final TlsSettings settings;
    private final ScheduledExecutorService watcher =
            Executors.newSingleThreadScheduledExecutor(
                    Thread.ofVirtual().name("rotamq-admin-tls").factory());

    /** Owned by the watcher. */
    private byte[] fingerprint;

    private volatile SSLContext context;

    public AdminTls(TlsSettings settings) throws IOException {
        this.settings = settings;
        this.fingerprint = PemReader.fingerprint(settings.certificate(), settings.privateKey());
        this.context = load();
    }

    /** For a new connection. It asks for no client certificate: callers have tokens. */
    public SSLEngine newEngine() {
        SSLEngine engine = context.createSSLEngine();
        engine.setUseClientMode(false);
        engine.setEnabledProtocols(
                settings.versions().stream()
                        .map(TlsSettings.TlsVersion::spelling)
                        .toArray(String[]::new));
        String[] ciphers =
                settings.ciphers().stream()
                        .filter(TlsRuntime::hasForwardSecrecy)
                        .toArray(String[]::new);
        if (ciphers.length > 0) { // the defaults have no RSA key exchange either
            engine.setEnabledCipherSuites(ciphers);
        }
        return engine;
    }

    /** Validates the files; the result puts them in use. */
    public Runnable prepareReload() throws IOException {
        SSLContext renewed = load();
        return () -> context = renewed;
    }

    private SSLContext load() throws IOException {
        PemReader.Credentials own =
                PemReader.credentials(
                        Objects.requireNonNull(settings.certificate()),
                        Objects.requireNonNull(settings.privateKey()),
                        settings.privateKeyPassword());
        try {
            KeyStore identity = KeyStore.getInstance("JKS");
            identity.load(null, null);
            identity.setKeyEntry(
                    "admin", own.key(), new char[0], own.chain().toArray(X509Certificate[]::new));
            KeyManagerFactory keys = KeyManagerFactory.getInstance("SunX509");
            keys.init(identity, new char[0]);
            SSLContext loaded = SSLContext.getInstance("TLS");
            loaded.init(keys.getKeyManagers(), new TrustManager[0], null);
            return loaded;
        } catch (GeneralSecurityException e) {
            throw new IOException(settings.certificate() + ": " + e.getMessage(), e);
        }
    }

    public void watch() {
        long millis = settings.reloadInterval().toMillis();
        if (millis > 0) {
            var _ =
                    watcher.scheduleWithFixedDelay(
                            this::poll, millis, millis, TimeUnit.MILLISECONDS);
        }
    }

    private void poll() {
        byte[] current = PemReader.fingerprint(settings.certificate(), settings.privateKey());
        if (Arrays.equals(current, fingerprint)) {
            return;
        }
        fingerprint = current;
        try {
            context = load();
            LOG.info("Admin TLS: new connections use the changed {}", settings.certificate());
        } catch (IOException | RuntimeException e) { // would cancel the schedule
            LOG.error("Admin TLS: the previous certificate stays in use: {}", e.getMessage());
        }
    }

    @Override
    public void close() {
        watcher.shutdownNow();
    }
}
