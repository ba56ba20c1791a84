package io.rotamq.cluster.tls;

import io.grpc.netty.GrpcSslContexts;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.rotamq.formats.tls.NativeCrypto;
import io.rotamq.formats.tls.PemReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSessionContext;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A gRPC TLS context that checks its PEM files before each handshake, which is affordable because
 * nodes connect rarely. Unusable files, as in the middle of a rotation, are logged and leave the
 * previous certificates in use. Thread-safe.
 */
public final class ReloadingSslContext extends SslContext {
    private static final Logger LOG = LoggerFactory.getLogger(ReloadingSslContext.class);

    private final String purpose;
    private final boolean client;
    private final @Nullable Path ca;
    private final @Nullable Path certificate;
    private final @Nullable Path key;
    private final @Nullable String password;
    private volatile SslContext current;

    /** The fingerprint of the files that were tried last; guarded by this. */
    private byte[] fingerprint;

    private ReloadingSslContext(
            String purpose,
            boolean client,
            @Nullable Path ca,
            @Nullable Path certificate,
            @Nullable Path key,
            @Nullable String password)
            throws IOException {
        this.purpose = purpose;
        this.client = client;
        this.ca = ca;
        this.certificate = certificate;
        this.key = key;
        this.password = password;
        NativeCrypto.install(); // for the whole process, and so for Raft's connections too
        fingerprint = PemReader.fingerprint(ca, certificate, key);
        current = build();
    }

    /**
     * A client context.
     *
     * @param purpose names it in the log
     * @param ca null for the system's trust store
     * @throws IOException if the files are unusable now
     */
    public static ReloadingSslContext forClient(
            String purpose,
            @Nullable Path ca,
            @Nullable Path certificate,
            @Nullable Path key,
            @Nullable String password)
            throws IOException {
        return new ReloadingSslContext(purpose, true, ca, certificate, key, password);
    }

    /** A server context that requires client certificates; otherwise as {@link #forClient}. */
    public static ReloadingSslContext forServer(
            String purpose, Path ca, Path certificate, Path key, @Nullable String password)
            throws IOException {
        return new ReloadingSslContext(purpose, false, ca, certificate, key, password);
    }

    /** Validates the files without changing anything; the result puts them in use. */
    public Runnable prepareReload() throws IOException {
        byte[] content = PemReader.fingerprint(ca, certificate, key);
        SslContext next = build();
        return () -> use(next, content);
    }

    private synchronized void use(SslContext next, byte[] content) {
        current = next;
        fingerprint = content;
    }

    private synchronized SslContext refresh() {
        byte[] content = PemReader.fingerprint(ca, certificate, key);
        if (!Arrays.equals(content, fingerprint)) {
            fingerprint = content;
            try {
                current = build();
                LOG.info("TLS ({}): new connections use the changed certificates", purpose);
            } catch (IOException e) {
                LOG.error(
                        "TLS ({}): keeping the previous certificates: {}", purpose, e.getMessage());
            }
        }
        return current;
    }

    private SslContext build() throws IOException {
        SslContextBuilder builder = SslContextBuilder.forClient();
        if (certificate != null && key != null) {
            PemReader.Credentials own = PemReader.credentials(certificate, key, password);
            builder =
                    client
                            ? builder.keyManager(own.key(), own.chain())
                            : SslContextBuilder.forServer(own.key(), own.chain())
                                    .clientAuth(ClientAuth.REQUIRE);
        }
        if (ca != null) {
            builder.trustManager(PemReader.certificates(ca));
        }
        return GrpcSslContexts.configure(builder, SslProvider.JDK).build();
    }

    @Override
    public SSLEngine newEngine(ByteBufAllocator allocator) {
        return refresh().newEngine(allocator);
    }

    @Override
    public SSLEngine newEngine(ByteBufAllocator allocator, String host, int port) {
        return refresh().newEngine(allocator, host, port);
    }

    @Override
    public boolean isClient() {
        return client;
    }

    @Override
    public List<String> cipherSuites() {
        return current.cipherSuites();
    }

    @Override
    @SuppressWarnings("deprecation") // abstract in SslContext, and gRPC calls it
    public io.netty.handler.ssl.ApplicationProtocolNegotiator applicationProtocolNegotiator() {
        return current.applicationProtocolNegotiator();
    }

    @Override
    public SSLSessionContext sessionContext() {
        return current.sessionContext();
    }
}
