package io.rotamq.server.listener;

import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.rotamq.formats.tls.DistinguishedNames;
import io.rotamq.formats.tls.NativeCrypto;
import io.rotamq.formats.tls.PemReader;
import io.rotamq.formats.tls.TlsRuntime;
import io.rotamq.server.listener.tls.ClientAuthorities;
import io.rotamq.server.listener.tls.ServerKey;
import java.io.IOException;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The TLS context for new handshakes. A background thread polls the files and builds a new context
 * when they change; open connections are affected only if their CA is no longer trusted. Unusable
 * files, perhaps half replaced, leave the old context in place and are reported once per content.
 */
final class TlsContexts {
    private static final Logger LOG = LoggerFactory.getLogger(TlsContexts.class);

    private static final int THREADS = Runtime.getRuntime().availableProcessors();
    private static final long IDLE_SECONDS = 10;

    /** Enough to keep the threads busy during a turn of the loop that hands them their work. */
    static final int HANDSHAKES_IN_PROGRESS = 16 * THREADS;

    private final TlsFiles files;
    private final TransportCounters counters;
    private final ScheduledExecutorService watch;
    private final ThreadPoolExecutor handshakes;
    private final ClientAuthorities authorities = new ClientAuthorities();
    private volatile SslContext current;
    private volatile Runnable onTrustChange = () -> {};

    /** The fingerprint of the last content that was tried; guarded by this. */
    private byte[] tried;

    private record Loaded(SslContext context, List<X509Certificate> authorities) {}

    private TlsContexts(TlsFiles files, TransportCounters counters, Loaded first, byte[] content) {
        this.files = files;
        this.counters = counters;
        this.current = first.context();
        authorities.replace(first.authorities());
        this.tried = content;
        this.watch =
                Executors.newSingleThreadScheduledExecutor(
                        Thread.ofPlatform().daemon().name("rotamq-tls-reload").factory());
        this.handshakes =
                new ThreadPoolExecutor(
                        THREADS,
                        THREADS,
                        IDLE_SECONDS,
                        TimeUnit.SECONDS,
                        new LinkedBlockingQueue<>(),
                        Thread.ofPlatform().daemon().name("rotamq-tls-", 0).factory());
        handshakes.allowCoreThreadTimeOut(true);
    }

    /** Reads the files and begins to watch them. */
    static TlsContexts load(TlsFiles files, TransportCounters counters) throws IOException {
        String obstacle = NativeCrypto.install();
        if (obstacle != null) {
            LOG.info("TLS: using Java's own cryptography, which is slower: {}", obstacle);
        }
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

    /** Runs a computation of a handshake off the event loops. */
    void compute(Runnable task) {
        handshakes.execute(task);
    }

    ClientAuthorities authorities() {
        return authorities;
    }

    void onTrustChange(Runnable listener) {
        onTrustChange = listener;
    }

    /** Reloads the files if they have changed. */
    synchronized void reload() {
        try {
            byte[] content = fingerprint(files);
            if (Arrays.equals(content, tried)) {
                return;
            }
            tried = content;
            use(build(files));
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
        Loaded next = build(files);
        return () -> use(next, content);
    }

    private synchronized void use(Loaded next, byte[] content) {
        if (!Arrays.equals(content, tried)) {
            counters.tlsReloads.increment();
        }
        tried = content;
        use(next);
    }

    private void use(Loaded next) {
        boolean changed = authorities.replace(next.authorities());
        current = next.context();
        if (changed) {
            onTrustChange.run();
        }
    }

    void stop() {
        watch.shutdownNow();
    }

    private static Loaded build(TlsFiles files) throws IOException {
        PemReader.Credentials own =
                PemReader.credentials(files.certificate(), files.privateKey(), files.password());
        SslContextBuilder builder =
                forServer(own)
                        .sslProvider(SslProvider.JDK)
                        .protocols(files.versions())
                        .ciphers(
                                files.ciphers().isEmpty()
                                        ? TlsRuntime.cipherSuites()
                                        : files.ciphers())
                        .clientAuth(clientAuth(files.clients()));
        if (files.clients() == TlsFiles.ClientCertificates.NONE) {
            return new Loaded(builder.build(), List.of());
        }
        Path clientCa = files.clientCa();
        if (clientCa == null) {
            throw new IOException(
                    "TLS: client certificates need CA certificates: set tls.client-ca");
        }
        List<X509Certificate> trusted = List.of(PemReader.certificates(clientCa));
        for (X509Certificate authority : trusted) {
            // Also loads the code that prints names, which an event loop should not wait for.
            String name = DistinguishedNames.rfc2253(authority.getSubjectX500Principal());
            Instant expiry = authority.getNotAfter().toInstant();
            if (expiry.isBefore(Instant.now())) {
                LOG.warn(
                        "TLS: {} in {} expired at {}, and vouches for no client",
                        name,
                        clientCa,
                        expiry);
            }
        }
        return new Loaded(builder.trustManager(trusted).build(), trusted);
    }

    private static SslContextBuilder forServer(PemReader.Credentials own) {
        PrivateKey translated = NativeCrypto.translate(own.key());
        return translated == null
                ? SslContextBuilder.forServer(own.key(), own.chain())
                : SslContextBuilder.forServer(new ServerKey(translated, own.chain()));
    }

    private static ClientAuth clientAuth(TlsFiles.ClientCertificates clients) {
        return switch (clients) {
            case NONE -> ClientAuth.NONE;
            case OPTIONAL -> ClientAuth.OPTIONAL;
            case REQUIRED -> ClientAuth.REQUIRE;
        };
    }

    private static byte[] fingerprint(TlsFiles files) {
        return PemReader.fingerprint(files.certificate(), files.privateKey(), files.clientCa());
    }
}
