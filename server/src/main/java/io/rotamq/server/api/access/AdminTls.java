package io.rotamq.server.api.access;

import io.helidon.common.tls.Tls;
import io.rotamq.config.settings.TlsSettings;
import io.rotamq.formats.tls.PemReader;
import io.rotamq.formats.tls.TlsRuntime;
import java.io.IOException;
import java.util.Arrays;
import java.util.Objects;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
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

    public AdminTls(TlsSettings settings) {
        this.settings = settings;
        this.fingerprint = PemReader.fingerprint(settings.certificate(), settings.privateKey());
    }

    public Tls load() throws IOException {
        PemReader.Credentials own =
                PemReader.credentials(
                        Objects.requireNonNull(settings.certificate()),
                        Objects.requireNonNull(settings.privateKey()),
                        settings.privateKeyPassword());
        return Tls.builder()
                .privateKey(own.key())
                .privateKeyCertChain(own.chain())
                .enabledProtocols(
                        settings.versions().stream().map(TlsSettings.TlsVersion::spelling).toList())
                // An empty list means the defaults, which have no RSA key exchange either.
                .enabledCipherSuites(
                        settings.ciphers().stream().filter(TlsRuntime::hasForwardSecrecy).toList())
                .build();
    }

    public void watch(Consumer<Tls> onChange) {
        long millis = settings.reloadInterval().toMillis();
        if (millis > 0) {
            var _ =
                    watcher.scheduleWithFixedDelay(
                            () -> poll(onChange), millis, millis, TimeUnit.MILLISECONDS);
        }
    }

    private void poll(Consumer<Tls> onChange) {
        byte[] current = PemReader.fingerprint(settings.certificate(), settings.privateKey());
        if (Arrays.equals(current, fingerprint)) {
            return;
        }
        fingerprint = current;
        try {
            onChange.accept(load());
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
