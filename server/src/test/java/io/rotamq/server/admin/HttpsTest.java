package io.rotamq.server.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rotamq.config.settings.AdminAccess;
import io.rotamq.config.settings.Listener;
import io.rotamq.config.settings.TlsSettings;
import io.rotamq.config.settings.TlsSettings.ClientCertificate;
import io.rotamq.config.settings.TlsSettings.TlsVersion;
import io.rotamq.formats.tls.CertificateAuthority;
import io.rotamq.formats.tls.PemReader;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The admin port's TLS. Its certificates here name no host at all. */
@Timeout(90)
class HttpsTest {
    private static final String CBC = "TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA";

    @TempDir private Path directory;
    private AdminAccess access;
    private AdminServer server;

    @AfterEach
    void stop() {
        server.stop();
    }

    @Test
    void servesAnyNameOrAddressAndWantsNoClientCertificate() throws IOException {
        SSLContext trust = renew();
        listen(List.of(TlsVersion.values()), List.of());
        SSLSocket named = connect(trust);
        SSLParameters parameters = named.getSSLParameters();
        parameters.setServerNames(List.of(new SNIHostName("balancer.example")));
        named.setSSLParameters(parameters);

        try (RawHttp byName = new RawHttp(named);
                RawHttp byAddress = new RawHttp(connect(trust))) {
            assertLive(byName);
            byAddress.send("GET /health/live HTTP/1.1\r\nHost: 192.0.2.1\r\n\r\n");
            assertThat(byAddress.answer().status()).isEqualTo(200);
        }
    }

    @Test
    void newConnectionsGetAReloadedCertificateAndOpenOnesStay() throws IOException {
        SSLContext first = renew();
        listen(List.of(TlsVersion.values()), List.of());
        try (RawHttp open = new RawHttp(connect(first))) {
            assertLive(open);
            SSLContext second = renew();

            Runnable reload = server.prepareReload(access);
            assertRefused(connect(second));
            reload.run();

            assertLive(open);
            assertRefused(connect(first));
            try (RawHttp renewed = new RawHttp(connect(second))) {
                assertLive(renewed);
            }
        }
    }

    @Test
    void offersExactlyTheConfiguredVersionsAndCiphers() throws IOException {
        SSLContext trust = renew();
        listen(List.of(TlsVersion.V1_2), List.of(CBC));

        SSLSocket socket = connect(trust);
        try (RawHttp http = new RawHttp(socket)) {
            assertLive(http);
            assertThat(socket.getSession().getCipherSuite()).isEqualTo(CBC);
        }
        SSLSocket newer = connect(trust);
        newer.setEnabledProtocols(new String[] {"TLSv1.3"});
        assertRefused(newer);
    }

    private static void assertLive(RawHttp http) throws IOException {
        assertThat(http.request("GET /health/live").answer().body()).isEqualTo("live\n");
    }

    private static void assertRefused(SSLSocket socket) throws IOException {
        try (socket) {
            assertThatThrownBy(socket::startHandshake).isInstanceOf(IOException.class);
        }
    }

    /** Writes a new certificate, and returns a client's context that trusts only this one. */
    private SSLContext renew() throws IOException {
        var own = CertificateAuthority.create("admin", Instant.now(), Duration.ofDays(1)).own();
        Files.writeString(directory.resolve("key.pem"), own.keyPem());
        return PemReader.trusting(
                Files.writeString(directory.resolve("cert.pem"), own.certificatePem()));
    }

    private void listen(List<TlsVersion> versions, List<String> ciphers) throws IOException {
        Path certificate = directory.resolve("cert.pem");
        access =
                new AdminAccess(
                        null,
                        new TlsSettings(
                                certificate,
                                directory.resolve("key.pem"),
                                null,
                                certificate,
                                ClientCertificate.REQUIRED,
                                versions,
                                ciphers,
                                Duration.ZERO));
        server = AdminServer.listen(new Listener(true, "127.0.0.1", 0), access);
    }

    private SSLSocket connect(SSLContext trust) throws IOException {
        return (SSLSocket)
                trust.getSocketFactory()
                        .createSocket(InetAddress.getLoopbackAddress(), server.port());
    }
}
