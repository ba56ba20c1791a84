package io.rotamq.tools.client;

import io.netty.handler.ssl.DelegatingSslContext;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.rotamq.formats.tls.PemReader;
import io.rotamq.formats.tls.TlsRuntime;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import org.jspecify.annotations.Nullable;

/** The TLS of the tools' connections, which verify the server's name and accept old servers. */
public final class ClientTls {
    /** Makes a context from the arguments of {@link #context(Path, PemReader.Credentials)}. */
    public interface Factory<T> {
        T create(@Nullable Path caFile, PemReader.@Nullable Credentials own) throws IOException;
    }

    private ClientTls() {}

    /**
     * A client context; the message of a failure names the file.
     *
     * @param caFile null to trust the system's CA certificates
     * @param own null for no client certificate
     */
    public static SslContext context(@Nullable Path caFile, PemReader.@Nullable Credentials own)
            throws IOException {
        return context(
                caFile == null ? List.of() : List.of(PemReader.certificates(caFile)),
                own,
                true,
                null);
    }

    /**
     * The same with more choices.
     *
     * @param trusted empty to trust the system's CA certificates
     * @param alpn the application protocol to ask for; null for none
     */
    public static SslContext context(
            List<X509Certificate> trusted,
            PemReader.@Nullable Credentials own,
            boolean verifyHostname,
            @Nullable String alpn)
            throws IOException {
        SslContextBuilder builder =
                SslContextBuilder.forClient()
                        .sslProvider(SslProvider.JDK)
                        .ciphers(TlsRuntime.cipherSuites())
                        .endpointIdentificationAlgorithm(verifyHostname ? "HTTPS" : null);
        if (!trusted.isEmpty()) {
            builder.trustManager(trusted);
        }
        if (own != null) {
            builder.keyManager(own.key(), own.chain());
        }
        return new DelegatingSslContext(builder.build()) {
            @Override
            protected void initEngine(SSLEngine engine) {
                TlsRuntime.allowSha1(engine);
                if (alpn != null) {
                    SSLParameters parameters = engine.getSSLParameters();
                    parameters.setApplicationProtocols(new String[] {alpn});
                    engine.setSSLParameters(parameters);
                }
            }
        };
    }
}
