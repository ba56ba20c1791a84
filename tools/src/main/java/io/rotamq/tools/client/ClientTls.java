package io.rotamq.tools.client;

import io.netty.handler.ssl.DelegatingSslContext;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.rotamq.formats.tls.PemReader;
import io.rotamq.formats.tls.TlsRuntime;
import io.rotamq.worker.annotation.Internal;
import java.io.IOException;
import java.nio.file.Path;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;

/** The TLS of the tools' connections, which verify the server's name and accept old servers. */
@Internal
public final class ClientTls {
    private ClientTls() {}

    /**
     * A client context; the message of a failure names the file.
     *
     * @param caFile null to trust the system's CA certificates
     * @param own null for no client certificate
     */
    public static SslContext context(@Nullable Path caFile, PemReader.@Nullable Credentials own)
            throws IOException {
        SslContextBuilder builder =
                SslContextBuilder.forClient()
                        .sslProvider(SslProvider.JDK)
                        .ciphers(TlsRuntime.cipherSuites())
                        .endpointIdentificationAlgorithm("HTTPS");
        if (caFile != null) {
            builder.trustManager(PemReader.certificates(caFile));
        }
        if (own != null) {
            builder.keyManager(own.key(), own.chain());
        }
        return new DelegatingSslContext(builder.build()) {
            @Override
            protected void initEngine(SSLEngine engine) {
                TlsRuntime.allowSha1(engine);
            }
        };
    }
}
