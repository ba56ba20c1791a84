package io.rotamq.server.net;

import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.rotamq.cluster.tls.PemFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The TLS context for new handshakes. A background thread polls the files and builds a new context
 * when they change; open connections are not affected. Unusable files, perhaps half replaced, leave
 * the old context in place and are reported once per content.
 */
final class TlsContexts {
    private static final Logger LOG = LoggerFactory.getLogger(TlsContexts.class);

    private final TlsFiles files;
    private final TransportCounters counters;
    private final ScheduledExecutorService watch;
    private volatile SslContext current;

    /** The fingerprint of the last content that was tried; guarded by this. */
    private byte[] tried;

    private TlsContexts(
            TlsFiles files, TransportCounters counters, SslContext first, byte[] content) {
        this.files = files;
        this.counters = counters;
        this.current = first;
        this.tried = content;
        this.watch =
                Executors.newSingleThreadScheduledExecutor(
                        Thread.ofPlatform().daemon().name("rotamq-tls-reload").factory());
    }

    /** Reads the files and begins to watch them. */
    static TlsContexts load(TlsFiles files, TransportCounters counters) throws IOException {
        byte[] content = fingerprint(files);
        TlsContexts contexts = new TlsContexts(files, counters, build(files), content);
        long millis = files.reloadInterval().toMillis();
        if (millis > 0) {
            contexts.watch.scheduleWithFixedDelay(
                    contexts::reload, millis, millis, TimeUnit.MILLISECONDS);
        }
        return contexts;
    }

    SslContext current() {
        return current;
    }

    /** Reloads the files if they have changed. */
    synchronized void reload() {
        try {
            byte[] content = fingerprint(files);
            if (Arrays.equals(content, tried)) {
                return;
            }
            tried = content;
            current = build(files);
            counters.tlsReloads.increment();
            LOG.info("TLS: new connections use the changed {}", files.certificate());
        } catch (IOException | RuntimeException e) { // an exception would cancel the polling
            counters.failedTlsReloads.increment();
            LOG.error("TLS: changed files are not usable, the old ones stay: {}", e.getMessage());
        }
    }

    /** Validates the files without changing anything; the result puts them in use. */
    Runnable prepareReload() throws IOException {
        byte[] content = fingerprint(files);
        SslContext next = build(files);
        return () -> use(next, content);
    }

    private synchronized void use(SslContext next, byte[] content) {
        if (!Arrays.equals(content, tried)) {
            counters.tlsReloads.increment();
        }
        tried = content;
        current = next;
    }

    void stop() {
        watch.shutdownNow();
    }

    private static SslContext build(TlsFiles files) throws IOException {
        PemFiles.Credentials own =
                PemFiles.credentials(files.certificate(), files.privateKey(), files.password());
        SslContextBuilder builder =
                SslContextBuilder.forServer(own.key(), own.chain())
                        .sslProvider(provider(files, own.key()))
                        .protocols(files.versions())
                        .clientAuth(clientAuth(files.clients()));
        Path clientCa = files.clientCa();
        if (files.clients() != TlsFiles.ClientCertificates.NONE) {
            if (clientCa == null) {
                throw new IOException(
                        "TLS: client certificates need CA certificates: set tls.client-ca");
            }
            X509Certificate[] authorities = PemFiles.certificates(clientCa);
            SslContext context = builder.trustManager(authorities).build();
            context.attributes().attr(PeerCertificates.AUTHORITIES).set(List.of(authorities));
            return context;
        }
        return builder.build();
    }

    /**
     * BoringSSL is faster, but accepts fewer kinds of key than the JDK. It is used only where every
     * key of the handshake is known to be supported.
     */
    private static SslProvider provider(TlsFiles files, PrivateKey key) {
        boolean supported =
                files.clients() == TlsFiles.ClientCertificates.NONE
                        && List.of("RSA", "EC").contains(key.getAlgorithm());
        return supported && OpenSsl.isAvailable() ? SslProvider.OPENSSL : SslProvider.JDK;
    }

    private static ClientAuth clientAuth(TlsFiles.ClientCertificates clients) {
        return switch (clients) {
            case NONE -> ClientAuth.NONE;
            case OPTIONAL -> ClientAuth.OPTIONAL;
            case REQUIRED -> ClientAuth.REQUIRE;
        };
    }

    private static byte[] fingerprint(TlsFiles files) {
        return PemFiles.fingerprint(files.certificate(), files.privateKey(), files.clientCa());
    }
}
