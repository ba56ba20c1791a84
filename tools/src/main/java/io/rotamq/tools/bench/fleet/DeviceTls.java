package io.rotamq.tools.bench.fleet;

import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.rotamq.formats.tls.NativeCrypto;
import io.rotamq.formats.tls.PemReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import org.jspecify.annotations.Nullable;

/**
 * The devices' side of TLS, at the least cost that leaves the broker's work the same: one key share
 * in each handshake, and one validation for each certificate chain.
 */
public final class DeviceTls {
    private final SslContext context;
    private final String[] groups;
    private final boolean resume;

    /**
     * The message of a failure names the file.
     *
     * @param caFile null to trust the system's CA certificates
     * @param version the highest to offer, 1.2 or 1.3
     */
    public DeviceTls(
            @Nullable Path caFile,
            PemReader.@Nullable Credentials own,
            String version,
            String group,
            boolean resume)
            throws IOException {
        NativeCrypto.install(); // without it, the figures only show a slower generator
        this.resume = resume;
        boolean tls13 = version.equals("1.3");
        // In TLS 1.2 the groups also limit the curve of the broker's certificate.
        groups =
                (tls13 ? Stream.of(group) : Stream.of(group, "secp256r1", "secp384r1"))
                        .distinct()
                        .toArray(String[]::new);
        SslContextBuilder builder =
                SslContextBuilder.forClient()
                        .sslProvider(SslProvider.JDK)
                        .protocols(tls13 ? List.of("TLSv1.3", "TLSv1.2") : List.of("TLSv1.2"))
                        .endpointIdentificationAlgorithm("HTTPS")
                        .trustManager(new TrustCache(caFile));
        if (own != null) {
            builder.keyManager(own.key(), own.chain());
        }
        context = builder.build();
        context.sessionContext().setSessionCacheSize(0); // no limit
    }

    /** The JDK caches sessions by the peer's host and port, and none for a peer without a port. */
    SSLEngine engine(String host, int client) {
        SSLEngine engine =
                context.newEngine(UnpooledByteBufAllocator.DEFAULT, host, resume ? client : -1);
        SSLParameters parameters = engine.getSSLParameters();
        parameters.setNamedGroups(groups);
        engine.setSSLParameters(parameters);
        return engine;
    }
}
